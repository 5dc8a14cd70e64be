package stack

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/onsi/gomega"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/providertest"
)

// A destroy takes its order from the rows, so depends_on has to reach them even when no
// resource changes (PL-3).
func TestEditOfDependsOnAloneIsWritten(t *testing.T) {
	t.Parallel()
	config := func(dependsOn string) string {
		return "from atlantide.providers.local import File\na = File('a', path='a')\nFile('b', path='b', depends_on=" + dependsOn + ")\n"
	}
	l := newLand(t)
	o := l.operate()
	store := l.direct()
	s := l.applied(l.create(l.stackOf("ordered", config("[]"))))
	for _, c := range []struct {
		why       string
		approval  v1alpha1.ApprovalRequirement
		dependsOn string
		want      []string
	}{
		{"an edge is added", v1alpha1.ApprovalDestructive, "[a]", []string{"default:local.File:a"}},
		{"it is removed, by a plan with the same digest", v1alpha1.ApprovalDestructive, "[]", nil},
		{"an empty changeset waits for no approval", v1alpha1.ApprovalAlways, "[a]", []string{"default:local.File:a"}},
	} {
		before := o.spent()
		s = l.applied(l.edit(s, func(s *v1alpha1.Stack) {
			setConfig(config(c.dependsOn))(s)
			require(c.approval)(s)
		}))
		snapshot, err := store.Load(t.Context(), l.partitionID(s))
		l.Expect(err).NotTo(gomega.HaveOccurred())
		l.Expect(snapshot.Rows["default:local.File:b"].DependsOn).To(gomega.ConsistOf(c.want), c.why)
		l.Expect(o.spent().since(before).ProviderCalls).To(gomega.BeZero(), c.why)
	}
}

// planCounter counts plans: each one asks the provider once to validate what is declared.
type planCounter struct {
	providertest.Provider
	plans *atomic.Int64
}

func (p planCounter) Validate(ctx context.Context, nodes []*model.Request) error {
	p.plans.Add(1)
	return p.Provider.Validate(ctx, nodes)
}

func TestARunMakesThreePlans(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	var plans atomic.Int64
	l.operate(withProvider(func(p providertest.Provider) providertest.Provider { return planCounter{p, &plans} }))
	l.applied(l.create(l.stackOf("greeting", variantA())))
	l.Expect(plans.Load()).To(gomega.BeEquivalentTo(3), "the recorded one, one under the lock, one that finds nothing left")
}
