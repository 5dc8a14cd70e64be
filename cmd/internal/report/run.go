package report

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// Run is the result of an apply or a destroy.
type Run struct {
	*apply.Report // nil if the run ended before its first step

	Preview *Preview // the plan as it was shown
	Took    time.Duration
	Destroy bool
}

// Text renders what the run did. failed is the run's error; it is not part of the text.
func (r *Run) Text(s terminal.Screen, failed error) string {
	if r.Report == nil {
		return ""
	}
	text := "\n" + r.changes(s) + r.summary(failed) + r.problems(s)
	if failed == nil {
		text += r.downgrades() + r.outputs()
	}
	return text
}

// changes lists, by stack, the changes that were not rolled back.
func (r *Run) changes(s terminal.Screen) string {
	lines := map[string]string{}
	for _, list := range []struct {
		ids    []string
		sign   string
		part   plan.Part
		suffix string
	}{
		{r.Created, "+", plan.PartCreate, ""}, {r.Updated, "~", plan.PartUpdate, ""}, {r.Replaced, "±", plan.PartReplace, ""},
		{r.Deleted, "-", plan.PartDelete, ""}, {r.StateOnly, "~", plan.PartUpdate, "  (state only)"},
	} {
		for _, id := range r.kept(list.ids) {
			lines[id] = "  " + paint(s, list.part, list.sign+" done "+safetext.Name(model.ShortID(id))) + list.suffix + "\n"
		}
	}
	var text strings.Builder
	previous := ""
	for i, id := range slices.Sorted(maps.Keys(lines)) {
		if stack := model.StackOf(id); i == 0 || stack != previous {
			previous = stack
			text.WriteString(paint(s, plan.PartStack, plan.StackRule(stack)) + "\n")
		}
		text.WriteString(lines[id])
	}
	return text.String()
}

// kept filters out the nodes that were fully rolled back.
func (r *Run) kept(ids []string) (kept []string) {
	for _, id := range ids {
		if _, failed := r.RollbackFailed[id]; failed || !slices.Contains(r.RolledBack, id) {
			kept = append(kept, id)
		}
	}
	return kept
}

