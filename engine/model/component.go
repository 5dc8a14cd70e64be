package model

import "regexp"

var (
	componentAlias  = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_]*$`)
	componentCommit = regexp.MustCompile(`^([0-9a-f]{40}|[0-9a-f]{64})$`)
)

// ValidAlias reports whether text is a valid component alias: a letter followed by letters, digits and '_', at most
// MaxName characters in all.
func ValidAlias(text string) bool { return len(text) <= MaxName && componentAlias.MatchString(text) }

// ValidCommit reports whether text is a full git commit hash (SHA-1 or SHA-256).
func ValidCommit(text string) bool { return componentCommit.MatchString(text) }
