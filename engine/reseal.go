package engine

import (
	"context"
	"maps"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// What is sealed is bound to its partition, row and field, and opens nowhere else (SC-11).
// State that is brought to another partition is sealed anew, and so is what a release
// wrote that bound nothing.

// ImportSecrets make ours what release 0.3 wrote of secrets. They never make a key.
type ImportSecrets interface {
	// Adopt is v with what is sealed in it sealed as this release does.
	Adopt(v any, owner, field string) (any, error)
	// AdoptDigest marks a digest as one that may have been made without a key.
	AdoptDigest(digest string) string
}

// Imported makes state of release 0.3 ours as far as secrets go, in place (ST-22, ST-23):
// the option Imported of the stores, and to be called on a snapshot of version 1 before it
// is restored. A sealed value that does not open is an error: it would never open again.
// newID makes the uid of a row that has none, which what is sealed is bound to.
func Imported(s ImportSecrets, newID func() string) func(context.Context, *state.Snapshot) error {
	return func(_ context.Context, snapshot *state.Snapshot) error {
		for _, row := range snapshot.Halves() {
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

// resealFor is the snapshot with what is sealed in it bound to the partition that it is
// brought to. It is run under the lock of that partition. Within one partition it is as it
// was, for which no key is needed.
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

// resealOutputs gives all outputs of a snapshot to reseal, in place, with what they are bound to.
func resealOutputs(s *state.Snapshot, reseal func(v any, owner, field string) (any, error)) error {
	for _, row := range s.Halves() {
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
