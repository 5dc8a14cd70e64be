package engine

import (
	"context"
	"maps"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// A sealed value is bound to its partition, row and field, and cannot be decrypted elsewhere
// (SC-11). It must be sealed again when state moves to another partition, or comes from a release
// that did not bind values.

// ImportSecrets converts the sealed values and digests of release 0.3. It never creates a key.
type ImportSecrets interface {
	// Adopt returns v with its sealed values converted to the current format.
	Adopt(v any, owner, field string) (any, error)
	// AdoptDigest marks a digest as one that may have been made without a key.
	AdoptDigest(digest string) string
}

// Imported returns a function that converts the secrets in a snapshot of release 0.3 in place
// (ST-22, ST-23). Pass it as a store's Imported option, and call it on a version 1 snapshot before
// restoring that.
//
// A value that cannot be decrypted is an error, since it would be lost for good. newID supplies
// missing row uids, to which sealed values are bound.
func Imported(s ImportSecrets, newID func() string) func(context.Context, *state.Snapshot) error {
	return func(_ context.Context, snapshot *state.Snapshot) error {
		for _, row := range snapshot.RowsAndPending() {
			if row.RowUID == "" {
				row.RowUID = newID()
			}
			for field, digest := range row.SecretDigests {
				row.SecretDigests[field] = s.AdoptDigest(digest)
			}
		}
		return resealOutputs(snapshot, s.Adopt)
	}
}

// resealFor returns a copy of s with its sealed values bound to the destination partition, whose
// lock must be held. If the partitions are the same, it returns s and needs no key.
func (e *Engine) resealFor(s *state.Snapshot, from, to Place) (*state.Snapshot, error) {
	if from.Partition == to.Partition {
		return s, nil
	}
	out := cloneSnapshot(s)
	return out, resealOutputs(out, func(v any, owner, field string) (any, error) {
		switch {
		case !model.HoldsSealed(v):
			return v, nil
		case from.Secrets == nil || to.Secrets == nil:
			return nil, unsealable(from, to)
		}
		return from.Secrets.Reseal(v, owner, field, func(plain any, owner, field string) (any, error) {
			sealed, err := to.Secrets.Seal(plain, owner, field)
			if err == nil && !model.HoldsSealed(sealed) && !e.PlainSecrets {
				err = unsealable(from, to)
			}
			return sealed, err
		})
	})
}

func unsealable(from, to Place) error {
	return model.Errorf(model.SecretsError, model.ClassUser,
		"it is sealed for %s, and there is no key to open it and to seal it for %s; provide the install keys of both", from.Label, to.Label)
}

// resealOutputs replaces every node output and stack output in s with the result of reseal.
func resealOutputs(s *state.Snapshot, reseal func(v any, owner, field string) (any, error)) error {
	for _, row := range s.RowsAndPending() {
		for _, field := range slices.Sorted(maps.Keys(row.Outputs)) {
			v, err := reseal(row.Outputs[field], row.RowUID, field)
			if err != nil {
				return model.Errorf(model.KindOf(err), model.ClassOf(err), "the output '%s' of node %+.200q cannot be taken over: %w", field, row.ID, err)
			}
			row.Outputs[field] = v
		}
	}
	for _, key := range slices.Sorted(maps.Keys(s.Outputs)) {
		out := s.Outputs[key]
		v, err := reseal(out.Value, key, "")
		if err != nil {
			return model.Errorf(model.KindOf(err), model.ClassOf(err), "the output %+.200q cannot be taken over: %w", key, err)
		}
		out.Value = v
		s.Outputs[key] = out
	}
	return nil
}

func cloneSnapshot(s *state.Snapshot) *state.Snapshot {
	out := state.NewSnapshot()
	out.Serial, out.InstallationID = s.Serial, s.InstallationID
	for id, row := range s.Rows {
		out.Rows[id] = row.Clone()
	}
	for id, entry := range s.Pending {
		out.Pending[id] = entry.Clone()
	}
	for key, o := range s.Outputs {
		out.Outputs[key] = o.Clone()
	}
	return out
}
