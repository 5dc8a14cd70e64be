// Package apply runs a plan: it calls providers phase by phase, records each step in the state
// and rolls back after a failure. Refresh and import are here too, because they share its parts.
//
// It uses providers, stores and locks only through interfaces, and must not depend on the
// language or on Kubernetes.
//
// # Terms
//
// A write-ahead row is written before a provider call, so that a crash leaves a trace of the
// call; the row is confirmed once the call has succeeded. The attempt is the idempotency token
// of a create. The fence is the lock's epoch, which the store checks in every write.
// Package plan defines the other terms.
//
// # Files
//
// The run:
//   - apply.go: Provider, Phase and Report
//   - run.go: Run, its parts and the order of the phases
//   - control.go: stopping, draining and loss of the lock
//   - ledger.go: what the run has done so far
//   - events.go: progress events
//
// Phases, in order:
//   - phase_predestroy.go: 0, deletes that a replace must wait for
//   - phase_change.go: 1, creates, updates and replaces
//   - phase_cleanup.go: 1b, old halves of create-before-destroy replaces
//   - phase_delete.go: 2, the remaining deletes
//   - phase_outputs.go: 3, stack outputs
//
// One node:
//   - task.go: its slot, timeout and events
//   - prepare.go: its inputs and its next row
//   - actions.go: create, update and destroy-first replace
//   - createbeforedestroy.go: create-first replace
//   - resolver.go: the values of references, stack outputs and secrets
//   - identity.go: whether two rows describe the same object
//   - addresses.go: detecting two nodes that manage the same object
//
// Rollback:
//   - saga.go: whether to roll back, and in which order
//   - undo.go: the inverse of each action
//
// Providers:
//   - sessions.go: opening providers and routing calls
//   - accounts.go: the account and region of a row
//   - requests.go: building requests; create and delete calls
//   - call.go: the fence check, timeout and errors of a mutating call
//   - read.go: read calls
//
// State:
//   - journal.go: all state writes of a run
//   - lookahead.go: batching the write-ahead rows of creates
//   - inflight.go: the nodes that a crashed run was working on
//
// Secrets:
//   - secrets.go: resolving, unsealing and scrubbing errors
//   - sealer.go: choosing and encrypting sensitive outputs
//   - redact.go: the secret values that a run has seen
//   - decryptable.go: checking that a row's identifying values can be decrypted
//
// Refresh and import:
//   - refresh.go: drift detection
//   - import.go: adopting existing resources
//   - ownership.go: who else owns an object that was read
//   - record.go: the state writes of both
package apply
