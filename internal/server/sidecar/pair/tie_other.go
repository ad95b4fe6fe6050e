//go:build !linux

package pair

import "os/exec"

// tie does nothing: the watcher ends the child, or the job object that it is in on Windows.
func tie(*exec.Cmd) {}
