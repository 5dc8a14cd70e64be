package stack

import (
	"context"
	"crypto/rand"
	"testing"
	"time"

	"github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/postgres"
	"github.com/atlantide-org/atlantide-operator/engine/state/statetest"
	"github.com/atlantide-org/atlantide-operator/providers"
	"github.com/atlantide-org/atlantide-operator/providers/random"
)

// partitionID is that of a Stack as its status or else the store has it; "none" without one.
func (l *land) partitionID(s *v1alpha1.Stack) string {
	l.Helper()
	if id := shownPartition(s); id != "" {
		return id
	}
	store, err := postgres.Open(l.Context(), l.database, postgres.Options{Installation: l.install})
	l.Expect(err).NotTo(gomega.HaveOccurred())
	defer store.Close()
	p, err := store.PartitionOf(l.Context(), string(s.UID))
	l.Expect(err).NotTo(gomega.HaveOccurred())
	if p == nil {
		return "none"
	}
	return p.ID
}

// orphaned applies a Stack and deletes it.
func (l *land) orphaned(name, config string) *v1alpha1.Stack {
	l.Helper()
	s := l.applied(l.create(l.stackOf(name, config)))
	l.remove(s)
	l.gone(s)
	return s
}

func (l *land) withRandom(set *settings) {
	set.engine = func(e Engine) Engine {
		inner := e.(*engine.Engine)
		files, _ := inner.Registry.Provider("local")
		var err error
		inner.Registry, err = providers.NewRegistry(files.(providers.Provider), random.New(rand.Reader, time.Now))
		l.Expect(err).NotTo(gomega.HaveOccurred())
		return inner
	}
}

// A Stack that is made again after Orphan finds its record, its files and its sealed values.
func TestReadoption(t *testing.T) {
	t.Parallel()
	const config = `from atlantide.providers.local import File
from atlantide.providers.random import Password
p = Password("p")
File("a", path="a.txt", content=p.result)
`
	l := newLand(t)
	o := l.operate(l.withRandom)
	first := l.orphaned("own", config)
	listed, before := l.partition(first), o.spent()
	again := l.applied(l.create(l.stackOf("own", config, destroyed)))
	if key := again.Status.State.Key; key != listed.ID || key == string(first.UID) || o.spent().since(before).ProviderCalls != 0 {
		t.Errorf("partition %s after %s, %+v", key, listed.ID, o.spent().since(before))
	}
	l.toldOnce(again, v1alpha1.EventReadopted)
	l.Expect(l.events(again, v1alpha1.EventReadopted)).To(gomega.ConsistOf(gomega.HavePrefix("2 resources are managed again")))
	if _, err := o.reconciler.purgePartition(t.Context(), listed); err == nil {
		t.Error("a purge that had listed it as an orphan went on")
	}
	l.applied(l.edit(again, setConfig(config+`File("b", path="b.txt", content=p.result)`)))
	if files := l.files(again); files["a.txt"] == "" || files["b.txt"] != files["a.txt"] {
		t.Errorf("the sealed password was not opened: %q", files)
	}
	l.remove(again)
	l.gone(again)
	l.Expect(l.files(again)).To(gomega.BeEmpty())
	l.noLease()
}

func TestPurgeComesBeforeAdoption(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	l.operate()
	first := l.orphaned("own", variantA())
	again := l.applied(l.create(l.stackOf("own", variantA(), asksToPurge(l.partitionID(first)))))
	if len(l.files(first)) != 0 || len(l.files(again)) != 2 {
		t.Errorf("old files %q, new %q", l.files(first), l.files(again))
	}
}

func TestKeyInStatusGrantsNothing(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o := l.operate()
	victim := l.applied(l.create(l.stackOf("victim", variantA())))
	o.stop()
	thief := l.create(l.stackOf("thief", demoAs("thief"), destroyed))
	l.rewriteStatus(thief, func(s *v1alpha1.StackStatus) { s.State = victim.Status.State })
	l.operate()
	l.Expect(l.applied(thief).Status.State.Key).NotTo(gomega.Equal(victim.Status.State.Key))
	l.remove(thief)
	l.gone(thief)
	l.Expect(l.files(victim)).To(gomega.HaveLen(2))
}

func TestStateInAnotherInstallation(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	abroad := *l
	abroad.install = "other-cluster"
	theirs := abroad.direct()
	id, serial := statetest.FilledPartition(t, theirs, l.namespace, "web", 1)
	o := l.operate()
	s := l.settled(l.create(l.stackOf("web", variantA())), metav1.ConditionFalse, v1alpha1.ReasonStateElsewhere)
	l.Expect(message(s)).To(gomega.ContainSubstring("'other-cluster', which is silent, has a record of 1 resource for this namespace and name, partition " + id))

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	go func() { _ = New(Reconciler{Store: theirs}).RunHeartbeat(ctx) }()
	l.eventually(func(g gomega.Gomega) { g.Expect(message(l.read(s))).To(gomega.ContainSubstring("which is running")) })
	l.Expect(o.spent().ProviderCalls).To(gomega.BeZero())

	statetest.EndPartition(t, theirs, id, serial, state.EndedDestroyed)
	l.applied(s)
}

func TestElsewhereWarnsAgainstPurgingARestoredRecord(t *testing.T) {
	text := elsewhereText(&state.DuplicatePartitionError{Own: []state.Partition{{ID: "p", Resources: 2}}})
	gomega.NewWithT(t).Expect(text).To(gomega.ContainSubstring("restored from a backup, do not purge"))
}
