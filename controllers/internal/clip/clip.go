// Package clip shortens the texts that controllers put into conditions and Events, and
// escapes invisible characters in them. It must never know what a text is about.
package clip

import (
	"fmt"

	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// MaxMessage bounds the message of a condition and of an Event, in bytes (operator.md 1.10).
const MaxMessage = 1024

// Message shortens a text to MaxMessage.
func Message(text string) string { return To(text, MaxMessage) }

// To shortens a text to at most limit bytes and says how many are missing. It never splits a
// character or an escape.
func To(text string, limit int) string {
	text = safetext.Lines(text)
	if len(text) <= limit {
		return text
	}
	const room = 32 // for the suffix
	end := safetext.Boundary(text, max(limit-room, 0))
	return text[:end] + fmt.Sprintf("… (%d bytes more)", len(text)-end)
}
