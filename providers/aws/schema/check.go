package schema

import (
	"fmt"
	"regexp"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Checks of one value.

func matches(must, pattern string) model.Check {
	return model.Check{Kind: model.CheckPattern, Must: must, Pattern: regexp.MustCompile(`^(?:` + pattern + `)$`)}
}

func length(least, most float64) model.Check {
	return model.Check{Kind: model.CheckLength, Must: fmt.Sprintf("be %.0f-%.0f characters long", least, most), Min: &least, Max: &most}
}

func atMost(most float64) model.Check {
	return model.Check{Kind: model.CheckLength, Must: fmt.Sprintf("be at most %.0f characters long", most), Max: &most}
}

func without(part string) model.Check {
	return model.Check{Kind: model.CheckExcludes, Must: "not hold '" + part + "'", Text: part}
}

func dottedDomain() model.Check {
	const must = "be a domain name of at least 2 labels of 1-63 letters, digits and inner hyphens, at most 253 characters in all"
	return model.Check{Kind: model.CheckDomain, Must: must}
}

// ipv4CIDR is an IPv4 network in the one spelling that AWS gives back.
func ipv4CIDR() model.Check {
	const must = "be an IPv4 network such as 10.0.0.0/16: four numbers of 0-255 and a prefix of 0-32, without leading zeros or host bits"
	return model.Check{Kind: model.CheckIPv4CIDR, Must: must}
}

// Conditions of rules.

func given(field string) model.Condition { return model.Condition{Kind: model.CondGiven, Field: field} }

func notNull(field string) model.Condition {
	return model.Condition{Kind: model.CondNotNull, Field: field}
}

func known(field string) model.Condition { return model.Condition{Kind: model.CondKnown, Field: field} }

func equals(field string, v model.Value) model.Condition {
	return model.Condition{Kind: model.CondEquals, Field: field, Value: v}
}

func passes(field string, c model.Check) model.Condition {
	return model.Condition{Kind: model.CondPasses, Field: field, Check: &c}
}

func allOf(of ...model.Condition) model.Condition {
	return model.Condition{Kind: model.CondAll, Of: of}
}

func anyOf(of ...model.Condition) model.Condition {
	return model.Condition{Kind: model.CondAny, Of: of}
}

func exactlyOne(of ...model.Condition) model.Condition {
	return model.Condition{Kind: model.CondOne, Of: of}
}

func noneOf(of ...model.Condition) model.Condition {
	return model.Condition{Kind: model.CondNone, Of: of}
}

func implies(premise, conclusion model.Condition) model.Condition {
	return anyOf(noneOf(premise), conclusion)
}
