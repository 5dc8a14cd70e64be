package report

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// Formats of Variables (cli.md 22).
const (
	FormatShell  = "shell"
	FormatDotenv = "dotenv"
	FormatGitHub = "github" // for the files named by $GITHUB_OUTPUT and $GITHUB_ENV
)

// Variables renders outputs as variable assignments, quoted so that nothing in a value is interpreted.
// A value that cannot be quoted safely is an error. So is a hidden one: a script must not get a
// placeholder for a secret.
func Variables(format string, recorded []Output) (string, error) {
	var text strings.Builder
	keys := map[string]string{}
	for _, out := range recorded {
		name := variableName(out.Key)
		if other, taken := keys[name]; taken {
			return "", model.Errorf(model.AtlantideError, model.ClassUser, "the outputs '%s' and '%s' are one variable, %s; select with --stack or NAME",
				sourcetree.Shown(other), sourcetree.Shown(out.Key), name)
		}
		keys[name] = out.Key
		if out.Hidden {
			return "", model.Errorf(model.SecretsError, model.ClassUser, "the output '%s' is sensitive; --reveal writes it, --stack or NAME leave it out", sourcetree.Shown(out.Key))
		}
		value, err := out.Bare()
		if err != nil {
			return "", err
		}
		if strings.ContainsRune(value, 0) {
			return "", model.Errorf(model.AtlantideError, model.ClassUser, "the output '%s' holds a NUL, which no variable can", sourcetree.Shown(out.Key))
		}
		line, ok := assignment(format, name, value)
		if !ok {
			return "", model.Errorf(model.AtlantideError, model.ClassUser, "the output '%s' holds quotes or signs that readers of such files take for different things; use --format shell or json",
				sourcetree.Shown(out.Key))
		}
		text.WriteString(line + "\n")
	}
	return text.String(), nil
}

// variableName turns a key into STACK_NAME, replacing everything but ASCII letters and digits with underscores.
func variableName(key string) string {
	name := strings.Map(func(r rune) rune {
		if r == '_' || '0' <= r && r <= '9' || 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' {
			return r
		}
		return '_'
	}, key)
	if name == "" || '0' <= name[0] && name[0] <= '9' {
		name = "_" + name
	}
	return name
}

// assignment renders one variable. It returns false if the format cannot hold the value safely.
func assignment(format, name, value string) (string, bool) {
	switch format {
	case FormatShell:
		return name + "='" + strings.ReplaceAll(value, "'", `'\''`) + "'", true
	case FormatDotenv:
		quoted, ok := dotenvQuoted(value)
		return name + "=" + quoted, ok
	default:
		mark := heredocDelimiter(value)
		return name + "<<" + mark + "\n" + value + "\n" + mark, true
	}
}

// dotenvQuoted uses only quoting that all dotenv parsers agree on. They differ in escapes and expansion.
func dotenvQuoted(value string) (string, bool) {
	switch {
	case !strings.ContainsAny(value, "'\\\r"):
		return "'" + value + "'", true
	case !strings.ContainsAny(value, "\"\\$`\n\r"):
		return `"` + value + `"`, true
	}
	return "", false
}

// heredocDelimiter returns a delimiter that does not occur in value. It is derived from the value's
// hash, so that the value's author cannot choose it.
func heredocDelimiter(value string) string {
	sum := sha256.Sum256([]byte(value))
	mark := "end_" + hex.EncodeToString(sum[:16])
	for strings.Contains(value, mark) {
		mark += "_"
	}
	return mark
}
