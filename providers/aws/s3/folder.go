package s3

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"golang.org/x/sync/errgroup"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/client"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// Folder returns the type aws.S3Folder. It owns objects, not a prefix: a key is its own if it is
// recorded, or if the metadata of the object has its mark.
func (s *Service) Folder() resource.Type {
	return resource.Type{Bind: func(c *resource.Call) resource.Object {
		f := &folder{target: s.target(c), wanted: map[string]any{}, uploaded: map[string]any{}}
		manifest, _ := c.Inputs["manifest"].(map[string]any)
		for file, digest := range manifest {
			f.wanted[c.Text("prefix")+file] = digest
		}
		recorded, _ := c.Recorded("uploaded").(map[string]any)
		maps.Copy(f.uploaded, recorded)
		return f
	}}
}

type folder struct {
	*target
	wanted map[string]any // hex SHA-256 by key

	mu       sync.Mutex
	uploaded map[string]any // the same for the folder's objects, or unknownContent
}

const (
	unknownContent  = ""
	parallelObjects = 8
)

// Create trusts no digest of a confirmed row, because a delete has been begun on it.
func (f *folder) Create(ctx context.Context) (model.Outputs, error) {
	err := f.sync(ctx, f.Confirmed())
	if f.Prior == nil && len(f.uploaded) == 0 && resource.Is(err, model.FaultAlreadyExists) {
		return nil, model.NoEffectError{Err: err}
	}
	return f.outputs(), err
}

// CheckOwner passes: the other methods check each object.
func (f *folder) CheckOwner(context.Context) error { return nil }

func (f *folder) Update(ctx context.Context) (model.Outputs, error) {
	return f.outputs(), f.sync(ctx, false)
}

// outputs hold f.uploaded itself, so after a failure they say how far it got.
func (f *folder) outputs() model.Outputs {
	return model.Outputs{"uploaded": f.uploaded, "cache_control": f.Text("cache_control")}
}

// sync uploads what differs, or everything, and then deletes what is no longer wanted.
func (f *folder) sync(ctx context.Context, everything bool) error {
	if everything || f.Recorded("cache_control") != f.Text("cache_control") {
		for key := range f.uploaded {
			f.uploaded[key] = unknownContent
		}
	}
	if err := f.locate(client.ExpectVisible(ctx)); err != nil {
		return err
	}
	if f.stale() {
		if err := cmp.Or(f.recheckRecorded(ctx), f.findUnrecorded(ctx)); err != nil {
			return err
		}
	}
	changed := keysWhere(f.wanted, func(key string) bool { return f.uploaded[key] != f.wanted[key] })
	if len(changed) > parallelObjects {
		f.Report(fmt.Sprintf("uploading %d files", len(changed)))
	}
	if err := inParallel(changed, func(key string) error { return f.upload(ctx, key) }); err != nil {
		return err
	}
	return f.remove(ctx, keysWhere(f.uploaded, func(key string) bool { return f.wanted[key] == nil }))
}

// Read compares by the digest in the metadata, which an object loses when it is overwritten by hand.
func (f *folder) Read(ctx context.Context) (model.Observed, error) {
	if err := f.head(ctx); err != nil {
		return nil, err
	}
	importing := f.Recorded("uploaded") == nil && !f.Unconfirmed()
	keys := maps.Clone(f.wanted)
	maps.Copy(keys, f.uploaded)
	live, err := f.inspect(ctx, slices.Sorted(maps.Keys(keys)))
	if err != nil {
		return nil, err
	}
	uploaded, manifest := map[string]any{}, map[string]any{}
	observed := model.Observed{"uploaded": uploaded, "manifest": manifest}
	for _, key := range slices.Sorted(maps.Keys(live)) {
		if object := live[key]; importing || f.uploaded[key] != nil || f.owns(object) {
			uploaded[key], manifest[strings.TrimPrefix(key, f.Text("prefix"))] = object.digest, object.digest
			object.mark.Observe(observed)
		}
	}
	if len(uploaded) == 0 && len(f.wanted) > 0 {
		return nil, f.NotFound()
	}
	return observed, nil
}

// Delete also finds the objects that an interrupted run uploaded and did not record.
func (f *folder) Delete(ctx context.Context) error {
	if err := f.locate(ctx); err != nil {
		return err
	}
	if f.stale() {
		if err := f.findUnrecorded(ctx); err != nil {
			return err
		}
	}
	unrecorded, err := f.inspect(ctx, keysWhere(f.wanted, func(key string) bool { return f.uploaded[key] == nil }))
	if err != nil {
		return err
	}
	own := keysWhere(unrecorded, func(key string) bool { return f.owns(unrecorded[key]) })
	return f.remove(ctx, slices.AppendSeq(own, maps.Keys(f.uploaded)))
}

func (f *folder) remove(ctx context.Context, keys []string) error {
	objects := make([]types.ObjectIdentifier, len(keys))
	for i, key := range keys {
		objects[i].Key, f.uploaded[key] = &key, unknownContent
	}
	if err := f.deleteObjects(ctx, objects); err != nil {
		return err
	}
	for _, key := range keys {
		delete(f.uploaded, key)
	}
	return nil
}

func keysWhere[V any](m map[string]V, keep func(key string) bool) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(m)), func(key string) bool { return !keep(key) })
}

// inParallel starts no more work after the first error, and lets what has started finish, so
// that its outcome is known.
func inParallel(keys []string, work func(key string) error) error {
	group, failed := errgroup.WithContext(context.Background())
	group.SetLimit(parallelObjects)
	for _, key := range keys {
		if failed.Err() != nil {
			break
		}
		group.Go(func() (err error) {
			defer func() { // the engine recovers only on the goroutine of the call
				if p := recover(); p != nil {
					err = fmt.Errorf("the provider panicked: %v", p)
				}
			}()
			return work(key)
		})
	}
	return group.Wait()
}
