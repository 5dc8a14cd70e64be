// Package safetext escapes untrusted text for display in a terminal, condition, event, log, image or JSON document.
// Characters that would control a terminal, break a line, reorder text or be invisible become visible escapes; see
// hidden for the list. Homoglyphs are out of scope.
//
// Escape once, at the point of output. The package must never be applied to a value that is compared, hashed, recorded
// or passed to a provider.
//
// Choose the function by the kind of text:
//   - Name is for names and other standalone values. Different names never look the same.
//   - Line is for messages composed of names and prose; Lines also keeps newlines. Both leave the output of Name and
//     Line unchanged, so a message can safely pass through several layers.
//   - JSON is for JSON documents, and preserves their meaning.
package safetext

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Name returns s as one line of visible characters. A hidden character becomes an escape: \x1b for ASCII and for
// invalid UTF-8 bytes, otherwise \u202e or \U000e0001. Backslashes are doubled only before an escape or text that looks
// like one, so that different strings have different results.
func Name(s string) string { return escaped(s, true, false) }

// Line is like Name but never doubles backslashes. It leaves the output of Name and Line unchanged.
func Line(s string) string { return escaped(s, false, false) }

// Lines is like Line but keeps newlines. Use it only if the newlines are trusted.
func Lines(s string) string { return escaped(s, false, true) }

// Short is like Name but truncates the result to limit characters, ending it with "…" if it was cut.
func Short(s string, limit int) string {
	end := 0
	for i := range s { // stop at the limit, however long s is
		if end++; end > limit {
			return Clip(Name(s[:i])+"…", limit)
		}
	}
	return Clip(Name(s), limit)
}

// Clip truncates the output of Name, Line or Lines to limit characters without splitting an escape. The result ends
// with "…" if it was cut.
func Clip(text string, limit int) string {
	switch {
	case len(text) <= limit:
		return text
	case limit <= 0:
		return ""
	}
	n, last := 0, 0
	for i := range text {
		if n++; n == limit {
			last = i
		}
		if n > limit {
			return text[:Boundary(text, last)] + "…"
		}
	}
	return text
}

// Boundary returns the largest byte offset, not above at, that splits neither a character nor an escape.
func Boundary(text string, at int) int {
	if at >= len(text) {
		return len(text)
	}
	at = max(at, 0)
	for at > 0 && !utf8.RuneStart(text[at]) {
		at--
	}
	for i := at - 1; i >= 0 && i > at-maxEscapeLen; i-- {
		if text[i] == '\\' && i+1+escapeLen(text[i+1:]) > at {
			return i
		}
	}
	return at
}

// IsPrintable reports whether every character of s is visible without escaping.
func IsPrintable(s string) bool { return firstUnsafe(s, false, false) == len(s) }

// JSON returns an equivalent JSON text with every hidden character in its strings escaped. White space between values
// is kept.
func JSON[T string | []byte](text T) T {
	s := string(text)
	at := strings.IndexFunc(s, hiddenInJSON)
	if at < 0 {
		return text
	}
	var b strings.Builder
	b.Grow(len(s) + len(s)/8)
	b.WriteString(s[:at])
	for _, r := range s[at:] {
		switch {
		case !hiddenInJSON(r):
			b.WriteRune(r)
		case r == utf8.RuneError:
			b.WriteString(`\ufffd`)
		case r > 0xffff:
			high, low := utf16.EncodeRune(r)
			fmt.Fprintf(&b, `\u%04x\u%04x`, high, low)
		default:
			fmt.Fprintf(&b, `\u%04x`, r)
		}
	}
	return T(b.String())
}

// hiddenInJSON is like hidden but ignores C0 controls, which in JSON are either white space or already escaped. It
// includes the replacement character, which may represent invalid UTF-8.
func hiddenInJSON(r rune) bool { return r >= 0x7f && (r == utf8.RuneError || hidden(r)) }

