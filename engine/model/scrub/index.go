package scrub

import (
	"slices"
	"strings"
)

// view indexes the values as normalized by one mode.
type view struct {
	mode   mode
	starts map[string][]entry // by their first minMatch bytes
	ends   map[string][]entry // by their last
}

// entry is a normalized value. part is set if it is only a path segment of a value.
type entry struct {
	text string
	part bool
}

func newView(m mode) view {
	return view{mode: m, starts: map[string][]entry{}, ends: map[string][]entry{}}
}

func (v *view) fold(text string) folded { return fold(text, v.mode) }

func (v *view) add(e entry) {
	start, end := e.text[:minMatch], e.text[len(e.text)-minMatch:]
	if !slices.Contains(v.starts[start], e) {
		v.starts[start] = append(v.starts[start], e)
		v.ends[end] = append(v.ends[end], e)
	}
}

// find returns the spans of text that match a prefix of a value, or a suffix after an ellipsis. If copies is set, only
// whole values match.
func (v *view) find(text string, copies bool) []span {
	if len(v.starts) == 0 {
		return nil
	}
	f := v.fold(text)
	work := compareBudget(len(f.text))
	spans := v.prefixMatches(f, copies, &work)
	if !copies {
		spans = append(spans, v.suffixMatches(f, &work)...)
	}
	return spans
}

// compareBudget returns the comparison budget, in bytes and entries, for a text of the given length. It is enough for
// thousands of values with a common prefix, such as keys and certificates.
func compareBudget(length int) int { return 64*length + 1<<24 }

func (v *view) prefixMatches(f folded, copies bool, work *int) []span {
	var spans []span
	for from := 0; from+minMatch <= len(f.text); from++ {
		run := 0
		for _, e := range v.starts[f.text[from:from+minMatch]] {
			n := commonStart(e.text, f.text[from:])
			if *work -= n + 1; *work < 0 {
				return append(spans, f.span(from, len(f.text)))
			}
			if !copies || n == len(e.text) && !e.part {
				run = max(run, n)
			}
		}
		if run > 0 {
			spans = append(spans, f.span(from, from+run))
		}
	}
	return spans
}

// suffixMatches finds suffixes of values that follow an ellipsis, as left when a value is shortened in the middle.
func (v *view) suffixMatches(f folded, work *int) []span {
	var spans []span
	behind := -1 // the latest ellipsis that is minMatch bytes back
	for to := minMatch; to <= len(f.text); to++ {
		if at := to - minMatch; strings.HasSuffix(f.text[:at], "…") || strings.HasSuffix(f.text[:at], "...") {
			behind = at
		}
		if behind < 0 {
			continue
		}
		for _, e := range v.ends[f.text[to-minMatch:to]] {
			n := commonEnd(e.text, f.text[behind:to])
			if *work -= n + 1; *work < 0 {
				return append(spans, f.span(behind, len(f.text)))
			}
			if n == to-behind {
				spans = append(spans, f.span(behind, to))
			}
		}
	}
	return spans
}

func commonStart(a, b string) int {
	n := 0
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

func commonEnd(a, b string) int {
	n := 0
	for n < len(a) && n < len(b) && a[len(a)-1-n] == b[len(b)-1-n] {
		n++
	}
	return n
}

// exact holds the strings that only match whole. forms maps each to whether it is just a path segment.
type exact struct {
	forms   map[string]bool
	lengths [256][]int // of the forms, the longest first, by their first byte
}

func (x *exact) add(form string, part bool) {
	was, there := x.forms[form]
	x.forms[form] = part && (was || !there)
	lengths := &x.lengths[form[0]]
	if at, has := slices.BinarySearchFunc(*lengths, len(form), func(a, b int) int { return b - a }); !has {
		*lengths = slices.Insert(*lengths, at, len(form))
	}
}

func (x *exact) find(text string, copies bool) []span {
	var spans []span
	for from := range len(text) {
		for _, length := range x.lengths[text[from]] {
			if length > len(text)-from {
				continue
			}
			if part, is := x.forms[text[from:from+length]]; is && (!copies || !part) {
				spans = append(spans, span{from, from + length})
				break
			}
		}
	}
	return spans
}
