package scrub

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// mode selects how a view normalizes text.
type mode int

const (
	asWritten mode = iota
	// unescaped decodes escapes and drops all other backslashes. A text therefore has the same form however often Go,
	// JSON or Python has quoted it.
	unescaped
	// printableOnly is like unescaped but also drops control characters, invalid UTF-8, and the '?' and U+FFFD that messages
	// replace them with.
	printableOnly
)

// folded is a normalized text, with the range of the original that each byte came from.
type folded struct {
	text     string
	from, to []int // nil if the text is unchanged
}

// span maps a non-empty range of the normalized text back to the original.
func (f folded) span(from, to int) span {
	if f.from == nil {
		return span{from, to}
	}
	return span{f.from[from], f.to[to-1]}
}

// fold normalizes text. The package relies on this invariant: except in mode asWritten, quoting a text does not change
// the result.
func fold(text string, m mode) folded {
	if m == asWritten || !strings.ContainsFunc(text, func(r rune) bool { return r == '\\' || m == printableOnly && dropped(r) }) {
		return folded{text: text}
	}
	var out strings.Builder
	f := folded{from: make([]int, 0, len(text)), to: make([]int, 0, len(text))}
	for at := 0; at < len(text); {
		what, size := unit(text[at:])
		if r, _ := utf8.DecodeRuneInString(what); m != printableOnly || !dropped(r) {
			out.WriteString(what)
			for range len(what) {
				f.from, f.to = append(f.from, at), append(f.to, at+size)
			}
		}
		at += size
	}
	f.text = out.String()
	return f
}

// dropped reports whether a message may show something else in place of a character.
func dropped(r rune) bool { return r == '?' || r == utf8.RuneError || !unicode.IsPrint(r) }

// unit decodes the first character or escape of text and returns the bytes consumed. Backslashes that start no escape
// decode to "".
func unit(text string) (what string, size int) {
	slashes := backslashes(text)
	if slashes == 0 {
		_, size = utf8.DecodeRuneInString(text)
		return text[:size], size
	}
	what, size = escape(text[slashes:])
	return what, slashes + size
}

func backslashes(text string) int { return len(text) - len(strings.TrimLeft(text, `\`)) }

var controls = map[byte]string{'a': "\a", 'b': "\b", 'f': "\f", 'n': "\n", 'r': "\r", 't': "\t", 'v': "\v"}

// escape decodes the escape body at the start of text, which follows a backslash. It returns "", 0 if there is none.
func escape(text string) (what string, size int) {
	if text == "" {
		return "", 0
	}
	switch text[0] {
	case 'x':
		if value, ok := parseHex(text[1:], 2); ok {
			return string([]byte{byte(value)}), 3
		}
	case 'u':
		if value, ok := parseHex(text[1:], 4); ok {
			return surrogates(value, text[5:])
		}
	case 'U':
		if value, ok := parseHex(text[1:], 8); ok {
			return string(value), 9
		}
	default:
		if control, ok := controls[text[0]]; ok {
			return control, 1
		}
	}
	return "", 0
}

// surrogates decodes a \u escape with the given value, combining it with a low surrogate at the start of rest.
func surrogates(value rune, rest string) (what string, size int) {
	if slashes := backslashes(rest); utf16.IsSurrogate(value) && slashes > 0 && strings.HasPrefix(rest[slashes:], "u") {
		if low, ok := parseHex(rest[slashes+1:], 4); ok {
			if r := utf16.DecodeRune(value, low); r != utf8.RuneError {
				return string(r), 5 + slashes + 5
			}
		}
	}
	return string(value), 5
}

// parseHex parses count hexadecimal digits.
func parseHex(text string, count int) (rune, bool) {
	if len(text) < count {
		return 0, false
	}
	value, err := strconv.ParseUint(text[:count], 16, 32)
	if err != nil {
		return 0, false
	}
	if value > unicode.MaxRune {
		return utf8.RuneError, true
	}
	return rune(value), true
}

// Forms returns the spellings in which text may appear in a message: verbatim, quoted by Go or JSON, and quoted twice,
// as when an error includes a response body.
func Forms(text string) []string {
	forms := map[string]bool{text: true}
	for range 2 {
		for form := range maps.Clone(forms) {
			forms[unquoted(strconv.Quote(form))] = true
			forms[unquoted(string(model.AppendText(nil, form)))] = true
			if quoted, err := json.Marshal(form); err == nil {
				forms[unquoted(string(quoted))] = true
			}
		}
	}
	return slices.Collect(maps.Keys(forms))
}

func unquoted(text string) string { return text[1 : len(text)-1] }
