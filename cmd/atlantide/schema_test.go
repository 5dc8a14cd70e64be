package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

func TestProvidersAndSchema(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	for _, c := range []struct {
		golden, command string
		code            int
	}{
		{"providers.text", "providers", exitOK},
		{"providers.json", "providers --json", exitOK},
		{"schema-sensitive.text", "schema random.Password", exitOK},
		{"schema-sensitive.json", "schema random.Password --json", exitOK},
		{"schema-filled.text", "schema local.SourceFile", exitOK},
		{"schema-class-name.text", "schema S3Bucket", exitError},
		{"schema-typo.json", "schema local.Fiel --json", exitError},
		{"schema-completion", "__complete schema local.", exitOK},
	} {
		t.Run(c.command, func(t *testing.T) { planIs(t, dir, c.golden, c.code, strings.Fields(c.command)...) })
	}
}

// The list has every type of every provider, and each has a schema in both formats.
func TestResources(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	succeed := func(args ...string) string {
		t.Helper()
		stdout, stderr, code := atlantide(t.Context(), args...)
		if code != exitOK || stderr != "" {
			t.Fatalf("%v: exit code %d: %s", args, code, stderr)
		}
		return stdout
	}
	table := succeed("resources")
	// Which AWS types can be applied is for that provider's tests to say.
	masked := regexp.MustCompile(`(?m)^(aws\..* )(full|plan-only)$`).ReplaceAllString(table, "${1}…")
	golden(t, dir, "testdata/resources.text.txt", masked)
	var fromJSON strings.Builder
	for _, item := range oneDocument(t, succeed("resources", "--json"))["resources"].([]any) {
		r := item.(map[string]any)
		fmt.Fprintln(&fromJSON, r["type"], r["provider"], r["kind"], r["support"])
		succeed("schema", r["type"].(string))
		oneDocument(t, succeed("schema", r["type"].(string), "--json"))
	}
	if withoutSpace(fromJSON.String()) != withoutSpace(table) {
		t.Errorf("the document differs from the table:\n%s", fromJSON.String())
	}
}
