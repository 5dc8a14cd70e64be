// Command conformance runs conformance vectors through the engine:
//
//	go run ./hack/conformance            the repository's own copy
//	go run ./hack/conformance DIR...     any folder of cases, or one case
//
// It prints each failure with its differences, ends with "N passed, N failed", and exits 1 if anything failed. It
// counts facets: the separately checked aspects of a case, such as its hashes, its plan or one step.
//
// It owns how vectors are read and compared. It must never know the engine's internals: it uses the façade, the
// built-in providers and the memory store.
//
// # Files
//
// Runner:
//   - main.go: flags and the summary
//   - cases.go: finding and reading cases
//   - worker.go: running cases in child processes
//
// Environment of a case:
//   - sandbox.go: the working directory, store and engine
//   - secrets.go: the secret store and install key
//   - locker.go: an uncontended lock
//   - snapshot.go: reading a recorded state
//
// Kinds of case:
//   - compile.go: compilation
//   - artifact.go: graph renderings and artifacts
//   - plan.go: a plan against a recorded state
//   - sequence.go: a sequence of steps
//
// Comparison:
//   - compare.go: JSON values and placeholders
//   - report.go: the reports of runs
//   - failure.go: errors
package main
