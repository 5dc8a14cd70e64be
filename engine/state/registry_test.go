package state_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func TestRegistry(t *testing.T) {
	// A driver answers with an error that says who was asked for what.
	open := func(name string) func(context.Context, state.Settings) (state.Backend, error) {
		return func(_ context.Context, s state.Settings) (state.Backend, error) {
			return nil, errors.New(name + " opens " + s.Address)
		}
	}
	stores := state.Registry{
		{Schemes: []string{"bucket"}, Open: open("bucket")},
		{Schemes: []string{"db", "database", ""}, Open: open("db"), OpenOperator: func(context.Context, state.Settings) (state.OperatorStore, error) {
			return nil, errors.New("db serves")
		}},
	}
	for _, c := range []struct{ reason, address, commandLine, operator string }{
		{"a driver's name", "db://host", "db opens db://host", "db serves"},
		{"another of its schemes", "database://host", "db opens", "db serves"},
		{"no URL, though a password looks like one", "host=h password=a://b", "db opens", "db serves"},
		{"a store for the command line only", "bucket://b", "bucket opens", `"bucket"; use one of: db`},
		{"an unknown scheme", "ftp://user:hunter2@host", `"ftp"; use one of: bucket, db`, `"ftp"; use one of: db`},
	} {
		says := func(err error, want string) {
			t.Helper()
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("%s: %v, want %q and no password", c.reason, err, want)
			}
		}
		scheme, settings := state.SchemeOf(c.address), state.Settings{Address: c.address}
		_, err := stores.Open(t.Context(), scheme, settings)
		says(err, c.commandLine)
		_, err = stores.OpenOperator(t.Context(), scheme, settings)
		says(err, c.operator)
	}
}

// A scheme is shown in errors, so it never reaches into credentials.
func FuzzSchemeOf(f *testing.F) {
	f.Add("postgres://user:password@host")
	f.Add("password=a://b")
	f.Fuzz(func(t *testing.T, address string) {
		if scheme := state.SchemeOf(address); scheme != "" && (!strings.HasPrefix(address, scheme+"://") || strings.ContainsAny(scheme, ":=@/ ")) {
			t.Errorf("%q has the scheme %q", address, scheme)
		}
	})
}
