// Package report renders the results of commands, as text for people and as the JSON documents
// of cli.md 8. It must not know flags or exit codes, or open a project or a store: an error
// returned here means that a result could not be printed.
//
//   - plan.go: a plan as text
//   - planjson.go: a plan as JSON
//   - run.go: what an apply or a destroy did
//   - drift.go: what a refresh found
//   - import.go: what an import did, and what could be imported
//   - validation.go: a config that compiles
//   - artifact.go: an artifact that was built or verified
//   - transfer.go: an artifact that was pushed or pulled
//   - outputs.go: recorded outputs
//   - variables.go: outputs as shell, dotenv or GitHub variables
//   - statelist.go: the tables of nodes, locks and health checks
//   - statenode.go: one recorded node
//   - statechange.go: previews of a move, a removal and a restore
//   - providers.go: the list of providers
//   - resources.go: the list of resource types
//   - schema.go: the fields of one resource type
//   - fields.go: the lines about single fields that several reports share
package report
