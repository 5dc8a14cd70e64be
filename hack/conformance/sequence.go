package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

func (s step) onFailure() string {
	if s.OnFailure == "" {
		return plan.OnFailureRollback
	}
	return s.OnFailure
}

// keep remembers the plan of a step that asks for it.
func (w *sandbox) keep(s step, p *plan.Plan) {
	if s.KeepPlan != "" {
		w.kept[s.KeepPlan] = p
	}
}

// approved returns the digest of the plan that the step names as approved, or "". If the fresh plan differs, it returns
// the drift error that the run would, with the differences.
func (w *sandbox) approved(s step, fresh *plan.Plan) (digest string, err error) {
	if s.Approved == "" {
		return "", nil
	}
	shown := w.kept[s.Approved]
	if shown == nil {
		return "", fmt.Errorf("the case keeps no plan named '%s'", s.Approved)
	}
	if err := plan.Drift(shown, fresh); err != nil {
		return "", err
	}
	return shown.ChangesetDigest()
}

// runSequence runs the steps in order in one sandbox. After a failed step the state is wrong, so the remaining steps fail
// without running.
func (w *sandbox) runSequence(ctx context.Context) []result {
	c := w.testCase
	steps := c.want["steps"].([]any)
	partial := c.want["partial"] == true
	cmp := newComparison()
	var results []result
	broken := ""
	for i, s := range c.in.Steps {
		diff := broken
		if diff == "" {
			want, _ := steps[i].(map[string]any)
			w.runStep(ctx, cmp, s, want, partial)
			if diff = cmp.take(); diff != "" {
				broken = fmt.Sprintf("not reached: step %d failed", i+1)
			}
		}
		results = append(results, result{Facet: facetStep(i), Diff: diff})
	}
	return results
}

// outcome holds the results of a step. Fields that do not apply are nil.
type outcome struct {
	plan     func(cmp *comparison, want any, partial bool)
	report   *apply.Report
	drift    *apply.Drift
	imported *apply.ImportReport
	nothing  bool // the apply ended after its plan
}

func (w *sandbox) runStep(ctx context.Context, cmp *comparison, s step, want map[string]any, partial bool) {
	got, err := w.do(ctx, s)
	if want["ok"] == false {
		cmp.failure(want, err, "the step succeeds")
	} else if err != nil {
		cmp.diffs = append(cmp.diffs, describe(err))
		return
	}
	if expected, ok := want["plan"]; ok && (want["ok"] != false || got.plan != nil) {
		if got.plan == nil {
			cmp.diffs = append(cmp.diffs, "there is no plan")
		} else {
			got.plan(cmp, expected, partial)
		}
	}
	if expected, ok := want["report"]; ok {
		cmp.report(expected, got.report, partial)
	}
	if nothing := want["nothing_to_apply"] == true; s.Op == "apply" && err == nil && nothing != got.nothing && !partial {
		cmp.diffs = append(cmp.diffs, fmt.Sprintf("nothing_to_apply\n- %t\n+ %t", nothing, got.nothing))
	}
	if expected, ok := want["drift"]; ok {
		cmp.document("drift", expected, got.drift, partial)
	}
	if expected, ok := want["import"]; ok {
		cmp.imported(expected, got.imported, partial)
	}
	if err := w.compareSandbox(ctx, cmp, want, partial); err != nil {
		cmp.diffs = append(cmp.diffs, describe(err))
	}
}

func (w *sandbox) do(ctx context.Context, s step) (outcome, error) {
	switch s.Op {
	case "files":
		return outcome{}, w.changeFiles(s)
	case "secrets":
		return outcome{}, w.secrets.fill(ctx, s.Values)
	case "plan":
		return w.doPlan(ctx, s)
	case "apply", opDeploy:
		return w.doApply(ctx, s)
	case "destroy":
		return w.doDestroy(ctx, s)
	case "refresh":
		return w.doRefresh(ctx, s)
	case "import":
		return w.doImport(ctx, s)
	default:
		return outcome{}, fmt.Errorf("unsupported: the step %s", s.Op)
	}
}

