package planview

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// What run.json says of a node, beside the actions of a plan.
const (
	actionFailed         plan.Action = "failed"
	actionRollbackFailed plan.Action = "rollback_failed"
	actionRolledBack     plan.Action = "rolled_back"
)

// FailedNodes are the ids of the nodes that the error of a run is about, without those of which
// only the rollback failed.
func FailedNodes(err error) []string {
	e, ok := errors.AsType[*model.Error](err)
	if !ok {
		return nil
	}
	var ids []string
	if e.NodeID != "" && e.Kind != model.RollbackError {
		ids = append(ids, e.NodeID)
	}
	for _, also := range e.AlsoFailed {
		ids = append(ids, FailedNodes(also)...)
	}
	return ids
}

// runDocument is run.json: what became of each node. Failures come first and unchanged nodes
// last, because the end is cut where the list is too long.
func runDocument(v View) (string, error) {
	report := cmp.Or(v.Report, &apply.Report{})
	// A node can be in several lists, as one that was created and then rolled back. The first counts.
	var ids []string
	done := map[string]plan.Action{}
	for _, part := range []struct {
		action plan.Action
		ids    []string
	}{
		{actionFailed, v.FailedNodes},
		{actionRollbackFailed, slices.Collect(maps.Keys(report.RollbackFailed))},
		{actionRolledBack, report.RolledBack},
		{plan.Delete, report.Deleted}, {plan.Replace, report.Replaced}, {plan.Update, report.Updated},
		{plan.Create, report.Created}, {plan.Noop, report.Noop},
	} {
		for _, id := range slices.Sorted(slices.Values(part.ids)) {
			if done[id] == "" {
				done[id], ids = part.action, append(ids, id)
			}
		}
	}
	planned := map[string]plan.Action{}
	for i := range v.Plan.Changes {
		planned[v.Plan.Changes[i].NodeID] = v.Plan.Changes[i].Action
	}
	document := map[string]any{"digest": v.Digest, "ok": v.Failed == ""}
	if v.Failed != "" {
		document["error"] = v.Failed
	}
	result := func(id string) map[string]any { return nodeResult(report, id, planned[id], done[id]) }
	if _, err := fill(document, "nodes", ids, result, maxRun); err != nil {
		return "", err
	}
	return encode(document)
}

func nodeResult(report *apply.Report, id string, planned, done plan.Action) map[string]any {
	result := map[string]any{"node_id": id, "action": string(done)}
	if planned != "" && planned != done {
		result["planned"] = string(planned)
	}
	if slices.Contains(report.StateOnly, id) {
		result["state_only"] = true
	}
	if taken, ok := report.Downgraded[id]; ok {
		result["downgraded"] = taken
	}
	if reason, ok := report.Postponed[id]; ok {
		result["put_off"] = reason
	}
	return result
}
