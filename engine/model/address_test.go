package model

import "testing"

func TestExactAddress(t *testing.T) {
	address := Address{Kind: AddressExact, Fields: []string{"zone", "name"}}
	for _, c := range []struct {
		reason string
		inputs map[string]any
		want   string // "" = not known
	}{
		{"quotes keep the fields apart", map[string]any{"zone": "a b", "name": "c", "other": "d"}, "'a b' 'c'"},
		{"null and numbers are values", map[string]any{"zone": nil, "name": int64(1)}, "None 1"},
		{"a field is missing", map[string]any{"zone": "a"}, ""},
		{"a field holds a handle", map[string]any{"zone": "a", "name": []any{StackOutputMarker("s:o")}}, ""},
	} {
		if got, known := address.Of(c.inputs); got != c.want || known != (c.want != "") {
			t.Errorf("%s: got %q (%t), want %q", c.reason, got, known, c.want)
		}
	}
}
