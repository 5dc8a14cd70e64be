package sqlite

import (
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// A damaged column is an error that names the node, never a row with shifted fields.
func TestDamagedRow(t *testing.T) {
	for reason, damage := range map[string]string{
		"a NUL in a text":        "kind = 'a' || char(0) || 'b'",
		"a NUL in a document":    "outputs = '{}' || char(0) || '{}'",
		"a document that is cut": "properties = '{'",
		"a time that is not one": "updated_at = 'noon'",
	} {
		s := open(t, "")
		if err := s.Commit(t.Context(), partition, take(t, s, "run"), state.Batch{PutRows: []*state.Row{{ID: "s:t:a"}}}); err != nil {
			t.Fatal(err)
		}
		execSQL(t, s, "update nodes set "+damage)
		if _, err := s.Load(t.Context(), partition); !model.IsKind(err, model.StateError) || !strings.Contains(err.Error(), "s:t:a") {
			t.Errorf("%s: %v, want a StateError that names the node", reason, err)
		}
	}
}

func FuzzDecodeRow(f *testing.F) {
	f.Add("s:t:a"+strings.Repeat("\x00", 10), []byte("{}\x00{}\x00[]\x00[]\x00{}\x00{}\x00[]"))
	f.Add("", []byte{})
	f.Fuzz(func(t *testing.T, texts string, documents []byte) {
		if err := decodeRow(&state.Row{}, texts, documents); err != nil && !model.IsKind(err, model.StateError) {
			t.Errorf("%v, want a StateError", err)
		}
	})
}
