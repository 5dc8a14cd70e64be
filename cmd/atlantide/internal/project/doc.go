// Package project reads the project file with its profiles, the config's text and the inputs, and
// locates the state and the secrets (cli.md 2–4, 13).
//
// It owns search paths, precedence and size limits. It must not know the language or what a
// setting does, and mentions flags only in messages.
//
//   - project.go: finding the project file and applying a profile
//   - settings.go: the allowed keys and their types
//   - config.go: reading the config
//   - inputs.go: merging inputs, and warnings about them
//   - state.go: state settings and parallelism
//   - secrets.go: secret settings
//   - aws.go: AWS settings
//   - places.go: the state and secret paths of all profiles
//   - files.go: reading files without leaving the project
//   - foreign.go: refusing a project file that another user controls
//   - owner_unix.go: the owner of a file
//   - owner_other.go: the same for platforms without uids
//   - names.go: file names in errors
package project