// hidden reports whether r must be escaped: controls, line and paragraph separators, bidirectional marks, zero-width
// characters, tags, fillers, variation selectors, non-ASCII spaces and unassigned code points.
func hidden(r rune) bool {
	switch {
	case r < 0x7f:
		return r < ' '
	case !unicode.IsPrint(r):
		return true
	case r <= unicode.MaxLatin1:
		return false
	}
	return unicode.In(r, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector, blank)
}

// blank are symbols and marks that Unicode counts among the visible ones and that fonts
// show as nothing.
var blank = &unicode.RangeTable{
	R16: []unicode.Range16{{Lo: 0x2800, Hi: 0x2800, Stride: 1}},
	R32: []unicode.Range32{{Lo: 0x16fe4, Hi: 0x16fe4, Stride: 1}, {Lo: 0x1d159, Hi: 0x1d159, Stride: 1}},
}

// escaped escapes s. If double is set, ambiguous backslashes are doubled; if lines is set, newlines are kept.
func escaped(s string, double, lines bool) string {
	at := firstUnsafe(s, double, lines)
	if at == len(s) {
		return s
	}
	var b strings.Builder
	b.Grow(len(s) + 16)
	b.WriteString(s[:at])
	for at < len(s) {
		if s[at] == '\\' && double {
			n := backslashes(s[at:])
			b.WriteString(s[at : at+n])
			if at += n; ambiguous(s[at:]) {
				b.WriteString(s[at-n : at])
			}
			continue
		}
		r, size := utf8.DecodeRuneInString(s[at:])
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, s[at])
		case !hidden(r) || lines && r == '\n':
			b.WriteString(s[at : at+size])
		case r < utf8.RuneSelf:
			fmt.Fprintf(&b, `\x%02x`, r)
		case r <= 0xffff:
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			fmt.Fprintf(&b, `\U%08x`, r)
		}
		at += size
	}
	return b.String()
}

// firstUnsafe returns the offset of the first byte that needs escaping, or len(s).
func firstUnsafe(s string, double, lines bool) int {
	for at := 0; at < len(s); {
		c := s[at]
		switch {
		case c == '\\' && double:
			n := backslashes(s[at:])
			if ambiguous(s[at+n:]) {
				return at
			}
			at += n
		case ' ' <= c && c < 0x7f, c == '\n' && lines:
			at++
		default:
			r, size := utf8.DecodeRuneInString(s[at:])
			if r == utf8.RuneError && size == 1 || hidden(r) {
				return at
			}
			at += size
		}
	}
	return len(s)
}

func backslashes(s string) int {
	n := 0
	for n < len(s) && s[n] == '\\' {
		n++
	}
	return n
}

// ambiguous reports whether backslashes before rest could be mistaken for part of an escape, because rest starts with a
// character that will be escaped or with the body of an escape.
func ambiguous(rest string) bool {
	if rest == "" {
		return false
	}
	r, size := utf8.DecodeRuneInString(rest)
	return r == utf8.RuneError && size == 1 || hidden(r) || escapeLen(rest) > 0
}

// maxEscapeLen is the length of the longest escape, \U000e0001.
const maxEscapeLen = 10

// escapeLen returns the length of the escape body (the part after the backslash) at the start of rest, or 0 if it is not
// one that this package writes.
func escapeLen(rest string) int {
	if rest == "" {
		return 0
	}
	digits := 0
	switch rest[0] {
	case 'x':
		digits = 2
	case 'u':
		digits = 4
	case 'U':
		digits = 8
	}
	if digits == 0 || len(rest) <= digits {
		return 0
	}
	value := rune(0)
	for _, c := range []byte(rest[1 : digits+1]) {
		switch {
		case '0' <= c && c <= '9':
			value = value<<4 | rune(c-'0')
		case 'a' <= c && c <= 'f':
			value = value<<4 | rune(c-'a'+10)
		default:
			return 0
		}
	}
	if digits == 2 && value > 0x7f || utf8.ValidRune(value) && hidden(value) {
		return digits + 1
	}
	return 0
}
