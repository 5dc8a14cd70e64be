package stack

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/notice"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/request"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Folders are the folders of local files, one per partition, by namespace.
type Folders interface {
	// Each visits every folder with its modification time, until the callback returns an error.
	Each(ctx context.Context, tell func(namespace, partition string, changed time.Time) error) error
	// Remove deletes a folder recursively. A missing folder is not an error.
	Remove(ctx context.Context, namespace, partition string) (files int, bytes int64, err error)
}

// noFolders are those of an operator without local files.
type noFolders struct{}

func (noFolders) Each(context.Context, func(string, string, time.Time) error) error { return nil }
func (noFolders) Remove(context.Context, string, string) (int, int64, error)        { return 0, 0, nil }

// maxPurged bounds the partitions of one request.
const maxPurged = 32

// listRequest is the purge value that lists the namespace's orphans. A suffix after a colon makes it a
// new request.
const listRequest = "list"

// purge handles the purge annotation. It is independent of the Stack's own state and never blocks its
// reconcile. Parts that failed are retried; parts that were answered are not repeated, even before the
// request is echoed.
func (r *Reconciler) purge(ctx context.Context, sc *scope, req request.Request) error {
	asked, token := req.Value, req.Token
	subject := string(sc.stack.UID) + "/" + token
	refuse := func(id, why string) {
		r.emitPurge(sc.stack, id, notice.Warning(v1alpha1.EventPurgeRefused, "Purge", clip.Message(why+"; "+r.orphansText(ctx, sc.stack.Namespace))))
	}
	ids := strings.Split(asked, ",")
	list := asked == listRequest || strings.HasPrefix(asked, listRequest+":")
	if list || len(ids) > maxPurged { // one answer for all
		switch {
		case r.cache.answered(sc.key(), subject, 0):
		case list:
			r.emit(sc.stack, notice.Normal(v1alpha1.EventOrphans, "Purge", clip.Message(r.orphansText(ctx, sc.stack.Namespace))))
		default:
			refuse("", fmt.Sprintf("%d partitions are asked for at once, more than the %d allowed; nothing is purged", len(ids), maxPurged))
		}
		r.cache.answer(sc.key(), subject, 0, !list)
		ids = nil
	}
	var unfinished error
	for i, id := range ids {
		if r.cache.answered(sc.key(), subject, i) {
			continue
		}
		id = strings.TrimSpace(id)
		text, err := r.purgeAsked(ctx, sc.stack.Namespace, id)
		switch {
		case err == nil:
			r.emitPurge(sc.stack, id, notice.Normal(v1alpha1.EventPurged, "Purge", clip.Message(text)))
			ctrl.LoggerFrom(ctx).Info("purged an orphan by request", "purged", text)
		case model.ClassOf(err) == model.ClassUser:
			refuse(id, err.Error())
		default:
			unfinished = fmt.Errorf("purge partition %s: %w", clip.To(id, 64), err)
			continue
		}
		r.cache.answer(sc.key(), subject, i, err != nil)
	}
	if unfinished != nil {
		return unfinished
	}
	sc.found.purge = token
	r.cache.seen.Forget(sc.key()) // the purge may have unblocked this Stack
	if progress, _ := r.cache.purged.Get(sc.key()); progress.refused {
		return model.Errorf(model.StateError, model.ClassUser, "not every partition was purged; see the PurgeRefused events")
	}
	return nil
}

// emitPurge emits an Event about one partition. The recorder merges Events that differ only in their
// note, so the partition is passed as the related object to keep them apart.
func (r *Reconciler) emitPurge(stack *v1alpha1.Stack, id string, n *notice.Notice) {
	gone := &v1alpha1.Stack{ObjectMeta: metav1.ObjectMeta{Namespace: stack.Namespace, UID: types.UID(clip.To(id, 64))}}
	n.Emit(r.Events, stack, gone)
}

// purgeAsked purges one requested partition and describes what was deleted. A refusal is a user error.
func (r *Reconciler) purgeAsked(ctx context.Context, namespace, id string) (string, error) {
	if parsed, err := uuid.Parse(id); err != nil || parsed.String() != id {
		return "", model.Errorf(model.StateError, model.ClassUser, "'%s' is not the id of a partition, a UUID in full", clip.To(id, 64))
	}
	p, err := r.Store.Partition(ctx, id)
	switch {
	case errors.Is(err, state.ErrForeignInstallation):
		return "", noPartition(id)
	case err != nil:
		return "", err
	case p == nil:
		return r.purgeFolder(ctx, namespace, id)
	case p.Namespace != namespace:
		return "", noPartition(id)
	case p.Ended == state.EndedPurged:
		return fmt.Sprintf("partition %s of Stack '%s' is purged already", id, p.Name), nil
	}
	ended, err := r.endIfOwnerGone(ctx, p)
	if err != nil {
		return "", err
	}
	if !ended {
		return "", model.Errorf(model.StateError, model.ClassUser, "partition %s belongs to Stack '%s', which exists, and is not purged; delete that Stack first", id, p.Name)
	}
	return r.purgePartition(ctx, p)
}

