// Package pytext implements Python's formatting of numbers and strings for Go values: the format mini-language, decimal
// conversion of integers, and the code points of a str. Package lang uses it during evaluation and package resolve when
// it fills templates, so a format specification gives the same text in both.
//
// It must never know the interpreter's values or meter its own output. Callers limit the width and precision of a Spec
// before formatting.
package pytext

import "fmt"

// Error is a Python error: its class and its text.
type Error struct {
	Name, Message string
	Hint          string // what to write instead; no part of Python's text
}

func (e *Error) Error() string { return e.Name + ": " + e.Message }

func valueErrorf(format string, args ...any) error {
	return &Error{Name: "ValueError", Message: fmt.Sprintf(format, args...)}
}

func overflowErrorf(format string, args ...any) error {
	return &Error{Name: "OverflowError", Message: fmt.Sprintf(format, args...)}
}
