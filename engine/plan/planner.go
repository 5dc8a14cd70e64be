package plan

import (
	"errors"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Input is what a plan is made from.
type Input struct {
	Compilation *ir.Compilation
	Graph       *graph.Graph // of Compilation.Document; nil = built here
	Snapshot    *state.Snapshot
	Schemas     *model.Schemas
	OnFailure   string
	// Targets and Replace are patterns (GR-19): what the plan is narrowed to with all that
	// it depends on, nothing = everything; and what is replaced whatever it looks like. An
	// environment that the compilation left out is never planned.
	Targets []string
	Replace []string
	// LeftOut tells what the environments declare that the compilation left out. It is asked
	// before something is deleted of which no environment is recorded; nil = nobody knows,
	// and the name of its stack decides (GR-25).
	LeftOut func() (*ir.Declared, error)

	Secrets  Secrets
	Policies PolicyChecker // nil = a config that enforces any is Unsupported
	// PlainSecrets allows a run to record what is sensitive as plain text. Without it a
	// plan that would is unsupported, as nothing is sealed.
	PlainSecrets bool
	// Seals: a run of the plan records what is sensitive encrypted.
	Seals bool
}

// New makes a plan (engine.md 3.1). The first stage that objects ends it; nothing is
// written and no provider is called. A plan that would destroy what is protected is
// returned beside its PreventDestroyError: it can be shown, and must not be run.
func New(in Input) (*Plan, error) {
	if in.Graph == nil {
		g, err := graph.Build(in.Compilation.Document.Edges())
		if err != nil {
			return nil, err
		}
		in.Graph = g
	}
	snapshot, moves, err := migrate(&in)
	if err != nil {
		return nil, err
	}
	chosen, err := newSelection(&in, snapshot)
	if err != nil {
		return nil, err
	}
	d, err := newDiffer(DiffInput{
		Document: in.Compilation.Document,
		Hashes:   in.Compilation.Hashes,
		Graph:    in.Graph,
		Snapshot: snapshot,
		Schemas:  in.Schemas,
		Force:    chosen.force,
		Digests:  in.Secrets.Digests,
		Unsealer: in.Secrets.Unsealer,

		SkipSecrets: in.Secrets.Skip,
	})
	if err != nil {
		return nil, err
	}
	p := newPlan(&in, snapshot, moves, chosen)
	err = p.diffAndCheck(&in, d, chosen)
	if err != nil && p.Refused == nil {
		return nil, err
	}
	p.selected = chosen.count(p.Changes)
	p.Outputs = outputChanges(p, chosen)
	p.findUnsealed()
	if missing := p.requireOutputSecrets(); err == nil && missing != nil {
		return nil, missing
	}
	return p, err
}

// newPlan returns a plan that has its context but no changes yet.
func newPlan(in *Input, snapshot *state.Snapshot, moves *Moves, chosen *selection) *Plan {
	p := &Plan{
		Compilation:    in.Compilation,
		Graph:          in.Graph,
		Base:           in.Snapshot,
		Snapshot:       snapshot,
		Moves:          moves,
		Targets:        in.Targets,
		Replace:        in.Replace,
		Excluded:       chosen.excluded,
		ReadsExcluded:  chosen.asked,
		OnFailure:      in.OnFailure,
		SecretsSkipped: in.Secrets.Skip,
		schemas:        in.Schemas,
		secrecy:        NewSecrecy(in.Schemas, in.Compilation.Document, snapshot),
		plainSecrets:   in.PlainSecrets,
		seals:          in.Seals,
		unsealer:       in.Secrets.Unsealer,
	}
	if !in.Secrets.Skip {
		p.resolve = in.Secrets.Resolve
	}
	return p
}

// diffAndCheck is the pipeline from the diff on, in the order of engine.md 3.1. The guard is
// asked before the audit, since what it refuses needs no secret, and again after what
// the audit brought about (PL-5a).
func (p *Plan) diffAndCheck(in *Input, d *differ, chosen *selection) error {
	p.Changes = d.result()
	chosen.restrict(p.Changes)
	deferred, err := p.checkGuards()
	if err != nil {
		return err
	}
	a := rotationCheck{Secrets: in.Secrets, outputs: p.Snapshot.Outputs, former: p.Moves.former()}
	if err := a.run(p.Changes); err != nil {
		return err
	}
	if len(a.rotated) > 0 {
		d.rotate(a.rotated)
		p.Changes = d.result()
		chosen.restrict(p.Changes)
		if deferred, err = p.checkGuards(); err != nil {
			return err
		}
	}
	if err := requireSecrets(p.Changes, in.Secrets); err != nil {
		return err
	}
	if err := requireStackOutputs(p.Changes, p.Snapshot.Outputs, in.Compilation); err != nil {
		return err
	}
	if err := requireIgnoredRefs(p.Changes, in.Graph, p.Snapshot); err != nil {
		return err
	}
	fallbacks, err := dropCollisions(p.Changes, in.Compilation.Document, in.Graph, in.Schemas)
	if err != nil {
		return err
	}
	p.findLeaks(in.Secrets)
	p.Warnings = slices.Concat(deferred, a.warnings(), fallbacks, absentOutputs(in.Compilation, p.Snapshot.Outputs), p.leakWarnings())
	p.OutputDrift = p.outputDrift(in.Secrets)
	return p.evaluate(in.Policies)
}

// checkGuards asks the guards, and notes a refusal.
func (p *Plan) checkGuards() (warnings []string, err error) {
	warnings, err = guard(p.Changes)
	if err != nil {
		p.Refused, _ = errors.AsType[*model.Error](err)
	}
	return warnings, err
}

// DestroyInput is what a destroy is planned from.
type DestroyInput struct {
	Snapshot *state.Snapshot
	Schemas  *model.Schemas
	// Targets (patterns) and Envs (names) select recorded nodes, together with everything that
	// was recorded to depend on them (GR-26). Without either, every node is selected.
	Targets, Envs []string
	// Secrets tell which unconfirmed resources a run can still find; without them the plan
	// warns of more.
	Secrets Secrets
}

// Destroy plans the deletion of recorded nodes, from state alone (RF-17). Only the guards
// of the rows hold it back; a refused plan is returned beside its error, as by New.
func Destroy(in DestroyInput) (*Plan, error) {
	snapshot, schemas := in.Snapshot, in.Schemas
	chosen, err := destroySelection(in.Targets, in.Envs, snapshot)
	if err != nil {
		return nil, err
	}
	targets := slices.Clone(in.Targets)
	for _, env := range in.Envs {
		targets = append(targets, "--env "+env) // no id and no pattern of one
	}
	p := &Plan{Base: snapshot, Snapshot: snapshot, OnFailure: OnFailureHalt, Targets: targets, schemas: schemas, secrecy: NewSecrecy(schemas, nil, snapshot)}
	if p.Changes, err = Diff(DiffInput{Snapshot: snapshot, Schemas: schemas}); err != nil {
		return nil, err
	}
	chosen.restrict(p.Changes)
	p.selected = chosen.count(p.Changes)
	p.Outputs = outputChanges(p, chosen)
	p.findLeaks(in.Secrets)
	p.Warnings = p.leakWarnings()
	_, err = p.checkGuards()
	return p, err
}
