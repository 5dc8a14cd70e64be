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
	exitBrokenPipe  = 141 // as a process has that SIGPIPE ended
)

// errBrokenPipe ends a command whose output nobody reads any more.
var errBrokenPipe = errors.New("the reader of the output has left")

// silentError ends a command that has told all there is to tell with an exit code.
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

// fail tells an error in the form that was asked for and is the exit code.
func (a *app) fail(ctx context.Context, cmd *cobra.Command, args []string, err error) int {
	if errors.Is(err, errVersion) {
		_, err := a.Out.Write([]byte("atlantide " + version.String() + "\n"))
		if err == nil {
			return exitOK
		}
	}
	if errors.Is(err, syscall.EPIPE) || !a.runs.writes && errors.Is(context.Cause(ctx), errBrokenPipe) {
		return exitBrokenPipe // as "plan | head" expects it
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
		_, _ = a.Err.Write([]byte(shortUsage(usage.cmd))) // nobody is left to tell
	}
	if a.globals.debug {
		diagnostic.PrintTrace(a.Err, err)
	}
	return code
}

// printError writes an error. Its own error is that it could not be written.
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
