package stack

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func sweeping(s *settings) { s.sweeps = true }

// vanish deletes a Stack and takes its finalizer away, as somebody in a hurry does. No
// operator may work, or it would let the Stack go as it should be.
func (l *land) vanish(s *v1alpha1.Stack) {
	l.Helper()
	l.edit(s, func(s *v1alpha1.Stack) { s.Finalizers = nil })
	l.remove(s)
	l.gone(s)
}

// partition is how a Stack's partition stands.
func (l *land) partition(s *v1alpha1.Stack) *state.Partition {
	l.Helper()
	p, err := l.direct().Partition(l.Context(), string(s.UID))
	l.Expect(err).NotTo(gomega.HaveOccurred())
	return p
}

func (l *land) leaseNames() (names []string) {
	l.Helper()
	var leases coordinationv1.LeaseList
	l.Expect(l.client.List(l.Context(), &leases, client.InNamespace(l.leases))).To(gomega.Succeed())
	for i := range leases.Items {
		names = append(names, leases.Items[i].Name)
	}
	return names
}

func demoAs(name string) string { return strings.ReplaceAll(variantA(), "demo", name) }

// Names of a Stack whose finalizer was taken away are free, its Lease goes, and its record
// is kept for who asks.
func TestNamesOfAVanishedStackAreFree(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o := l.operate()
	own := l.applied(l.create(l.stackOf("own", variantA())))
	if len(l.leaseNames()) != 1 {
		t.Errorf("Leases %q", l.leaseNames())
	}
	o.stop()
	l.vanish(own)
	// Another Stack declares the same before the operator that comes up has swept.
	other := l.create(l.stackOf("other", variantA()))
	l.operate(sweeping)
	l.applied(other)
	l.eventually(func(g gomega.Gomega) {
		p := l.partition(own)
		g.Expect(p.Ended).To(gomega.Equal(state.EndedVanished))
		g.Expect(p.Resources).To(gomega.Equal(2))
		g.Expect(l.leaseNames()).To(gomega.HaveLen(1))
	})
	if files := l.files(own); len(files) != 2 {
		t.Errorf("files %q: nobody asked for them to go", files)
	}
}

// An operator that starts finds what vanished while none worked, though nobody asks for it.
func TestSweepFindsWhatVanished(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o := l.operate()
	own := l.applied(l.create(l.stackOf("own", variantA())))
	lives := l.applied(l.create(l.stackOf("lives", demoAs("lives"))))
	o.stop()
	l.vanish(own)
	l.operate(sweeping)
	l.eventually(func(g gomega.Gomega) {
		g.Expect(l.partition(own).Ended).To(gomega.Equal(state.EndedVanished))
		g.Expect(l.leaseNames()).To(gomega.HaveLen(1))
	})
	l.applied(lives)
	if p := l.partition(lives); p.Ended != "" {
		t.Errorf("%+v", p)
	}
}

// An operator that works hears of it by the deletion.
func TestVanishedWhileAnOperatorWorks(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o := l.operate()
	s := l.applied(l.create(l.stackOf("own", variantA())))
	// Deleted without a finalizer in one step, so that the operator cannot come in between.
	l.Eventually(func() error {
		now := l.read(s)
		now.Finalizers = nil
		if err := l.client.Update(l.Context(), now); err != nil {
			return err
		}
		version := now.ResourceVersion
		return l.client.Delete(l.Context(), now, client.Preconditions{ResourceVersion: &version})
	}, patience).Should(gomega.Succeed())
	l.gone(s)
	l.eventually(func(g gomega.Gomega) { g.Expect(l.partition(s).Ended).NotTo(gomega.BeEmpty()) })
	if total := o.spent().ProviderCalls; total != 2 {
		t.Errorf("%d provider calls", total)
	}
	l.noLease()
}

func TestFinalizerIsPutBack(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	l.operate()
	s := l.applied(l.create(l.stackOf("own", variantA())))
	l.edit(s, func(s *v1alpha1.Stack) { s.Finalizers = nil })
	l.eventually(func(g gomega.Gomega) { g.Expect(l.read(s).Finalizers).To(gomega.ConsistOf(v1alpha1.Finalizer)) })
}

// A new Stack of a name whose Stack vanished makes nothing twice, until the record of the
// old one is purged by request.
func TestStateElsewhere(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o := l.operate()
	own := l.applied(l.create(l.stackOf("own", variantA())))
	o.stop()
	l.vanish(own)
	again := l.create(l.stackOf("own", variantA()))
	o = l.operate()
	again = l.settled(again, metav1.ConditionFalse, v1alpha1.ReasonStateElsewhere)
	for _, says := range []string{string(own.UID), "a record of 2 resources, partition", "atlantide.io/purge=" + string(own.UID)} {
		if !strings.Contains(message(again), says) {
			t.Errorf("%q does not say %q", message(again), says)
		}
	}
	if o.spent().ProviderCalls != 0 || again.Status.Plan != nil || len(l.files(own)) != 2 {
		t.Errorf("calls %d, plan %+v", o.spent().ProviderCalls, again.Status.Plan)
	}
	l.edit(again, annotate(v1alpha1.AnnotationPurge, string(own.UID)))
	again = l.applied(again)
	if len(l.files(own)) != 0 || len(l.files(again)) != 2 || again.Status.LastHandledPurge != string(own.UID) {
		t.Errorf("old files %q, new %q, echo %q", l.files(own), l.files(again), again.Status.LastHandledPurge)
	}
	l.toldOnce(again, v1alpha1.EventPurged)
}

