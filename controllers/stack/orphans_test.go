package stack

import (
	"strings"
	"testing"

	"github.com/onsi/gomega"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/statetest"
)

func sweeping(s *settings) { s.sweeps = true }

// vanish force-deletes a Stack by removing its finalizer. No operator may be running, or it would
// finalize the Stack normally.
func (l *land) vanish(s *v1alpha1.Stack) {
	l.Helper()
	l.edit(s, func(s *v1alpha1.Stack) { s.Finalizers = nil })
	l.remove(s)
	l.gone(s)
}

// partition is how a Stack's partition stands.
func (l *land) partition(s *v1alpha1.Stack) *state.Partition {
	l.Helper()
	p, err := l.direct().Partition(l.Context(), l.partitionID(s))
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

// A force-deleted Stack's names are released and its Lease is deleted, but its state is kept.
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

// The first sweep finds Stacks that were force-deleted while no operator ran.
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

// A running operator notices a force-deletion by its watch event.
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

// A Stack that replaces a force-deleted one creates nothing until the old state is purged.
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
	for _, says := range []string{l.partitionID(own), "a record of 2 resources, partition", "atlantide.io/purge=" + l.partitionID(own)} {
		if !strings.Contains(message(again), says) {
			t.Errorf("%q does not say %q", message(again), says)
		}
	}
	if o.spent().ProviderCalls != 0 || again.Status.Plan != nil || len(l.files(own)) != 2 {
		t.Errorf("calls %d, plan %+v", o.spent().ProviderCalls, again.Status.Plan)
	}
	l.edit(again, annotate(v1alpha1.AnnotationPurge, l.partitionID(own)))
	again = l.applied(again)
	if len(l.files(own)) != 0 || len(l.files(again)) != 2 || again.Status.LastHandledPurge != l.partitionID(own) {
		t.Errorf("old files %q, new %q, echo %q", l.files(own), l.files(again), again.Status.LastHandledPurge)
	}
	l.toldOnce(again, v1alpha1.EventPurged)
}

// A live Stack is never taken for one that vanished, whatever a stale cache says.
func TestLiveStackIsNotEnded(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o := l.operate()
	s := l.applied(l.create(l.stackOf("own", variantA())))
	p := l.partition(s)
	if ended, err := o.reconciler.endIfOwnerGone(t.Context(), p); ended || err != nil {
		t.Errorf("ended %v, %v", ended, err)
	}
	l.Expect(o.reconciler.sweepVanished(t.Context(), map[string]bool{})).To(gomega.Succeed())
	if _, err := o.reconciler.purgeAsked(t.Context(), l.namespace, l.partitionID(s)); err == nil {
		t.Error("it was purged")
	}
	if _, err := o.reconciler.purgeFolder(t.Context(), l.namespace, l.partitionID(s)); err == nil {
		t.Error("its folder was purged")
	}
	if now := l.partition(s); now.Ended != "" || len(l.files(s)) != 2 {
		t.Errorf("%+v, files %q", now, l.files(s))
	}
	// Its lock is held by somebody: a partition whose Stack is gone waits for that.
	o.stop()
	l.vanish(s)
	next := l.operate()
	handle, err := next.reconciler.Leases.For(keyOf(s), p.ID).Acquire(t.Context())
	l.Expect(err).NotTo(gomega.HaveOccurred())
	if ended, err := next.reconciler.endIfOwnerGone(t.Context(), p); ended || !model.IsKind(err, model.LockError) {
		t.Errorf("ended %v under somebody's lock, %v", ended, err)
	}
	l.Expect(handle.Release(t.Context())).To(gomega.Succeed())
	if ended, err := next.reconciler.endIfOwnerGone(t.Context(), p); !ended || err != nil {
		t.Errorf("ended %v, %v", ended, err)
	}
}

// A partition that was ended or adopted between two reads is judged by the second.
func TestVanishedLooksAgain(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	r := l.operate().reconciler
	for _, c := range []struct {
		reason, name string
		ended, want  state.EndReason
	}{
		{"it was found vanished", "a", state.EndedVanished, state.EndedVanished},
		{"it was let go", "b", state.EndedOrphaned, state.EndedOrphaned},
		{"it was let go and adopted", "c", state.EndedOrphaned, ""},
	} {
		id, serial := statetest.FilledPartition(t, r.Store, l.namespace, c.name, 1)
		listed, err := r.Store.Partition(t.Context(), id)
		l.Expect(err).NotTo(gomega.HaveOccurred())
		statetest.EndPartition(t, r.Store, id, serial, c.ended)
		if c.want == "" {
			_, _, err := r.Store.Bind(t.Context(), state.Owner{Namespace: l.namespace, Name: c.name, UID: "new"}, "")
			l.Expect(err).NotTo(gomega.HaveOccurred())
		}
		if ended, err := r.endIfOwnerGone(t.Context(), listed); err != nil || ended != (c.want != "") || listed.Ended != c.want {
			t.Errorf("%s: ended %t, %+v, %v", c.reason, ended, listed, err)
		}
	}
}
