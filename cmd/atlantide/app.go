package main

import (
	"io"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
)

// app holds the dependencies that commands share. A command with several steps is a type that embeds it.
type app struct {
	*terminal.Console

	globals  *globalOptions
	log      *logger
	projects *projectOpener
	states   *stateOpener
	runs     *runMonitor
}

func newApp(stdin io.Reader, stdout, stderr io.Writer) *app {
	con := terminal.NewConsole(stdin, stdout, stderr)
	globals, log := &globalOptions{}, newLogger(stderr)
	projects := &projectOpener{globals: globals, log: log}
	return &app{
		Console: con, globals: globals, log: log, projects: projects,
		states: &stateOpener{Console: con, projects: projects, log: log},
		runs:   &runMonitor{Console: con, log: log},
	}
}