// What was let go by policy keeps nobody from its name.
func TestRecreatedAfterOrphan(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	l.operate()
	own := l.applied(l.create(l.stackOf("own", variantA())))
	l.remove(own)
	l.gone(own)
	l.applied(l.create(l.stackOf("own", variantA())))
	if p := l.partition(own); p.Ended != state.EndedOrphaned {
		t.Errorf("%+v", p)
	}
}

// A live Stack is never taken for one that vanished, whatever a stale cache says.
func TestLiveStackIsNotEnded(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o := l.operate()
	s := l.applied(l.create(l.stackOf("own", variantA())))
	p := l.partition(s)
	if ended, err := o.reconciler.vanished(t.Context(), p); ended || err != nil {
		t.Errorf("ended %v, %v", ended, err)
	}
	l.Expect(o.reconciler.sweepVanished(t.Context(), map[string]bool{})).To(gomega.Succeed())
	if _, err := o.reconciler.purgeAsked(t.Context(), l.namespace, string(s.UID)); err == nil {
		t.Error("it was purged")
	}
	if _, err := o.reconciler.purgeFolder(t.Context(), l.namespace, string(s.UID)); err == nil {
		t.Error("its folder was purged")
	}
	if now := l.partition(s); now.Ended != "" || len(l.files(s)) != 2 {
		t.Errorf("%+v, files %q", now, l.files(s))
	}
	// Its lock is held by somebody: a partition whose Stack is gone waits for that.
	o.stop()
	l.vanish(s)
	next := l.operate()
	handle, err := next.reconciler.Leases.For(keyOf(s), types.UID(p.ID)).Acquire(t.Context())
	l.Expect(err).NotTo(gomega.HaveOccurred())
	if ended, err := next.reconciler.vanished(t.Context(), p); ended || !model.IsKind(err, model.LockError) {
		t.Errorf("ended %v under somebody's lock, %v", ended, err)
	}
	l.Expect(handle.Release(t.Context())).To(gomega.Succeed())
	if ended, err := next.reconciler.vanished(t.Context(), p); !ended || err != nil {
		t.Errorf("ended %v, %v", ended, err)
	}
}

// endedStore is one whose partitions are ended by somebody else as soon as they were listed.
type endedStore struct {
	state.OperatorStore
	listed, now state.Partition
}

func (s *endedStore) PartitionsNamed(context.Context, string, string) ([]state.Partition, error) {
	return []state.Partition{s.listed}, nil
}

func (s *endedStore) Partition(context.Context, string) (*state.Partition, error) {
	now := s.now
	return &now, nil
}

// freeLeases are held by nobody.
type freeLeases struct{ Leases }

func (freeLeases) Delete(context.Context, types.NamespacedName, types.UID) error { return nil }

// A record that somebody else ended between two looks counts as what it is now.
func TestStateElsewhereThatSomebodyElseEnded(t *testing.T) {
	for _, c := range []struct {
		ended     state.Ending
		resources int
		refused   bool
	}{
		{state.EndedVanished, 2, true},
		{state.EndedVanished, 0, false},
		{state.EndedOrphaned, 2, false},
		{state.EndedDestroyed, 0, false},
		{state.EndedPurged, 0, false},
	} {
		listed := state.Partition{ID: "old", Namespace: "team-a", Name: "web", Serial: 1, Resources: 1}
		now := listed
		now.Ended, now.Serial, now.Resources = c.ended, 2, c.resources
		r := New(Reconciler{
			Live: fake.NewClientBuilder().WithScheme(lateScheme(t)).Build(), Store: &endedStore{listed: listed, now: now}, Leases: freeLeases{}, Now: time.Now,
		})
		s := stackAt(1)
		s.Namespace, s.Name, s.UID = "team-a", "web", "new"
		err := r.elsewhere(t.Context(), &scope{stack: s})
		if refused := errors.Is(err, errElsewhere); refused != c.refused || !refused && err != nil {
			t.Errorf("%s with %d resources: %v", c.ended, c.resources, err)
		}
		if err != nil && !strings.Contains(err.Error(), "a record of 2 resources, partition old") {
			t.Errorf("what is recorded now is not told: %v", err)
		}
	}
}
