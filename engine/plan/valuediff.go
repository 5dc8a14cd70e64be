package plan

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// side is a value before or after a change; it may be absent.
type side struct {
	value   any
	present bool
}

// valueDiff collects the paths at which two values differ.
type valueDiff struct {
	list     []FieldChange
	omitted  int
	aligned  int            // table cells used so far, at most maxAligned
	isSecret func(any) bool // reports whether a value derives from a secret; may be nil

	public Disclosure          // "" for the author of the config
	schema *model.ResourceType // of the node, if public; nil = not known
}

// A value beyond these limits is reported as a single change. They keep paths readable and the cost
// of the diff proportional to the value.
const (
	maxDiffDepth   = 32
	maxDiffPath    = 512
	maxParsedBytes = 1 << 20 // of a text that is read as JSON
)

// full reports whether the list has reached its limit. Further changes are only counted.
func (w *valueDiff) full() bool { return len(w.list) == maxFieldChanges }

// add appends f, or counts it as omitted if the list is full.
func (w *valueDiff) add(f FieldChange) {
	if w.full() {
		w.omitted++
		return
	}
	w.list = append(w.list, f)
}

// leaf adds one change for the whole value at path.
func (w *valueDiff) leaf(path string, before, after side) { w.add(w.change(path, before, after)) }

// change describes the change at path. If either side is secret both are hidden, since the other
// may be the same secret in another form.
func (w *valueDiff) change(path string, before, after side) FieldChange {
	f := FieldChange{Path: path, Added: !before.present, Removed: !after.present}
	switch {
	case holdsSecretOrSealed(before.value) || holdsSecretOrSealed(after.value):
		f.Sensitive = true
	default:
		f.Old, f.unrecorded = literalValue(before.value)
		f.New, f.Unknown = literalValue(after.value)
		if f.unrecorded && w.isSecret != nil && w.isSecret(before.value) {
			f.Sensitive, f.Old, f.New = true, nil, nil
		}
	}
	return f
}

// holdsSecretOrSealed reports whether v contains a secret handle or a sealed value. Neither is ever shown.
func holdsSecretOrSealed(v any) bool { return model.HoldsSecret(v) || model.HoldsSealed(v) }

// literalValue returns v, or nil and true if v contains a reference.
func literalValue(v any) (value any, unknown bool) {
	if len(model.References(v)) > 0 {
		return nil, true
	}
	return v, false
}

// compare adds the differences between two values at and below path.
func (w *valueDiff) compare(path string, before, after side, depth int) {
	switch {
	case before.present && after.present && ir.Equal(before.value, after.value):
	case w.full():
		w.omitted++
	case depth == maxDiffDepth, len(path) > maxDiffPath:
		w.leaf(path, before, after)
	case w.objects(path, before, after, depth), w.lists(path, before, after, depth), w.texts(path, before, after, depth):
	default:
		w.leaf(path, before, after)
	}
}

