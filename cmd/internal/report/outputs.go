package report

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// Output is a recorded output, ready to be printed.
type Output struct {
	Key    string
	Value  any
	Hidden bool // sensitive and not revealed; Value is a placeholder
}

// Bare formats the value for other programs: a string without quotes, anything else as JSON.
func (o Output) Bare() (string, error) {
	if text, ok := o.Value.(string); ok {
		return text, nil
	}
	data, err := model.EncodeJSON(o.Value)
	return string(data), err
}

// PrintOutputs prints one line for each output.
func PrintOutputs(w io.Writer, recorded []Output) error {
	var text strings.Builder
	for _, out := range recorded {
		value := Sensitive
		if !out.Hidden {
			value = safetext.Line(model.Repr(out.Value))
		}
		text.WriteString(safetext.Name(out.Key) + " = " + value + "\n")
	}
	_, err := fmt.Fprint(w, text.String())
	return err
}

// outputsDocument is what output prints as JSON without a name (cli.md 8).
type outputsDocument struct {
	SchemaVersion int                        `json:"schema_version"`
	OK            bool                       `json:"ok"`
	Outputs       map[string]json.RawMessage `json:"outputs"`
	State         string                     `json:"state"`
}

// outputDocument is what output prints as JSON with a name.
type outputDocument struct {
	SchemaVersion int             `json:"schema_version"`
	OK            bool            `json:"ok"`
	Name          string          `json:"name"`
	Value         json.RawMessage `json:"value"`
	State         string          `json:"state"`
}

// PrintOutputsJSON prints the outputs as JSON. single selects the document of one named output.
func PrintOutputsJSON(w io.Writer, recorded []Output, label string, single bool) error {
	values := make(map[string]json.RawMessage, len(recorded))
	for _, out := range recorded {
		data, err := model.EncodeJSON(out.Value)
		if err != nil {
			return err
		}
		values[out.Key] = data
	}
	if single {
		key := recorded[0].Key
		return jsondoc.Print(w, outputDocument{SchemaVersion: jsondoc.SchemaVersion, OK: true, Name: key, Value: values[key], State: label})
	}
	return jsondoc.Print(w, outputsDocument{SchemaVersion: jsondoc.SchemaVersion, OK: true, Outputs: values, State: label})
}
