package report

import (
	"fmt"
	"io"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// Transfer is an artifact that was pushed to a registry or pulled from one.
type Transfer struct {
	Artifact          string `json:"artifact"` // the local file
	URL               string `json:"url"`
	Digest            string `json:"digest"`
	ManifestDigest    string `json:"manifest_digest"`
	Files             int    `json:"files"`
	Tree              string `json:"tree,omitempty"`               // the archive that pull wrote
	SignatureVerified bool   `json:"signature_verified,omitempty"` // by pull
}

// Print prints a sentence such as "pushed FILE to URL". The digests follow unwrapped, so that they can be copied.
func (t Transfer) Print(out terminal.Screen, verb, preposition string) error {
	if err := out.Success(verb, safetext.Name(t.Artifact)+" "+preposition+" "+safetext.Name(t.URL)); err != nil {
		return err
	}
	text := fmt.Sprintf("digest: %s\nmanifest: %s\nfiles: %d", t.Digest, t.ManifestDigest, t.Files)
	if t.Tree != "" {
		text += ", in " + safetext.Name(t.Tree)
	}
	if t.SignatureVerified {
		text += "\nsignature: verified"
	}
	_, err := fmt.Fprintln(out, text)
	return err
}

// PrintJSON prints the document of push and pull.
func (t Transfer) PrintJSON(w io.Writer) error {
	return jsondoc.Print(w, struct {
		SchemaVersion int  `json:"schema_version"`
		OK            bool `json:"ok"`
		Transfer
	}{jsondoc.SchemaVersion, true, t})
}
