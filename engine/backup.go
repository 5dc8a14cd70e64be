package engine

import (
	"context"
	"maps"
	"reflect"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// BackupState loads the state under its lock and passes it to keep, even if it is empty. It fails
// if rows were added while it waited for the lock (RF-23). Without a Locker it takes a
// point-in-time snapshot, regardless of any run in progress.
func (e *Engine) BackupState(ctx context.Context, at Place, keep BackupFunc) error {
	before, err := at.Load(ctx)
	if err != nil {
		return err
	}
	if at.Locker == nil {
		if before, err = withStackOwner(ctx, at, before); err != nil {
			return err
		}
		return keep(ctx, before)
	}
	return e.underLock(ctx, at, func(_ *heldLock, current *state.Snapshot) error {
		if err := refuseNewRows(at, before, current); err != nil {
			return err
		}
		return keep(ctx, current)
	})
}

// withStackOwner notes a Stack as the former owner of its cloud objects. Its snapshot can only be
// restored into a state with another owner, which could otherwise not change them.
func withStackOwner(ctx context.Context, at Place, s *state.Snapshot) (*state.Snapshot, error) {
	if at.Stacks == nil {
		return s, nil
	}
	found, err := at.Stacks.StackPartitions(ctx, at.Partition, 1)
	if err != nil || len(found) == 0 {
		return s, err
	}
	note := func(row *state.Row) *state.Row {
		if row.Account == "" || row.Unconfirmed() {
			return row
		}
		noted := *row
		noted.Outputs = map[string]any{model.FormerOwnerOutput: found[0].ResourceOwner().String()}
		maps.Copy(noted.Outputs, row.Outputs) // an imported object still has the mark noted then
		return &noted
	}
	out := *s
	out.Rows, out.Pending = maps.Clone(s.Rows), maps.Clone(s.Pending)
	for id, row := range s.Rows {
		out.Rows[id] = note(row)
	}
	for id, entry := range s.Pending {
		out.Pending[id] = &state.PendingDestroy{NodeID: id, Row: note(entry.Row), Mode: entry.Mode}
	}
	return &out, nil
}

// StateRestore is the preview of a restore.
type StateRestore struct {
	Serial    int64    // of the state at the time of the preview
	Restored  []string // ids that the restore adds
	Forgotten []string // ids that the restore removes; their resources remain

	// From holds the Partition, Label and Secrets of the snapshot's origin, as far as they are
	// known. nil means the destination itself.
	From *Place

	snapshot *state.Snapshot
}

// PreviewRestore compares a snapshot with the state. A snapshot of another serial is
// refused without force (RF-24).
func (e *Engine) PreviewRestore(current, snapshot *state.Snapshot, force bool) (*StateRestore, error) {
	if current.Serial != snapshot.Serial && !force {
		err := model.Errorf(model.StateError, model.ClassUser, "the snapshot is of serial %d and the state has serial %d: it was written since", snapshot.Serial, current.Serial)
		err.Hint = "--force restores it all the same"
		return nil, err
	}
	now, then := allRows(current), allRows(snapshot)
	return &StateRestore{Serial: current.Serial, Restored: missingIn(now, then), Forgotten: missingIn(then, now), snapshot: e.withRowDefaults(snapshot)}, nil
}

// missingIn returns the sorted ids that are in all but not in a.
func missingIn(a, all map[string]*state.Row) (ids []string) {
	for _, id := range slices.Sorted(maps.Keys(all)) {
		if a[id] == nil {
			ids = append(ids, id)
		}
	}
	return ids
}

// RestoreState replaces the state with the snapshot in one write under the lock, which advances the
// serial. It touches no resource. It fails if the state has changed since the preview, even a
// forced one (RF-24).
func (e *Engine) RestoreState(ctx context.Context, at Place, restore *StateRestore) error {
	return e.underLock(ctx, at, func(h *heldLock, current *state.Snapshot) error {
		if current.Serial != restore.Serial {
			return model.Errorf(model.StateError, model.ClassTransient, "%s was written since the restore was shown (serial %d, then %d); nothing was restored, look again", at.Label, restore.Serial, current.Serial)
		}
		from := at
		if restore.From != nil {
			from = *restore.From
		}
		restored, err := e.resealFor(restore.snapshot, from, at)
		if err != nil {
			return err
		}
		return e.commitState(ctx, at, h, state.Replacement(current, restored))
	})
}

// withRowDefaults returns a copy of s with the fields that older writers omit filled in: each row's
// kind, from its type, and its uid.
func (e *Engine) withRowDefaults(s *state.Snapshot) *state.Snapshot {
	complete := func(row *state.Row) *state.Row {
		row = row.Clone()
		if row.Kind == "" {
			row.Kind = model.KindResource
			if schema := e.Registry.Schemas().Type(row.Type); schema != nil {
				row.Kind = schema.Kind
			}
		}
		if row.RowUID == "" {
			row.RowUID = e.NewID()
		}
		return row
	}
	out := state.NewSnapshot()
	out.Serial, out.InstallationID = s.Serial, s.InstallationID
	maps.Copy(out.Outputs, s.Outputs)
	for id, row := range s.Rows {
		out.Rows[id] = complete(row)
	}
	for id, entry := range s.Pending {
		out.Pending[id] = &state.PendingDestroy{NodeID: id, Row: complete(entry.Row), Mode: entry.Mode}
	}
	return out
}

// StateMigration is the preview of a migration. It is valid only while both states are unchanged.
type StateMigration struct {
	Source      StateCount // to be copied
	Destination StateCount // to be overwritten

	from, to int64 // serials of the source and the destination
}

// StateCount is how much a state holds: nodes, with the old halves of unfinished replaces, and
// outputs.
type StateCount struct{ Nodes, Outputs int }

// CountState counts what a state holds.
func CountState(s *state.Snapshot) StateCount {
	return StateCount{Nodes: len(s.Rows) + len(s.Pending), Outputs: len(s.Outputs)}
}

// PreviewMigration counts what a migration would copy and overwrite. Unless force is set, it fails
// if the destination has nodes (RF-25).
func PreviewMigration(source, destination *state.Snapshot, to Place, force bool) (*StateMigration, error) {
	m := &StateMigration{Source: CountState(source), Destination: CountState(destination), from: source.Serial, to: destination.Serial}
	if m.Destination.Nodes > 0 && !force {
		e := model.Errorf(model.StateError, model.ClassUser, "%s already has %d nodes", to.Label, m.Destination.Nodes)
		e.Hint = "--force replaces them"
		return nil, e
	}
	return m, nil
}

// MigrateState locks both states, replaces the destination's rows and outputs with those of the
// source in one write, and returns the counts (RF-25). The source is not modified.
//
// It fails if either state has changed since the preview, even a forced one, if the source changes
// during the copy, or if the destination reads back differently.
func (e *Engine) MigrateState(ctx context.Context, from, to Place, m *StateMigration) (copied StateCount, err error) {
	if from.Label == to.Label {
		return copied, model.Errorf(model.StateError, model.ClassUser, "%s cannot be migrated to itself", from.Label)
	}
	// Lock in a fixed order, so that migrations in opposite directions cannot deadlock.
	first, second := from, to
	if second.Label < first.Label {
		first, second = second, first
	}
	err = e.underLock(ctx, first, func(one *heldLock, _ *state.Snapshot) error {
		return e.underLock(ctx, second, func(other *heldLock, _ *state.Snapshot) error {
			h := other
			if first.Label == to.Label {
				h = one
			}
			copied, err = e.copyState(ctx, from, to, h, m)
			return err
		})
	})
	return copied, err
}

// copyState runs under both locks; h is that of the destination.
func (e *Engine) copyState(ctx context.Context, from, to Place, h *heldLock, m *StateMigration) (none StateCount, err error) {
	source, err := loadAtSerial(ctx, from, m.from)
	if err != nil {
		return none, err
	}
	destination, err := loadAtSerial(ctx, to, m.to)
	if err != nil {
		return none, err
	}
	sent, err := e.resealFor(e.withRowDefaults(source), from, to)
	if err != nil {
		return none, err
	}
	if err := e.commitState(ctx, to, h, state.Replacement(destination, sent)); err != nil {
		return none, err
	}
	if err := verifyCopy(ctx, from, to, sent); err != nil {
		return none, err
	}
	return CountState(sent), nil
}

// loadAtSerial loads a state and fails if its serial is not the previewed one.
func loadAtSerial(ctx context.Context, at Place, serial int64) (*state.Snapshot, error) {
	s, err := at.Load(ctx)
	if err == nil && s.Serial != serial {
		err = model.Errorf(model.StateError, model.ClassTransient, "%s was written since the migration was shown (serial %d, then %d); nothing was copied, look again", at.Label, serial, s.Serial)
	}
	return s, err
}

// verifyCopy checks that the source is unchanged and that the destination holds sent.
func verifyCopy(ctx context.Context, from, to Place, sent *state.Snapshot) error {
	unverified := func(at Place, err error) error {
		return model.Errorf(model.KindOf(err), model.ClassOf(err),
			"the copy is written to %s but was not verified, since %s could not be read again: %w; go on using %s, and migrate again with --force", to.Label, at.Label, err, from.Label)
	}
	serial, err := from.Store.Serial(ctx, from.Partition)
	if err != nil {
		return unverified(from, err)
	}
	if serial != sent.Serial {
		return model.Errorf(model.StateError, model.ClassTransient, "%s was written while it was copied; what %s holds now is not all of it, migrate again with --force", from.Label, to.Label)
	}
	arrived, err := to.Load(ctx)
	if err != nil {
		return unverified(to, err)
	}
	if !sameContent(sent, arrived) {
		return model.Errorf(model.StateError, model.ClassUnknown, "%s does not give back what was written to it; go on using %s", to.Label, from.Label)
	}
	return nil
}

// sameContent compares two snapshots, ignoring the serial and each row's epoch and time, which
// belong to the store.
func sameContent(a, b *state.Snapshot) bool {
	same := func(a, b *state.Row) bool { return reflect.DeepEqual(fields(a), fields(b)) }
	return maps.EqualFunc(a.Rows, b.Rows, same) &&
		maps.EqualFunc(a.Pending, b.Pending, func(a, b *state.PendingDestroy) bool { return a.Mode == b.Mode && same(a.Row, b.Row) }) &&
		maps.EqualFunc(a.Outputs, b.Outputs, func(a, b state.Output) bool {
			return a.Sensitive == b.Sensitive && slices.Equal(a.SourceNodes, b.SourceNodes) && reflect.DeepEqual(a.Value, b.Value)
		})
}

func fields(r *state.Row) map[string]any {
	doc := r.Document()
	delete(doc, "epoch")
	delete(doc, "updated_at")
	return doc
}
