package plan_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// TestForcedReplaceUnderCreateFirst: whether what a create-before-destroy node depends on can
// be replaced on demand is a question of its type: of whether two of it may be alike (PL-11,
// X-51a).
func TestForcedReplaceUnderCreateFirst(t *testing.T) {
	const reader = "n:local.File:reader"
	for _, tc := range []struct {
		why     string
		id      string
		fields  map[string]any
		output  string
		edit    map[string]any // of the fields
		refused bool
	}{
		{why: "a virtual network has an id that its provider hands out", id: "n:aws.Vpc:v", fields: map[string]any{"cidr_block": "10.0.0.0/16", "tags": "a"}, output: "vpc_id"},
		{why: "also with a change in place", id: "n:aws.Vpc:v", fields: map[string]any{"cidr_block": "10.0.0.0/16", "tags": "a"}, output: "vpc_id", edit: map[string]any{"tags": "b"}},
		{why: "two files cannot have one path", id: "n:local.File:f", fields: map[string]any{"path": "f", "content": "1"}, output: "checksum", refused: true},
		{why: "two files of different paths are two", id: "n:local.File:f", fields: map[string]any{"path": "f", "content": "1"}, output: "checksum", edit: map[string]any{"path": "g"}},
		{why: "a queue has a name", id: "n:aws.SqsQueue:q", fields: map[string]any{"queue_name": "q", "tags": "a"}, output: "url", refused: true},
		{why: "another name is another queue", id: "n:aws.SqsQueue:q", fields: map[string]any{"queue_name": "q", "tags": "a"}, output: "url", edit: map[string]any{"queue_name": "p"}},
	} {
		declare := func(edit map[string]any) *config {
			c := newConfig()
			fields := maps.Clone(tc.fields)
			maps.Copy(fields, edit)
			c.add(tc.id, fields)
			c.file(reader, "reader", ref(tc.id, tc.output)).CreateBeforeDestroy = true
			return c
		}
		p, err := declare(tc.edit).plan(t, applied(t, declare(nil)), replacing(tc.id))
		if tc.refused {
			if model.ClassOf(err) != model.ClassUser || !strings.Contains(err.Error(), tc.id) || !strings.Contains(err.Error(), reader) {
				t.Errorf("%s: error %v; want one that names both", tc.why, err)
			}
			continue
		}
		if err != nil {
			t.Errorf("%s: %v", tc.why, err)
			continue
		}
		if got := verdicts(p)[tc.id]; !strings.HasPrefix(got, "replace") || len(p.Warnings) > 0 {
			t.Errorf("%s: %s, warnings %v", tc.why, got, p.Warnings)
		}
		for i := range p.Changes {
			if c := &p.Changes[i]; c.NodeID == tc.id && !c.CreateBeforeDestroy {
				t.Errorf("%s: it is destroyed first", tc.why)
			}
		}
	}
}
