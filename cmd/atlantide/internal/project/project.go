package project

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/engine/model/tomltext"
)

// FileName is the project file. The folder that has it is the project's root.
const FileName = "atlantide.toml"

// maxFileBytes bounds a project file.
const maxFileBytes = 256 << 10

// Project is a project folder and its settings under the selected profile.
type Project struct {
	Root    string // the working directory, absolute
	File    string // the project file as it is shown; empty if there is none
	Profile string // "" = none

	working  string // absolute
	settings section
	whole    section // the whole file, including profiles
}

// Open loads the nearest project file in or above the working directory. Without one, that directory
// is the root, all settings have their defaults and any profile is accepted. With one, an undefined
// profile is an error.
func Open(working, profile string) (*Project, error) {
	p, err := load(working)
	if err != nil {
		return nil, err
	}
	p.Profile = profile
	if p.File == "" {
		return p, nil
	}
	p.settings, err = applyProfile(p.whole, profile, p.File)
	return p, err
}

// load finds, parses and checks the project file, without applying a profile.
func load(working string) (*Project, error) {
	p := &Project{Root: working, working: working}
	at, err := find(working)
	if err != nil || at == "" {
		return p, err
	}
	p.Root, p.File = filepath.Dir(at), p.shown(at)
	if p.Root != working {
		if err := refuseForeign(at, p.File, os.Geteuid()); err != nil {
			return nil, err
		}
	}
	data, err := p.readInside("the project file", at, p.File, maxFileBytes)
	if err != nil {
		return nil, err
	}
	if p.whole, err = tomltext.Parse(model.AtlantideError, p.File, data); err != nil {
		return p, err
	}
	return p, checkSettings(p.whole, p.File, data)
}

// find returns the path of the nearest project file, or "". A symbolic link counts, and is refused
// later when it is read.
func find(working string) (string, error) {
	for dir := working; ; dir = filepath.Dir(dir) {
		at := filepath.Join(dir, FileName)
		info, err := os.Lstat(at)
		switch {
		case err == nil && (info.Mode().IsRegular() || info.Mode()&fs.ModeSymlink != 0):
			return at, nil
		case err == nil, errors.Is(err, fs.ErrNotExist), errors.Is(err, fs.ErrPermission) && dir != working:
			// Skip a folder of that name, and a parent folder that cannot be searched.
		default:
			return "", cannotRead("the project file", at, err)
		}
		if dir == filepath.Dir(dir) {
			return "", nil
		}
	}
}

// applyProfile merges a profile over the top-level settings and drops the profile tables.
func applyProfile(settings section, profile, file string) (section, error) {
	profiles, _ := settings.table("profile")
	base := maps.Clone(settings)
	delete(base, "profile")
	if profile == "" {
		return base, nil
	}
	over, ok := profiles.table(profile)
	if !ok {
		return nil, userErrorf("profile '%s' is not defined in %s; %s", sourcetree.Shown(profile), file, profilesHint(profiles.tables()))
	}
	return merge(base, over), nil
}

func profilesHint(profiles []string) string {
	if len(profiles) == 0 {
		return "it defines none; add a table [profile.NAME]"
	}
	return "it defines: " + strings.Join(profiles, ", ")
}

// merge merges tables recursively. Any other value in over replaces the one in base.
func merge(base, over section) section {
	out := maps.Clone(base)
	for key, value := range over {
		below, _ := out[key].(map[string]any)
		above, ok := value.(map[string]any)
		if ok && below != nil {
			value = map[string]any(merge(below, above))
		}
		out[key] = value
	}
	return out
}

// section is a table of the project file. checkSettings has verified the types of its values.
type section map[string]any

func (s section) text(key string) (string, bool) {
	text, ok := s[key].(string)
	return text, ok
}

func (s section) table(key string) (section, bool) {
	table, ok := s[key].(map[string]any)
	return table, ok
}

// tables lists the keys that hold tables, sorted.
func (s section) tables() []string {
	var keys []string
	for _, key := range slices.Sorted(maps.Keys(s)) {
		if _, ok := s.table(key); ok {
			keys = append(keys, key)
		}
	}
	return keys
}

// MaxFuel is the largest allowed step budget (cli.md 6).
const MaxFuel = 100_000_000

// Fuel returns the configured step budget, from 1 to MaxFuel, or 0 if it is not set.
func (p *Project) Fuel() (int64, error) {
	lang, _ := p.settings.table("lang")
	fuel, found := lang["fuel"].(int64)
	if !found {
		return 0, nil
	}
	if fuel < 1 || fuel > MaxFuel {
		return 0, userErrorf("[lang] fuel in %s must be from 1 to %d, not %d", p.File, MaxFuel, fuel)
	}
	return fuel, nil
}

// shown returns a path for messages: relative to the working directory if possible.
func (p *Project) shown(path string) string {
	rel, err := filepath.Rel(p.working, path)
	if err != nil {
		return path
	}
	return rel
}

// Abs makes a path absolute, starting from the working directory.
func (p *Project) Abs(path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(p.working, path)
}

func userErrorf(format string, args ...any) *model.Error {
	return model.Errorf(model.AtlantideError, model.ClassUser, format, args...)
}

// cannotRead names a file and why it cannot be read.
func cannotRead(what, shown string, err error) *model.Error {
	if p, ok := errors.AsType[*fs.PathError](err); ok {
		err = p.Err
	}
	return userErrorf("cannot read %s %s: %w", what, sourcetree.Shown(shown), err)
}

// Profiles lists the profiles of the project around a working directory, or nil if its file cannot be read.
func Profiles(working string) []string {
	p, err := load(working)
	if err != nil {
		return nil
	}
	profiles, _ := p.whole.table("profile")
	return profiles.tables()
}

var errTooLarge = errors.New("it is too large")

func tooLarge(limit int64) error {
	return fmt.Errorf("%w: at most %d bytes are allowed", errTooLarge, limit)
}
