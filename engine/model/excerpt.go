package model

import (
	"strings"
	"unicode/utf8"

	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// Excerpt returns the offending line, cut to width characters around the error's column, and the number of characters
// before that column. Invisible and control characters are escaped and a tab becomes one space, so that a caret printed
// below lines up.
func (e *Error) Excerpt(width int) (line string, before int) {
	source := strings.ReplaceAll(e.Source, "\t", " ")
	at := 0 // byte offset of the column in source
	for n := 1; n < e.Col && at < len(source); n++ {
		_, size := utf8.DecodeRuneInString(source[at:])
		at += size
	}
	head := safetext.Line(source[:at])
	whole := head + safetext.Line(source[at:])
	before = utf8.RuneCountInString(head)
	length := utf8.RuneCountInString(whole)
	if length <= width {
		return whole, before
	}
	from := min(max(before-width/2, 0), length-width)
	start, end := offset(whole, from), safetext.Boundary(whole, offset(whole, from+width))
	for safetext.Boundary(whole, start) != start {
		start++ // skip the rest of the escape
	}
	line = whole[start:max(start, end)]
	before = max(before-utf8.RuneCountInString(whole[:start]), 0)
	if start > 0 {
		line, before = "…"+line, before+1
	}
	if end < len(whole) {
		line += "…"
	}
	return line, before
}

// offset returns the byte offset after the given number of characters.
func offset(text string, characters int) int {
	for i := range text {
		if characters == 0 {
			return i
		}
		characters--
	}
	return len(text)
}
