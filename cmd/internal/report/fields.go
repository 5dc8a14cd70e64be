package report

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// Sensitive stands for what is not shown.
const Sensitive = "(sensitive)"

// coverageNote says how many inputs a read reported, where that is not all of them.
func coverageNote(observed, unobserved int) string {
	if unobserved == 0 {
		return ""
	}
	return fmt.Sprintf("  (%d of %d inputs checked)", observed, observed+unobserved)
}

// differenceLine is a field with the value that is expected and the one that was found.
func differenceLine(field string, want, live any) string {
	if want == Sensitive && live == Sensitive { // no field differs from itself
		return fmt.Sprintf("      %s: %s → %s\n", safetext.Name(field), Sensitive, Sensitive)
	}
	return fmt.Sprintf("      %s: %s → %s\n", safetext.Name(field), plan.Shown(want), plan.Shown(live))
}

// namesLine is a line with names, none without any.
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
