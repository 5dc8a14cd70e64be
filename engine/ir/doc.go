// Package ir defines the compiled form of a config: the IR document, its canonical bytes (RFC 8785), its hashes, and
// the artifact file that carries them.
//
// It must never know the language that produced a document, or how it is planned or applied.
//
// # Files
//
// Compilation:
//   - ir.go: Node, Document and Compilation
//   - document.go: lookups, edges and the encoded forms of a document
//   - positions.go: source positions for errors and warnings
//   - heap.go: memory estimates
//
// Hashing:
//   - canonical.go: canonical JSON, equality and digests
//   - merkle.go: the Merkle hashes of all nodes
//   - append.go: appending one value and hashing one node
//   - policy.go: the digest of a policy binding
//
// Artifacts:
//   - artifact.go: Artifact, its limits and its layout
//   - artifact_write.go: the deterministic JSON writer
//   - artifact_read.go: ReadArtifact and validation of the top-level keys
//   - artifact_nodes.go: validation of nodes and edges
//   - artifact_json.go: strict decoding of untrusted JSON
//   - artifact_limits.go: memory and depth limits checked before decoding
//   - artifact_check.go: validation against the registered providers
//   - artifact_select.go: narrowing an artifact to some of its environments
package ir
