package local

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

const plenty = 1 << 40

func roomy(string) (Space, error) {
	return Space{Bytes: plenty, FreeBytes: plenty, Entries: plenty, FreeEntries: plenty}, nil
}

func fileOf(owner, path, content string) *model.Request {
	return &model.Request{
		Node: model.NodeOf("s:local.File:n"), Owner: OwnerOf(owner), Inputs: map[string]any{"path": path, "content": content},
	}
}

func create(p *Provider, owner, path, content string) error {
	_, err := p.Create(context.Background(), fileOf(owner, path, content))
	return err
}

// accountOf is what a namespace is charged for and what a walk finds there.
func accountOf(t interface{ Fatal(...any) }, p *Provider, namespace string) (charged, found usage) {
	tenant := p.policy.(tenants)
	acc, closed, err := tenant.accounts.open(context.Background(), namespace)
	if err != nil {
		t.Fatal(err)
	}
	defer closed()
	fresh := &account{owners: map[string]usage{}, admits: map[string]usage{}}
	if err := fresh.count(filepath.Join(tenant.dataRoot, namespace), time.Now()); err != nil {
		t.Fatal(err)
	}
	return acc.total, fresh.total
}

// Whatever is written, refused, deleted and purged in whatever order: what a namespace is
// charged is what a walk finds, and it is never more than the quota.
func TestAccountIsWhatAWalkFinds(t *testing.T) {
	paths := []string{"a", "b", "d/a", "d/e/f/a", "d", "d/e", "x/y"}
	owners := []string{"one", "two", "three"}
	top, runs := t.TempDir(), atomic.Int64{}
	rapid.Check(t, func(t *rapid.T) {
		root := filepath.Join(top, fmt.Sprint(runs.Add(1)))
		quota := Quota{NamespaceBytes: 10 * block, NamespaceFiles: 9}
		p := NewTenants(root, quota, WithSpace(roomy))
		if err := create(p, "ns/one", "a", ""); err != nil { // so that the account is counted
			t.Fatal(err)
		}
		for range rapid.IntRange(1, 12).Draw(t, "steps") {
			owner, path := rapid.SampledFrom(owners).Draw(t, "owner"), rapid.SampledFrom(paths).Draw(t, "path")
			switch rapid.IntRange(0, 5).Draw(t, "what") {
			case 0:
				_ = p.Delete(context.Background(), fileOf("ns/"+owner, path, ""))
			case 1:
				if _, _, err := p.Folders().Remove(context.Background(), "ns", owner); err != nil {
					t.Fatal(err)
				}
			default:
				_ = create(p, "ns/"+owner, path, strings.Repeat("x", rapid.IntRange(0, 3*block).Draw(t, "size")))
			}
			charged, found := accountOf(t, p, "ns")
			if charged != found {
				t.Fatalf("charged %+v, a walk finds %+v", charged, found)
			}
			if found.bytes > quota.NamespaceBytes || found.entries > int64(quota.NamespaceFiles) {
				t.Fatalf("%+v is more than the quota", found)
			}
		}
	})
}

// Each pair of writes alone would fit; of all only as many succeed as there is room for.
func TestNamespaceQuotaHoldsUnderConcurrency(t *testing.T) {
	p := NewTenants(t.TempDir(), Quota{NamespaceBytes: 20 * block}, WithSpace(roomy))
	var writers sync.WaitGroup
	var mu sync.Mutex
	written := 0
	for i := range 30 {
		writers.Go(func() { // a folder and a file each
			if create(p, fmt.Sprintf("ns/o%d", i), "a", "x") == nil {
				mu.Lock()
				defer mu.Unlock()
				written++
			}
		})
	}
	writers.Wait()
	charged, found := accountOf(t, p, "ns")
	if written != 10 || charged != found || found.bytes != 20*block {
		t.Errorf("%d were written; charged %+v, found %+v", written, charged, found)
	}
}

