package plan_test

import (
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

func TestPublicTextIsOrderedByRisk(t *testing.T) {
	golden(t, "changes-public", everyChange(t).TextWith(plan.TextOptions{Public: plan.DisclosePrintable}))
}

func TestDisclosure(t *testing.T) {
	type fields = map[string]any
	const file, firewall, vpc, database = "m:local.File:f", "m:aws.Firewall:f", "m:aws.Vpc:v", "m:aws.Database:d"
	rules := func(port int64, description string) fields {
		return fields{"rules": []any{fields{"port": port, "description": description}}}
	}
	secret := model.SecretRef{Name: "app/key"}.Marker()
	for _, c := range []struct {
		why           string
		disclosure    plan.Disclosure
		id            string
		before, after fields
		want          string
	}{
		{"a create lists its fields", plan.DisclosePrintable, file, nil, fields{"path": "p", "content": "canary"}, "+ path: 'p'"},
		{"a field that is not set is not listed", plan.DiscloseAll, vpc, nil, fields{"tags": nil}, "aws.Vpc:v\n\n"},
		{"the keys of an opaque document are withheld too", plan.DisclosePrintable, file, fields{"content": `{"canary":1}`}, fields{"content": `{"canary":2}`}, "content: sha256:"},
		{"a number deep in a value is shown", plan.DisclosePrintable, firewall, rules(443, "canary"), rules(22, "canary 2"), "rules[0].port: 443 → 22"},
		{"an opaque member is withheld", plan.DisclosePrintable, firewall, nil, rules(22, "canary"), "'description': 'sha256:"},
		{"a field that the schema lost may have been opaque", plan.DisclosePrintable, vpc, fields{"old": "canary"}, fields{}, "old: sha256:"},
		{"All shows opaque fields", plan.DiscloseAll, file, fields{"content": "a"}, fields{"content": "b"}, "content: 'a' → 'b'"},
		{"None withholds printable fields", plan.DiscloseNone, file, nil, fields{"path": "canary"}, "+ path: sha256:"},
		{"an unknown setting withholds", "Some", file, nil, fields{"path": "canary"}, "+ path: sha256:"},
		{"All hides a sensitive literal", plan.DiscloseAll, database, nil, fields{"password": "canary"}, "+ password: (sensitive)"},
		{"a sensitive literal has no digest", plan.DiscloseNone, database, nil, fields{"password": "canary"}, "+ password: (sensitive)"},
		{"a literal that becomes a secret under another key is hidden", plan.DiscloseAll, vpc, fields{"tags": fields{"a": "canary"}}, fields{"tags": fields{"b": secret}}, "tags: (sensitive) → (sensitive)"},
	} {
		before, after := newConfig(), newConfig()
		if c.before != nil {
			before.add(c.id, c.before)
		}
		after.add(c.id, c.after)
		text := mustPlan(t, after, applied(t, before)).TextWith(plan.TextOptions{Public: c.disclosure})
		if !strings.Contains(text, c.want) || strings.Contains(text, "canary") {
			t.Errorf("%s: want %q and no canary in\n%s", c.why, c.want, text)
		}
	}
}
