package version

import "testing"

func TestChoose(t *testing.T) {
	for _, c := range []struct{ reason, linked, module, want string }{
		{"the linker flag wins", "v2.0.0", "v1.2.3", "2.0.0"},
		{"a tagged commit", "", "v1.2.3", "1.2.3"},
		{"an untagged commit stays identifiable", "", "v0.0.0-20260101000000-0123456789ab+dirty", "0.0.0-20260101000000-0123456789ab+dirty"},
		{"a build without version control", "", "(devel)", development},
		{"no build information", "", "", development},
	} {
		if got := choose(c.linked, c.module); got != c.want {
			t.Errorf("%s: got %q, want %q", c.reason, got, c.want)
		}
	}
}
