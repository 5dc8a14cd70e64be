package project

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestForeignProjectFile(t *testing.T) {
	const me = 1000
	for _, c := range []struct {
		reason    string
		file, dir os.FileMode
		mentions  string
	}{
		{"one's own", 0o644, 0o755, ""},
		{"shared with a group", 0o664, 0o775, ""},
		{"everybody may change it", 0o666, 0o755, "everybody may write it"},
		{"everybody may put another one there", 0o644, 0o777, "into its folder"},
		{"as in /tmp, where everything beside it is anybody's", 0o644, 0o777 | os.ModeSticky, "into its folder"},
	} {
		t.Run(c.reason, func(t *testing.T) {
			dir := folder(t, map[string]string{FileName: "config = 'x'"})
			at := filepath.Join(dir, FileName)
			must(t, os.Chmod(at, c.file))
			must(t, os.Chmod(dir, c.dir))
			check(t, refuseForeign(at, at, os.Geteuid()), c.mentions)
			sub := filepath.Join(dir, "sub")
			must(t, os.Mkdir(sub, 0o755))
			_, err := Open(sub, "")
			check(t, err, c.mentions)
			_, err = Open(dir, "")
			check(t, err, "") // the user chose this working directory
			if c.mentions != "" && Profiles(sub) != nil {
				t.Error("its profiles are listed")
			}
		})
	}
	t.Run("somebody else's", func(t *testing.T) {
		if os.Geteuid() == 0 {
			dir := folder(t, map[string]string{FileName: "", "sub/x": ""})
			must(t, os.Chown(filepath.Join(dir, FileName), me, -1))
			_, err := Open(filepath.Join(dir, "sub"), "")
			check(t, err, "it belongs to user 1000, and this is user 0")
			must(t, os.Chown(filepath.Join(dir, FileName), 0, -1))
			must(t, os.Chown(dir, me, -1))
			_, err = Open(filepath.Join(dir, "sub"), "")
			check(t, err, "its folder belongs to user 1000")
			check(t, refuseForeign(filepath.Join(dir, FileName), FileName, me), "") // root's file in one's own folder
			return
		}
		at := filepath.Join(folder(t, map[string]string{FileName: ""}), FileName)
		check(t, refuseForeign(at, at, os.Geteuid()+1), "belongs to user")
	})
}

func check(t *testing.T, err error, mentions string) {
	t.Helper()
	switch {
	case mentions == "" && err != nil:
		t.Error(err)
	case mentions != "" && (err == nil || !strings.Contains(err.Error(), mentions)):
		t.Errorf("%v lacks %q", err, mentions)
	}
}
