package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/diagnostic"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/version"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Exit codes (cli.md 9).
const (
	exitOK          = 0
	exitError       = 1
	exitPending     = 2 // with --detailed-exitcode
	exitInterrupted = 130
	exitBrokenPipe  = 141 // what a shell reports after SIGPIPE
)

// errBrokenPipe cancels a command whose output pipe was closed.
var errBrokenPipe = errors.New("the reader of the output has left")

// silentError is the exit code of a command that has nothing more to print.
type silentError int

func (e silentError) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// alreadyPrinted turns an error that a JSON document has reported into a bare exit code.
func alreadyPrinted(ctx context.Context, err error) error {
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return silentError(exitInterrupted)
	}
	return silentError(exitError)
}

// fail prints an error in the requested format and returns the exit code.
func (a *app) fail(ctx context.Context, cmd *cobra.Command, args []string, err error) int {
	if errors.Is(err, errVersion) {
		_, err := a.Out.Write([]byte("atlantide " + version.String() + "\n"))
		if err == nil {
			return exitOK
		}
	}
	if errors.Is(err, syscall.EPIPE) || !a.runs.writes && errors.Is(context.Cause(ctx), errBrokenPipe) {
		return exitBrokenPipe // silently, for "plan | head"
	}
	code := exitError
	if ctx.Err() != nil {
		code = exitInterrupted
		err = a.runs.interrupted(err)
	}
	if printErr := printError(a.Console, requestedFormat(cmd, args, err), err); printErr != nil {
		diagnostic.PrintError(a.Err, printErr)
	}
	if usage, ok := errors.AsType[*usageError](err); ok {
		_, _ = a.Err.Write([]byte(shortUsage(usage.cmd))) // a failure of stderr cannot be reported
	}
	if a.globals.debug {
		diagnostic.PrintTrace(a.Err, err)
	}
	return code
}

// printError prints err in the given format. It returns an error only if printing fails.
func printError(con *terminal.Console, format string, err error) error {
	switch format {
	case formatJSON:
		return jsondoc.Print(con.Out, jsondoc.NewFailure(err))
	case formatGitHub:
		return diagnostic.PrintGitHub(con.Out, diagnostic.CurrentRepository(), model.Diagnostics(jsondoc.AsError(err)))
	case formatSARIF:
		return diagnostic.PrintSARIF(con.Out, diagnostic.CurrentRepository(), model.Diagnostics(jsondoc.AsError(err)), false)
	}
	if jsondoc.AsError(err).Kind == model.InterruptedRunError {
		con.Err.Message("interrupted:", terminal.Bad, strings.TrimPrefix(jsondoc.AsError(err).Message, "interrupted: "))
		return nil
	}
	diagnostic.PrintError(con.Err, err)
	return nil
}
