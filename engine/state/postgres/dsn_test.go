package postgres

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func TestCheckForeign(t *testing.T) {
	t.Setenv("PGSERVICEFILE", filepath.Join(t.TempDir(), "none"))
	for _, c := range []struct{ dsn, says, reason string }{
		{"postgres://me:pw@db.test:6543/app?sslmode=verify-full&application_name=x&pool_max_conns=3", "", "nothing of it opens a file"},
		{"postgresql://a,b/app?ssl=true&target_session_attrs=primary", "", "several hosts"},
		{"host=db.test user=me password='a b' dbname=app sslmode=require search_path=x options='-c geqo=off'", "", "the other form"},
		{"host=/run/postgresql password=sslrootcert=/dev/zero", "", "a value that looks like one"},
		{"postgres://me:hunter2@h/app?sslrootcert=/dev/zero", "'sslrootcert'", "it is read to its end"},
		{"postgres://me:hunter2@h/app?%73%73lrootcert=/dev/zero", "'sslrootcert'", "the key in another spelling"},
		{"postgres://me:hunter2@h/app?sslmode=disable&sslrootcert=/dev/zero&sslrootcert=", "'sslrootcert'", "given twice"},
		{"postgres://me:hunter2@h/app?SSLRootCert=/dev/zero", "'sslrootcert'", "no driver's business, but nobody's need either"},
		{"host=h password=hunter2 passfile=pipe", "'passfile'", "a pipe is waited for"},
		{"host=h password=hunter2 passfile\t=\n'pipe'", "'passfile'", "quoted, with room"},
		{`host='a\' b' password=hunter2 sslkey=/k`, "'sslkey'", "after a quote that is escaped"},
		{"\v host=h sslcert=/k", "'sslcert'", "room before it"},
		{"service=x", "'service'", "its file may name others"},
		{"servicefile=/dev/zero", "'servicefile'", "the driver takes what libpq does not"},
		{"krbsrvname=x", "'krbsrvname'", "not needed"},
		{"POSTGRES://me:hunter2@h/app?sslrootcert=/dev/zero", "dsn", "no URL for the driver"},
		{"host=h password=a hunter2=b", "cannot be read", "a piece of a password is no parameter's name"},
		{"postgres://me:hunter2@%zz", "cannot be read", "and not repeated"},
		{"postgres://h/app?connection%20string%20key%20%22host%22=1", "what a project file may not set", "a key that looks like the message"},
	} {
		err := checkUntrustedDSN(c.dsn, "atlantide.toml", "THE_VARIABLE")
		switch {
		case c.says == "" && err != nil:
			t.Errorf("%q: %v: %s", c.dsn, err, c.reason)
		case c.says == "":
		case !model.IsKind(err, model.StateError) || model.ClassOf(err) != model.ClassUser || !strings.Contains(err.Error(), c.says) || !strings.Contains(err.Error(), "THE_VARIABLE"):
			t.Errorf("%q: %v; want a user's StateError that says %s: %s", c.dsn, err, c.says, c.reason)
		case strings.Contains(err.Error(), "hunter2") || strings.Contains(err.Error(), "/dev/zero"):
			t.Errorf("%q: the error repeats it: %v", c.dsn, err)
		}
	}
}
