package model

import (
	"fmt"
	"slices"
	"strings"
)

// maxListed is the maximum number of items that Listed includes.
const maxListed = 20

// Listed joins the first maxListed texts and appends a count of the rest, so that an error about thousands of ids stays
// readable.
func Listed(texts []string, separator string) string {
	if more := len(texts) - maxListed; more > 0 {
		texts = append(slices.Clone(texts[:maxListed]), fmt.Sprintf("and %d more", more))
	}
	return strings.Join(texts, separator)
}
