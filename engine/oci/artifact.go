package oci

import (
	"encoding/json"
	"slices"

	"github.com/opencontainers/go-digest"
	"github.com/opencontainers/image-spec/specs-go"
	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"oras.land/oras-go/v2/content"
)

// Artifact is the content of a manifest's layers.
type Artifact struct {
	Data []byte // the .atlas file
	// Tree is the tar.gz of the files that the resources read, or empty. Digest does not cover these bytes:
	// Engine.UnpackFiles checks them against the fingerprints in Data.
	Tree []byte
}

// Media types of the layers. MediaTypeArtifact is also the manifest's artifactType.
const (
	MediaTypeArtifact = "application/vnd.atlantide.artifact.v1+json"
	MediaTypeTree     = "application/vnd.atlantide.tree.v1.tar+gzip"
)

// Digest returns the artifact's identity: "sha256:" and the hash of Data.
func (a Artifact) Digest() string { return digest.FromBytes(a.Data).String() }

// manifest has no creation time, so that pushing an artifact again keeps its manifest digest and its signatures.
func (a Artifact) manifest() ocispec.Manifest {
	layer := func(mediaType, title string, data []byte) ocispec.Descriptor {
		d := content.NewDescriptorFromBytes(mediaType, data)
		d.Annotations = map[string]string{ocispec.AnnotationTitle: title} // the file name for generic clients
		return d
	}
	m := ocispec.Manifest{
		Versioned:    specs.Versioned{SchemaVersion: 2},
		MediaType:    ocispec.MediaTypeImageManifest,
		ArtifactType: MediaTypeArtifact,
		Config:       ocispec.DescriptorEmptyJSON,
		Layers:       []ocispec.Descriptor{layer(MediaTypeArtifact, "out.atlas", a.Data)},
	}
	if len(a.Tree) > 0 {
		m.Layers = append(m.Layers, layer(MediaTypeTree, "out.atlas.tar.gz", a.Tree))
	}
	return m
}

// layersOf returns a manifest's layers of one media type. What is not a manifest has none.
func layersOf(manifest []byte, mediaType string) []ocispec.Descriptor {
	var m ocispec.Manifest
	if json.Unmarshal(manifest, &m) != nil {
		return nil
	}
	return slices.DeleteFunc(m.Layers, func(d ocispec.Descriptor) bool { return d.MediaType != mediaType || !isSHA256(d.Digest) })
}

func isSHA256(d digest.Digest) bool { return d.Validate() == nil && d.Algorithm() == digest.SHA256 }

// digestTag returns the tag under which an artifact is found by its digest. Registries cannot search for a layer.
func digestTag(d digest.Digest) string { return "sha256-" + d.Encoded() + ".atlas" }
