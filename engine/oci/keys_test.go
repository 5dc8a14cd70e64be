package oci

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func publicPEM(t *testing.T, key crypto.Signer) []byte {
	der, err := x509.MarshalPKIXPublicKey(key.Public())
	must(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})
}

func TestVerifyDetached(t *testing.T) {
	ecdsaKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	rsaKey, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)
	keys := keysOf(t, append(publicPEM(t, ecdsaKey), publicPEM(t, rsaKey)...))
	for _, key := range []crypto.Signer{ecdsaKey, rsaKey} {
		signature, err := crypto.SignMessage(key, rand.Reader, sample.Data, crypto.SHA256)
		must(t, err)
		must(t, keys.VerifyDetached(sample.Data, signature))
		must(t, keys.VerifyDetached(sample.Data, []byte(base64.StdEncoding.EncodeToString(signature)+"\n")))
		if err := keys.VerifyDetached([]byte("other"), signature); !errors.Is(err, ErrSignature) {
			t.Errorf("%T, other data: %v", key, err)
		}
	}
}

func TestParseKeysRefuses(t *testing.T) {
	weak, err := rsa.GenerateKey(rand.Reader, 1024)
	must(t, err)
	for reason, file := range map[string][]byte{
		"no key must not mean no check": nil,
		"a short key":                   publicPEM(t, weak),
		"a private key":                 pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(weak)}),
		"too many keys":                 bytes.Repeat(recorded(t, "cosign.pub"), maxKeys+1),
	} {
		_, err := ParseKeys(file)
		wantError(t, reason, err, model.ClassUser, "public key")
	}
}
