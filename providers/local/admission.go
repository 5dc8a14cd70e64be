package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// quotaScope identifies the namespace and owner that a tenant's file is charged to.
type quotaScope struct {
	tenants   tenants
	namespace string
	owner     string // the folder's name below the namespace's
}

func (r *quotaScope) root() string { return filepath.Join(r.tenants.dataRoot, r.namespace) }

// admit reserves space for a write of size bytes, if the namespace quota and the volume allow it. A write that needs no
// additional space always passes. The caller must hold the owner's lock, and call settled whether or not the write
// succeeds.
func (p *location) admit(ctx context.Context, size int64) (settled func(), err error) {
	if p.scope == nil {
		return func() {}, nil
	}
	growth, err := p.growth(size)
	if err != nil {
		return nil, err
	}
	t := p.scope.tenants
	acc, closed, err := t.accounts.open(ctx, p.scope.namespace)
	if err != nil {
		return nil, err
	}
	full, err := t.full(acc, p.scope, growth)
	if err != nil || full != nil {
		closed()
		if err != nil {
			return nil, err
		}
		return nil, p.namespaceFull(ctx, full)
	}
	defer closed()
	promised := max(growth.bytes, 0)
	if before := t.accounts.addReserved(promised); growth.grows() {
		if err := t.aboveFloor(p, growth, before); err != nil {
			t.accounts.addReserved(-promised)
			return nil, err
		}
	}
	most := larger(acc.owners[p.scope.owner], acc.owners[p.scope.owner].plus(growth))
	acc.admits[p.scope.owner] = most
	acc.set(p.scope.owner, most)
	return func() {
		t.accounts.addReserved(-promised)
		p.settle(ctx)
	}, nil
}

// full returns nil if growth fits the namespace quota, and otherwise the usage of each owner. It rescans the namespace
// before refusing.
func (t tenants) full(acc *account, r *quotaScope, growth usage) (map[string]usage, error) {
	fits := func() bool {
		after := acc.total.plus(growth)
		return (growth.bytes <= 0 || after.bytes <= t.quota.NamespaceBytes) &&
			(growth.entries <= 0 || after.entries <= int64(t.quota.NamespaceFiles))
	}
	now := t.accounts.now()
	if fresh := !acc.walked.IsZero() && now.Sub(acc.walked) < rescanInterval; fresh && fits() {
		return nil, nil
	}
	if err := acc.count(r.root(), now); err != nil {
		return nil, err
	}
	if fits() {
		return nil, nil
	}
	return maps.Clone(acc.owners), nil
}

// settle releases the owner's reservation and measures its actual usage. It ignores cancellation, which is safe because
// the account is locked only for counting.
func (p *location) settle(ctx context.Context) {
	if p.scope == nil {
		return
	}
	acc, closed, err := p.scope.tenants.accounts.open(context.WithoutCancel(ctx), p.scope.namespace)
	if err != nil {
		return
	}
	defer closed()
	delete(acc.admits, p.scope.owner)
	found, err := measure(p.root)
	if err != nil {
		acc.walked = acc.walked.Add(-rescanInterval) // force a full scan next time
		return
	}
	acc.set(p.scope.owner, found)
}

// growth returns the additional usage if the file is written with size bytes.
func (p *location) growth(size int64) (usage, error) {
	grown := fileUsage(size)
	root, err := os.OpenRoot(p.root)
	if errors.Is(err, fs.ErrNotExist) {
		for range 1 + strings.Count(p.path, "/") { // the root and the folders on the way
			grown = grown.plus(folderUsage)
		}
		return grown, nil
	}
	if err != nil {
		return usage{}, err
	}
	defer root.Close()
	old, err := root.Lstat(p.path)
	if err == nil {
		return grown.minus(fileUsage(old.Size())), nil
	}
	for dir := path.Dir(p.path); dir != "."; dir = path.Dir(dir) {
		if _, err := root.Lstat(dir); err == nil {
			break
		}
		grown = grown.plus(folderUsage)
	}
	return grown, nil
}

// namespaceFull returns the error for an exceeded namespace quota. It gives the usage, the share of deleted Stacks, and
// how to reclaim that share.
func (p *location) namespaceFull(ctx context.Context, owners map[string]usage) error {
	t := p.scope.tenants
	var total usage
	for _, u := range owners {
		total = total.plus(u)
	}
	text := fmt.Sprintf("'%s' is not written: the files and folders of namespace '%s' take %s of %s and are %d of %d (--local-namespace-bytes, --local-namespace-files)",
		shown(p.shown), p.scope.namespace, sizeText(total.bytes), sizeText(t.quota.NamespaceBytes), total.entries, t.quota.NamespaceFiles)
	if t.orphans != nil {
		text += p.leftByOrphans(ctx, owners)
	}
	return model.Errorf(model.ProviderError, model.ClassTransient, "%s; delete or shrink files, or ask the platform team for a larger quota", text)
}

// leftByOrphans describes how much of a namespace's usage belongs to deleted Stacks.
func (p *location) leftByOrphans(ctx context.Context, owners map[string]usage) string {
	orphans, err := p.scope.tenants.orphans(ctx, p.scope.namespace, slices.Sorted(maps.Keys(owners)))
	switch {
	case err != nil:
		return "; how much of it deleted Stacks left is not known at the moment"
	case len(orphans) == 0:
		return "; nothing of it was left by deleted Stacks"
	}
	var left usage
	for _, id := range orphans {
		left = left.plus(owners[id])
	}
	slices.SortStableFunc(orphans, func(a, b string) int { return cmp.Compare(owners[b].bytes, owners[a].bytes) })
	return fmt.Sprintf("; of it %s and %d were left by deleted Stacks, %d in number and the largest first: %s; "+
		"to delete what nobody needs, annotate a Stack of the namespace with atlantide.io/purge=ID[,ID…]",
		sizeText(left.bytes), left.entries, len(orphans), firstOf(orphans))
}

// firstOf names the first few ids.
func firstOf(ids []string) string {
	const most = 6
	if len(ids) <= most {
		return strings.Join(ids, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(ids[:most], ", "), len(ids)-most)
}

// sizeText formats a byte count as KiB or MiB.
func sizeText(bytes int64) string {
	const kib, mib = 1 << 10, 1 << 20
	if bytes < mib {
		return fmt.Sprintf("%.1f KiB", float64(bytes)/kib)
	}
	return fmt.Sprintf("%.1f MiB", float64(bytes)/mib)
}
