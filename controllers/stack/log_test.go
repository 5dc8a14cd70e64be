package stack

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/go-logr/logr"
	"github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine"
)

func TestFailuresAndDeletionsAreLogged(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	log, broken := gbytes.NewBuffer(), &atomic.Bool{}
	broken.Store(true)
	l.operate(breakable(broken), func(s *settings) {
		s.log = func(*reconcile.Request) logr.Logger { return zap.New(zap.WriteTo(log)) }
	})
	s := l.create(l.stackOf("destroyed", variantA(), destroyed))
	l.Eventually(log, patience).Should(gbytes.Say(`"error":"[^"]*the disk is away.*"class":"Transient","node":"demo:local.File:greeting","retryIn"`))
	broken.Store(false)
	l.remove(l.applied(s))
	l.Eventually(log, patience).Should(gbytes.Say(`"deleted".*"outcome":"destroyed".*destroyed 2 resources`))
	l.remove(l.applied(l.create(l.stackOf("orphaned", variantA()))))
	l.Eventually(log, patience).Should(gbytes.Say(`"deleted".*"outcome":"orphaned".*2 resources`))
}

// A Stack that recovers with nothing to apply has an Event too.
func TestRecoveryIsAnnounced(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	l.operate()
	s := l.applied(l.create(l.stackOf("app", file(`"f.txt"`, `"x"`))))
	l.settled(l.edit(s, setConfig(file(`"/f.txt"`, `"x"`))), metav1.ConditionFalse, v1alpha1.ReasonInputInvalid)
	l.applied(l.edit(s, setConfig(file(`"f.txt"`, `"x"`))))
	l.eventually(func(g gomega.Gomega) {
		g.Expect(l.events(s, v1alpha1.ReasonApplied)).To(gomega.ContainElement("1 resource as declared"))
	})
}

// lingering keeps a destroy from ending until it is released.
type lingering struct {
	Engine
	release chan struct{}
}

func (e lingering) Destroy(ctx context.Context, request engine.DestroyRequest) (*engine.Result, error) {
	result, err := e.Engine.Destroy(ctx, request)
	select {
	case <-e.release:
	case <-ctx.Done():
	}
	return result, err
}

func TestDestroyThatReportedProgressIsLogged(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	log, release := gbytes.NewBuffer(), make(chan struct{})
	l.operate(func(s *settings) {
		s.log = func(*reconcile.Request) logr.Logger { return zap.New(zap.WriteTo(log)) }
		s.engine = func(e Engine) Engine { return lingering{e, release} }
	})
	s := l.applied(l.create(l.stackOf("s", variantA(), destroyed)))
	l.Expect(l.client.Delete(t.Context(), s)).To(gomega.Succeed())
	l.eventually(func(g gomega.Gomega) {
		g.Expect(l.read(s).Status.Run).To(gomega.Equal(&v1alpha1.StackProgress{Done: 2, Total: 2}))
	})
	close(release)
	l.Eventually(log, patience).Should(gbytes.Say(`"deleted".*destroyed 2 resources`))
}
