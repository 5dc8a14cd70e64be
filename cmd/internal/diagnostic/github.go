package diagnostic

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// PrintGitHub writes each diagnostic as a GitHub Actions workflow command, which annotates the source
// line. Related locations follow as notices.
func PrintGitHub(w io.Writer, repo Repository, list []model.Diagnostic) error {
	var lines strings.Builder
	for _, d := range list {
		command := "error"
		if d.Severity == model.SeverityWarning {
			command = "warning"
		}
		text := d.Message
		if d.Hint != "" {
			text += "; " + d.Hint
		}
		lines.WriteString(workflowCommand(command, repo, d.Place, string(d.Code), text))
		for _, r := range d.Related {
			lines.WriteString(workflowCommand("notice", repo, r.Place, string(d.Code), r.Message))
		}
	}
	_, err := io.WriteString(w, lines.String())
	return err
}

var (
	escapedData     = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	escapedProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// workflowCommand formats one command. Newlines are escaped, so that text cannot inject another command.
func workflowCommand(name string, repo Repository, p model.Place, title, text string) string {
	var properties []string
	add := func(key, value string) {
		if value != "" && value != "0" {
			properties = append(properties, key+"="+escapedProperty.Replace(safetext.Lines(value)))
		}
	}
	if p.File != "" {
		file, _ := repo.path(p.File)
		add("file", file)
		add("line", strconv.Itoa(p.Line))
		add("endLine", strconv.Itoa(p.EndLine))
		add("col", strconv.Itoa(p.Col))
		add("endColumn", strconv.Itoa(p.EndCol))
	}
	add("title", title)
	return fmt.Sprintf("::%s %s::%s\n", name, strings.Join(properties, ","), escapedData.Replace(safetext.Lines(text)))
}
