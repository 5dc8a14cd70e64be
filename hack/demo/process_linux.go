package main

import "syscall"

// ownGroup puts the child in its own process group, so that Ctrl-C reaches only the demo. The child still dies with the
// demo.
func ownGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGTERM}
}
