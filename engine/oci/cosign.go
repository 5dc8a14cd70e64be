package oci

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/opencontainers/go-digest"
	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"oras.land/oras-go/v2/errdef"
)

// Cosign 2 stores "simple signing" payloads under a tag derived from the manifest's digest. Cosign 3 stores Sigstore
// bundles as referrers of the manifest.
const (
	mediaTypeSimpleSigning = "application/vnd.dev.cosign.simplesigning.v1+json"
	annotationSignature    = "dev.cosignproject.cosign/signature"
	simpleSigningType      = "cosign container image signature"

	mediaTypeBundle    = "application/vnd.dev.sigstore.bundle.v0.3+json"
	mediaTypeStatement = "application/vnd.in-toto+json"
	predicateSignature = "https://sigstore.dev/cosign/sign/v1"

	// maxSignatures limits both the manifests and the signatures that one verification downloads.
	maxSignatures = 32
)

// verifyCosign succeeds if one of the keys signed the manifest. Only the key is trusted: certificates and transparency
// logs are not consulted. A signature that cannot be downloaded does not hide a valid one.
func (r *Repository) verifyCosign(ctx context.Context, manifest ocispec.Descriptor, keys *Keys) error {
	layers, failure := r.signatureLayers(ctx, manifest)
	for _, layer := range layers {
		data, err := r.fetch(ctx, "signature", layer, maxMetadataBytes)
		switch {
		case err != nil:
			failure = cmp.Or(failure, err)
		case layer.MediaType == mediaTypeBundle && keys.signedBundle(data, manifest.Digest),
			layer.MediaType == mediaTypeSimpleSigning && keys.signedPayload(data, layer.Annotations[annotationSignature], manifest.Digest):
			return nil
		}
	}
	if failure != nil {
		return failure
	}
	// Transient, because signing follows the push and changes nothing that a caller could watch.
	return transientErrorf("%w: none of the keys signed the manifest %s; check the keys, or sign it with 'cosign sign --key'", ErrSignature, manifest.Digest)
}

// signatureLayers returns the signatures that it could find, and the first failure.
func (r *Repository) signatureLayers(ctx context.Context, subject ocispec.Descriptor) (layers []ocispec.Descriptor, failure error) {
	var holders []ocispec.Descriptor
	if tagged, err := r.remote.Resolve(ctx, "sha256-"+subject.Digest.Encoded()+".sig"); err == nil {
		holders = append(holders, tagged)
	} else if !errors.Is(err, errdef.ErrNotFound) {
		failure = err
	}
	// There is no filter by artifact type, because some registries report the config's media type in its place.
	failure = cmp.Or(failure, r.remote.Referrers(ctx, subject, "", func(page []ocispec.Descriptor) error {
		holders = appendLimited(holders, page)
		return nil
	}))
	for _, holder := range holders {
		manifest, err := r.fetch(ctx, "signature", holder, maxMetadataBytes)
		failure = cmp.Or(failure, err)
		layers = appendLimited(layers, layersOf(manifest, mediaTypeSimpleSigning))
		layers = appendLimited(layers, layersOf(manifest, mediaTypeBundle))
	}
	return layers, failure
}

// appendLimited appends up to maxSignatures in all. It skips what cannot be a signature, such as a large attestation.
func appendLimited(list, more []ocispec.Descriptor) []ocispec.Descriptor {
	for _, d := range more {
		if len(list) < maxSignatures && isSHA256(d.Digest) && d.Size <= maxMetadataBytes {
			list = append(list, d)
		}
	}
	return list
}

// signedPayload reports whether a simple signing payload is signed and names the manifest. The repository that it
// names is ignored, so that an artifact can be mirrored with its signature.
func (k *Keys) signedPayload(payload []byte, signature string, manifest digest.Digest) bool {
	var claim struct {
		Critical struct {
			Type  string
			Image struct {
				Digest digest.Digest `json:"docker-manifest-digest"`
			}
		}
	}
	return k.VerifyDetached(payload, []byte(signature)) == nil && json.Unmarshal(payload, &claim) == nil &&
		claim.Critical.Type == simpleSigningType && claim.Critical.Image.Digest == manifest
}

// signedBundle reports whether a bundle holds a signed DSSE envelope whose statement is a signature of the manifest.
func (k *Keys) signedBundle(data []byte, manifest digest.Digest) bool {
	var bundle struct {
		DSSEEnvelope struct {
			Payload     []byte
			PayloadType string
			Signatures  []struct{ Sig []byte }
		}
	}
	envelope := &bundle.DSSEEnvelope
	if json.Unmarshal(data, &bundle) != nil || envelope.PayloadType != mediaTypeStatement || len(envelope.Signatures) != 1 {
		return false
	}
	message := fmt.Appendf(nil, "DSSEv1 %d %s %d %s", len(envelope.PayloadType), envelope.PayloadType, len(envelope.Payload), envelope.Payload)
	return k.signed(message, envelope.Signatures[0].Sig) && isSignatureOf(envelope.Payload, manifest)
}

// isSignatureOf tells a signature from other in-toto statements: a signed scan report does not approve its subject.
func isSignatureOf(payload []byte, manifest digest.Digest) bool {
	var statement struct {
		PredicateType string
		Subject       []struct{ Digest map[string]string }
	}
	return json.Unmarshal(payload, &statement) == nil && statement.PredicateType == predicateSignature &&
		len(statement.Subject) == 1 && statement.Subject[0].Digest["sha256"] == manifest.Encoded()
}
