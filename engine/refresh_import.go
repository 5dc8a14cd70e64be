package engine

import (
	"cmp"
	"context"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Refresh reads every recorded resource and reports drift. It takes the lock and writes only if
// req.Write is set (RF-1, RF-6). If some reads fail, it returns the other results together with the
// error.
func (e *Engine) Refresh(ctx context.Context, req RefreshRequest) (*apply.Drift, error) {
	r := &apply.Refresh{
		Provider: e.provider, Schemas: e.Registry.Schemas(), Access: req.Access, Stacks: req.Stacks, Source: req.Source,
		Parallelism: cmp.Or(req.Parallelism, e.parallelism()), NodeTimeout: e.nodeTimeout(), DrainGrace: e.drainGrace(),
		Secrets: secretsForRun(req.Secrets), Prune: req.Prune, SkipProviders: req.SkipProviders,
	}
	if !req.Write {
		r.Owner = recordedOwner(req.Owner, req.Snapshot)
		return r.Run(ctx, req.Snapshot)
	}
	var drift *apply.Drift
	err := e.withRecord(ctx, req.Place, func(record *apply.Record, now *state.Snapshot) error {
		r.Record, r.Owner = record, recordedOwner(req.Owner, now)
		var err error
		drift, err = r.Run(ctx, commonRows(req.Snapshot, now))
		return err
	})
	return drift, err
}

// commonRows returns now restricted to the rows that are also in before. Rows deleted in between
// are not restored, and new rows wait for the next refresh (RF-6).
func commonRows(before, now *state.Snapshot) *state.Snapshot {
	s := *now
	s.Rows = make(map[string]*state.Row, len(now.Rows))
	for id, row := range now.Rows {
		if before.Rows[id] != nil {
			s.Rows[id] = row
		}
	}
	return &s
}

// Import records existing resources that the config declares. The report has the status of each; a
// refused node is not an error.
func (e *Engine) Import(ctx context.Context, req ImportRequest) (*apply.ImportReport, error) {
	g, err := graph.Build(req.Compilation.Document.Edges())
	if err != nil {
		return nil, err
	}
	requests, err := importRequests(req, g)
	if err != nil {
		return nil, err
	}
	m := &apply.Import{
		Provider: e.provider, Schemas: e.Registry.Schemas(), Compilation: req.Compilation, Graph: g, Access: req.Access, Stacks: req.Stacks,
		NodeTimeout: e.nodeTimeout(), DrainGrace: e.drainGrace(), NewID: e.NewID,
		Secrets: secretsForRun(req.Secrets), Force: req.Force, AllowDrift: req.AllowDrift,
	}
	if req.DryRun {
		snapshot, err := req.Load(ctx)
		if err != nil {
			return nil, err
		}
		m.Owner = recordedOwner(req.Owner, snapshot)
		return m.Run(ctx, snapshot, requests)
	}
	var report *apply.ImportReport
	err = e.withRecord(ctx, req.Place, func(record *apply.Record, now *state.Snapshot) error {
		m.Record, m.Owner = record, recordedOwner(req.Owner, now)
		var err error
		report, err = m.Run(ctx, now, requests)
		return err
	})
	return report, err
}

// Importable lists the declared nodes of a compilation that a snapshot does not record.
func (e *Engine) Importable(req ImportRequest, snapshot *state.Snapshot) []apply.ImportedNode {
	return apply.Importable(req.Compilation.Document, e.Registry.Schemas(), snapshot)
}

// importRequests expands req.Node into one request per node. An undeclared id is kept, so that the
// report can explain it. An external id requires a single match.
func importRequests(req ImportRequest, g *graph.Graph) ([]apply.ImportRequest, error) {
	ids, err := graph.Select([]string{req.Node}, g.IDs())
	if model.IsKind(err, model.TargetError) && isNodeID(req.Node) {
		ids, err = []string{req.Node}, nil
	}
	if err != nil {
		return nil, err
	}
	if req.ExternalID != "" && len(ids) > 1 {
		return nil, model.Errorf(model.TargetError, model.ClassUser,
			"'%s' matches %d resources, and the id '%.80s' belongs to one of them; name it in full", req.Node, len(ids), req.ExternalID)
	}
	requests := make([]apply.ImportRequest, len(ids))
	for i, id := range ids {
		requests[i] = apply.ImportRequest{NodeID: id, ExternalID: req.ExternalID, IDField: req.IDField}
	}
	return requests, nil
}

// isNodeID reports whether a pattern is a whole id rather than one that may match several.
func isNodeID(pattern string) bool {
	return model.LocalName(pattern) != "" && model.TypeOf(pattern) != "" && !slices.ContainsFunc([]rune(pattern), func(r rune) bool { return r == '*' || r == '?' || r == '[' })
}

// withRecord takes the lock and calls work with a Record and the current state.
func (e *Engine) withRecord(ctx context.Context, at Place, work func(record *apply.Record, now *state.Snapshot) error) error {
	return e.underLock(ctx, at, func(h *heldLock, now *state.Snapshot) error {
		return h.fenced(work(&apply.Record{
			Store: at.Store, Partition: at.Partition, Lease: h, Timeout: e.nodeTimeout(), Now: e.Now, Events: h.dispatcher.events(),
		}, now))
	})
}
