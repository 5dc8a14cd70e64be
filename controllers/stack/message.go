package stack

import (
	"errors"
	"fmt"
	"strings"

	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// maxSourceLine bounds the part of a config's line that a message shows, in code points.
const maxSourceLine = 160

// describe formats an error for a condition: the message with its position, the source line and a
// caret if it has one, and the first few other failures.
func describe(err error) string {
	var e *model.Error
	if !errors.As(err, &e) {
		return clip.Message(errorLine(err))
	}
	text, excerpt := errorLine(err), ""
	if e.Line > 0 && e.Source != "" {
		line, column := e.Excerpt(maxSourceLine)
		excerpt = "\n  " + line + "\n  " + strings.Repeat(" ", column) + "^"
		text = errorLine(e)
		if e.File != "" {
			text = safetext.Name(e.File) + ": " + text
		}
	}
	others := alsoFailed(e.AlsoFailed)
	if len(excerpt)+len(others) > clip.MaxMessage/2 { // leave room for the main error
		others = more(len(e.AlsoFailed))
	}
	return clip.To(text, clip.MaxMessage-len(excerpt)-len(others)) + excerpt + others
}

const (
	// maxAlso is how many further failures a message shows.
	maxAlso = 3
	// maxAlsoText bounds the text of one, in bytes.
	maxAlsoText = 120
)

// alsoFailed formats the first few further failures and counts the rest.
func alsoFailed(list []*model.Error) string {
	var text strings.Builder
	shown := min(len(list), maxAlso)
	for _, e := range list[:shown] {
		text.WriteString("\n- " + clip.To(errorLine(e), maxAlsoText))
	}
	return text.String() + more(len(list)-shown)
}

func more(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("\n(and %d more)", n)
}

// errorLine formats an error on one line, so that untrusted text cannot add lines to a message.
func errorLine(err error) string { return safetext.Line(tenantMessage(err)) }

// nameOf escapes an untrusted name unambiguously and cuts it to limit bytes.
func nameOf(name string, limit int) string { return clip.To(safetext.Name(name), limit) }

// short is the first 12 hex digits of a digest, for texts that people read.
func short(digest string) string {
	hex := strings.TrimPrefix(digest, digestPrefix)
	return hex[:min(12, len(hex))]
}

const digestPrefix = ir.DigestPrefix
