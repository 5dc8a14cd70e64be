package scrub

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"
)

// Redacted replaces a scrubbed value.
const Redacted = "(redacted)"

// Set is a set of secret values to scrub. The zero value is empty. It is safe for concurrent use, and printing it
// reveals no value.
type Set struct {
	mu       sync.RWMutex
	contents func() *contents // a func because fmt follows pointers for some verbs; nil if empty
}

// contents holds the values of a Set and their indexes. Values are added often and texts scanned rarely, so indexing is
// deferred until the next scan.
type contents struct {
	known   map[string]bool
	waiting []string
	views   [3]view // as it is written, unescaped, bare
	whole   exact
}

// Add adds a value to the set. It ignores the empty string, which would match everywhere.
func (s *Set) Add(value string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.contents == nil {
		c := newContents()
		s.contents = func() *contents { return c }
	}
	if c := s.contents(); value != "" && !c.known[value] {
		c.known[value] = true
		c.waiting = append(c.waiting, value)
	}
}

// Scrub replaces each value of the set in text with Redacted, including values that are truncated or quoted any number
// of times by Go, JSON or terminal escaping. It is idempotent and leaves other text unchanged.
func (s *Set) Scrub(text string) string {
	c, done := s.read()
	defer done()
	for c != nil {
		// A replacement can create new matches. Each round shrinks the unredacted text, so the loop terminates.
		spans := c.find(text, false)
		if len(spans) == 0 {
			break
		}
		text = redactSpans(text, spans)
	}
	return text
}

// Holds reports whether text contains a whole value of the set, however quoted. Unlike Scrub, it ignores partial
// matches.
func (s *Set) Holds(text string) bool {
	c, done := s.read()
	defer done()
	return c != nil && len(c.find(text, true)) > 0
}

// read returns the indexed contents, or nil if the set is empty. They are read-locked until done is called.
func (s *Set) read() (c *contents, done func()) {
	s.mu.Lock()
	if s.contents != nil {
		c = s.contents()
		c.indexPending()
	}
	s.mu.Unlock()
	s.mu.RLock() // values added between the two locks are indexed by the next read
	return c, s.mu.RUnlock
}

func newContents() *contents {
	return &contents{
		known: map[string]bool{}, whole: exact{forms: map[string]bool{}},
		views: [3]view{newView(asWritten), newView(unescaped), newView(printableOnly)},
	}
}

const (
	// minMatch is the length in bytes of the shortest prefix or suffix that counts as a match.
	minMatch = 12
	// A path segment of at least minPart bytes is also matched by itself, if the path has at most maxPath bytes.
	minPart = 8
	maxPath = 4096
	// maxWhole is the maximum length in bytes of a value that is searched in all its Forms because little remains of it
	// without backslashes. A longer one has enough backslashes to match verbatim.
	maxWhole = 1024
)

// indexPending indexes the values added since the last scan.
func (c *contents) indexPending() {
	for _, value := range c.waiting {
		c.index(value, false)
		if len(value) > maxPath || !strings.Contains(value, "/") {
			continue
		}
		for part := range strings.SplitSeq(value, "/") {
			if len(part) >= minPart {
				c.index(part, true)
			}
		}
	}
	c.waiting = nil
}

func (c *contents) index(value string, part bool) {
	short := len(value) < minMatch
	for i := range c.views {
		v := &c.views[i]
		form := v.fold(value).text
		if len(form) >= minMatch {
			v.add(entry{form, part})
		}
		if v.mode == unescaped && len(form) < minMatch && len(value) <= maxWhole {
			short = true
		}
	}
	if short {
		for _, form := range Forms(value) {
			c.whole.add(form, part)
		}
	}
}

// span is a piece of a text, in bytes.
type span struct{ from, to int }

// find returns the sorted, disjoint spans of text to replace, including existing Redacted marks. It ignores matches
// inside such a mark and returns nil if there are no others. If copies is set, only whole values match.
func (c *contents) find(text string, copies bool) []span {
	found := c.whole.find(text, copies)
	for i := range c.views {
		if c.views[i].mode != printableOnly || !copies {
			found = append(found, c.views[i].find(text, copies)...)
		}
	}
	if len(found) == 0 {
		return nil
	}
	marks := marksIn(text)
	found = slices.DeleteFunc(found, func(s span) bool {
		at, _ := slices.BinarySearchFunc(marks, s.from+1, func(mark span, from int) int { return cmp.Compare(mark.from, from) })
		return at > 0 && s.to <= marks[at-1].to
	})
	if len(found) == 0 {
		return nil
	}
	for i := range found {
		found[i] = onRunes(text, found[i])
	}
	return merged(append(found, marks...))
}

// marksIn lists every Redacted in a text; no two can overlap.
func marksIn(text string) []span {
	var marks []span
	for from := 0; ; {
		at := strings.Index(text[from:], Redacted)
		if at < 0 {
			return marks
		}
		marks = append(marks, span{from + at, from + at + len(Redacted)})
		from += at + len(Redacted)
	}
}

// onRunes widens s to rune boundaries.
func onRunes(text string, s span) span {
	for n := 1; n < utf8.UTFMax && s.from > 0 && !utf8.RuneStart(text[s.from]); n++ {
		s.from--
	}
	for n := 1; n < utf8.UTFMax && s.to < len(text) && !utf8.RuneStart(text[s.to]); n++ {
		s.to++
	}
	return s
}

// merged sorts spans and merges those that overlap.
func merged(spans []span) []span {
	slices.SortFunc(spans, func(a, b span) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(b.to, a.to)) })
	out := spans[:1]
	for _, s := range spans[1:] {
		if last := &out[len(out)-1]; s.from < last.to {
			last.to = max(last.to, s.to)
		} else {
			out = append(out, s)
		}
	}
	return out
}

// redactSpans returns a text with Redacted in place of each span.
func redactSpans(text string, spans []span) string {
	var out strings.Builder
	from := 0
	for _, s := range spans {
		out.WriteString(text[from:s.from])
		out.WriteString(Redacted)
		from = s.to
	}
	out.WriteString(text[from:])
	return out.String()
}
