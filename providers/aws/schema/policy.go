package schema

import (
	_ "embed"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// The sources are apart so that a config compiles only the one that it calls.
var (
	//go:embed statement.py
	statementSource string
	//go:embed document.py
	documentSource string
)

// helpers build policy statements and documents (providers.md 3.1, 3.2).
func helpers() []model.Helper {
	const statementFile, documentFile = "atlantide/providers/aws/statement.py", "atlantide/providers/aws/document.py"
	grant := []string{"on", "principal?", "sid?", "condition?"}
	return []model.Helper{
		{
			Name: "allow", Rest: "actions", Params: grant, File: statementFile, Source: statementSource,
			Doc: "A policy statement that allows actions.",
		},
		{
			Name: "deny", Rest: "actions", Params: grant, File: statementFile, Source: statementSource,
			Doc: "A policy statement that denies actions.",
		},
		{
			Name: "assume_role", Rest: "services", File: documentFile, Source: documentSource,
			Doc: "The trust policy, as JSON, that lets AWS services assume a role.",
		},
		{
			Name: "policy_document", Params: []string{"statements"}, Module: "policy", File: documentFile, Source: documentSource,
			Doc: "A policy document of statements.",
		},
		{
			Name: "policy_json", Params: []string{"statements"}, Module: "policy", File: documentFile, Source: documentSource,
			Doc: "A policy document of statements as JSON.",
		},
	}
}
