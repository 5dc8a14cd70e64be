package stack

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Limits of status.run (operator.md 1.11).
const (
	progressInterval = 5 * time.Second
	maxRunningShown  = 5
	maxRunningName   = 200 // bytes
)

// progress follows the events of a run. The zero value is ready, and safe for concurrent use.
type progress struct {
	mu      sync.Mutex
	done    int
	running []string // node ids, the longest running first
}

func (p *progress) observe(e apply.Event) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch e.Phase {
	case "node_start":
		p.running = append(p.running, e.NodeID)
	case "node_finish", "node_fail":
		p.running = slices.DeleteFunc(p.running, func(id string) bool { return id == e.NodeID })
		// A replace counts once, although the delete of its old half is reported separately.
		if e.Phase == "node_finish" && !strings.HasSuffix(e.NodeID, plan.PendingSuffix) {
			p.done++
		}
	}
}

// status is status.run of a plan with this summary.
func (p *progress) status(s state.PlanSummary) *v1alpha1.StackProgress {
	p.mu.Lock()
	defer p.mu.Unlock()
	shown := &v1alpha1.StackProgress{Done: int64(p.done), Total: int64(s.Create + s.Update + s.Replace + s.Delete + s.StateOnly)}
	for _, id := range p.running[:min(len(p.running), maxRunningShown)] {
		shown.Running = append(shown.Running, nameOf(id, maxRunningName))
	}
	return shown
}

// showProgress updates status.run until stop is called. A run that is short, or that does not
// move, causes no write.
func (r *Reconciler) showProgress(ctx context.Context, n *run) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	key, ticker := n.scope.key(), r.Clock.NewTicker(progressInterval)
	var reporting sync.WaitGroup
	reporting.Go(func() {
		defer ticker.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C():
			}
			if err := r.writeProgress(ctx, key, n); client.IgnoreNotFound(err) != nil && ctx.Err() == nil {
				ctrl.LoggerFrom(ctx).Error(err, "cannot show the progress of a run")
			}
		}
	})
	return func() {
		cancel()
		reporting.Wait()
	}
}

func (r *Reconciler) writeProgress(ctx context.Context, key types.NamespacedName, n *run) error {
	stack, err := r.status.Read(ctx, key)
	if err != nil || string(stack.UID) != n.record.Head.UID {
		return err
	}
	return r.patchStatus(ctx, stack, func(status *v1alpha1.StackStatus) {
		if showsLock(status, n.epoch.Load()) {
			status.Run = n.progress.status(n.record.Summary)
		} else if show := n.retryLock.Load(); show != nil {
			(*show)(status)
		}
	})
}
