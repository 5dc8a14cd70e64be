package report

import (
	"errors"
	"testing"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

func TestPaint(t *testing.T) {
	s := terminal.Screen{Colour: true}
	if got := paint(s, plan.PartDelete, "- delete x"); got != "\x1b[31m- delete x\x1b[0m" {
		t.Errorf("%q", got)
	}
}

func TestDigestOfAPreview(t *testing.T) {
	for _, c := range []struct {
		reason  string
		preview Preview
	}{
		{"secrets were not checked", Preview{Plan: &plan.Plan{SecretsSkipped: true}}},
		{"planning stopped early", Preview{Plan: &plan.Plan{}, Refused: errors.New("guarded")}},
	} {
		if digest, err := c.preview.Digest(); digest != "" || err != nil {
			t.Errorf("%s: got %q, %v; want no digest", c.reason, digest, err)
		}
	}
}
