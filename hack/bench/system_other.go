//go:build !linux

package main

import "os"

// datasync flushes f to disk.
func datasync(f *os.File) error { return f.Sync() }

// peakMemory is not known here.
func peakMemory() int64 { return 0 }