func (w *sandbox) doPlan(ctx context.Context, s step) (outcome, error) {
	snapshot, err := w.store.Load(ctx, w.partition)
	if err != nil {
		return outcome{}, err
	}
	_, p, err := w.plan(ctx, s, snapshot)
	if err != nil {
		return outcome{}, err
	}
	w.keep(s, p)
	return outcome{plan: func(cmp *comparison, want any, partial bool) { cmp.plan(want, p, partial) }}, nil
}

// doApply plans and then applies what was planned: the apply must come to the same
// digest under the lock.
func (w *sandbox) doApply(ctx context.Context, s step) (outcome, error) {
	snapshot, err := w.store.Load(ctx, w.partition)
	if err != nil {
		return outcome{}, err
	}
	compilation, p, err := w.plan(ctx, s, snapshot)
	if err != nil {
		return outcome{}, err
	}
	got := outcome{plan: func(cmp *comparison, want any, partial bool) { cmp.plan(want, p, partial) }}
	w.keep(s, p)
	expect, err := w.approved(s, p)
	if err != nil {
		return got, err
	}
	if got.nothing = !p.Runs(); got.nothing && s.Op != opDeploy {
		return got, nil
	}
	session, err := w.secrets.session(w.partition)
	if err != nil {
		return got, err
	}
	res, err := w.engine.Apply(ctx, engine.ApplyRequest{
		Compilation: compilation, Place: w.place(session), Owner: w.owner(), OnFailure: s.onFailure(),
		Targets: s.Targets, Replace: s.Replace, Report: s.Op == opDeploy, Plan: p, Expect: expect,
	})
	if res != nil {
		got.report = res.Report
	}
	return got, err
}

func (w *sandbox) place(session engine.Secrets) engine.Place {
	return engine.Place{Partition: w.partition, Store: w.store, Locker: w.locker, Secrets: session}
}

func (w *sandbox) doDestroy(ctx context.Context, s step) (outcome, error) {
	res, err := w.engine.Destroy(ctx, engine.DestroyRequest{Place: w.place(nil), Owner: w.owner(), Targets: s.Targets})
	var got outcome
	if res != nil {
		got.report = res.Report
	}
	return got, err
}

func (w *sandbox) doRefresh(ctx context.Context, s step) (outcome, error) {
	session, err := w.secrets.session(w.partition)
	if err != nil {
		return outcome{}, err
	}
	snapshot, err := w.store.Load(ctx, w.partition)
	if err != nil {
		return outcome{}, err
	}
	drift, err := w.engine.Refresh(ctx, engine.RefreshRequest{
		Snapshot: snapshot, Source: w.tree, Place: w.place(session), Owner: w.owner(),
		Write: string(s.Write) == "true", Prune: s.Prune,
	})
	return outcome{drift: drift}, err
}

func (w *sandbox) doImport(ctx context.Context, s step) (outcome, error) {
	compilation, err := w.compiled(ctx, s)
	if err != nil {
		return outcome{}, err
	}
	session, err := w.secrets.session(w.partition)
	if err != nil {
		return outcome{}, err
	}
	report, err := w.engine.Import(ctx, engine.ImportRequest{
		Compilation: compilation, Place: w.place(session), Owner: w.owner(),
		Node: s.Node, ExternalID: s.ExternalID, DryRun: s.DryRun, Force: s.Force, AllowDrift: s.AllowDrift,
	})
	return outcome{imported: report}, err
}

// changeFiles changes the working directory from outside; it deletes first, since a
// folder may take a file's place.
func (w *sandbox) changeFiles(s step) error {
	var write map[string]string
	if len(s.Write) > 0 {
		if err := json.Unmarshal(s.Write, &write); err != nil {
			return err
		}
	}
	for _, path := range slices.Concat(s.Delete, s.Rmdir) {
		if err := os.Remove(filepath.Join(w.dir, path)); err != nil {
			return err
		}
	}
	for path, text := range write {
		file := filepath.Join(w.dir, path)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}
