// Package memory implements an in-process state store, for tests, the conformance runner and commands that need no
// persistent state.
//
// It implements the contract of package state exactly, including fences, and must never be more lenient than the
// Postgres store.
package memory

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Store implements state.Store, state.Locks and state.Identities. The zero value is not usable; see New.
type Store struct {
	Now func() time.Time // clock for lock expiry; nil = time.Now; set before first use

	mu         sync.Mutex
	partitions map[string]*partition
}

type partition struct {
	fence   model.Fence
	ends    time.Time // lock expiry; zero = never
	serial  int64
	mark    mark
	rows    map[string]*state.Row
	pending map[string]*state.PendingDestroy
	outputs map[string]state.Output

	installationID string
}

// New makes an empty store.
func New() *Store { return &Store{partitions: map[string]*partition{}} }

// Claim makes fence the partition's current fence, which blocks writes with earlier ones. An epoch that is not larger
// is a LockError, unless fence is already current (LS-7).
func (s *Store) Claim(_ context.Context, name string, fence model.Fence) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.partition(name)
	if fence == p.fence {
		return nil
	}
	if fence.Epoch <= p.fence.Epoch {
		return model.Errorf(model.LockError, model.ClassTransient,
			"epoch %d of partition %s is already claimed by '%s'; wait for it to finish", p.fence.Epoch, name, p.fence.Holder)
	}
	p.fence, p.ends = fence, time.Time{}
	return nil
}

// CheckFence implements state.Writer.
func (s *Store) CheckFence(_ context.Context, name string, fence model.Fence) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.partition(name).check(name, fence)
}

// Load implements state.Reader.
func (s *Store) Load(_ context.Context, name string) (*state.Snapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.partition(name)
	snapshot := &state.Snapshot{
		Serial:  p.serial,
		Rows:    make(map[string]*state.Row, len(p.rows)),
		Pending: make(map[string]*state.PendingDestroy, len(p.pending)),
		Outputs: make(map[string]state.Output, len(p.outputs)),

		InstallationID: p.installationID,
	}
	for id, row := range p.rows {
		snapshot.Rows[id] = row.Clone()
	}
	for id, entry := range p.pending {
		snapshot.Pending[id] = entry.Clone()
	}
	for key, output := range p.outputs {
		snapshot.Outputs[key] = output.Clone()
	}
	return snapshot, nil
}

// Serial implements state.Reader.
func (s *Store) Serial(_ context.Context, name string) (int64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.partition(name).serial, nil
}

// Commit implements state.Writer.
func (s *Store) Commit(_ context.Context, name string, fence model.Fence, batch state.Batch) error {
	if err := batch.CheckStorable(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.partition(name)
	if err := p.check(name, fence); err != nil {
		return err
	}
	for _, id := range batch.DeleteRows {
		delete(p.rows, id)
	}
	for _, row := range batch.PutRows {
		kept := row.Clone()
		kept.Epoch = fence.Epoch
		p.rows[row.ID] = kept
	}
	for _, id := range batch.DeletePending {
		delete(p.pending, id)
	}
	for _, entry := range batch.PutPending {
		p.pending[entry.NodeID] = entry.Clone()
	}
	for _, key := range batch.RemoveOutputs {
		delete(p.outputs, key)
	}
	for key, output := range batch.SetOutputs {
		p.outputs[key] = output.Clone()
	}
	p.installationID = cmp.Or(batch.InstallationID, p.installationID)
	p.serial++
	return nil
}

// EnsureInstallationID implements state.Identities.
func (s *Store) EnsureInstallationID(_ context.Context, name string, fence model.Fence, candidate string) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.partition(name)
	if err := p.check(name, fence); err != nil {
		return "", err
	}
	p.installationID = cmp.Or(p.installationID, candidate)
	return p.installationID, nil
}

func (s *Store) partition(name string) *partition {
	p := s.partitions[name]
	if p == nil {
		p = &partition{
			rows:    map[string]*state.Row{},
			pending: map[string]*state.PendingDestroy{},
			outputs: map[string]state.Output{},
		}
		s.partitions[name] = p
	}
	return p
}

func (p *partition) check(name string, fence model.Fence) error {
	if fence == p.fence && fence.Holder != "" {
		return nil
	}
	return model.Errorf(model.FencedWriteError, model.ClassTransient,
		"nothing was written: partition %s is held by '%s' at epoch %d, not by '%s' at epoch %d; another run took over",
		name, p.fence.Holder, p.fence.Epoch, fence.Holder, fence.Epoch)
}
