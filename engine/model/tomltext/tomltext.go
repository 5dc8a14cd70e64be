// Package tomltext parses TOML into plain typed values: string, bool, int64, float64, []any and map[string]any. Dates
// and times keep the TOML library's types, so that they cannot be mistaken for anything else.
//
// It owns error positions and the nesting limit. It must never know what the keys mean, or open a file.
package tomltext

import (
	"bytes"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/pelletier/go-toml/v2"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// MaxDepth bounds how deep tables and arrays nest.
const MaxDepth = 100

// Parse parses a document, ignoring a leading byte order mark. An error has the given kind, names the file and, for a
// syntax error, has a position. The caller must limit the size of data.
func Parse(kind model.Kind, file string, data []byte) (map[string]any, error) {
	data = trimBOM(data)
	var table map[string]any
	if err := toml.Unmarshal(data, &table); err != nil {
		return nil, syntaxError(kind, file, data, err)
	}
	if deep := tooDeep("", table, MaxDepth); deep != "" {
		return nil, model.Errorf(kind, model.ClassUser, "%s: '%s' nests more than %d levels deep", file, deep, MaxDepth)
	}
	if table == nil {
		table = map[string]any{}
	}
	return table, nil
}

func trimBOM(data []byte) []byte { return bytes.TrimPrefix(data, []byte("\ufeff")) }

func syntaxError(kind model.Kind, file string, data []byte, err error) error {
	what := strings.TrimPrefix(err.Error(), "toml: ")
	located := model.Errorf(kind, model.ClassUser, "%s is not valid TOML: %s", file, valid(what))
	located.Cause, located.File = err, file
	decode, ok := errors.AsType[*toml.DecodeError](err)
	if !ok {
		return located
	}
	line, column := decode.Position()
	locate(located, data, line, column)
	return located
}

// locate sets the position of an error. column counts bytes from 1, as the library does.
func locate(located *model.Error, data []byte, line, column int) {
	text := lineOf(string(data), line)
	at := min(max(column-1, 0), len(text)) // in bytes, as the library counts
	for 0 < at && at < len(text) && !utf8.RuneStart(text[at]) {
		at--
	}
	located.Line, located.Col, located.Source = line, utf8.RuneCountInString(valid(text[:at]))+1, valid(text)
}

func valid(text string) string { return strings.ToValidUTF8(text, string(utf8.RuneError)) }

// lineOf returns a line of a text, counted from 1, without its end.
func lineOf(text string, n int) string {
	for range n - 1 {
		_, rest, ok := strings.Cut(text, "\n")
		if !ok {
			return ""
		}
		text = rest
	}
	line, _, _ := strings.Cut(text, "\n")
	return strings.TrimSuffix(line, "\r")
}

// tooDeep returns the outermost key that leads too deep, "" when none does.
func tooDeep(key string, v any, left int) string {
	if left < 0 {
		return key
	}
	switch v := v.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			if deep := tooDeep(name, v[name], left-1); deep != "" {
				return outer(key, deep)
			}
		}
	case []any:
		for _, item := range v {
			if deep := tooDeep(key, item, left-1); deep != "" {
				return outer(key, deep)
			}
		}
	}
	return ""
}

func outer(key, inner string) string {
	if key == "" {
		return inner
	}
	return key
}

// TypeName returns the TOML name of the type of v, for messages.
func TypeName(v any) string {
	switch v.(type) {
	case string:
		return "a string"
	case bool:
		return "a boolean"
	case int64:
		return "an integer"
	case float64:
		return "a float"
	case []any:
		return "an array"
	case map[string]any:
		return "a table"
	case toml.LocalTime:
		return "a time"
	case toml.LocalDate:
		return "a date"
	}
	return "a date-time"
}

// Plain reports whether v and all its contents can be represented in a config. If not, key is the dotted path of the
// offending value.
func Plain(v any) (key string, ok bool) {
	switch v := v.(type) {
	case string, bool, int64, float64:
		return "", true
	case []any:
		for i, item := range v {
			if key, ok := Plain(item); !ok {
				return dotted(strconv.Itoa(i), key), false
			}
		}
		return "", true
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			if key, ok := Plain(v[name]); !ok {
				return dotted(name, key), false
			}
		}
		return "", true
	}
	return "", false
}

func dotted(name, rest string) string {
	if rest == "" {
		return name
	}
	return name + "." + rest
}
