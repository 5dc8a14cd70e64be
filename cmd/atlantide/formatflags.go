package main

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Output formats.
const (
	formatText   = "text"
	formatJSON   = "json"
	formatGitHub = "github"
	formatSARIF  = "sarif"
)

// formatFlags are --format and its shorthand --json. requestedFormat depends on these names to print
// an error in the right format even if no command ran.
type formatFlags struct {
	json    bool
	format  string
	allowed []string
}

func (f *formatFlags) register(cmd *cobra.Command, allowed ...string) {
	f.allowed = allowed
	cmd.Flags().StringVar(&f.format, "format", formatText, "print as `FORMAT`: "+strings.Join(allowed, ", "))
	cmd.Flags().BoolVar(&f.json, "json", false, "print one JSON document, as --format json does")
	completeFrom(cmd, "format", func() []string { return allowed })
}

// registerJSON adds only --json, for a command whose formats are text and JSON.
func (f *formatFlags) registerJSON(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.json, "json", false, "print one JSON document")
}

// chosen validates the flags and returns the selected format.
func (f *formatFlags) chosen(flags *pflag.FlagSet) (string, error) {
	format := strings.ToLower(f.format)
	switch {
	case !slices.Contains(f.allowed, format):
		return "", notOneOf("--format", f.format, f.allowed)
	case !f.json:
		return format, nil
	case flags.Changed("format") && format != formatJSON:
		return "", model.Errorf(model.AtlantideError, model.ClassUser, "--json and --format %s ask for two forms; give one of them", format)
	}
	return formatJSON, nil
}

// requestedFormat returns the format in which to print an error. It is taken from the parsed flags or,
// after a usage error, from the raw arguments.
func requestedFormat(cmd *cobra.Command, args []string, err error) string {
	flags := cmd.Flags()
	if on, err := flags.GetBool("json"); err == nil && on {
		return formatJSON
	}
	format := ""
	if flags.Changed("format") {
		format = flags.Lookup("format").Value.String()
	} else if _, unparsed := errors.AsType[*usageError](err); unparsed {
		format = formatIn(args)
	}
	format = strings.ToLower(format)
	if slices.Contains([]string{formatJSON, formatGitHub, formatSARIF}, format) {
		return format
	}
	return formatText
}

// formatIn searches unparsed arguments for --json or --format.
func formatIn(args []string) string {
	for i, arg := range args {
		switch {
		case arg == "--":
			return ""
		case arg == "--json":
			return formatJSON
		case arg == "--format" && i+1 < len(args):
			return args[i+1]
		case strings.HasPrefix(arg, "--format="):
			return strings.TrimPrefix(arg, "--format=")
		}
	}
	return ""
}
