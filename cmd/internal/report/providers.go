package report

import (
	"cmp"
	"io"
	"slices"
	"strconv"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// PrintProviders prints a table of providers, sorted by name.
func PrintProviders(s terminal.Screen, providers []*model.ProviderSchema) error {
	var rows [][]string
	for _, p := range listProviders(providers) {
		rows = append(rows, []string{p.Name, p.Version, strconv.Itoa(p.Types), p.Module, p.Summary})
	}
	return s.Table([]string{"PROVIDER", "VERSION", "TYPES", "MODULE", "SUMMARY"}, rows, nil)
}

// PrintProvidersJSON is PrintProviders as JSON (cli.md 8).
func PrintProvidersJSON(w io.Writer, providers []*model.ProviderSchema) error {
	return jsondoc.Print(w, providersDocument{SchemaVersion: jsondoc.SchemaVersion, OK: true, Providers: listProviders(providers), Errors: []any{}})
}

type providersDocument struct {
	SchemaVersion int              `json:"schema_version"`
	OK            bool             `json:"ok"`
	Providers     []listedProvider `json:"providers"`
	Errors        []any            `json:"errors"` // plugins that failed to load; built-in providers cannot
}

type listedProvider struct {
	Name       string `json:"name"`
	Version    string `json:"version"`
	Module     string `json:"module"`
	Types      int    `json:"types"`
	APIVersion int    `json:"api_version"`
	Summary    string `json:"summary"`
}

// providerAPIVersion is the version of the contract between the engine and its providers.
const providerAPIVersion = 1

func listProviders(providers []*model.ProviderSchema) []listedProvider {
	list := make([]listedProvider, len(providers))
	for i, p := range providers {
		list[i] = listedProvider{Name: p.Name, Version: p.Version, Module: p.Module, Types: len(p.Types), APIVersion: providerAPIVersion, Summary: p.Summary}
	}
	slices.SortFunc(list, func(a, b listedProvider) int { return cmp.Compare(a.Name, b.Name) })
	return list
}
