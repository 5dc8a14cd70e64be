package equality

import (
	"fmt"
	"maps"
	"strings"
)

// policy undoes what IAM and S3 rewrite in a policy (providers.md 2.5). It does not decide
// whether different statements grant the same.
func policy(v any) any {
	switch v.(type) {
	case string:
		return inJSON(v, document)
	case []any:
		return setOf(v, statement)
	}
	return document(v)
}

func document(v any) any {
	members, _ := v.(map[string]any)
	if members["Statement"] == nil {
		return v
	}
	out := maps.Clone(members)
	out["Statement"] = setOf(members["Statement"], statement)
	return out
}

func statement(v any) any {
	members, ok := v.(map[string]any)
	if !ok {
		return v
	}
	out := maps.Clone(members)
	for key, member := range members {
		switch key {
		case "Action", "NotAction":
			out[key] = setOf(member, onText(strings.ToLower))
		case "Resource", "NotResource":
			out[key] = set(elements(member))
		case "Principal", "NotPrincipal":
			out[key] = mapValues(member, func(names any) any { return setOf(names, onText(principal)) })
		case "Condition":
			out[key] = mapValues(member, func(keys any) any { return mapValues(keys, conditionValues) })
		case "Sid":
			if member == "" {
				delete(out, key)
			}
		}
	}
	return out
}

// principal reduces "arn:PARTITION:iam::ID:root" to ID, because AWS expands an account id to that form.
func principal(name string) string {
	if p := strings.Split(name, ":"); len(p) == 6 && p[0] == "arn" && p[2] == "iam" && p[5] == "root" {
		return p[4]
	}
	return name
}

// conditionValues returns the values as a set of strings, because AWS returns numbers and booleans quoted.
func conditionValues(values any) any {
	return setOf(values, func(v any) any {
		switch v.(type) {
		case bool, int64, float64:
			return fmt.Sprint(v)
		}
		return v
	})
}
