package version

import (
	"reflect"
	"testing"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// A field that is added to Vector fails here until it is compared and recorded.
func TestEveryInputIsComparedAndRecorded(t *testing.T) {
	base := Vector{Head: state.Head{UID: "u"}}
	if change := base.Change(base); change != "" {
		t.Fatalf("equal vectors: %s", change)
	}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Vector]()) {
		if field.Anonymous || field.Name == "Due" {
			continue
		}
		moved := base
		if value := reflect.ValueOf(&moved).Elem().FieldByIndex(field.Index); value.CanInt() {
			value.SetInt(1)
		} else {
			value.SetString("other")
		}
		if base.Change(moved) == "" {
			t.Errorf("%s is not compared", field.Name)
		}
		var record state.PlanRecord
		if moved.Stamp(&record); Of(&record) != moved && field.Name != "SourceVersion" && field.Name != "SourceDigest" {
			t.Errorf("%s is not recorded", field.Name)
		}
	}
}

func TestEveryDeadlineCounts(t *testing.T) {
	due := time.Unix(1000, 0)
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Deadlines]()) {
		var d Deadlines
		reflect.ValueOf(&d).Elem().FieldByIndex(field.Index).Set(reflect.ValueOf(due))
		if d.IsZero() || d.Passed(due.Add(-time.Second)) || !d.Passed(due) {
			t.Errorf("%s does not pass at its time", field.Name)
		}
	}
}
