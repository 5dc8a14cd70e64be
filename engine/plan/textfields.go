package plan

import (
	"fmt"
	"slices"
)

const (
	movedText      = " (same reference, another value than at its last apply)"
	unrecordedText = "(not recorded)"
	reorderedText  = " (another order)"
	// maxLines limits the field changes that are printed for one node.
	maxLines = 100
	// leadIn is the number of common characters shown before the first difference between two strings.
	leadIn = 12
)

// writeFieldChanges writes one line per differing path.
func (w *textWriter) writeFieldChanges(c *Change) {
	fields, omitted := w.publicFields(c, w.Public)
	if c.Action == Create {
		fields = slices.DeleteFunc(fields, func(f FieldChange) bool { return !f.Added }) // not set
	}
	for i, f := range fields {
		if i == maxLines {
			omitted += len(fields) - i
			break
		}
		fmt.Fprintf(w, "      %s\n", fieldChangeText(f))
	}
	if omitted > 0 {
		fmt.Fprintf(w, "      … and %d more\n", omitted)
	}
}

func fieldChangeText(f FieldChange) string {
	old, now := formatPair(f.Old, f.New)
	if f.opaque {
		old, now = formatDigest(f.Old), formatDigest(f.New)
	}
	if f.Unknown {
		now = knownLater
	}
	if f.unrecorded {
		old = unrecordedText
	}
	if f.Sensitive {
		old, now = sensitiveText, sensitiveText
		if f.Unknown {
			now = knownLater
		}
	}
	switch {
	case f.Moved:
		return f.Path + ": " + now + movedText
	case f.Reordered:
		return f.Path + ": " + old + " → " + now + reorderedText
	case f.Added:
		return "+ " + f.Path + ": " + now
	case f.Removed:
		return "- " + f.Path + ": " + old
	default:
		return f.Path + ": " + old + " → " + now
	}
}

// formatPair formats two values. Long strings are shown from just before their first difference.
func formatPair(old, now any) (before, after string) {
	a, isText := old.(string)
	b, isTextToo := now.(string)
	if !isText || !isTextToo || fits(old) && fits(now) {
		return shown(old), shown(now)
	}
	was, is := []rune(a), []rune(b)
	start := 0
	for start < len(was) && start < len(is) && was[start] == is[start] {
		start++
	}
	if start <= leadIn {
		return shown(old), shown(now)
	}
	start -= leadIn
	return shown("…" + string(was[start:])), shown("…" + string(is[start:]))
}
