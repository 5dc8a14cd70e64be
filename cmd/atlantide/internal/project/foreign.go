package project

import (
	"io/fs"
	"os"
	"path/filepath"

	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// worldWritable is the permission bit that lets every user write.
const worldWritable fs.FileMode = 0o002

// refuseForeign refuses a project file above the working directory if anyone but the user or root owns
// it or can write it. The file selects the config, state and secrets, so one planted in /tmp would
// control every command run below /tmp. A file in the working directory itself is the user's choice.
func refuseForeign(at, shown string, euid int) error {
	for _, path := range []string{at, filepath.Dir(at)} {
		info, err := os.Lstat(path)
		if err != nil {
			return cannotRead("the project file", shown, err)
		}
		what := "it"
		if info.IsDir() {
			what = "its folder"
		}
		owner, known := ownerOf(info)
		switch {
		case !known:
		case owner != euid && owner != 0:
			return userErrorf("the project file %s is not used from below its folder: %s belongs to user %d, and this is user %d; work in the folder of that file, or put a file %s into this one",
				sourcetree.Shown(shown), what, owner, euid, FileName)
		case info.Mode()&fs.ModeSymlink == 0 && info.Mode().Perm()&worldWritable != 0:
			return userErrorf("the project file %s is not used from below its folder: everybody may write %s; take that from them, as chmod o-w does, work in the folder of that file, or put a file %s into this one",
				sourcetree.Shown(shown), map[bool]string{true: "into its folder", false: "it"}[info.IsDir()], FileName)
		}
	}
	return nil
}
