package main

import (
	"io/fs"
	"math"
	"path"
	"strconv"
	"strings"
)

// bound is the memory limit of the process.
type bound struct {
	bytes int64 // 0 = not known
	from  string
}

// Where a limit comes from.
const (
	fromRuntime = "GOMEMLIMIT"
	fromCgroup  = "cgroup"
	fromMachine = "machine"
)

// memoryBound returns the Go runtime's limit if one is set, else the cgroup's, else the machine's
// memory. root is the root file system.
func memoryBound(root fs.FS, runtimeLimit int64) bound {
	if runtimeLimit != math.MaxInt64 {
		return bound{runtimeLimit, fromRuntime}
	}
	machine := machineMemory(root)
	if limit := cgroupLimit(root); limit > 0 && (machine == 0 || limit < machine) {
		return bound{limit, fromCgroup}
	}
	return bound{machine, fromMachine}
}

// total returns the budget for work on Stacks: given, or else a share of the limit. The rest is for
// the informer caches, other shared data and garbage.
func (b bound) total(given int64) int64 {
	switch {
	case given > 0:
		return given
	case b.bytes == 0:
		return minMemoryTotal
	}
	return b.bytes / 10 * 7
}

// soft returns the soft limit that makes the Go runtime collect in time. It is 0 if the runtime
// already has one, or no cgroup would kill the process.
func (b bound) soft() int64 {
	if b.from != fromCgroup {
		return 0
	}
	return b.bytes / 100 * 85
}

// cgroupLimit returns the lowest memory limit of the process's cgroup (v1 or v2) and its ancestors, or
// 0 without one.
func cgroupLimit(root fs.FS) int64 {
	least := int64(0)
	consider := func(mount, group, file string) {
		for {
			if n := readInt(root, path.Join(mount, group, file)); n > 0 && (least == 0 || n < least) {
				least = n
			}
			if group == "/" || group == "." || group == "" {
				return
			}
			group = path.Dir(group)
		}
	}
	text, err := fs.ReadFile(root, "proc/self/cgroup")
	if err != nil {
		return 0
	}
	for line := range strings.Lines(string(text)) {
		part := strings.SplitN(strings.TrimSpace(line), ":", 3)
		switch {
		case len(part) != 3:
		case part[0] == "0" && part[1] == "":
			consider("sys/fs/cgroup", part[2], "memory.max")
		case strings.Contains(","+part[1]+",", ",memory,"):
			consider("sys/fs/cgroup/memory", part[2], "memory.limit_in_bytes")
		}
	}
	return least
}

// readInt reads an integer from a file. It returns 0 for anything else, such as "max".
func readInt(root fs.FS, name string) int64 {
	text, err := fs.ReadFile(root, name)
	if err != nil {
		return 0
	}
	n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
	if err != nil {
		return 0
	}
	return n
}

// machineMemory returns the machine's total memory, or 0 if unknown.
func machineMemory(root fs.FS) int64 {
	text, err := fs.ReadFile(root, "proc/meminfo")
	if err != nil {
		return 0
	}
	for line := range strings.Lines(string(text)) {
		fields := strings.Fields(line)
		if len(fields) == 3 && fields[0] == "MemTotal:" {
			if kibibytes, err := strconv.ParseInt(fields[1], 10, 64); err == nil {
				return kibibytes << 10
			}
		}
	}
	return 0
}
