package model

import "testing"

func TestConditions(t *testing.T) {
	fields := map[string]any{
		"one": int64(1), "half": 0.5, "null": nil, "empty": []any{}, "blank": "",
		"handle": Reference{NodeID: "s:p.T:a", Output: "id"}.Marker(),
	}
	isOne := func(field string) Condition { return Condition{Kind: CondEquals, Field: field, Value: int64(1)} }
	of := func(kind ConditionKind, of ...Condition) Condition { return Condition{Kind: kind, Of: of} }
	yes, no, maybe := isOne("one"), isOne("half"), isOne("handle")
	positive := &Check{Kind: CheckRange, Min: new(1.0)}
	for _, c := range []struct {
		reason    string
		condition Condition
		want      truth
	}{
		{"an empty list is not given", Condition{Kind: CondGiven, Field: "empty"}, isFalse},
		{"an empty list is not null", Condition{Kind: CondNotNull, Field: "empty"}, isTrue},
		{"an empty text is given", Condition{Kind: CondGiven, Field: "blank"}, isTrue},
		{"a handle is given", Condition{Kind: CondGiven, Field: "handle"}, isTrue},
		{"a handle is not known", Condition{Kind: CondKnown, Field: "handle"}, isFalse},
		{"null equals no number", isOne("null"), isFalse},
		{"a list equals no number", isOne("empty"), isFalse},
		{"a missing field may have any default", isOne("missing"), isUnknown},
		{"a bound is inclusive", Condition{Kind: CondPasses, Field: "one", Check: positive}, isTrue},
		{"a float below the bound", Condition{Kind: CondPasses, Field: "half", Check: positive}, isFalse},
		{"null is not checked", Condition{Kind: CondPasses, Field: "null", Check: positive}, isUnknown},
		{"numbers in order", Condition{Kind: CondAtMost, Field: "half", Other: "one"}, isTrue},
		{"numbers out of order", Condition{Kind: CondAtMost, Field: "one", Other: "half"}, isFalse},
		{"an upper bound that is a handle", Condition{Kind: CondAtMost, Field: "one", Other: "handle"}, isUnknown},
		{"one false decides all", of(CondAll, maybe, no), isFalse},
		{"one true does not", of(CondAll, maybe, yes), isUnknown},
		{"one true decides any", of(CondAny, maybe, yes), isTrue},
		{"one false does not", of(CondAny, maybe, no), isUnknown},
		{"exactly one", of(CondOne, no, yes), isTrue},
		{"one, and perhaps another", of(CondOne, maybe, yes), isUnknown},
		{"two are too many, whatever the third is", of(CondOne, yes, yes, maybe), isFalse},
		{"the negation of unknown", of(CondNone, maybe), isUnknown},
		{"the negation of false", of(CondNone, no), isTrue},
	} {
		rule := Rule{Require: c.condition}
		if got := c.condition.evaluate(fields); got != c.want || rule.Holds(fields) != (c.want != isFalse) {
			t.Errorf("%s: got %d, want %d; the rule holds: %t", c.reason, got, c.want, rule.Holds(fields))
		}
	}
}
