package stack

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/notice"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// bind finds the partition of a Stack. One that has none adopts what an earlier Stack of its name
// orphaned, or gets a new one (operator.md 1.16).
func (r *Reconciler) bind(ctx context.Context, sc *scope) error {
	owner := state.Owner{Namespace: sc.stack.Namespace, Name: sc.stack.Name, UID: string(sc.stack.UID)}
	// If the database was lost, the id in status leads back to the Stack's files and ownership tags.
	preferred := shownPartition(sc.stack)
	p, readopted, err := r.Store.Bind(ctx, owner, preferred)
	if found, ok := errors.AsType[*state.DuplicatePartitionError](err); ok && len(found.Own) > 0 {
		// The store does not know which Stacks are gone. Once ended, an empty partition is no obstacle.
		for i := range found.Own {
			if _, err := r.endIfOwnerGone(ctx, &found.Own[i]); err != nil {
				return err
			}
		}
		p, readopted, err = r.Store.Bind(ctx, owner, preferred)
	}
	if found, ok := errors.AsType[*state.DuplicatePartitionError](err); ok {
		return &model.Error{Kind: model.StateError, Class: model.ClassUser, Cause: errElsewhere, Message: elsewhereText(found)}
	}
	if err != nil {
		return err
	}
	if p.Ended != "" { // the cache is behind the deletion of this Stack
		return model.Errorf(model.StateError, model.ClassTransient, "partition %s: %w", p.ID, state.ErrPartitionDeleted)
	}
	sc.bound = *p
	if p.ID != preferred {
		sc.found.state = &v1alpha1.StackState{Key: p.ID, Serial: p.Serial, Resources: int32(min(p.Resources, 1<<30))}
	}
	if readopted {
		ctrl.LoggerFrom(ctx).Info("adopted an orphaned partition", "partition", p.ID, "resources", p.Resources)
		r.emit(sc.stack, notice.Normal(v1alpha1.EventReadopted, "Adopt", fmt.Sprintf(
			"%s managed again: partition %s, which an earlier Stack of this name orphaned", resourcesAre(p.Resources), p.ID)))
	}
	return nil
}

// findPartition is bind for everything but planning: it neither makes nor adopts one.
func (r *Reconciler) findPartition(ctx context.Context, sc *scope) (found bool, err error) {
	p, err := r.Store.PartitionOf(ctx, string(sc.stack.UID))
	if p != nil {
		sc.bound = *p
	}
	return p != nil, err
}

// partition is the id of the Stack's partition; "" before bind or findPartition.
func (sc *scope) partition() string { return sc.bound.ID }

// shownPartition is the id in status, "" if there is none. It saves a steady Stack a query. Nothing
// may be loaded or written by it: status can be a copy from another object, as after a restore.
func shownPartition(stack *v1alpha1.Stack) string {
	if stack.Status.State == nil {
		return ""
	}
	return stack.Status.State.Key
}

// errElsewhere: the Stack's resources may already exist, in a partition that it cannot adopt.
var errElsewhere = errors.New("state of this namespace and name is recorded elsewhere")

// elsewhereText says what exists, and what can be done about it.
func elsewhereText(found *state.DuplicatePartitionError) string {
	const refusal = "nothing is planned, so that nothing is made twice"
	if len(found.Foreign) > 0 {
		p, heartbeat := found.Foreign[0], "is running"
		if p.Silent {
			heartbeat = "is silent"
		}
		return fmt.Sprintf("installation '%s', which %s, has a record of %s for this namespace and name, partition %s; %s; "+
			"give this Stack another name, or ask who runs the operator to have that record destroyed or purged there",
			clip.To(p.Installation, 128), heartbeat, counted(p.Resources, "resource"), p.ID, refusal)
	}
	var ids []string
	resources := 0
	for i := range found.Own {
		ids, resources = append(ids, found.Own[i].ID), resources+found.Own[i].Resources
	}
	return fmt.Sprintf("a Stack of this name is gone without its finalizer and left a record of %s, partition %s; %s; "+
		"to forget that record and delete its local files, annotate this Stack with %s=%s; what other providers made stays where it is. "+
		"If the cluster or the database was restored from a backup, do not purge: ask the platform team to hand the record to this Stack",
		counted(resources, "resource"), listed(ids), refusal, v1alpha1.AnnotationPurge, strings.Join(ids[:min(len(ids), 8)], ","))
}

const heartbeatPeriod = 30 * time.Second

// RunHeartbeat records the installation's heartbeat until ctx ends. It is the only periodic write of
// an idle operator. One is valid for two ttl (operator.md 1.16), but never expires before the next.
func (r *Reconciler) RunHeartbeat(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := r.Store.Heartbeat(ctx, 2*max(r.LeaseTTL, heartbeatPeriod)); err != nil && ctx.Err() == nil {
			ctrl.LoggerFrom(ctx).Info("the heartbeat was not recorded; it is tried again", "error", err.Error())
		}
	}, heartbeatPeriod)
	return nil
}
