package main

import (
	"os"
	"strconv"
	"strings"
	"syscall"
)

// datasync flushes f to disk the way Postgres does (wal_sync_method).
func datasync(f *os.File) error { return syscall.Fdatasync(int(f.Fd())) }

// peakMemory returns the peak resident memory of the process in bytes, or 0 if it is unknown.
func peakMemory() int64 {
	text, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(text), "VmHWM:")
	fields := strings.Fields(rest)
	if len(fields) == 0 {
		return 0
	}
	kilobytes, err := strconv.ParseInt(fields[0], 10, 64)
	if err != nil {
		return 0
	}
	return kilobytes << 10
}