// objects compares two objects key by key, and reports whether it handled the values. An added or
// removed object is expanded only if it does not fit on one line.
func (w *valueDiff) objects(path string, before, after side, depth int) bool {
	old, isOld := object(before)
	now, isNow := object(after)
	if !isOld && !isNow || !isOld && before.present || !isNow && after.present || fitsOneLine(before, after) {
		return false
	}
	keys := slices.Collect(maps.Keys(old))
	for key := range now {
		if _, both := old[key]; !both {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	for _, key := range keys {
		b, inOld := old[key]
		a, inNow := now[key]
		w.compare(path+member(key), side{b, inOld}, side{a, inNow}, depth+1)
	}
	return true
}

// object returns s as a map. It returns false for handles and sealed values, which are compared whole.
func object(s side) (map[string]any, bool) {
	m, ok := s.value.(map[string]any)
	return m, ok && !model.IsHandle(m) && !isSealed(m)
}

func isSealed(m map[string]any) bool {
	_, ok := m[model.KeySealed]
	return ok && len(m) == 1
}

// fitsOneLine reports whether one side is absent and the other can be shown in full on one line.
func fitsOneLine(before, after side) bool {
	if before.present && after.present {
		return false
	}
	v := before.value
	if after.present {
		v = after.value
	}
	if model.HasHandle(v) || model.HoldsSealed(v) {
		return false
	}
	switch c := v.(type) {
	case []any:
		return len(c) <= maxShown && fits(v)
	case map[string]any:
		return len(c) <= maxShown && fits(v)
	}
	return true
}

func fits(v any) bool { return utf8.RuneCountInString(repr(v)) <= maxShown }

// member returns the path segment for a key: .key or ['key'].
func member(key string) string {
	plain := key != "" && !strings.ContainsFunc(key, func(r rune) bool {
		return r != '_' && r != '-' && (r < '0' || '9' < r) && (r < 'A' || 'Z' < r) && (r < 'a' || 'z' < r)
	})
	if plain {
		return "." + key
	}
	return "[" + truncate(repr(key)) + "]"
}

// lists compares two lists item by item, and reports whether it handled the values. Items are
// matched by a key if they have one, and by alignment otherwise.
func (w *valueDiff) lists(path string, before, after side, depth int) bool {
	old, isOld := before.value.([]any)
	now, isNow := after.value.([]any)
	if !isOld && !isNow || !isOld && before.present || !isNow && after.present || fitsOneLine(before, after) {
		return false
	}
	if key, ok := findListKey(old, now); ok {
		w.compareByKey(path, key, old, now, depth)
		return true
	}
	for _, p := range w.align(encoded(old), encoded(now)) {
		var b, a side
		at := p.now
		if p.now < 0 {
			at = p.old
		} else {
			a = side{now[p.now], true}
		}
		if p.old >= 0 {
			b = side{old[p.old], true}
		}
		w.compare(fmt.Sprintf("%s[%d]", path, at), b, a, depth+1)
	}
	return true
}

// listKeys are the keys that may identify the items of a list, in order of preference.
var listKeys = []string{"Sid", "name", "Name", "key", "Key", "id", "Id"}

// findListKey returns the first of listKeys under which every item has a string that is unique in
// its list.
func findListKey(lists ...[]any) (string, bool) {
	for _, key := range listKeys {
		if !slices.ContainsFunc(lists, func(items []any) bool { return !distinctBy(key, items) }) {
			return key, true
		}
	}
	return "", false
}

func distinctBy(key string, items []any) bool {
	seen := map[string]bool{}
	for _, item := range items {
		name := nameOf(key, item)
		if name == "" || seen[name] {
			return false
		}
		seen[name] = true
	}
	return true
}

func nameOf(key string, item any) string {
	m, _ := item.(map[string]any)
	name, _ := m[key].(string)
	return name
}

// compareByKey compares the items that have the same value for key. A change of order is reported
// separately.
func (w *valueDiff) compareByKey(path, key string, old, now []any, depth int) {
	place := map[string]int{}
	for i, item := range old {
		place[nameOf(key, item)] = i
	}
	step := func(item any) string { return fmt.Sprintf("%s[%s=%s]", path, key, truncate(repr(nameOf(key, item)))) }
	kept := make([]bool, len(old))
	var was, is []int // old indexes of the common items, in old and in new order
	for _, item := range now {
		i, both := place[nameOf(key, item)]
		if !both {
			w.compare(step(item), side{}, side{item, true}, depth+1)
			continue
		}
		kept[i], is = true, append(is, i)
		w.compare(step(item), side{old[i], true}, side{item, true}, depth+1)
	}
	for i, item := range old {
		if kept[i] {
			was = append(was, i)
		} else {
			w.compare(step(item), side{item, true}, side{}, depth+1)
		}
	}
	if !slices.Equal(was, is) {
		names := func(order []int) []any {
			out := make([]any, len(order))
			for k, i := range order {
				out[k] = nameOf(key, old[i])
			}
			return out
		}
		w.add(FieldChange{Path: path, Old: names(was), New: names(is), Reordered: true})
	}
}

// texts compares JSON strings by structure and multi-line strings by line, and reports whether it
// handled the values.
func (w *valueDiff) texts(path string, before, after side, depth int) bool {
	old, isOld := before.value.(string)
	now, isNow := after.value.(string)
	if !isOld || !isNow {
		return false
	}
	if was, ok := parsed(old); ok {
		if is, ok := parsed(now); ok && !ir.Equal(was, is) {
			w.compare(path, side{was, true}, side{is, true}, depth+1)
			return true
		}
	}
	if !strings.Contains(old, "\n") && !strings.Contains(now, "\n") {
		return false
	}
	was, is := strings.Split(old, "\n"), strings.Split(now, "\n")
	for _, p := range w.align(was, is) {
		var b, a side
		at := p.now
		if p.now < 0 {
			at = p.old
		} else {
			a = side{is[p.now], true}
		}
		if p.old >= 0 {
			b = side{was[p.old], true}
		}
		w.leaf(fmt.Sprintf("%s:%d", path, at+1), b, a)
	}
	return true
}

// parsed decodes text if it is a JSON object or array.
func parsed(text string) (any, bool) {
	start := strings.TrimLeft(text, " \t\r\n")
	if len(text) > maxParsedBytes || start == "" || start[0] != '{' && start[0] != '[' {
		return nil, false
	}
	v, err := model.DecodeJSON([]byte(text))
	return v, err == nil
}

// encoded returns a string for each item, such that equal items have equal strings.
func encoded(items []any) []string {
	texts := make([]string, len(items))
	for i, item := range items {
		text, err := model.EncodeJSON(item)
		if err != nil {
			text = []byte(repr(item)) // a number that is not finite
		}
		texts[i] = string(text)
	}
	return texts
}
