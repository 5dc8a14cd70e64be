package aws

import "strings"

// The two tags that say who owns an object (providers.md 1.7).
const (
	OwnerTag = "atlantide:owner" // model.Owner
	NodeTag  = "atlantide:node"  // the node id
)

// SystemTagPrefix begins the keys that only AWS can set and remove.
const SystemTagPrefix = "aws:"

// The limits of tags that all services share. Lengths are in characters.
const (
	MaxTagValue = 256
	maxTagKey   = 128
	maxTags     = 50 - 2 // the ownership tags count
)

// IsReservedTag reports whether a config can neither set nor see the tag with this key. IAM
// compares keys without regard to case.
func IsReservedTag(key string) bool {
	key = strings.ToLower(key)
	return key == OwnerTag || key == NodeTag || strings.HasPrefix(key, SystemTagPrefix)
}