// undone lists the nodes that were fully rolled back, sorted.
func (r *Run) undone() (ids []string) {
	for _, id := range r.RolledBack {
		if _, failed := r.RollbackFailed[id]; !failed {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// untouched lists the nodes for which neither the resource nor the row changed.
func (r *Run) untouched() (ids []string) {
	for _, id := range r.Noop {
		if _, waits := r.Postponed[id]; !waits && !slices.Contains(r.StateOnly, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// summary counts the changes in one line.
func (r *Run) summary(failed error) string {
	took := fmt.Sprintf("  (%.1fs)\n", r.Took.Seconds())
	if r.Destroy && failed == nil {
		return fmt.Sprintf("Destroyed: %d resource(s)", len(r.Deleted)) + took
	}
	verb := "Applied: "
	if failed != nil {
		verb = "Stopped: "
	}
	var parts []string
	for _, part := range []struct {
		ids  []string
		text string
	}{
		{r.Created, "added"}, {r.Updated, "changed"}, {r.Replaced, "replaced"}, {r.Deleted, "destroyed"},
		{r.StateOnly, "state-only"}, {r.untouched(), "unchanged"},
	} {
		if n := len(r.kept(part.ids)); n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, part.text))
		}
	}
	if len(parts) == 0 {
		parts = []string{"no changes"}
	}
	return verb + strings.Join(parts, ", ") + took
}

// downgrades lists the planned replaces that turned out to be unnecessary.
func (r *Run) downgrades() string {
	var text strings.Builder
	for _, id := range slices.Sorted(maps.Keys(r.Downgraded)) {
		fmt.Fprintf(&text, "%s: %s instead of replace\n", safetext.Name(id), safetext.Line(r.Downgraded[id]))
	}
	return text.String()
}

func (r *Run) outputs() string {
	if len(r.Outputs) == 0 {
		return ""
	}
	var text strings.Builder
	text.WriteString("\nOutputs:\n")
	for _, key := range slices.Sorted(maps.Keys(r.Outputs)) {
		value := Sensitive
		if !slices.Contains(r.SensitiveOutputs, key) {
			value = safetext.Line(model.Repr(r.Outputs[key]))
		}
		fmt.Fprintf(&text, "  %s = %s\n", safetext.Name(key), value)
	}
	return text.String()
}

// problems lists what went wrong and what to do about it, the most serious last (cli.md 7).
func (r *Run) problems(s terminal.Screen) string {
	var text strings.Builder
	line := func(word, what string) {
		text.WriteString(s.Styled(terminal.Bad, word) + " " + terminal.Multiline(what) + "\n")
	}
	each := func(word string, reasons map[string]string, consequence string) {
		for _, id := range slices.Sorted(maps.Keys(reasons)) {
			line(word, safetext.Name(id)+": "+reasons[id]+consequence)
		}
	}
	if undone := r.undone(); len(undone) > 0 {
		line("rolled back:", fmt.Sprintf("%d resource(s): %s", len(undone), model.Listed(undone, ", ")))
	}
	if r.RollbackSkipped != nil {
		line("rollback skipped:", *r.RollbackSkipped+"; what was done remains")
	}
	for _, id := range slices.Sorted(maps.Keys(r.RollbackFailed)) {
		consequence := "; it is still as the run left it"
		if _, unmarked := r.PoisonFailed[id]; slices.Contains(r.RolledBack, id) && !unmarked {
			consequence = "; its row is marked stale, and the next plan looks at it again"
		}
		line("rollback incomplete:", safetext.Name(id)+": "+r.RollbackFailed[id]+consequence)
	}
	each("not marked stale:", r.PoisonFailed, "; the next plan takes it for unchanged, which may be wrong: run `atlantide refresh --write` first")
	each("put off:", r.Postponed, "")
	each("left behind:", r.Orphaned, "")
	for _, id := range r.Late {
		line("written late:", id+": its call was under way when the lock was lost, and may have come over what another run made; refresh and plan again")
	}
	for _, id := range r.Abandoned {
		line("still in flight:", safetext.Name(id)+": its call did not return; its row says so, and the lock ends by itself")
	}
	return text.String()
}

// runDocument is what a run prints as JSON (cli.md 8).
type runDocument struct {
	SchemaVersion int  `json:"schema_version"`
	OK            bool `json:"ok"`
	Applied       bool `json:"applied"`
	runBody
	Warnings    []string             `json:"warnings,omitempty"` // of the plan
	Diagnostics []jsondoc.Diagnostic `json:"diagnostics,omitempty"`
	State       string               `json:"state"`
}

// runBody is what a run did.
type runBody struct {
	*apply.Report

	Abandoned []string       `json:"abandoned,omitempty"`
	Outputs   jsondoc.Values `json:"outputs"` // a sensitive one is null
}

// failedRunDocument is a failure, and what the run did before it.
type failedRunDocument struct {
	jsondoc.Failure

	Report *runBody `json:"report,omitempty"` // nil = it ended before its first step
	State  string   `json:"state"`
}

// PrintJSON prints what the run did, together with its error if failed is not nil.
func (r *Run) PrintJSON(w io.Writer, failed error) error {
	if failed != nil {
		return jsondoc.Print(w, failedRunDocument{Failure: jsondoc.NewFailure(failed), Report: r.body(), State: r.Preview.State})
	}
	return jsondoc.Print(w, runDocument{
		SchemaVersion: jsondoc.SchemaVersion, OK: true, Applied: true, runBody: *r.body(), State: r.Preview.State,
		Warnings: r.Preview.Warnings, Diagnostics: jsondoc.Diagnostics(r.Preview.Diagnostics),
	})
}

// body returns the report with sensitive outputs removed, or nil if the run ended before its first step.
func (r *Run) body() *runBody {
	if r.Report == nil {
		return nil
	}
	outputs := make(jsondoc.Values, len(r.Outputs))
	for key, value := range r.Outputs {
		if slices.Contains(r.SensitiveOutputs, key) {
			value = nil
		}
		outputs[key] = value
	}
	return &runBody{Report: r.Report, Abandoned: r.Abandoned, Outputs: outputs}
}
