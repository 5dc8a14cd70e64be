// Package group implements group commit: concurrent writes of one run share a transaction. A write returns only after
// its transaction has committed durably or failed.
//
// It must never know which store it writes to.
package group

import (
	"context"
	"sync"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Limits of one transaction. Further writes wait for the next one, and a single batch above maxBytes is committed
// alone.
const (
	maxMembers = 512
	maxBytes   = 16 << 20
)

// Commit is a store's atomic, fenced write.
type Commit func(ctx context.Context, partition string, fence model.Fence, batch state.Batch) error

// Writer merges concurrent writes into shared commits. It is safe for concurrent use.
//
// The first write commits immediately. Writes that arrive while a commit is in flight join the next one, so a lone
// writer never waits.
type Writer struct {
	commit Commit

	mu     sync.Mutex
	queues map[queueKey]*queue
}

// queueKey identifies writes that may share a transaction because they have the same fence.
type queueKey struct {
	partition string
	fence     model.Fence
}

// queue holds the waiting writes of one fence.
type queue struct {
	waiting []*member
	full    chan struct{} // closed when want writes are waiting
	want    int           // number of writes in the last commit
	last    time.Duration // duration of the last commit
}

// member is one write. Either another write commits it and closes done, or it becomes the leader and commits the
// members it receives on lead.
type member struct {
	batch state.Batch
	size  int
	lead  chan []*member
	done  chan struct{}
	err   error
}

// New returns a Writer over a store's commit.
func New(commit Commit) *Writer {
	return &Writer{commit: commit, queues: map[queueKey]*queue{}}
}

// Commit writes the batch, sharing a transaction with concurrent writes. An unstorable batch fails without affecting
// the others. Cancelling ctx withdraws a write that is still queued; once it is part of a transaction, Commit waits for
// the result.
func (w *Writer) Commit(ctx context.Context, partition string, fence model.Fence, batch state.Batch) error {
	size, err := batch.Measure()
	if err != nil {
		return err
	}
	of := queueKey{partition, fence}
	m := &member{batch: batch, size: size, lead: make(chan []*member, 1), done: make(chan struct{})}
	if w.enter(of, m) {
		return w.run(ctx, of, m, []*member{m})
	}
	select {
	case <-m.done:
		return m.err
	case members := <-m.lead:
		return w.run(ctx, of, m, members)
	case <-ctx.Done():
	}
	if w.withdraw(of, m) {
		return &model.Error{Kind: model.StateError, Class: model.ClassTransient, Cause: state.ErrUnavailable,
			Message: "write partition " + partition + ": the operation was cancelled before it was sent"}
	}
	select {
	case <-m.done:
		return m.err
	case members := <-m.lead:
		return w.run(ctx, of, m, members)
	}
}

// enter reports whether m can commit immediately, and queues it if not.
func (w *Writer) enter(of queueKey, m *member) (first bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	q := w.queues[of]
	if q == nil {
		w.queues[of] = &queue{}
		return true
	}
	q.waiting = append(q.waiting, m)
	if q.full != nil && len(q.waiting) >= q.want {
		close(q.full)
		q.full = nil
	}
	return false
}

// withdraw removes m from the queue. It returns false if a transaction has already taken m.
func (w *Writer) withdraw(of queueKey, m *member) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	q := w.queues[of]
	if q == nil {
		return false
	}
	for i, other := range q.waiting {
		if other == m {
			q.waiting = append(q.waiting[:i:i], q.waiting[i+1:]...)
			return true
		}
	}
	return false
}

// run commits members, which include the leader m, and then selects the next leader.
func (w *Writer) run(ctx context.Context, of queueKey, m *member, members []*member) error {
	// The leader's cancellation must not abort the other writes. The store has its own timeout.
	shared := ctx
	if len(members) > 1 {
		shared = context.WithoutCancel(ctx)
	}
	began := time.Now()
	w.write(shared, of, members)
	for _, other := range members {
		if other != m {
			close(other.done)
		}
	}
	w.next(of, len(members), time.Since(began))
	return m.err
}

// write commits members together. If the failure may be due to only some of them, it retries each separately.
func (w *Writer) write(ctx context.Context, of queueKey, members []*member) {
	batches := make([]state.Batch, len(members))
	for i, m := range members {
		batches[i] = m.batch
	}
	err := w.commit(ctx, of.partition, of.fence, state.Merge(batches...))
	// A stale fence or an outage affects all members alike. Any other error, including a stale plan, may concern only
	// some.
	alone := len(members) > 1 && err != nil && !model.IsKind(err, model.FencedWriteError) &&
		(model.ClassOf(err) != model.ClassTransient || model.IsKind(err, model.PlanDriftError))
	for _, m := range members {
		if m.err = err; alone {
			m.err = w.commit(ctx, of.partition, of.fence, m.batch)
		}
	}
}

// next makes the oldest waiting write the leader of the next transaction. It first waits up to half a commit's duration
// for the writers that just finished to return, so that transactions do not alternate between small and large.
func (w *Writer) next(of queueKey, members int, took time.Duration) {
	w.mu.Lock()
	q := w.queues[of]
	q.want, q.last = members, took
	if len(q.waiting) == 0 && members == 1 {
		delete(w.queues, of)
		w.mu.Unlock()
		return
	}
	if len(q.waiting) < q.want {
		full := make(chan struct{})
		q.full = full
		w.mu.Unlock()
		go w.linger(of, full, min(q.last/2, maxLinger))
		return
	}
	w.promoteLeader(of, q)
	w.mu.Unlock()
}

// maxLinger is the longest that a commit is delayed to collect more writes.
const maxLinger = 2 * time.Millisecond

func (w *Writer) linger(of queueKey, full <-chan struct{}, moment time.Duration) {
	timer := time.NewTimer(moment)
	defer timer.Stop()
	select {
	case <-full:
	case <-timer.C:
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	q := w.queues[of]
	q.full = nil
	w.promoteLeader(of, q)
}

// promoteLeader makes the first waiting write the leader, or removes an empty queue. The caller holds mu.
func (w *Writer) promoteLeader(of queueKey, q *queue) {
	if len(q.waiting) == 0 {
		delete(w.queues, of)
		return
	}
	n, size := 1, q.waiting[0].size
	for n < len(q.waiting) && n < maxMembers && size+q.waiting[n].size <= maxBytes {
		size += q.waiting[n].size
		n++
	}
	members := q.waiting[:n:n]
	q.waiting = append([]*member(nil), q.waiting[n:]...)
	members[0].lead <- members
}
