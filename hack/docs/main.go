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

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws"
	"github.com/atlantide-org/atlantide-operator/providers/local"
	"github.com/atlantide-org/atlantide-operator/providers/random"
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
	page, err := render(schemas())
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(root, "docs", "resources.md"), []byte(page), 0o644); err != nil {
		return err
	}
	encoded, err := json.MarshalIndent(schemas(), "", " ")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(root, "providers", "schema.json"), append(encoded, '\n'), 0o644)
}

// schemas are those of the providers that the programs are built with. They are read
// alone, so that the providers need no folder, clock or randomness.
func schemas() []*model.ProviderSchema {
	return []*model.ProviderSchema{
		local.NewTenants("", local.Quota{}).Schema(),
		random.New(nil, nil).Schema(),
		aws.New().Schema(),
	}
}
