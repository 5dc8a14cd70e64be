package main

import (
	"context"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers"
	"github.com/atlantide-org/atlantide-operator/providers/providertest"
)

// deniedProvider fails every create as a remote API does.
type deniedProvider struct{ providertest.Provider }

func (deniedProvider) Create(context.Context, *model.Request) (model.Outputs, error) {
	return nil, &model.Fault{Kind: model.FaultAccessDenied, Message: "not authorized", Code: "AccessDenied", Status: 403, RequestID: "req-42"}
}

type deniedRegistry struct{ engine.Registry }

func (r deniedRegistry) Provider(name string) (model.Provider, bool) {
	p, ok := r.Registry.Provider(name)
	return providertest.Serve(deniedProvider{providertest.Flatten(p.(providers.Provider))}), ok
}

func TestFailedRunShowsTheRequestID(t *testing.T) {
	for format, want := range map[string]string{formatText: "request id req-42", formatJSON: `"request_id": "req-42"`} {
		t.Run(format, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, "infra.py", greeting)
			stdout, stderr, code := withContents(t, func(a *app, w *workspace) error {
				w.engine.Registry = deniedRegistry{w.engine.Registry}
				cmd := newApply(a)
				e, err := w.evaluate(t.Context(), &configFlags{}, cmd.Flags(), "infra.py")
				if err != nil {
					return err
				}
				c := &applyCommand{app: a}
				c.run.yes, c.format.json = true, format == formatJSON
				if err = c.applyIn(t.Context(), w, e); err == nil || c.format.json {
					return err
				}
				return silentError(a.fail(t.Context(), cmd, nil, err))
			})
			if code != exitError || !strings.Contains(stdout+stderr, want) {
				t.Errorf("exit code %d, want %s in:\n%s%s", code, want, stdout, stderr)
			}
		})
	}
}
