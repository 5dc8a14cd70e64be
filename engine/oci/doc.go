// Package oci pushes artifacts to OCI registries, pulls them, and verifies their signatures (docs/registries.md).
//
// In the operator a tenant chooses the registry, so every server is untrusted: sizes and time are limited, some
// addresses are never contacted, and no error repeats text that a server sent. The package treats both layers as opaque
// bytes; the engine checks them. It must never know Kubernetes.
//
// Files:
//   - artifact.go: the media types and the manifest
//   - repository.go: Repository, its URL and its options
//   - push.go, pull.go: the two operations
//   - credentials.go: Docker config files
//   - transport.go: retries, and which addresses may be contacted
//   - errors.go: classing of failures
//   - keys.go: public keys and detached signatures
//   - cosign.go: the signatures that Cosign stores in a registry
package oci
