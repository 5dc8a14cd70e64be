package report

import (
	"fmt"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/diagnostic"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Preview is a plan together with what is printed around it.
type Preview struct {
	*plan.Plan

	Diagnostics []model.Diagnostic // warnings from the evaluation of the config
	State       string             // the label of the state
	LockHolder  string             // needed only if there are Unconfirmed nodes; empty if the lock is free
	Refused     error              // why the plan may not run; nil if it may
}

// Print prints the warnings, the changes and the digest as text.
func (p *Preview) Print(s terminal.Screen, options plan.TextOptions) error {
	text, err := p.text(s, options)
	if err != nil {
		return err
	}
	diagnostic.PrintWarnings(s, p.Diagnostics...)
	if _, err = fmt.Fprint(s, text); err != nil {
		return err
	}
	if ids := p.Unconfirmed(); len(ids) > 0 {
		run := "an earlier run ended before it"
		if p.LockHolder != "" {
			run = "the run '" + safetext.Name(p.LockHolder) + "' holds the lock and has not yet"
		}
		s.Note(fmt.Sprintf("%s confirmed %d resource(s), which may exist: %s", run, len(ids), model.Listed(ids, ", ")))
	}
	return nil
}

// PrintDestroy prints the plan of a destroy. partial says that only some resources were selected.
func (p *Preview) PrintDestroy(s terminal.Screen, partial bool) error {
	text, err := p.text(s, plan.TextOptions{})
	if err != nil {
		return err
	}
	if partial {
		text = fmt.Sprintf("%d of %d recorded resource(s)\n", p.Summary().Delete, len(p.Changes)) + text
	}
	_, err = fmt.Fprint(s, text)
	return err
}

// text renders the changes in the screen's colours, followed by the digest.
func (p *Preview) text(s terminal.Screen, options plan.TextOptions) (string, error) {
	options.Paint = func(part plan.Part, text string) string { return paint(s, part, text) }
	text := p.TextWith(options)
	digest, err := p.Digest()
	if digest != "" {
		text += "\ndigest: " + digest + "\n"
	}
	return text, err
}

// Unconfirmed lists the nodes with pending changes whose create was started but never confirmed.
func (p *Preview) Unconfirmed() (ids []string) {
	for i := range p.Changes {
		c := &p.Changes[i]
		if row := p.Snapshot.Rows[c.NodeID]; row != nil && row.Status == state.StatusCreating && c.Pending() {
			ids = append(ids, safetext.Name(c.NodeID))
		}
	}
	return ids
}

// Digest returns the digest that an approval names, or "" for an incomplete plan. A plan that a policy
// denies is complete.
func (p *Preview) Digest() (string, error) {
	if p.SecretsSkipped || p.Refused != nil && !model.IsKind(p.Refused, model.PolicyViolationError) {
		return "", nil
	}
	return p.ChangesetDigest()
}

// paint colours a part of a plan.
func paint(s terminal.Screen, part plan.Part, text string) string {
	switch part {
	case plan.PartCreate:
		return s.Styled(terminal.Added, text)
	case plan.PartUpdate:
		return s.Styled(terminal.Changed, text)
	case plan.PartReplace, plan.PartDelete:
		return s.Styled(terminal.Removed, text)
	case plan.PartDenied:
		return s.Styled(terminal.Bad, text)
	case plan.PartWarning:
		return s.Styled(terminal.Notice, text)
	case plan.PartStack:
		return s.Styled(terminal.Strong, text)
	case plan.PartNoop:
		return s.Styled(terminal.Faint, text)
	}
	return text
}
