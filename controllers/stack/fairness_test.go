package stack

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/onsi/gomega"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
)

// blockingEngine evaluates nothing of a storm before it is let go.
type blockingEngine struct {
	Engine
	began chan struct{} // of each evaluation of the storm
	end   chan struct{} // closed lets go
}

const stormMark = "# storm\n"

func (e blockingEngine) Compile(ctx context.Context, source engine.Source, options engine.CompileOptions) (*ir.Compilation, error) {
	if strings.HasPrefix(source.Text, stormMark) {
		e.began <- struct{}{}
		<-e.end
	}
	return e.Engine.Compile(ctx, source, options)
}

// A namespace whose reconciles never end does not block creates, edits and deletes in another.
func TestNamespaceCannotTakeAllWorkers(t *testing.T) {
	l := newLand(t)
	other := *l
	other.namespace = l.newNamespace("other-")
	const stacks = 40
	blocking := blockingEngine{began: make(chan struct{}, stacks), end: make(chan struct{})}
	o := l.operate(func(s *settings) {
		s.beside = []string{other.namespace}
		s.engine = func(e Engine) Engine { blocking.Engine = e; return blocking }
	})
	l.Cleanup(func() { // before the operator is stopped
		select {
		case <-blocking.end:
		default:
			close(blocking.end)
		}
	})
	storm := make([]*v1alpha1.Stack, stacks)
	for i := range storm {
		storm[i] = l.create(l.stackOf(fmt.Sprintf("storm-%d", i), stormMark))
	}
	<-blocking.began // and as many more as the namespace may have workers
	s := other.create(other.stackOf("s", file(`"f.txt"`, `"one"`)))
	other.applied(s)
	s = other.edit(s, setConfig(file(`"f.txt"`, `"two"`)))
	other.applied(s)
	other.Expect(other.client.Delete(t.Context(), s)).To(gomega.Succeed())
	other.gone(s)
	if waiting := o.reconciler.Metrics.Queue.queue.Load().Len(); waiting < stacks-4 {
		t.Errorf("%d Stacks of the storm wait, the test proves nothing", waiting)
	}
	close(blocking.end)
	l.applied(storm[stacks-1])
}
