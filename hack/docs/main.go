// Command docs writes docs/resources.md, what a config can declare, and providers/schema.json,
// the same for programs, from the schemas of the providers:
//
//	docs ROOT
//
// It owns the form of that page; its content is the schemas' own. Its tests hold the other
// pages to what compiles. It must never know a particular type.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/atlantide-org/atlantide-operator/providers/builtin"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: docs ROOT")
		os.Exit(2)
	}
	if err := write(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "docs:", err)
		os.Exit(1)
	}
}

func write(root string) error {
	page, err := render(builtin.Schemas())
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(root, "docs", "resources.md"), []byte(page), 0o644); err != nil {
		return err
	}
	encoded, err := json.MarshalIndent(builtin.Schemas(), "", " ")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(root, "providers", "schema.json"), append(encoded, '\n'), 0o644)
}
