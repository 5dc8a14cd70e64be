package main

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// The forms in which a command tells what it found.
const (
	formatText   = "text"
	formatJSON   = "json"
	formatGitHub = "github"
	formatSARIF  = "sarif"
)

// formatFlags are --format and its short form --json. Their names are fixed: an error is
// told in the form that was asked for even where no command got to run.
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

// registerJSON is for a command that has two forms, text and JSON.
func (f *formatFlags) registerJSON(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.json, "json", false, "print one JSON document")
}

// chosen is the form of the result.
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

// requestedFormat is the form of an error: what the command's flags say or, where the
// command line could not be read to its end, what stands on it.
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

// formatIn looks a form up in arguments that no flag set could read.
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