func TestNamespaceQuotaCountsWhatIsLeft(t *testing.T) {
	root := t.TempDir()
	gone := []string{"gone-1", "gone-2"}
	var asked []string
	now := time.Now()
	p := NewTenants(root, Quota{NamespaceBytes: 10 * block, NamespaceFiles: 100}, WithSpace(roomy), WithClock(func() time.Time { return now }),
		WithOrphans(func(_ context.Context, namespace string, owners []string) ([]string, error) {
			asked = owners
			return gone, nil
		}))
	for i, owner := range []string{"gone-1", "gone-2", "lives"} {
		if err := create(p, "ns/"+owner, "a", strings.Repeat("x", (i%2+1)*block)); err != nil {
			t.Fatal(err)
		}
	} // 2, 3 and 2 blocks
	if err := create(p, "elsewhere/lives", "a", strings.Repeat("x", 5*block)); err != nil {
		t.Errorf("a namespace pays for another: %v", err)
	}
	refusal := create(p, "ns/lives", "b", strings.Repeat("x", 4*block))
	if refusal == nil || model.ClassOf(refusal) != model.ClassTransient {
		t.Fatalf("%v", refusal)
	}
	for _, says := range []string{"namespace 'ns'", "28.0 KiB of 40.0 KiB", "6 of 100", "20.0 KiB", "left by deleted Stacks, 2 in number", "gone-2, gone-1", "atlantide.io/purge", "--local-namespace-bytes"} {
		if !strings.Contains(refusal.Error(), says) {
			t.Errorf("%q does not say %q", refusal, says)
		}
	}
	if strings.Contains(refusal.Error(), root) {
		t.Errorf("%q names a folder of the machine", refusal)
	}
	if !slices.Equal(asked, []string{"gone-1", "gone-2", "lives"}) {
		t.Errorf("asked about %q", asked)
	}
	for _, c := range []struct {
		reason, path string
		size         int
	}{
		{"what shrinks passes", "a", 0},
		{"what grows as far as there is room", "a", 4 * block},
		{"a rewrite of the same size, all room being taken", "a", 4 * block},
	} {
		if err := create(p, "ns/lives", c.path, strings.Repeat("y", c.size)); err != nil {
			t.Errorf("%s: %v", c.reason, err)
		}
	}
	if _, _, err := p.Folders().Remove(context.Background(), "ns", "gone-2"); err != nil {
		t.Fatal(err)
	}
	if err := create(p, "ns/lives", "b", strings.Repeat("x", 3*block)); err != nil {
		t.Errorf("what was purged still counts: %v", err)
	}
	// Another process deletes: nothing here heard of it, and no refusal is told without a look.
	if err := os.RemoveAll(filepath.Join(root, "ns", "gone-1")); err != nil {
		t.Fatal(err)
	}
	if err := create(p, "ns/lives", "c", strings.Repeat("x", block)); err != nil {
		t.Errorf("refused from memory: %v", err)
	}
	// Another process writes: that is learned with the next recount.
	foreign := filepath.Join(root, "ns", "foreign")
	if err := os.MkdirAll(foreign, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(foreign, "a"), make([]byte, 8*block), 0o600); err != nil {
		t.Fatal(err)
	}
	now = now.Add(rescanInterval)
	if err := create(p, "ns/lives", "d", "x"); err == nil {
		t.Error("what another process wrote is never counted")
	}
}

// Folders and empty files take room as well: a quota of contents would not see them.
func TestNamespaceQuotaCountsFolders(t *testing.T) {
	p := NewTenants(t.TempDir(), Quota{NamespaceFiles: 20}, WithSpace(roomy))
	deep := strings.Repeat("d/", 17)
	if err := create(p, "ns/o", deep+"a", ""); err != nil { // with the root 19
		t.Fatal(err)
	}
	if err := create(p, "ns/o", "e/a", ""); err == nil || !strings.Contains(err.Error(), "19 of 20") {
		t.Errorf("%v", err)
	}
	if err := create(p, "ns/o", deep+"b", ""); err != nil {
		t.Error(err)
	}
}

