package apply_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func ignoring(n ir.Node, fields ...string) ir.Node {
	n.IgnoreChanges = fields
	return n
}

// TestIgnoredFieldStaysAsRecorded: an update sends and records a field whose changes are
// ignored as its row has it. A provider would act on the config's value, and what the row
// stands for would be nobody's (DF-28, X-58).
func TestIgnoredFieldStaysAsRecorded(t *testing.T) {
	for _, test := range []struct {
		why        string
		was, now   []ir.Node
		things     map[string]string // key → value
		properties map[string]any    // recorded of b
		sent       any               // the value that b was last made with
	}{
		{
			why: "both inputs of an update changed, and the immutable one is ignored",
			was: []ir.Node{ignoring(keyed("b", "k", "1"), "key")}, now: []ir.Node{ignoring(keyed("b", "other", "2"), "key")},
			properties: map[string]any{"key": "k", "value": "2"}, sent: "2",
		},
		{
			why:        "a recorded reference is sent with what it gives now",
			was:        []ir.Node{thing("a", "k", "1"), ignoring(keyed("b", "k", ref("a", "sum")), "value")},
			now:        []ir.Node{thing("a", "k", "2"), ignoring(keyed("b", "k", ref("a", "sum")), "value")},
			properties: map[string]any{"key": "k", "value": ref("a", "sum")}, sent: "sum(2)",
		},
		{
			why:        "a replace that turns out unnecessary leaves it as well",
			was:        []ir.Node{thing("a", "k", "1"), ignoring(keyed("b", ref("a", "id"), "1"), "value")},
			now:        []ir.Node{thing("a", "k", "2"), ignoring(keyed("b", ref("a", "id"), "2"), "value")},
			properties: map[string]any{"key": ref("a", "id"), "value": "1"}, sent: "1",
		},
		{
			why: "a replace makes what the config says",
			was: []ir.Node{ignoring(keyed("b", "k", "1"), "value")}, now: []ir.Node{ignoring(keyed("b", "other", "2"), "value")},
			properties: map[string]any{"key": "other", "value": "2"}, sent: "2",
		},
	} {
		t.Run(test.why, func(t *testing.T) {
			b := newBench(t)
			b.mustApply(test.was)
			b.mustApply(test.now)
			row := b.snapshot().Rows[idB]
			if diff := cmp.Diff(test.properties, row.Properties); diff != "" {
				t.Errorf("recorded (-want +got):\n%s", diff)
			}
			if got := b.world.Objects[row.Outputs["id"].(string)]; got == nil || got.Value != test.sent {
				t.Errorf("the object is %+v; want the value %v", got, test.sent)
			}
			b.steady(test.now)
			b.mustApply(nil)
			if len(b.world.Objects) > 0 {
				t.Errorf("left behind: %+v", b.world.Objects)
			}
		})
	}
}

// TestIgnoredReferenceToWhatGoes: what only an ignored field reads, and the config does not
// declare any more, gives what the run found.
func TestIgnoredReferenceToWhatGoes(t *testing.T) {
	b := newBench(t)
	b.mustApply([]ir.Node{thing("a", "k", "1"), keyed("b", "k", ref("a", "sum")), thing("c", "k", "1")})
	b.mustApply([]ir.Node{ignoring(keyed("b", "k", "literal"), "value"), thing("c", "k", "1")})
	row := b.snapshot().Rows[idB]
	if diff := cmp.Diff(ref("a", "sum"), row.Properties["value"]); diff != "" {
		t.Errorf("recorded (-want +got):\n%s", diff)
	}
}

// an ignored identity does not follow its reference to another object, in this run or a later one.
func TestIgnoredIdentityThatMoved(t *testing.T) {
	b, reader := newBench(t), keyed("b", ref("a", "sum"), "1")
	b.mustApply([]ir.Node{thing("a", "k", "1"), ignoring(reader, "key")})
	for range 2 {
		_, err := b.apply([]ir.Node{thing("a", "k", "2"), ignoring(reader, "key")})
		wantError(t, err, model.ProviderError, "take the field out of ignore_changes")
	}
	b.wantThings(map[string]string{"a": "k=2", "b": "sum(1)=1"})
	b.mustApply([]ir.Node{thing("a", "k", "2"), reader})
	b.wantThings(map[string]string{"a": "k=2", "b": "sum(2)=1"})
}
