package policy

import (
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// maxNames bounds the names in one parameter: each is looked for in every change.
const maxNames = 1000

// names reads a parameter that is a string or a list of strings, and returns them sorted and distinct, or nil if it is
// absent. A set in the config arrives as a list.
func names(policy string, params map[string]any, param string) ([]string, error) {
	value, given := params[param]
	if !given {
		return nil, nil
	}
	if text, ok := value.(string); ok {
		return []string{text}, nil
	}
	items, ok := value.([]any)
	if !ok {
		return nil, configError(policy, "its parameter '%s' must be a text or a list of texts, not %s", param, typeName(value))
	}
	if len(items) > maxNames {
		return nil, configError(policy, "its parameter '%s' holds %d names, and at most %d are taken", param, len(items), maxNames)
	}
	out := make([]string, len(items))
	for i, item := range items {
		if out[i], ok = item.(string); !ok {
			return nil, configError(policy, "its parameter '%s' must hold texts, not %s", param, typeName(item))
		}
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}

// typeName returns the type of a parameter as the author of a config knows it.
func typeName(v any) string {
	switch v.(type) {
	case nil:
		return "NoneType"
	case bool:
		return "bool"
	case string:
		return "str"
	case int64:
		return "int"
	case float64:
		return "float"
	case []any:
		return "list"
	}
	if model.IsHandle(v) {
		return "a handle"
	}
	return "dict"
}

func configError(policy, format string, args ...any) *model.Error {
	return model.Errorf(model.PolicyConfigError, model.ClassUser, "policy '%s': "+format, append([]any{shown(policy)}, args...)...)
}

func joined(names []string) string { return "'" + strings.Join(names, "', '") + "'" }

const (
	// maxMessage bounds a violation's message and maxShown a name in an error, in code
	// points.
	maxMessage = 1000
	maxShown   = 200
)

// shown escapes and truncates an untrusted name for display.
func shown(name string) string { return safetext.Short(name, maxShown) }
