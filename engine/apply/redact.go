package apply

import (
	"slices"
	"strconv"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/scrub"
)

// redactor holds the secret values that a run has seen: resolved secrets and the sensitive values
// of its resources. A provider may echo any of them, or a prefix of one, in an error (EX-41). A nil
// redactor does nothing.
type redactor struct{ values scrub.Set }

// minRedactBytes is the length of the shortest value that is redacted. Shorter ones occur by chance
// in ordinary text, where they reveal nothing.
const minRedactBytes = 4

// add remembers the strings and numbers in v.
func (c *redactor) add(v any) {
	if c == nil {
		return
	}
	for _, text := range redactableTexts(v) {
		c.values.Add(text)
	}
}

// scrub removes the remembered values from text.
func (c *redactor) scrub(text string) string {
	if c == nil {
		return text
	}
	return c.values.Scrub(text)
}

// redactableTexts returns the strings and numbers in v that are at least minRedactBytes long.
func redactableTexts(v any) []string {
	var texts []string
	model.Walk(v, func(v model.Value) bool {
		if text := leafText(v); len(text) >= minRedactBytes {
			texts = append(texts, text)
		}
		return true
	})
	return texts
}

func leafText(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case int64:
		return strconv.FormatInt(v, 10)
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return ""
}

func formsOfAll(texts []string) []string {
	var forms []string
	for _, text := range texts {
		forms = append(forms, scrub.Forms(text)...)
	}
	return forms
}

// containsAny reports whether a value or a map key in v contains one of forms.
func containsAny(v any, forms []string) bool {
	if len(forms) == 0 {
		return false
	}
	holds := func(text string) bool {
		return slices.ContainsFunc(forms, func(form string) bool { return strings.Contains(text, form) })
	}
	found := false
	model.Walk(v, func(v model.Value) bool {
		if object, ok := v.(map[string]any); ok {
			for key := range object {
				found = found || holds(key)
			}
		} else {
			found = found || holds(leafText(v))
		}
		return !found
	})
	return found
}
