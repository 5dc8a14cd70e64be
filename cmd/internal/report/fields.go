package report

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// Sensitive is printed in place of a sensitive value.
const Sensitive = "(sensitive)"

// coverageNote says how many inputs were checked. It is empty if all were.
func coverageNote(observed, unobserved int) string {
	if unobserved == 0 {
		return ""
	}
	return fmt.Sprintf("  (%d of %d inputs checked)", observed, observed+unobserved)
}

// differenceLine shows the expected and the actual value of a field.
func differenceLine(field string, want, live any) string {
	if want == Sensitive && live == Sensitive { // equal values here can only be placeholders
		return fmt.Sprintf("      %s: %s → %s\n", safetext.Name(field), Sensitive, Sensitive)
	}
	return fmt.Sprintf("      %s: %s → %s\n", safetext.Name(field), plan.Shown(want), plan.Shown(live))
}

// namesLine returns a labelled list of names, or "" if there are none.
func namesLine(what string, names []string) string {
	if len(names) == 0 {
		return ""
	}
	return "      " + what + ": " + safetext.Name(strings.Join(names, ", ")) + "\n"
}

func encodedPair(a, b any) (one, other json.RawMessage, err error) {
	if one, err = model.EncodeJSON(a); err != nil {
		return nil, nil, err
	}
	other, err = model.EncodeJSON(b)
	return one, other, err
}
