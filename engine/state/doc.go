// Package state defines the contract of a state store: the rows, pending destroys, outputs and plan records of a
// partition, and the single way to write them. Its subpackages hold the stores (postgres, sqlite, memory) and their
// shared code: group commit, the snapshot file format, the legacy schema and the contract tests.
//
// It must never know the language, a provider, how a run keeps its lock, or Kubernetes.
//
// A partition is the state of one Stack or command-line project. It has an opaque id, and a caller sees one partition
// at a time (ST-17). Its serial increases with every commit, and its epoch with every acquisition of its lock.
//
// # Files
//
// Core contract:
//   - state.go: Row, Snapshot, Batch and Store
//   - contract.go: Backend for the command line and OperatorStore for the operator
//   - registry.go: selecting a store by URL scheme
//   - errors.go: sentinel errors
//
// Further store interfaces:
//   - locks.go: the store-backed lock, and health check results
//   - identity.go: the installation id of a command-line state
//   - marks.go: conclusions cached per serial
//   - partitions.go: creating, ending and purging partitions
//   - owners.go: binding Stacks to partitions
//   - plans.go: plan records
//   - runs.go: run history
//   - blobs.go: the files of artifacts, by digest
//
// Shared by the stores:
//   - batch.go: merging and deriving batches
//   - document.go: a row as a JSON object
//   - columns.go: a row's JSON columns
//   - storable.go: which values can be stored
//   - clone.go: deep copies
//   - heap.go: memory estimates
//   - loadlimit.go: the memory limit of a load
package state
