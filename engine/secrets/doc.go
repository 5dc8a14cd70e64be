// Package secrets resolves secret handles, manages the install key, digests secrets to detect rotation, seals
// (encrypts) sensitive values for storage, and keeps secrets out of output. A run uses it through a Session.
//
// It must never know the language, a policy, a state store, a run's lock or Kubernetes. A secret value goes only to the
// caller that requested it. It never appears in an error, in the formatted form of a type of this package, or in an
// unencrypted file.
//
// # Files
//
// Resolving:
//   - session.go: Session, one run's view of secrets
//   - registry.go: the Provider interface, and routing handles to providers
//   - env.go: the provider for environment variables
//   - keyfile.go: the provider for an encrypted file
//
// Cryptography:
//   - key.go: Key and Keyring
//   - installkey.go: loading and creating the key file
//   - digest.go: salted digests
//   - seal.go: the formats of sealed values
//
// Redaction:
//   - text.go: Text, a string that cannot be printed
//   - redact.go: redacting structured payloads
//   - scrub.go: removing resolved secrets from free text
//
// File access:
//   - file.go: bounded reads and atomic writes
//   - flock_unix.go: file locking
//   - flock_other.go: the fallback for systems without flock
package secrets
