package report

import (
	"fmt"
	"io"
	"strings"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// PrintNodes prints the recorded nodes as a table.
func PrintNodes(s terminal.Screen, list []engine.RecordedNode) error {
	if len(list) == 0 {
		_, err := fmt.Fprintln(s, s.Styled(terminal.Faint, "the state is empty"))
		return err
	}
	rows := make([][]string, len(list))
	for i, n := range list {
		rows[i] = []string{n.ID, n.Type, shownStatus(n.Status, n.Drifted)}
	}
	return s.Table([]string{"NODE", "TYPE", "STATUS"}, rows, func(i int, line string) string {
		if !list[i].Drifted {
			return line
		}
		return strings.TrimSuffix(line, driftedStatus) + s.Styled(terminal.Notice, driftedStatus)
	})
}

// driftedStatus is shown as the status of a row whose hash was cleared.
const driftedStatus = "DRIFTED"

func shownStatus(status string, drifted bool) string {
	if drifted {
		return driftedStatus
	}
	return status
}

// PrintNodesJSON is PrintNodes as JSON.
func PrintNodesJSON(w io.Writer, list []engine.RecordedNode, stateLabel string) error {
	document := stateListDocument{SchemaVersion: jsondoc.SchemaVersion, OK: true, State: stateLabel, Nodes: []listedNode{}}
	for _, n := range list {
		document.Nodes = append(document.Nodes, listedNode{n.ID, n.Type, n.Provider, n.Status, n.Drifted, append([]string{}, n.Dependencies...)})
	}
	return jsondoc.Print(w, document)
}

// stateListDocument is what state list prints as JSON (cli.md 8).
type stateListDocument struct {
	SchemaVersion int          `json:"schema_version"`
	OK            bool         `json:"ok"`
	State         string       `json:"state"`
	Nodes         []listedNode `json:"nodes"`
}

type listedNode struct {
	NodeID    string   `json:"node_id"`
	Type      string   `json:"type"`
	Provider  string   `json:"provider"`
	Status    string   `json:"status"`
	Drifted   bool     `json:"drifted"`
	DependsOn []string `json:"depends_on"`
}

// PrintLocks prints locks as a table.
func PrintLocks(s terminal.Screen, holds []state.Hold) error {
	rows := make([][]string, len(holds))
	for i, h := range holds {
		node := h.Node
		if node == "" {
			node = "(whole state)"
		}
		rows[i] = []string{node, h.Holder, remaining(h)}
	}
	return s.Table([]string{"NODE", "OWNER", "REMAINING"}, rows, nil)
}

// remaining says how long a lock lasts unless it is renewed.
func remaining(h state.Hold) string {
	switch {
	case h.Expired():
		return "expired"
	case !h.Expires:
		return "does not end by itself"
	}
	return fmt.Sprintf("%ds", int64(h.Remaining.Seconds()))
}

// PrintChecks prints the results of health checks as a table.
func PrintChecks(s terminal.Screen, checks []state.Check) error {
	rows := make([][]string, len(checks))
	for i, c := range checks {
		rows[i] = []string{shownCheck(c.Status), c.Name, strings.Join(strings.Fields(c.Detail), " ")}
	}
	return s.Table([]string{"", "CHECK", "DETAIL"}, rows, func(i int, line string) string {
		word := rows[i][0]
		return s.Styled(checkStyle(checks[i].Status), word) + line[len(word):]
	})
}

func shownCheck(status string) string {
	if status == state.CheckSkip {
		return "--"
	}
	return status
}

func checkStyle(status string) terminal.Style {
	switch status {
	case state.CheckOK:
		return terminal.Good
	case state.CheckWarn:
		return terminal.Notice
	case state.CheckFail:
		return terminal.Bad
	}
	return terminal.Faint
}
