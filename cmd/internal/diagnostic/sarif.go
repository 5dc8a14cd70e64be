package diagnostic

import (
	"io"
	"net/url"
	"slices"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/version"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

const (
	sarifVersion = "2.1.0"
	sarifSchema  = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"
	homepage     = "https://github.com/atlantide-org/atlantide-operator"
)

// PrintSARIF writes a SARIF 2.1.0 log with one run. It does so even without diagnostics, so that code
// hosts close earlier alerts. A diagnostic without a file, such as a usage error, becomes a
// notification, because code hosts reject results without a location.
func PrintSARIF(w io.Writer, repo Repository, list []model.Diagnostic, succeeded bool) error {
	run := sarifRun{
		Tool:        sarifTool{Driver: sarifDriver{Name: "atlantide", Version: version.String(), InformationURI: homepage, Rules: []sarifRule{}}},
		Invocations: []sarifInvocation{{ExecutionSuccessful: succeeded}},
		ColumnKind:  "unicodeCodePoints",
		Results:     []sarifResult{},
	}
	for _, d := range list {
		if d.File == "" {
			run.notify(d)
			continue
		}
		index := slices.IndexFunc(run.Tool.Driver.Rules, func(r sarifRule) bool { return r.ID == string(d.Code) })
		if index < 0 {
			index = len(run.Tool.Driver.Rules)
			run.Tool.Driver.Rules = append(run.Tool.Driver.Rules, sarifRule{ID: string(d.Code), ShortDescription: sarifText{ruleText(d.Code)}})
		}
		run.Results = append(run.Results, sarifResultOf(repo, d, index))
	}
	return jsondoc.Print(w, sarifLog{Schema: sarifSchema, Version: sarifVersion, Runs: []sarifRun{run}})
}

// notify adds a diagnostic without a location as a tool notification.
func (run *sarifRun) notify(d model.Diagnostic) {
	known := &run.Tool.Driver.Notifications
	index := slices.IndexFunc(*known, func(r sarifRule) bool { return r.ID == string(d.Code) })
	if index < 0 {
		index = len(*known)
		*known = append(*known, sarifRule{ID: string(d.Code), ShortDescription: sarifText{ruleText(d.Code)}})
	}
	notifications := &run.Invocations[0].Notifications
	*notifications = append(*notifications, sarifNotification{
		Descriptor: sarifDescriptor{ID: string(d.Code), Index: index}, Level: string(d.Severity), Message: textOf(d),
	})
}

func textOf(d model.Diagnostic) sarifText {
	if d.Hint == "" {
		return sarifText{d.Message}
	}
	return sarifText{d.Message + "; " + d.Hint}
}

func sarifResultOf(repo Repository, d model.Diagnostic, rule int) sarifResult {
	result := sarifResult{
		RuleID: string(d.Code), RuleIndex: rule, Level: string(d.Severity), Message: textOf(d),
		Locations: []sarifLocation{{PhysicalLocation: physicalLocation(repo, d.Place)}},
	}
	for _, r := range d.Related {
		if r.File == "" {
			continue
		}
		result.RelatedLocations = append(result.RelatedLocations, sarifLocation{
			ID: len(result.RelatedLocations) + 1, PhysicalLocation: physicalLocation(repo, r.Place), Message: &sarifText{r.Message},
		})
	}
	return result
}

// physicalLocation converts a position. On both sides columns count code points and the end is exclusive.
func physicalLocation(repo Repository, p model.Place) sarifPhysical {
	path, inside := repo.path(p.File)
	uri := url.URL{Path: path}
	artifact := sarifArtifact{URIBaseID: "%SRCROOT%"}
	if !inside {
		uri.Scheme, artifact.URIBaseID = "file", ""
	}
	artifact.URI = uri.String()
	if p.Line <= 0 {
		return sarifPhysical{ArtifactLocation: artifact}
	}
	region := &sarifRegion{StartLine: p.Line, StartColumn: p.Col, EndLine: p.EndLine, EndColumn: p.EndCol}
	if p.Source != "" {
		region.Snippet = &sarifText{p.Source}
	}
	return sarifPhysical{ArtifactLocation: artifact, Region: region}
}

type sarifLog struct {
	Schema  string     `json:"$schema"`
	Version string     `json:"version"`
	Runs    []sarifRun `json:"runs"`
}

type sarifRun struct {
	Tool        sarifTool         `json:"tool"`
	Invocations []sarifInvocation `json:"invocations"`
	ColumnKind  string            `json:"columnKind"`
	Results     []sarifResult     `json:"results"`
}

type sarifTool struct {
	Driver sarifDriver `json:"driver"`
}

type sarifDriver struct {
	Name           string      `json:"name"`
	Version        string      `json:"version"`
	InformationURI string      `json:"informationUri"`
	Rules          []sarifRule `json:"rules"`
	Notifications  []sarifRule `json:"notifications,omitempty"` // descriptors, one per code
}

type sarifRule struct {
	ID               string    `json:"id"`
	ShortDescription sarifText `json:"shortDescription"`
}

type sarifInvocation struct {
	ExecutionSuccessful bool                `json:"executionSuccessful"`
	Notifications       []sarifNotification `json:"toolExecutionNotifications,omitempty"`
}

type sarifNotification struct {
	Descriptor sarifDescriptor `json:"descriptor"`
	Level      string          `json:"level"`
	Message    sarifText       `json:"message"`
}

type sarifDescriptor struct {
	ID    string `json:"id"`
	Index int    `json:"index"`
}

type sarifResult struct {
	RuleID           string          `json:"ruleId"`
	RuleIndex        int             `json:"ruleIndex"`
	Level            string          `json:"level"`
	Message          sarifText       `json:"message"`
	Locations        []sarifLocation `json:"locations"`
	RelatedLocations []sarifLocation `json:"relatedLocations,omitempty"`
}

type sarifLocation struct {
	ID               int           `json:"id,omitempty"`
	PhysicalLocation sarifPhysical `json:"physicalLocation"`
	Message          *sarifText    `json:"message,omitempty"`
}

type sarifPhysical struct {
	ArtifactLocation sarifArtifact `json:"artifactLocation"`
	Region           *sarifRegion  `json:"region,omitempty"`
}

type sarifArtifact struct {
	URI       string `json:"uri"`
	URIBaseID string `json:"uriBaseId,omitempty"`
}

type sarifRegion struct {
	StartLine   int        `json:"startLine"`
	StartColumn int        `json:"startColumn,omitempty"`
	EndLine     int        `json:"endLine,omitempty"`
	EndColumn   int        `json:"endColumn,omitempty"`
	Snippet     *sarifText `json:"snippet,omitempty"`
}

type sarifText struct {
	Text string `json:"text"`
}
