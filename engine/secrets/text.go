package secrets

import (
	"fmt"
	"io"
	"log/slog"

	"github.com/atlantide-org/atlantide-operator/engine/model/scrub"
)

// Redacted is shown in place of a secret.
const Redacted = scrub.Redacted

// Text is the value of a secret. It formats, logs and marshals as Redacted, or as an address in an unexported field,
// where fmt ignores methods. It is not comparable, because the time that == takes would depend on the value.
type Text struct{ reveal func() string }

// NewText wraps the value of a secret.
func NewText(value string) Text { return Text{func() string { return value }} }

// Reveal returns the value itself, for a provider call or a digest.
func (t Text) Reveal() string {
	if t.reveal == nil {
		return ""
	}
	return t.reveal()
}

// Format writes Redacted, whatever the verb.
func (t Text) Format(f fmt.State, _ rune) { conceal(f, Redacted) }

// String returns Redacted.
func (t Text) String() string { return Redacted }

// GoString returns Redacted.
func (t Text) GoString() string { return Redacted }

// MarshalText returns Redacted.
func (t Text) MarshalText() ([]byte, error) { return []byte(Redacted), nil }

// MarshalJSON returns Redacted, in quotes.
func (t Text) MarshalJSON() ([]byte, error) { return []byte(`"` + Redacted + `"`), nil }

// LogValue returns Redacted.
func (t Text) LogValue() slog.Value { return slog.StringValue(Redacted) }

func conceal(w io.Writer, text string) { _, _ = io.WriteString(w, text) }