func TestFreeFloor(t *testing.T) {
	space := Space{Bytes: 1000 << 20, FreeBytes: 80 << 20, Entries: 10_000, FreeEntries: 5000}
	p := NewTenants(t.TempDir(), Quota{}, WithSpace(func(string) (Space, error) { return space, nil }))
	big := strings.Repeat("x", 1<<20)
	if err := create(p, "ns/o", "a", big); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		reason               string
		freeBytes, freeFiles int64
		path, content        string
		says                 string
	}{
		{"a new file that would reach into the floor", 50<<20 + 1, 5000, "b", big, "--local-free-floor"},
		{"a new file that leaves it alone", 52 << 20, 5000, "b", big, ""},
		{"a file that grows", 50 << 20, 5000, "b", big + "x", "50.0 MiB free"},
		{"a file that keeps its size, below the floor", 1 << 20, 5000, "b", strings.Repeat("y", 1<<20), ""},
		{"a file that shrinks, below the floor", 0, 0, "b", "x", ""},
		{"the last files of the volume", 80 << 20, 100, "c", "", "room for 100 more"},
	} {
		space.FreeBytes, space.FreeEntries = c.freeBytes, c.freeFiles
		q := p
		if len(c.content) > 1<<20 {
			q = NewTenants(p.policy.(tenants).dataRoot, Quota{FileBytes: 2 << 20}, WithSpace(func(string) (Space, error) { return space, nil }))
		}
		err := create(q, "ns/o", c.path, c.content)
		if (err == nil) != (c.says == "") || err != nil && (!strings.Contains(err.Error(), c.says) || model.ClassOf(err) != model.ClassTransient) {
			t.Errorf("%s: %v", c.reason, err)
		}
	}
	space.FreeBytes, space.FreeEntries = 0, 0
	if err := p.Delete(context.Background(), fileOf("ns/o", "a", "")); err != nil {
		t.Errorf("a delete below the floor: %v", err)
	}
}

// A full disk must not be found by all writers at once: what was admitted counts before it
// is written.
func TestFreeFloorCountsWhatWasAdmitted(t *testing.T) {
	p := NewTenants(t.TempDir(), Quota{FreeFloor: 10 * block}, WithSpace(func(string) (Space, error) {
		return Space{Bytes: 100 * block, FreeBytes: 13 * block}, nil
	}))
	at, err := p.policy.locate(fileOf("ns/one", "a", ""), "a")
	if err != nil {
		t.Fatal(err)
	}
	settled, err := at.admit(context.Background(), 1) // a folder and a file
	if err != nil {
		t.Fatal(err)
	}
	if err := create(p, "other/two", "a", "x"); err == nil {
		t.Error("the same room was given twice")
	}
	settled()
	if err := create(p, "other/two", "a", "x"); err != nil {
		t.Error(err)
	}
}

func TestWaitForAnAccountEndsWithTheContext(t *testing.T) {
	p := NewTenants(t.TempDir(), Quota{}, WithSpace(roomy))
	_, closed, err := p.policy.(tenants).accounts.open(context.Background(), "ns")
	if err != nil {
		t.Fatal(err)
	}
	defer closed()
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if _, err := p.Create(ctx, fileOf("ns/o", "a", "x")); err == nil || !errors.Is(err, context.Canceled) {
		t.Errorf("%v", err)
	}
}

func TestFolders(t *testing.T) {
	root := t.TempDir()
	outside := filepath.Join(t.TempDir(), "kept")
	p := NewTenants(root, Quota{}, WithSpace(roomy))
	for _, owner := range []string{"ns/one", "ns/two", "other/three"} {
		if err := create(p, owner, "d/a", "12345"); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(outside, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(filepath.Dir(outside), filepath.Join(root, "ns", "one", "link")); err != nil {
		t.Fatal(err)
	}
	if files, _, err := p.Folders().Remove(context.Background(), "ns", "one"); err != nil || files != 2 {
		t.Errorf("%d files, %v", files, err)
	}
	if files, bytes, err := p.Folders().Remove(context.Background(), "ns", "one"); err != nil || files != 0 || bytes != 0 {
		t.Errorf("again: %d files, %v", files, err)
	}
	for _, bad := range [][2]string{{"ns", ".."}, {"..", "ns"}, {"ns", ""}, {"", "one"}, {"ns", "two/d"}} {
		if _, _, err := p.Folders().Remove(context.Background(), bad[0], bad[1]); err == nil {
			t.Errorf("%q was removed", bad)
		}
	}
	if _, err := os.Stat(outside); err != nil {
		t.Errorf("a link was followed: %v", err)
	}
	var list []string
	err := p.Folders().Each(context.Background(), func(namespace, owner string, changed time.Time) error {
		if time.Since(changed) > time.Hour {
			t.Errorf("%s changed at %s", owner, changed)
		}
		list = append(list, namespace+"/"+owner)
		return nil
	})
	if err != nil || !slices.Equal(list, []string{"ns/two", "other/three"}) {
		t.Errorf("%q, %v", list, err)
	}
	if _, err := os.Stat(filepath.Join(root, "ns", "one")); !errors.Is(err, fs.ErrNotExist) {
		t.Error(err)
	}
	if project, err := NewProject(root); err != nil || project.Folders() != nil {
		t.Errorf("a project has owners' folders: %v", err)
	}
}
