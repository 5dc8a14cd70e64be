// Package firstgc postpones the first garbage collection of the process that imports it until
// the heap has 96 MiB. Most commands end before that, and would otherwise spend a third of their
// CPU time on collections of a heap that only grows. After it the collector works as usual, so
// that a large run needs no more memory. A GOGC in the environment wins.
//
// It is a package, not a call in main, because libraries allocate enough for several collections
// while they are initialised. It runs before them as long as it imports the standard library only.
package firstgc

import (
	"os"
	"runtime"
	"runtime/debug"
)

// percent sets the size of the heap at the first collection, which is 4 MiB at 100.
const percent = 2400

func init() { //nolint:gochecknoinits // it has to run before the init of other packages
	if os.Getenv("GOGC") == "" {
		postpone()
	}
}

func postpone() {
	usual := debug.SetGCPercent(percent)
	// The next collection finds this object unreachable.
	runtime.AddCleanup(new(*byte), func(usual int) { debug.SetGCPercent(usual) }, usual)
}
