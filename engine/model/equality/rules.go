package equality

import (
	"maps"
	"net/netip"
	"strings"
)

// rules splits firewall rules into units of one peer each, since EC2 groups and orders them
// its own way (providers.md 2.14).
func rules(v any) any {
	var all []any
	for _, item := range elements(v) {
		rule, _ := item.(map[string]any)
		if rule == nil {
			return v
		}
		all = append(all, units(rule)...)
	}
	return set(all)
}

// units returns one [rest of the rule, kind of peer, peer] triple per peer. A rule without peers is a single unit.
func units(rule map[string]any) []any {
	rest := maps.Clone(rule)
	rest["protocol"] = onText(protocol)(rule["protocol"])
	if rest["protocol"] == "-1" {
		delete(rest, "from_port")
		delete(rest, "to_port")
	}
	var out []any
	for _, kind := range []string{"cidr_blocks", "ipv6_cidr_blocks", "source_security_group_id"} {
		delete(rest, kind)
		for _, peer := range setOf(rule[kind], onText(network)) {
			out = append(out, []any{rest, kind, peer})
		}
	}
	if len(out) == 0 {
		return []any{rest}
	}
	return out
}

// protocolNames are the IANA numbers that are given back as names.
var protocolNames = map[string]string{"1": "icmp", "6": "tcp", "17": "udp", "58": "icmpv6"}

func protocol(given string) string {
	if name, ok := protocolNames[given]; ok {
		return name
	}
	return strings.ToLower(given)
}

// network returns a CIDR block in its shortest spelling, without host bits.
func network(peer string) string {
	if p, err := netip.ParsePrefix(peer); err == nil {
		return p.Masked().String()
	}
	return peer
}
