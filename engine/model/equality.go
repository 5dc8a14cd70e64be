package model

// Equality defines when a value read from a provider equals the value that was sent, so that an equivalent spelling is
// not reported as drift (providers.md 1.4). Package equality implements it. Hashes and plans always compare exactly.
type Equality string

const (
	// EqualExact is the default. The fields of a structured value keep their own equality.
	EqualExact Equality = ""
	// EqualSet ignores order and duplicates; null is the empty set and a scalar a set of one.
	EqualSet Equality = "set"
	// EqualMap compares by key; null is the empty map.
	EqualMap Equality = "map"
	// EqualDNSName ignores case and a final dot; a list is a set of such names.
	EqualDNSName Equality = "dns-name"
	// EqualJSON compares texts as the JSON documents that they hold.
	EqualJSON Equality = "json"
	// EqualPolicy compares IAM policies: a document, its JSON text, or a list of statements.
	EqualPolicy Equality = "policy"
	// EqualRules compares lists of firewall rules as sets of rules with one peer each. It reads
	// the keys protocol, from_port, to_port, cidr_blocks, ipv6_cidr_blocks and
	// source_security_group_id; all others are compared exactly.
	EqualRules Equality = "rules"
)
