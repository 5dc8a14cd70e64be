package oci

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"slices"
)

// Keys is a set of trusted public keys. A signature by any one of them is enough, which allows rotation.
type Keys struct {
	keys []crypto.PublicKey
}

const maxKeys = 16

// ParseKeys reads PEM files, each with one or more public keys: ECDSA P-256 (Cosign's default), Ed25519, or RSA of
// 2048 to 8192 bits. Having no key is an error, so that an empty Secret cannot turn verification off.
func ParseKeys(files ...[]byte) (*Keys, error) {
	k := &Keys{}
	for _, file := range files {
		for block, rest := pem.Decode(file); block != nil; block, rest = pem.Decode(rest) {
			key, err := x509.ParsePKIXPublicKey(block.Bytes)
			if err != nil || !isSupported(key) {
				return nil, userErrorf("a PEM block is not a supported public key; use ECDSA P-256, Ed25519, or RSA of 2048 to 8192 bits")
			}
			k.keys = append(k.keys, key)
		}
	}
	if len(k.keys) == 0 || len(k.keys) > maxKeys {
		return nil, userErrorf("found %d public keys; give 1 to %d in PEM form, such as cosign.pub", len(k.keys), maxKeys)
	}
	return k, nil
}

func isSupported(key crypto.PublicKey) bool {
	switch key := key.(type) {
	case *ecdsa.PublicKey:
		return key.Curve == elliptic.P256()
	case *rsa.PublicKey:
		return key.N.BitLen() >= 2048 && key.N.BitLen() <= 8192
	case ed25519.PublicKey:
		return true
	}
	return false
}

// VerifyDetached checks a signature of data itself, as 'openssl dgst -sha256 -sign' makes it, raw or in base64. The
// error wraps ErrSignature.
func (k *Keys) VerifyDetached(data, signature []byte) error {
	if decoded, err := base64.StdEncoding.AppendDecode(nil, bytes.TrimSpace(signature)); err == nil {
		signature = decoded
	}
	if !k.signed(data, signature) {
		return userErrorf("%w: none of the keys signed this artifact; check the keys, or sign it again", ErrSignature)
	}
	return nil
}

func (k *Keys) signed(message, signature []byte) bool {
	hash := sha256.Sum256(message)
	return slices.ContainsFunc(k.keys, func(key crypto.PublicKey) bool {
		switch key := key.(type) {
		case *ecdsa.PublicKey:
			return ecdsa.VerifyASN1(key, hash[:], signature)
		case *rsa.PublicKey:
			return rsa.VerifyPKCS1v15(key, crypto.SHA256, hash[:], signature) == nil
		case ed25519.PublicKey:
			return ed25519.Verify(key, message, signature)
		}
		return false
	})
}
