package model

import (
	"path/filepath"
	"strings"
)

// Address declares the inputs that alone locate an object, so that two nodes with the same
// address would overwrite each other.
type Address struct {
	Kind   AddressKind `json:"kind"`
	Fields []string    `json:"fields"`
	// Roots lists, for AddressPath, the absolute paths of the directory that relative paths are resolved against. There
	// is more than one if a symlink leads to the directory.
	Roots []string `json:"roots,omitzero"`
	// IgnoreCase and OptionalSuffix, of AddressExact, say which spellings of a text name one object.
	IgnoreCase     bool   `json:"ignore_case,omitzero"`
	OptionalSuffix string `json:"optional_suffix,omitzero"`
}

// AddressKind says when two addresses are the same.
type AddressKind string

const (
	AddressExact AddressKind = "exact" // all Fields have the same values
	AddressPath  AddressKind = "path"  // the one field is a path to the same file
)

// Of returns the address of the object that inputs describe. It returns false if an address field is missing or holds a
// handle.
func (a *Address) Of(inputs map[string]any) (string, bool) {
	if a.Kind == AddressPath {
		path, known := inputs[a.Fields[0]].(string)
		if !known {
			return "", false
		}
		if rel, inside := PathWithin(a.Roots, path); inside {
			return rel, true
		}
		return filepath.ToSlash(filepath.Clean(path)), true
	}
	parts := make([]string, len(a.Fields))
	for i, name := range a.Fields {
		v, present := inputs[name]
		if !present || HasHandle(v) {
			return "", false
		}
		if text, ok := v.(string); ok {
			if a.IgnoreCase {
				text = strings.ToLower(text)
			}
			v = strings.TrimSuffix(text, a.OptionalSuffix)
		}
		parts[i] = Repr(v)
	}
	return strings.Join(parts, " "), true
}

// PathWithin makes a path relative to the first of the absolute roots that contains it, clean
// and with slashes; false if none does. It does not look at the file system.
func PathWithin(roots []string, path string) (rel string, inside bool) {
	for _, root := range roots {
		full := path
		if !filepath.IsAbs(path) {
			full = filepath.Join(root, path)
		}
		rel, err := filepath.Rel(root, full)
		if err == nil && filepath.IsLocal(rel) {
			return filepath.ToSlash(rel), true
		}
	}
	return "", false
}
