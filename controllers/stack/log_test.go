package stack

import (
	"sync/atomic"
	"testing"

	"github.com/go-logr/logr"
	"github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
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
