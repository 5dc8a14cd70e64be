package project

import (
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func TestRefusedSettings(t *testing.T) {
	for _, c := range []struct{ reason, text, message, hint, source string }{
		{"a mistyped table would leave the default database", "[stat]\nbackend = 'postgres'", "[stat] in atlantide.toml is no setting", "did you mean 'state'?", "[stat]"},
		{"a mistyped key", "config = 'x'\nparalelism = 3", "paralelism in atlantide.toml is no setting", "did you mean 'parallelism'?", "paralelism = 3"},
		{"a mistyped key of a table", "[state]\nbackend = 'local'\nlock_tll = 3", "[state] lock_tll in atlantide.toml is no setting", "did you mean 'lock_ttl'?", "lock_tll = 3"},
		{"below two headers", "[secrets.env]\nalow = []", "[secrets.env] alow in atlantide.toml is no setting", "did you mean 'allow'?", "alow = []"},
		{"in an inline table", "lang = {steps = 1}", "[lang] steps in atlantide.toml is no setting", "there are: fuel", "lang = {steps = 1}"},
		{"with a dot", "lang.steps = 1", "[lang] steps in atlantide.toml is no setting", "there are: fuel", "lang.steps = 1"},
		{"a header above took it along", "[state]\nbackend = 'local'\nconfig = 'infra.py'", "[state] config in atlantide.toml is no setting", "write 'config' above the first [table]", "config = 'infra.py'"},
		{"its header is missing", "fuel = 5", "fuel in atlantide.toml is no setting", "'fuel' stands in [lang]", "fuel = 5"},
		{"in a profile, also one that is not used", "[profile.prod]\nfuel = 5", "[profile.prod] fuel in atlantide.toml is no setting", "'fuel' stands in [profile.prod.lang]", "fuel = 5"},
		{"taken along in a profile", "[profile.prod.lang]\nconfig = 'x'", "[profile.prod.lang] config in atlantide.toml is no setting", "'config' stands in [profile.prod]", "config = 'x'"},
		{"a profile in a profile", "[profile.a.profile.b]", "[profile.a.profile] in atlantide.toml is no setting", "", "[profile.a.profile.b]"},
		{"specified, and read by nothing yet", "[state]\nbucket = 'b'", "[state] bucket in atlantide.toml is not served yet", "take it out", "bucket = 'b'"},
		{"a table that is not served yet", "[components.net]\ngit = 'g'", "[components] in atlantide.toml is not served yet", "take it out", "[components.net]"},
		{"the default region is a top-level key", "[aws]\nregion = 'r'", "[aws] region in atlantide.toml is no setting", "write 'aws_region' above the first [table]", "region = 'r'"},
		{"a typo in an alias would select another account", "[aws.aliases.a]\nprofil = 'p'", "[aws.aliases.a] profil in atlantide.toml is no setting", "did you mean 'profile'?", "profil = 'p'"},
		{"an alias is a table", "[aws.aliases]\na = 'p'", "[aws.aliases] a in atlantide.toml must be a table, not a string", "", "a = 'p'"},
		{"an ignored account id would lift the restriction", "[aws]\nallowed_account_ids = [1]", "each item of [aws] allowed_account_ids in atlantide.toml must be a string, not an integer", "", "allowed_account_ids = [1]"},
		{"a list for a text", "config = ['x']", "config in atlantide.toml must be a string, not an array", "", "config = ['x']"},
		{"a text for a number", "[state]\nlock_ttl = 'long'", "[state] lock_ttl in atlantide.toml must be an integer or a float, not a string", "", "lock_ttl = 'long'"},
		{"a float for an integer", "[lang]\nfuel = 5.0", "[lang] fuel in atlantide.toml must be an integer, not a float", "", "fuel = 5.0"},
		{"a value for a table", "secrets = 3", "secrets in atlantide.toml must be a table, not an integer", "", "secrets = 3"},
		{"tables in a list", "[[inputs]]\na = 1", "inputs in atlantide.toml must be a table, not an array", "", "[[inputs]]"},
		{"a value for a profile", "[profile]\nprod = 1", "[profile] prod in atlantide.toml must be a table, not an integer", "", "prod = 1"},
		{"a value for all profiles", "profile = 'prod'", "profile in atlantide.toml must be a table, not a string", "", "profile = 'prod'"},
		{"in a text of Windows", "\ufeffconfig = 'x'\r\nfule = 1\r\n", "fule in atlantide.toml is no setting", "", "fule = 1"},
		{"a name that would not stay on its line", "\"a\\u001b[2J\\n\" = 1", `a\x1b[2J\x0a in atlantide.toml is no setting`, "", `"a\u001b[2J\n" = 1`},
	} {
		t.Run(c.reason, func(t *testing.T) {
			_, err := Open(folder(t, map[string]string{FileName: c.text}), "")
			got := model.Diagnostics(err)
			if len(got) != 1 {
				t.Fatalf("%v", err)
			}
			d := got[0]
			if d.Message != c.message || c.hint != "" && d.Hint != c.hint || d.Source != c.source || d.File != FileName || d.Line == 0 || d.Col == 0 {
				t.Errorf("%+v", d)
			}
			if model.ClassOf(err) != model.ClassUser {
				t.Errorf("class %s", model.ClassOf(err))
			}
		})
	}
}
