// Package statetest provides the contract tests that every state store must pass. It must never know a particular
// store.
//
// # Files
//
// Suites:
//   - statetest.go: Run, for state.Store
//   - locks.go: RunLocks, for state.Locks
//   - identity.go: the installation id test of RunLocks
//   - marks.go: RunMarks, for state.Marks
//   - legacy.go: RunLegacy, for the legacy schema
//   - operator.go: RunOperator, for state.OperatorStore
//
// Parts of RunOperator:
//   - epochs.go: minting and claiming epochs
//   - partitions.go: ending and purging partitions, stack names and load limits
//   - owners.go: binding and adoption
//   - plans.go: plan records
//   - plangate.go: writes that require a running plan
//   - runs.go: run history
//   - blobs.go: the files of artifacts, by digest
//   - sealing.go: the id of the sealing key
//
// Test data:
//   - fixtures.go: ready-made partitions, fences and plans
//   - generators.go: random values, rows and snapshots for property tests
package statetest
