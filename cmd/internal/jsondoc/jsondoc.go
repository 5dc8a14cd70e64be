// Package jsondoc prints the JSON documents of --json and defines the parts that they share:
// the schema version, errors and diagnostics (cli.md 8).
//
// It must not know a particular command.
package jsondoc

import (
	"bytes"
	"encoding/json"
	"io"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// SchemaVersion of every JSON document (cli.md 8).
const SchemaVersion = 1

// Print writes one indented document. Invisible and control characters are escaped; other
// non-ASCII text is not.
func Print(w io.Writer, document any) error {
	var text bytes.Buffer
	enc := json.NewEncoder(&text)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	if err := enc.Encode(document); err != nil {
		return err
	}
	_, err := w.Write(safetext.JSON(text.Bytes()))
	return err
}

// Values encodes recorded values without losing their types: 1.0 stays a float.
type Values map[string]any

// MarshalJSON implements json.Marshaler.
func (m Values) MarshalJSON() ([]byte, error) { return model.EncodeJSON(map[string]any(m)) }
