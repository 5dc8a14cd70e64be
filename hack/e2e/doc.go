// Package e2e holds the tests that need separate processes, because a process has to die without a chance to clean up.
//
// The test binary doubles as the operator. Started with a role in its environment, it opens the real Postgres store,
// claims a partition, runs one apply against the local provider or a file-backed fake cloud, and kills itself with
// SIGKILL at a given step. The tests must never inspect internals, only what a user can see: resources, rows and the
// next plan.
//
// The AWS test is different: it builds the real programs and runs the story of hack/demo with them.
package e2e
