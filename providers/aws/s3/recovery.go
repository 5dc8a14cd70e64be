package s3

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// stale reports whether an earlier run may have uploaded or deleted objects without recording it.
// That run may have had another manifest than both the row and this call.
func (f *folder) stale() bool { return f.Prior != nil && f.Prior.Stale }

// recheckRecorded forgets the content of the recorded objects that are not as recorded.
func (f *folder) recheckRecorded(ctx context.Context) error {
	live, err := f.inspect(ctx, slices.Sorted(maps.Keys(f.uploaded)))
	if err != nil {
		return err
	}
	for key, digest := range f.uploaded {
		if live[key].digest != digest || live[key].cacheControl != f.Text("cache_control") {
			f.uploaded[key] = unknownContent
		}
	}
	return nil
}

// findUnrecorded adds to f.uploaded the folder's objects that are neither recorded nor wanted. It
// compares the attempt as well, because both halves of a replace have the same mark.
func (f *folder) findUnrecorded(ctx context.Context) error {
	keys, err := f.listUnknown(ctx)
	if err != nil {
		return err
	}
	return inParallel(keys, func(key string) error {
		live, err := f.inspect(ctx, []string{key})
		if fault := model.FaultOf(err); fault != nil && (fault.Status == http.StatusForbidden || fault.Status == http.StatusBadRequest) {
			return nil // another account's, or encrypted with its owner's key
		}
		if live[key].mark == f.Mark() && live[key].attempt == f.Attempt {
			f.mu.Lock()
			defer f.mu.Unlock()
			f.uploaded[key] = unknownContent
		}
		return err
	})
}

// maxUnknownObjects bounds the search in a prefix that others use too: each object costs a request.
const maxUnknownObjects = 10_000

// listUnknown returns the keys under the prefix that are neither recorded nor wanted.
func (f *folder) listUnknown(ctx context.Context) ([]string, error) {
	var keys []string
	pages := s3.NewListObjectsV2Paginator(f.api, &s3.ListObjectsV2Input{Bucket: f.name, Prefix: f.OptionalText("prefix")})
	for pages.HasMorePages() {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return nil, err
		}
		for _, listed := range page.Contents {
			if key := aws.ToString(listed.Key); f.uploaded[key] == nil && f.wanted[key] == nil {
				keys = append(keys, key)
			}
		}
		if len(keys) > maxUnknownObjects {
			f.Report(fmt.Sprintf("the prefix has more than %d other objects; uploads of an interrupted run may remain among them", maxUnknownObjects))
			return keys[:maxUnknownObjects], nil
		}
	}
	return keys, nil
}
