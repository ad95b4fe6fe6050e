//go:build unix

package system

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"
)

// Group is a command with all that it has started, which end together.
type Group struct{ id int }

// StartGroup starts a command as the first of a group. A Ctrl-C on the terminal of this
// process does not reach the group.
func StartGroup(cmd *exec.Cmd) (*Group, error) {
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Setpgid = true
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	return &Group{cmd.Process.Pid}, nil
}

// Terminate asks all of the group to end.
func (g *Group) Terminate() { _ = syscall.Kill(-g.id, syscall.SIGTERM) } // nobody is left if it fails

// Kill ends all of the group at once, paused or not.
func (g *Group) Kill() { _ = KillGroup(g.id) } // nobody is left if it fails

// Pause stops all of the group, or lets it continue.
func (g *Group) Pause(stop bool) error {
	if stop {
		return Pause(-g.id)
	}
	return Resume(-g.id)
}

// KillGroup ends the group of the command with this process id, which another process may
// have started. It is no error if nobody is left.
func KillGroup(pid int) error { return Kill(-pid) }

// Kill ends a process at once, as kill -9 does, and nothing that it has started. It is no
// error if the process has ended.
func Kill(pid int) error {
	if err := syscall.Kill(pid, syscall.SIGKILL); !errors.Is(err, syscall.ESRCH) {
		return err
	}
	return nil
}

// Terminate asks one process to end.
func Terminate(pid int) error { return syscall.Kill(pid, syscall.SIGTERM) }

// Pause stops a process until Resume is called.
func Pause(pid int) error { return syscall.Kill(pid, syscall.SIGSTOP) }

// Resume lets a paused process continue.
func Resume(pid int) error { return syscall.Kill(pid, syscall.SIGCONT) }

// Alive says whether a process runs, which may be a grandchild. On Linux a zombie does not.
func Alive(pid int) bool {
	if syscall.Kill(pid, 0) != nil {
		return false
	}
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, state, ok := bytes.Cut(b, []byte(") "))
	return err != nil || !ok || !bytes.HasPrefix(state, []byte("Z"))
}

// CPU is the processor time of this process so far.
func CPU() time.Duration {
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		return 0
	}
	return time.Duration(r.Utime.Nano() + r.Stime.Nano())
}

// Private lets only the owner of this process connect to a socket that has no name yet, if
// the system heeds that, as Linux does.
func Private(socket uintptr) { _ = syscall.Fchmod(int(socket), 0o600) }

// Refused says whether a connection failed because nobody listens there.
func Refused(err error) bool { return errors.Is(err, syscall.ECONNREFUSED) }

// NoSuchSockets reports whether the system lacks a kind of socket.
func NoSuchSockets(err error) bool { return errors.Is(err, syscall.EAFNOSUPPORT) }

// InUse reports whether listening failed because the address is in use.
func InUse(err error) bool { return errors.Is(err, syscall.EADDRINUSE) }
