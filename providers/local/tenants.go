package local

import (
	"context"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// Quota limits the storage of one owner, and of all owners of a namespace including deleted ones. A zero field selects
// the default.
type Quota struct {
	FileBytes  int64 // of one file; 1 MiB
	Files      int   // 100
	TotalBytes int64 // of all files together; 10 MiB

	NamespaceBytes int64 // in blocks of 4 KiB, and one for every folder; DefaultNamespaceBytes
	NamespaceFiles int   // files and folders; DefaultNamespaceFiles
	// FreeFloor is the number of bytes to keep free on the volume. The default is a twentieth of it, at most 64 MiB.
	FreeFloor int64
}

// Default namespace quotas. Seven full namespaces fit on a 1 GiB volume without reaching its floor.
const (
	DefaultNamespaceBytes = 128 << 20
	DefaultNamespaceFiles = 8000
)

func (q Quota) orDefault() Quota {
	if q.FileBytes == 0 {
		q.FileBytes = 1 << 20
	}
	if q.Files == 0 {
		q.Files = 100
	}
	if q.TotalBytes == 0 {
		q.TotalBytes = 10 << 20
	}
	if q.NamespaceBytes == 0 {
		q.NamespaceBytes = DefaultNamespaceBytes
	}
	if q.NamespaceFiles == 0 {
		q.NamespaceFiles = DefaultNamespaceFiles
	}
	return q
}

// NewTenants returns the provider for the operator. Each owner gets the directory {data root}/{namespace}/{partition}
// and a quota (providers.md 6.3). If dataRoot is empty, every File is rejected.
func NewTenants(dataRoot string, quota Quota, options ...TenantsOption) *Provider {
	t := tenants{dataRoot: dataRoot, quota: quota.orDefault(), accounts: &accounts{now: time.Now}, space: volumeSpace}
	for _, option := range options {
		option(&t)
	}
	return newProvider(t)
}

// TenantsOption is an option of NewTenants.
type TenantsOption func(*tenants)

// WithOrphans sets the function that finds the deleted owners of a namespace, for quota error messages.
func WithOrphans(of func(ctx context.Context, namespace string, owners []string) ([]string, error)) TenantsOption {
	return func(t *tenants) { t.orphans = of }
}

// WithSpace replaces the function that measures a volume.
func WithSpace(of func(folder string) (Space, error)) TenantsOption {
	return func(t *tenants) { t.space = of }
}

// WithClock sets the clock that decides when usage is rescanned.
func WithClock(now func() time.Time) TenantsOption {
	return func(t *tenants) { t.accounts.now = now }
}

type tenants struct {
	dataRoot string
	quota    Quota
	accounts *accounts
	space    func(folder string) (Space, error)
	orphans  func(ctx context.Context, namespace string, owners []string) ([]string, error) // may be nil
}

// validate rejects literal paths that are malformed or conflict, and literal contents that exceed the quota.
func (t tenants) validate(files []*model.Request) error {
	if len(files) == 0 {
		return nil
	}
	if t.dataRoot == "" {
		return invalid(files[0], errOff)
	}
	if len(files) > t.quota.Files {
		return invalid(files[t.quota.Files], refuse("the stack declares %d files, more than the %d allowed", len(files), t.quota.Files))
	}
	taken := map[string]*model.Request{}
	var total int64
	for _, r := range files {
		if content, ok := literal(r, fieldContent); ok {
			size := int64(len(content))
			total += size
			if size > t.quota.FileBytes {
				return invalid(r, refuse("its content has %d bytes, more than the %d allowed", size, t.quota.FileBytes))
			}
			if total > t.quota.TotalBytes {
				return invalid(r, refuse("the files together have more than the %d bytes allowed", t.quota.TotalBytes))
			}
		}
		p, ok := literal(r, fieldPath)
		if !ok {
			continue
		}
		if err := checkPath(p); err != nil {
			return invalid(r, err)
		}
		if other := taken[p]; other != nil {
			return invalid(r, refuse("path '%s' is also the path of %s", shown(p), other.Node.ID))
		}
		taken[p] = r
	}
	return checkPathConflicts(taken)
}

// checkPathConflicts rejects a file whose path is a parent directory of another.
func checkPathConflicts(taken map[string]*model.Request) error {
	paths := make([]string, 0, len(taken))
	for p := range taken {
		paths = append(paths, p)
	}
	slices.Sort(paths)
	for _, p := range paths {
		for dir := path.Dir(p); dir != "."; dir = path.Dir(dir) {
			if other := taken[dir]; other != nil {
				return invalid(taken[p], refuse("path '%s' leads through '%s', the file of %s", shown(p), shown(dir), other.Node.ID))
			}
		}
	}
	return nil
}

func (t tenants) locate(r *model.Request, p string) (*location, error) {
	if t.dataRoot == "" {
		return nil, errOff
	}
	owner, err := ownerFolder(r.Owner.Namespace, r.Owner.Partition)
	if err != nil {
		return nil, err
	}
	if err := checkPath(p); err != nil {
		return nil, err
	}
	return &location{root: filepath.Join(t.dataRoot, owner), path: p, shown: p, quota: &t.quota, prune: true, makeRoot: true,
		scope: &quotaScope{t, r.Owner.Namespace, r.Owner.Partition}}, nil
}

var errOff = refuse("local files are switched off in this installation: the operator runs without a local data root; ask the platform team for one (--local-data-root)")

// ownerFolder returns "{namespace}/{partition}". Both must be plain names, so that the result cannot point elsewhere.
func ownerFolder(namespace, partition string) (string, error) {
	if !plainName(namespace) || !plainName(partition) {
		return "", model.Errorf(model.ProviderError, model.ClassUnknown, "the owner '%s' is not a namespace and a partition", shown(namespace+"/"+partition))
	}
	return filepath.Join(namespace, partition), nil
}

// plainName accepts letters, digits and inner hyphens, at most 63 of them.
func plainName(s string) bool {
	if s == "" || len(s) > 63 || s[0] == '-' || s[len(s)-1] == '-' {
		return false
	}
	for i := range len(s) {
		c := s[i]
		if c != '-' && (c < '0' || c > '9') && (c|0x20 < 'a' || c|0x20 > 'z') {
			return false
		}
	}
	return true
}

const (
	maxPath      = 1024
	maxComponent = 255
)

// checkPath accepts only a clean, relative POSIX path (6.3 rule 2).
func checkPath(p string) error {
	switch {
	case p == "":
		return refuse("the path is empty")
	case len(p) > maxPath:
		return refuse("path '%s' has %d bytes, more than the %d allowed", shown(p), len(p), maxPath)
	case !utf8.ValidString(p):
		return refuse("path '%s' is not UTF-8", shown(p))
	case strings.HasPrefix(p, "/"):
		return refuse("path '%s' is absolute; paths are relative to the stack's own folder", shown(p))
	case strings.Contains(p, `\`):
		return refuse("path '%s' holds a backslash; separate folders with /", shown(p))
	case strings.ContainsFunc(p, unicode.IsControl):
		return refuse("path '%s' holds a control character", shown(p))
	}
	for component := range strings.SplitSeq(p, "/") {
		if err := checkComponent(p, component); err != nil {
			return err
		}
	}
	return nil
}

func checkComponent(p, component string) error {
	switch {
	case component == "":
		return refuse("path '%s' has an empty part; write single slashes and none at the end", shown(p))
	case component == "." || component == "..":
		return refuse("path '%s' holds '%s' and may lead out of the stack's folder", shown(p), component)
	case len(component) > maxComponent:
		return refuse("path '%s' has a part of %d bytes, more than the %d allowed", shown(p), len(component), maxComponent)
	case deviceName(component):
		return refuse("path '%s' holds the device name '%s'", shown(p), component)
	case temporary(component):
		return refuse("path '%s' has the form of a temporary file", shown(p))
	}
	return nil
}

// deviceName reports whether Windows treats the name as a device, whatever its extension.
func deviceName(component string) bool {
	stem, _, _ := strings.Cut(strings.ToUpper(component), ".")
	stem = strings.TrimRight(stem, " ")
	switch stem {
	case "CON", "PRN", "AUX", "NUL", "CONIN$", "CONOUT$":
		return true
	}
	return len(stem) == 4 && (stem[:3] == "COM" || stem[:3] == "LPT") && '0' <= stem[3] && stem[3] <= '9'
}

// invalid returns a plan-time error that names the node.
func invalid(r *model.Request, err error) error {
	e := model.Errorf(model.ProviderError, model.ClassUser, "%s: %w", r.Node.ID, err)
	e.NodeID, e.ResourceType = r.Node.ID, r.Node.Type
	return e
}

// shown escapes and truncates a string from a config for an error message.
func shown(s string) string { return safetext.Short(s, maxShown) }

const maxShown = 120 // characters
