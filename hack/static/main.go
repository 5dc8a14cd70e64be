// Command static fails if a program is dynamically linked, because it could not start in an image without a loader.
//
// It must never know which programs exist.
package main

import (
	"debug/elf"
	"errors"
	"fmt"
	"os"
)

func main() {
	failed := false
	for _, path := range os.Args[1:] {
		if err := check(path); err != nil {
			fmt.Fprintf(os.Stderr, "%s: %v\n", path, err)
			failed = true
		}
	}
	if failed {
		os.Exit(1)
	}
}

// check fails if path is an ELF file that needs a loader. Other formats are ignored.
func check(path string) error {
	f, err := elf.Open(path)
	if _, other := errors.AsType[*elf.FormatError](err); other {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	for _, p := range f.Progs {
		if p.Type == elf.PT_INTERP {
			return errors.New("it asks for a loader, so that it is not static: build it with CGO_ENABLED=0")
		}
	}
	return nil
}
