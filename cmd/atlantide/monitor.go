package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"go.uber.org/zap"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/progress"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/secrets"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// runMonitor sets an engine up for a run and follows it: it logs events, shows progress, and
// reports how the run ended.
type runMonitor struct {
	*terminal.Console

	log *logger
	// writes is set once the command may have changed something; an interrupt is then no longer
	// reported as harmless.
	writes bool
}

// interrupted turns a cancellation into an InterruptedRunError. Other errors stay as they are, as does
// a run's own report of what it rolled back.
func (m *runMonitor) interrupted(err error) error {
	unavailable := !m.writes && errors.Is(err, state.ErrUnavailable) // the interrupt may be why the store seemed unavailable
	if model.IsKind(err, model.InterruptedRunError) || !unavailable && !errors.Is(err, context.Canceled) {
		return err
	}
	message := "interrupted: nothing was changed"
	if m.writes {
		message = "interrupted: " + err.Error()
	}
	return &model.Error{Kind: model.InterruptedRunError, Class: model.ClassUser, Message: message, Cause: err}
}

func (m *runMonitor) stateEngine(p *project.Project, settings project.State) (*engine.Engine, error) {
	e, err := newEngine(p)
	if err != nil {
		return nil, err
	}
	m.writes = true
	return e, m.configure(e, p, settings, 0)
}

// configure applies the project's run settings to an engine. A non-zero parallelism overrides the project's.
func (m *runMonitor) configure(e *engine.Engine, p *project.Project, settings project.State, parallelism int) error {
	configured, err := p.Parallelism()
	if err != nil {
		return err
	}
	if parallelism == 0 {
		parallelism = configured
	}
	if settings.Path != "" && settings.Path != p.LocalState() {
		if e.Registry, err = newRegistry(p, settings.Path); err != nil {
			return err
		}
	}
	e.Parallelism, e.NodeTimeout = parallelism, settings.NodeTimeout
	e.Now, e.NewID = time.Now, uuid.NewString
	e.Events = m.logEvent
	return nil
}

// watch adds a progress line to the logging of the engine's events.
func (m *runMonitor) watch(e *engine.Engine, p *plan.Plan) {
	pending := 0
	for i := range p.Changes {
		if p.Changes[i].Pending() {
			pending++
		}
	}
	line := progress.New(m.Err, pending)
	e.Events = func(event apply.Event) {
		line.Handle(event)
		m.logEvent(event)
	}
}

// logEvent logs what happens in a run (cli.md 18).
func (m *runMonitor) logEvent(e apply.Event) {
	fields := []zap.Field{zap.String("run_id", e.RunID)}
	if e.NodeID != "" {
		fields = append(fields, zap.String("node_id", e.NodeID))
	}
	if e.Action != "" {
		fields = append(fields, zap.String("action", e.Action))
	}
	for _, key := range slices.Sorted(maps.Keys(e.Detail)) {
		fields = append(fields, zap.Any(key, secrets.Redact(e.Detail[key])))
	}
	m.log.Named("run").Info(e.Phase, fields...)
}

// printRun prints the result of a run, whose error is failed, and returns the command's error.
func (m *runMonitor) printRun(ctx context.Context, r *report.Run, asJSON bool, failed error) error {
	if !asJSON {
		_, err := fmt.Fprint(m.Out, r.Text(m.Out, failed))
		return cmp.Or(err, failed)
	}
	if failed != nil && ctx.Err() != nil {
		failed = m.interrupted(failed)
	}
	return cmp.Or(r.PrintJSON(m.Out, failed), alreadyPrinted(ctx, failed))
}
