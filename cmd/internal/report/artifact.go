package report

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// ArtifactFile is an artifact with the name, size and checksum of its file.
type ArtifactFile struct {
	name     string // as it was given
	checksum string // hex SHA-256 of the file
	bytes    int
	*ir.Artifact

	Tree string // the archive of its files, if one was verified
}

// NewArtifactFile describes the file of the given name, whose content data encodes a.
func NewArtifactFile(name string, data []byte, a *ir.Artifact) *ArtifactFile {
	sum := sha256.Sum256(data)
	return &ArtifactFile{name: name, checksum: hex.EncodeToString(sum[:]), bytes: len(data), Artifact: a}
}

// shortHashLength is the number of hex digits of a hash in text output.
const shortHashLength = 12

// Summary describes the artifact in one line (cli.md 15).
func (f *ArtifactFile) Summary() string {
	text := fmt.Sprintf("%s — %d nodes, hash %s…, pins %s", safetext.Name(f.name), len(f.Document.Nodes), f.Hash[:shortHashLength], pinsText(f.Pins, 0))
	if len(f.ComponentPins) > 0 {
		text += ", components " + pinsText(f.ComponentPins, shortHashLength)
	}
	return text
}

// Verified says in one line what verify checked.
func (f *ArtifactFile) Verified() string {
	text := safetext.Name(f.name) + ": hash and provider pins verified"
	if f.Tree != "" {
		text += ", and the files in " + safetext.Name(f.Tree)
	}
	return text
}

// pinsText formats pins as a dict, each truncated to cut characters unless cut is 0.
func pinsText(pins map[string]string, cut int) string {
	shown := make(map[string]any, len(pins))
	for name, pin := range pins {
		if cut > 0 && len(pin) > cut {
			pin = pin[:cut] + "…"
		}
		shown[name] = pin
	}
	return model.Repr(shown)
}

// artifactDocument is what build and verify print as JSON.
type artifactDocument struct {
	SchemaVersion int                  `json:"schema_version"`
	OK            bool                 `json:"ok"`
	Artifact      string               `json:"artifact"`
	Config        string               `json:"config,omitempty"` // build only
	Tree          string               `json:"tree,omitempty"`   // verify only
	Nodes         int                  `json:"nodes"`
	IRHash        string               `json:"ir_hash"`
	SHA256        string               `json:"sha256"`
	Bytes         int                  `json:"bytes"`
	ProviderPins  map[string]string    `json:"provider_pins"`
	ComponentPins map[string]string    `json:"component_pins"`
	Envs          environments         `json:"envs"`
	Diagnostics   []jsondoc.Diagnostic `json:"diagnostics,omitempty"`
}

// PrintJSON prints the document of build, or of verify, which has no config and no warnings.
func (f *ArtifactFile) PrintJSON(w io.Writer, config string, warnings []model.Diagnostic) error {
	return jsondoc.Print(w, artifactDocument{
		SchemaVersion: jsondoc.SchemaVersion, OK: true, Artifact: f.name, Tree: f.Tree,
		Nodes: len(f.Document.Nodes), IRHash: f.Hash, SHA256: f.checksum, Bytes: f.bytes,
		ProviderPins: nonNil(f.Pins), ComponentPins: nonNil(f.ComponentPins),
		Envs: newEnvironments(f.EnvsDeclared, f.EnvsSelected), Config: config, Diagnostics: jsondoc.Diagnostics(warnings),
	})
}

// nonNil returns a copy that encodes as {} rather than null when empty.
func nonNil(pins map[string]string) map[string]string {
	out := map[string]string{}
	maps.Copy(out, pins)
	return out
}
