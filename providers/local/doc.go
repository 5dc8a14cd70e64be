// Package local implements the provider "local": File writes a file under a root directory, SourceFile reads one from
// the config's source tree, and Null creates nothing.
//
// A policy chosen at construction decides where files may go: the project directory for the command line (NewProject),
// or one confined directory per owner for the operator (NewTenants). File access goes through os.Root, and a path that
// involves a symlink, device or FIFO is rejected (providers.md 6.3). The package must never know the engine or
// Kubernetes.
//
// # Files
//
// Resource types:
//   - local.go: Provider and the path policy interface
//   - schema.go: the declarations of the types
//   - file.go: local.File
//   - sourcefile.go: local.SourceFile
//   - null.go: local.Null
//
// File access:
//   - location.go: confined, atomic reads, writes and deletes
//   - flush.go: batched directory fsyncs
//
// Command line:
//   - project.go: the policy for a project directory
//   - reserved.go: paths that configs may not touch
//
// Operator:
//   - tenants.go: the policy for per-owner directories, and quotas
//   - usage.go: disk usage per namespace
//   - admission.go: reserving space before a write
//   - space.go: the free space to keep on the volume
//   - space_statfs.go: measuring a volume
//   - space_other.go: the fallback for systems without statfs
//   - folders.go: listing and removing owners' directories
package local
