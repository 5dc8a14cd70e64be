package ocitest

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
)

// Signer is an Ed25519 key pair derived from a name.
type Signer string

func (s Signer) key() ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(s))
	return ed25519.NewKeyFromSeed(seed[:])
}

// PublicKey returns the public key in PEM form.
func (s Signer) PublicKey() []byte {
	der, _ := x509.MarshalPKIXPublicKey(s.key().Public()) // fails only for unknown types of key
	return pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})
}

// Sign returns a detached signature in base64.
func (s Signer) Sign(data []byte) []byte {
	return base64.StdEncoding.AppendEncode(nil, ed25519.Sign(s.key(), data))
}

// Sign stores a signature of a manifest in the format of Cosign 2, replacing an earlier one.
func (r *Registry) Sign(repository, manifestDigest string, signer Signer) error {
	payload := fmt.Appendf(nil, `{"critical":{"image":{"docker-manifest-digest":%q},"type":"cosign container image signature"}}`, manifestDigest)
	manifest := fmt.Appendf(nil, `{"schemaVersion":2,"layers":[{"mediaType":"application/vnd.dev.cosign.simplesigning.v1+json",`+
		`"digest":"sha256:%x","size":%d,"annotations":{"dev.cosignproject.cosign/signature":%q}}]}`, sha256.Sum256(payload), len(payload), signer.Sign(payload))
	return errors.Join(r.PutBlob(repository, payload), r.PutManifest(repository, strings.Replace(manifestDigest, ":", "-", 1)+".sig", manifest))
}

// PutBlob stores a blob, bypassing login and faults.
func (r *Registry) PutBlob(repository string, data []byte) error {
	return r.put(http.MethodPost, fmt.Sprintf("/v2/%s/blobs/uploads/?digest=sha256:%x", repository, sha256.Sum256(data)), data)
}

// PutManifest stores any bytes as a manifest, bypassing login and faults.
func (r *Registry) PutManifest(repository, tag string, data []byte) error {
	return r.put(http.MethodPut, "/v2/"+repository+"/manifests/"+tag, data)
}

func (r *Registry) put(method, target string, data []byte) error {
	req, answer := httptest.NewRequest(method, target, bytes.NewReader(data)), httptest.NewRecorder()
	declared := struct{ MediaType string }{"application/vnd.oci.image.manifest.v1+json"}
	_ = json.Unmarshal(data, &declared) // tests store malformed manifests too
	req.Header.Set("Content-Type", declared.MediaType)
	r.store.ServeHTTP(answer, req)
	if answer.Code != http.StatusCreated {
		return fmt.Errorf("%s %s: status %d: %s", method, target, answer.Code, answer.Body)
	}
	return nil
}
