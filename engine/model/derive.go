package model

import (
	"crypto/sha256"
	"encoding/hex"
)

// Derivation names a built-in function that gives an output from the inputs in its
// DerivedFrom, without a provider call.
type Derivation string

// DeriveSHA256 is the hex SHA-256 of one text input.
const DeriveSHA256 Derivation = "sha256"

// Derived computes an output from inputs alone. It returns false if the output has no Derivation or its input is not
// known yet.
func (t *ResourceType) Derived(output string, inputs map[string]any) (any, bool) {
	f := t.Field(output)
	if f == nil || f.Derive != DeriveSHA256 {
		return nil, false
	}
	text, known := inputs[f.DerivedFrom[0]].(string)
	if !known {
		return nil, false
	}
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:]), true
}

// Fill marks a field that evaluation computes from the source tree if the config omits it. From names the field that
// holds the path to read.
type Fill struct {
	Kind FillKind `json:"kind"`
	From string   `json:"from"`
}

// FillKind names a built-in fingerprint of something in the source tree.
type FillKind string

const (
	FillPackage  FillKind = "package-sha256" // the hex SHA-256 of the package that a path names (providers.md 5)
	FillManifest FillKind = "manifest"       // the digest of each file under a folder, by relative path
	FillText     FillKind = "text-sha256"    // the hex SHA-256 of a text file
)
