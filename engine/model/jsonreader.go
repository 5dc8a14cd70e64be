package model

import (
	"bytes"
	"encoding/json"
	"strconv"
	"unicode/utf8"
)

// readJSON is the fast path of DecodeJSON, several times faster than encoding/json, which matters when loading
// thousands of state rows. If ok is true, v is the value that the slow path would return. If ok is false, the document
// may still be valid and the caller must fall back.
func readJSON(data []byte) (v Value, ok bool) {
	r := jsonReader{data: data}
	if v, ok = r.value(0); !ok {
		return nil, false
	}
	r.space()
	return v, r.at == len(data)
}

// maxFastDepth is the nesting depth beyond which readJSON defers to encoding/json.
const maxFastDepth = 100

type jsonReader struct {
	data []byte
	at   int
}

func (r *jsonReader) space() {
	for r.at < len(r.data) {
		switch r.data[r.at] {
		case ' ', '\t', '\n', '\r':
			r.at++
		default:
			return
		}
	}
}

// next skips white space and returns the next byte without consuming it, or 0 at the end.
func (r *jsonReader) next() byte {
	r.space()
	if r.at == len(r.data) {
		return 0
	}
	return r.data[r.at]
}

func (r *jsonReader) value(depth int) (Value, bool) {
	if depth > maxFastDepth {
		return nil, false
	}
	switch c := r.next(); c {
	case '{':
		return r.object(depth)
	case '[':
		return r.list(depth)
	case '"':
		return r.text()
	case 't':
		return true, r.word("true")
	case 'f':
		return false, r.word("false")
	case 'n':
		return nil, r.word("null")
	default:
		return r.number()
	}
}

func (r *jsonReader) word(w string) bool {
	if !bytes.HasPrefix(r.data[r.at:], []byte(w)) {
		return false
	}
	r.at += len(w)
	return true
}

// object reads an object. The last of duplicate keys wins.
func (r *jsonReader) object(depth int) (Value, bool) {
	out := map[string]any{}
	r.at++
	if r.next() == '}' {
		r.at++
		return out, true
	}
	for {
		if r.next() != '"' {
			return nil, false
		}
		key, ok := r.text()
		if !ok || r.next() != ':' {
			return nil, false
		}
		r.at++
		if out[key], ok = r.value(depth + 1); !ok {
			return nil, false
		}
		switch r.next() {
		case ',':
			r.at++
		case '}':
			r.at++
			return out, true
		default:
			return nil, false
		}
	}
}

func (r *jsonReader) list(depth int) (Value, bool) {
	out := []any{}
	r.at++
	if r.next() == ']' {
		r.at++
		return out, true
	}
	for {
		item, ok := r.value(depth + 1)
		if !ok {
			return nil, false
		}
		out = append(out, item)
		switch r.next() {
		case ',':
			r.at++
		case ']':
			r.at++
			return out, true
		default:
			return nil, false
		}
	}
}

// text reads a string, starting at its opening quote.
func (r *jsonReader) text() (string, bool) {
	begin := r.at + 1
	literal := true // only ASCII without escapes so far
	for i := begin; i < len(r.data); i++ {
		switch c := r.data[i]; {
		case c == '"':
			r.at = i + 1
			inside := r.data[begin:i]
			if literal || utf8.Valid(inside) && bytes.IndexByte(inside, '\\') < 0 {
				return string(inside), true
			}
			var s string
			err := json.Unmarshal(r.data[begin-1:r.at], &s)
			return s, err == nil
		case c < ' ':
			return "", false
		case c == '\\':
			literal = false
			i++ // an escaped quote does not end the string
		case c >= utf8.RuneSelf:
			literal = false
		}
	}
	return "", false
}

// number reads a number as defined by RFC 8259.
func (r *jsonReader) number() (Value, bool) {
	begin := r.at
	r.skip('-', '-')
	if first := r.at; r.digits() == 0 || r.data[first] == '0' && r.at > first+1 {
		return nil, false
	}
	whole := true
	if r.skip('.', '.') {
		whole = false
		if r.digits() == 0 {
			return nil, false
		}
	}
	if r.skip('e', 'E') {
		whole = false
		_ = r.skip('+', '-')
		if r.digits() == 0 {
			return nil, false
		}
	}
	text := string(r.data[begin:r.at])
	if whole {
		n, err := strconv.ParseInt(text, 10, 64)
		return n, err == nil
	}
	f, err := strconv.ParseFloat(text, 64)
	return f, err == nil
}

// skip passes over one of two bytes, if it is there.
func (r *jsonReader) skip(one, other byte) bool {
	if r.at == len(r.data) || r.data[r.at] != one && r.data[r.at] != other {
		return false
	}
	r.at++
	return true
}

// digits passes over digits and counts them.
func (r *jsonReader) digits() int {
	begin := r.at
	for r.at < len(r.data) && '0' <= r.data[r.at] && r.data[r.at] <= '9' {
		r.at++
	}
	return r.at - begin
}