func noPartition(id string) error {
	return model.Errorf(model.StateError, model.ClassUser, "there is no partition %s of this namespace", id)
}

// purgeFolder deletes a folder of the namespace that no partition is recorded for.
func (r *Reconciler) purgeFolder(ctx context.Context, namespace, id string) (string, error) {
	var stacks v1alpha1.StackList
	if err := r.Live.List(ctx, &stacks, client.InNamespace(namespace)); err != nil {
		return "", model.Errorf(model.AtlantideError, model.ClassTransient, "cannot look for the Stacks of the namespace: %w", err)
	}
	for i := range stacks.Items {
		if shownPartition(&stacks.Items[i]) == id {
			return "", model.Errorf(model.StateError, model.ClassUser, "partition %s belongs to Stack '%s', which exists, and is not purged", id, stacks.Items[i].Name)
		}
	}
	files, bytes, err := r.Folders.Remove(ctx, namespace, id)
	if err != nil {
		return "", err
	}
	if files == 0 {
		return "", noPartition(id)
	}
	return fmt.Sprintf("purged the folder %s, which no partition is recorded for: %s", id, filesText(files, bytes)), nil
}

// purgePartition deletes an ended partition's Lease, folder and record. The record goes last, so that
// an interrupted purge is found and resumed.
func (r *Reconciler) purgePartition(ctx context.Context, p *state.Partition) (string, error) {
	switch begun, err := r.Store.BeginPurge(ctx, p.ID, p.Serial); {
	case err != nil:
		return "", err
	case !begun:
		return "", model.Errorf(model.StateError, model.ClassTransient, "partition %s of Stack '%s' was adopted just now; it is looked at again", p.ID, p.Name)
	}
	key, _ := ownerOf(p)
	if err := r.Leases.Delete(ctx, key, p.ID); err != nil {
		return "", err
	}
	files, bytes, err := r.Folders.Remove(ctx, p.Namespace, p.ID)
	if err != nil {
		return "", err
	}
	purged, err := r.Store.PurgePartition(ctx, p.ID, p.Namespace)
	if err != nil {
		return "", err
	}
	r.Metrics.Purged.Inc()
	resources, elsewhere := 0, []string(nil)
	for _, provider := range slices.Sorted(maps.Keys(purged.Resources)) {
		n := purged.Resources[provider]
		if resources += n; provider != "local" && provider != "random" {
			elsewhere = append(elsewhere, fmt.Sprintf("%d of provider %s", n, clip.To(provider, 64)))
		}
	}
	text := fmt.Sprintf("purged partition %s of Stack '%s': %s forgotten, %s", p.ID, p.Name, counted(resources, "resource"), filesText(files, bytes))
	if len(elsewhere) > 0 {
		text += fmt.Sprintf("; what exists of them outside, %s, is recorded nowhere any more", strings.Join(elsewhere, ", "))
	}
	return text, nil
}

func filesText(files int, bytes int64) string {
	return fmt.Sprintf("%s of %d bytes deleted", counted(files, "file"), bytes)
}

// orphansText lists the orphaned partitions of a namespace.
func (r *Reconciler) orphansText(ctx context.Context, namespace string) string {
	const most = 8
	orphans, err := r.Store.Orphans(ctx, namespace, most+1)
	if err != nil {
		return "what is orphaned in this namespace is not known at the moment"
	}
	if len(orphans) == 0 {
		return "nothing is orphaned in this namespace"
	}
	var list []string
	for i := range orphans[:min(len(orphans), most)] {
		p := &orphans[i]
		list = append(list, fmt.Sprintf("%s (Stack '%s', %s, %s)", p.ID, clip.To(p.Name, 40), counted(p.Resources, "resource"), p.EndedAt.UTC().Format(time.DateOnly)))
	}
	text := "orphaned in this namespace: " + strings.Join(list, ", ")
	if len(orphans) > most {
		text += " and more before them"
	}
	return text
}
