package oci

import (
	"bytes"
	"context"
	"encoding/json"

	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"oras.land/oras-go/v2/content"
	"oras.land/oras-go/v2/registry/remote/auth"
)

// Push uploads an artifact and returns the digest of its manifest, which is what Cosign signs. The manifest gets a tag
// derived from the artifact's digest, and the URL's tag if there is one. What the registry has is not sent again.
func (r *Repository) Push(ctx context.Context, a Artifact) (manifestDigest string, err error) {
	err = r.run(ctx, "push to", func(ctx context.Context) error {
		manifestDigest, err = r.push(auth.AppendRepositoryScope(ctx, r.remote.Reference, auth.ActionPull, auth.ActionPush), a)
		return err
	})
	return manifestDigest, err
}

func (r *Repository) push(ctx context.Context, a Artifact) (string, error) {
	manifest := a.manifest()
	tags := []string{digestTag(manifest.Layers[0].Digest)}
	if reference := r.remote.Reference; reference.Reference != "" {
		if reference.ValidateReferenceAsTag() != nil {
			return "", userErrorf("the URL names a digest; name a tag or only the repository")
		}
		tags = append(tags, reference.Reference)
	}
	blobs := [][]byte{manifest.Config.Data, a.Data, a.Tree}
	for i, d := range append([]ocispec.Descriptor{manifest.Config}, manifest.Layers...) {
		if err := r.pushBlob(ctx, d, blobs[i]); err != nil {
			return "", err
		}
	}
	encoded, err := json.Marshal(manifest)
	if err != nil {
		return "", err
	}
	d := content.NewDescriptorFromBytes(manifest.MediaType, encoded)
	for _, tag := range tags {
		if current, err := r.remote.Resolve(ctx, tag); err == nil && current.Digest == d.Digest {
			continue // a registry with immutable tags may refuse even the same manifest
		}
		if err := r.remote.PushReference(ctx, d, bytes.NewReader(encoded), tag); err != nil {
			return "", err
		}
	}
	return d.Digest.String(), nil
}

func (r *Repository) pushBlob(ctx context.Context, d ocispec.Descriptor, data []byte) error {
	if exists, err := r.remote.Exists(ctx, d); exists || err != nil {
		return err
	}
	return r.remote.Push(ctx, d, bytes.NewReader(data))
}
