package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"
)

// commandNodes is the number of resources in the command-line benchmarks.
const commandNodes = 5_000

// runCommands benchmarks the command line on SQLite against a plain loop that writes the same files durably. The runs
// are interleaved so that all see the same disk conditions. Nothing is deleted until the end, because ext4 allocates
// inodes slowly after many were freed.
func runCommands(ctx context.Context, w io.Writer, program string, count int) (err error) {
	if program, err = filepath.Abs(program); err != nil {
		return err
	}
	root, err := os.MkdirTemp("", "bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(root)) }()
	command := func(config string, args ...string) func(string) error {
		return func(dir string) error { return runCommand(ctx, program, filepath.Join(dir, config), config, args) }
	}
	steps := []struct {
		name  string
		run   func(dir string) error
		times []time.Duration
	}{
		{name: "a plain loop: write, fsync, rename", run: plainLoop},
		{name: "`apply` of files", run: command("files", "apply", "-y")},
		{name: "`plan` of files, nothing to do", run: command("files", "plan", "--detailed-exitcode")},
		{name: "`apply` of nulls", run: command("nulls", "apply", "-y")},
		{name: "`plan` of nulls, nothing to do", run: command("nulls", "plan", "--detailed-exitcode")},
	}
	for round := range count {
		for i, step := range steps {
			began := time.Now()
			if err := step.run(filepath.Join(root, fmt.Sprint(round))); err != nil {
				return fmt.Errorf("%s: %w", step.name, err)
			}
			steps[i].times = append(steps[i].times, time.Since(began))
		}
	}
	fmt.Fprintf(w, "| %d resources | median | fastest to slowest |\n|---|---|---|\n", commandNodes)
	for _, step := range steps {
		slices.Sort(step.times)
		fmt.Fprintf(w, "| %s | %s | %s to %s |\n", step.name, short(step.times[count/2]), short(step.times[0]), short(step.times[count-1]))
	}
	return nil
}

// runCommand runs the program on a config in a project folder, which it makes.
func runCommand(ctx context.Context, program, dir, config string, args []string) error {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, "infra.py"), []byte(fromFile(config, commandNodes).text), 0o600); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, program, slices.Concat(args, []string{"infra.py", "--var", fmt.Sprint("nodes=", commandNodes)})...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out[max(0, len(out)-500):])
	}
	return nil
}

// plainLoop makes the files of configs/files.py one after the other.
func plainLoop(dir string) error {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	for i := range commandNodes {
		name := filepath.Join(dir, fmt.Sprintf("%d.txt", i))
		f, err := os.Create(name + ".tmp")
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(f, "file %d\n", i)
		if err := errors.Join(err, f.Sync(), f.Close(), os.Rename(f.Name(), name)); err != nil {
			return err
		}
	}
	return nil
}
