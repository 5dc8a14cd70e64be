package main

import (
	"io"
	"os"
)

// app wires together what the commands of one invocation share. A command with several steps is
// a type of its own that embeds it; a function that only prints takes the console.
type app struct {
	*console

	globals  *globalOptions
	log      *logger
	projects *projectOpener
	states   *stateOpener
	runs     *runMonitor
}

func newApp(stdin io.Reader, stdout, stderr io.Writer) *app {
	con := &console{in: stdin, out: newScreen(stdout, os.Getenv), err: newScreen(stderr, os.Getenv)}
	globals, log := &globalOptions{}, newLogger(stderr)
	projects := &projectOpener{globals: globals, log: log}
	return &app{
		console: con, globals: globals, log: log, projects: projects,
		states: &stateOpener{console: con, projects: projects, log: log},
		runs:   &runMonitor{console: con, log: log},
	}
}
