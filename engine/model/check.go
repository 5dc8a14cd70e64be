package model

import (
	"net/netip"
	"regexp"
	"strings"
	"unicode/utf8"
)

// Check is a constraint on one coerced scalar (providers.md 1.14).
type Check struct {
	Kind CheckKind `json:"kind"`
	// Must completes "must …" in a refusal; it gives the limit in figures or the allowed set.
	Must string `json:"must,omitzero"`
	// Min and Max are the inclusive bounds of CheckLength and CheckRange; nil is no bound.
	Min *float64 `json:"min,omitzero"`
	Max *float64 `json:"max,omitzero"`
	// Pattern is the expression of CheckPattern. Anchor it with ^ and $ to match the whole text.
	Pattern *regexp.Regexp `json:"pattern,omitzero"`
	// Text is what CheckExcludes and CheckSuffix look for.
	Text string `json:"text,omitzero"`
}

// CheckKind says what a Check tests. CheckRange takes a number, all others a text.
type CheckKind string

const (
	CheckRange    CheckKind = "range"         // the number is within Min and Max
	CheckLength   CheckKind = "length"        // the count of code points is within Min and Max
	CheckPattern  CheckKind = "pattern"       // Pattern matches
	CheckExcludes CheckKind = "excludes"      // Text does not occur
	CheckSuffix   CheckKind = "suffix"        // it ends in Text
	CheckDomain   CheckKind = "dotted-domain" // a host name of two or more labels, "*." and a final dot allowed
	CheckIPv4CIDR CheckKind = "ipv4-cidr"     // an IPv4 network without leading zeros or host bits
)

// Holds reports whether a value passes the check.
func (c *Check) Holds(v Value) bool {
	if c.Kind == CheckRange {
		n, ok := asNumber(v)
		return ok && c.inBounds(n)
	}
	s, ok := v.(string)
	if !ok {
		return false
	}
	switch c.Kind {
	case CheckLength:
		return c.inBounds(float64(utf8.RuneCountInString(s)))
	case CheckPattern:
		return c.Pattern.MatchString(s)
	case CheckExcludes:
		return !strings.Contains(s, c.Text)
	case CheckSuffix:
		return strings.HasSuffix(s, c.Text)
	case CheckDomain:
		return isDomain(s)
	case CheckIPv4CIDR:
		p, err := netip.ParsePrefix(s)
		return err == nil && p.Addr().Is4() && p == p.Masked()
	}
	return false
}

func (c *Check) inBounds(n float64) bool {
	return (c.Min == nil || *c.Min <= n) && (c.Max == nil || n <= *c.Max)
}

func asNumber(v Value) (float64, bool) {
	if i, ok := v.(int64); ok {
		return float64(i), true
	}
	f, ok := v.(float64)
	return f, ok
}

// Limits of a domain name and of its labels, in characters (RFC 1035).
const (
	maxDomain = 253
	maxLabel  = 63
)

var domainLabel = regexp.MustCompile(`^[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?$`)

func isDomain(s string) bool {
	s = strings.TrimSuffix(s, ".")
	if len(s) > maxDomain {
		return false
	}
	s = strings.TrimPrefix(s, "*.")
	for label := range strings.SplitSeq(s, ".") {
		if len(label) > maxLabel || !domainLabel.MatchString(label) {
			return false
		}
	}
	return strings.Contains(s, ".")
}
