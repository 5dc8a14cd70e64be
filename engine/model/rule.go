package model

// Rule is a constraint over several fields of a resource type or a structured value. It is
// evaluated once every field is valid by itself.
type Rule struct {
	Fields  []string  `json:"fields"` // the fields that Require may read, in the order shown in errors
	Must    string    `json:"must"`   // completes "must …"
	Require Condition `json:"require"`
}

// Holds reports whether the values of the fields satisfy the rule. A rule whose outcome
// depends on the value of a handle holds until the handle is resolved.
func (r *Rule) Holds(fields map[string]Value) bool { return r.Require.evaluate(fields) != isFalse }

// Condition is a statement about fields. It is true, false or, as in SQL, unknown.
type Condition struct {
	Kind  ConditionKind `json:"kind"`
	Field string        `json:"field,omitzero"`
	Other string        `json:"other,omitzero"`
	Value Value         `json:"value,omitzero"`
	Check *Check        `json:"check,omitzero"`
	Of    []Condition   `json:"of,omitzero"`
}

// ConditionKind says what a Condition states, and which of its parameters it uses.
type ConditionKind string

// Conditions on the presence of Field. They are never unknown: a handle counts as a value.
const (
	CondNotNull ConditionKind = "not-null"
	CondGiven   ConditionKind = "given" // neither null nor an empty list
	CondKnown   ConditionKind = "known" // not a handle
)

// Conditions on the scalar in Field. All are unknown for a handle; the last two are also unknown for null.
const (
	CondEquals ConditionKind = "equals"  // it is Value: a text, an integer or a boolean
	CondPasses ConditionKind = "passes"  // it passes Check
	CondAtMost ConditionKind = "at-most" // it is a number no greater than that in the field Other
)

// Conditions on how many of the conditions in Of are true.
const (
	CondAll  ConditionKind = "all"
	CondAny  ConditionKind = "any"
	CondOne  ConditionKind = "one" // exactly one
	CondNone ConditionKind = "none"
)

type truth int

const (
	isUnknown truth = iota
	isFalse
	isTrue
)

func truthOf(b bool) truth {
	if b {
		return isTrue
	}
	return isFalse
}

func (c *Condition) evaluate(fields map[string]Value) truth {
	switch c.Kind {
	case CondAll:
		return c.count(fields, len(c.Of), len(c.Of))
	case CondAny:
		return c.count(fields, 1, len(c.Of))
	case CondOne:
		return c.count(fields, 1, 1)
	case CondNone:
		return c.count(fields, 0, 0)
	case CondNotNull:
		return truthOf(fields[c.Field] != nil)
	case CondGiven:
		list, isList := fields[c.Field].([]any)
		return truthOf(len(list) > 0 || !isList && fields[c.Field] != nil)
	case CondKnown:
		return truthOf(!IsHandle(fields[c.Field]))
	}
	return c.compare(fields)
}

// count says whether the number of true conditions in Of is within the inclusive bounds.
func (c *Condition) count(fields map[string]Value, least, most int) truth {
	var tally [3]int
	for i := range c.Of {
		tally[c.Of[i].evaluate(fields)]++
	}
	certain, possible := tally[isTrue], tally[isTrue]+tally[isUnknown]
	switch {
	case possible < least || certain > most:
		return isFalse
	case certain >= least && possible <= most:
		return isTrue
	}
	return isUnknown
}

func (c *Condition) compare(fields map[string]Value) truth {
	v, present := fields[c.Field]
	if !present || IsHandle(v) {
		return isUnknown
	}
	switch {
	case c.Kind == CondEquals:
		return truthOf(v == c.Value)
	case c.Kind == CondPasses && v != nil:
		return truthOf(c.Check.Holds(v))
	case c.Kind == CondAtMost:
		low, okLow := asNumber(v)
		high, okHigh := asNumber(fields[c.Other])
		if okLow && okHigh {
			return truthOf(low <= high)
		}
	}
	return isUnknown
}
