package system

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

// Group is a command with all that it has started, which end together, and with the process
// that started the command.
type Group struct {
	id   int
	kill func() // closes the job object, which ends all that are in it
}

// killedCode is the exit code of a killed process, as with os.Process.Kill.
const killedCode = 1

// StartGroup starts a command as the first of a group. A Ctrl-C on the terminal of this
// process does not reach the group.
func StartGroup(cmd *exec.Cmd) (*Group, error) {
	job, err := newJob()
	if err != nil {
		return nil, err
	}
	g := &Group{kill: sync.OnceFunc(func() {
		_ = windows.TerminateJobObject(job, killedCode) // the close ends them too, but with the exit code 0
		_ = windows.CloseHandle(job)
	})}
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.CreationFlags |= windows.CREATE_NEW_PROCESS_GROUP
	if err := cmd.Start(); err != nil {
		g.kill()
		return nil, err
	}
	g.id = cmd.Process.Pid
	var joined error
	err = cmd.Process.WithHandle(func(h uintptr) { joined = windows.AssignProcessToJobObject(job, windows.Handle(h)) })
	if err = errors.Join(err, joined); err != nil {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		g.kill()
		return nil, fmt.Errorf("put the process into a job: %w", err)
	}
	return g, nil
}

// newJob makes a job object that ends its processes when its handle is closed, if only by
// the end of this process.
func newJob() (windows.Handle, error) {
	job, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return 0, fmt.Errorf("make a job: %w", err)
	}
	var limits windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION
	limits.BasicLimitInformation.LimitFlags = windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
	_, err = windows.SetInformationJobObject(job, windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(&limits)), uint32(unsafe.Sizeof(limits)))
	if err != nil {
		return 0, errors.Join(fmt.Errorf("limit a job: %w", err), windows.CloseHandle(job))
	}
	return job, nil
}

// Terminate asks all of the group to end, with the Ctrl-Break of the terminal that it
// shares with this process.
func (g *Group) Terminate() { _ = Terminate(g.id) } // nobody is left if it fails

// Kill ends all of the group at once, paused or not.
func (g *Group) Kill() { g.kill() }

// Pause stops the command, or lets it continue. Its children are not affected.
func (g *Group) Pause(stop bool) error {
	if stop {
		return Pause(g.id)
	}
	return Resume(g.id)
}

// KillGroup has nothing to do: a group ends with the process that has started it.
func KillGroup(int) error { return nil }

// Kill ends a process at once, and nothing that it has started. It is no error if the
// process has ended.
func Kill(pid int) error {
	err := with(pid, windows.PROCESS_TERMINATE, func(h windows.Handle) error { return windows.TerminateProcess(h, killedCode) })
	if !Alive(pid) {
		return nil
	}
	return err
}

// Terminate asks one process to end, if StartGroup has started it.
func Terminate(pid int) error {
	return windows.GenerateConsoleCtrlEvent(windows.CTRL_BREAK_EVENT, uint32(pid))
}

var (
	ntdll   = windows.NewLazySystemDLL("ntdll.dll")
	suspend = ntdll.NewProc("NtSuspendProcess")
	resume  = ntdll.NewProc("NtResumeProcess")
)

// Pause stops a process until Resume is called.
func Pause(pid int) error { return change(pid, suspend) }

// Resume lets a paused process continue.
func Resume(pid int) error { return change(pid, resume) }

func change(pid int, call *windows.LazyProc) error {
	return with(pid, windows.PROCESS_SUSPEND_RESUME, func(h windows.Handle) error {
		if status, _, _ := call.Call(uintptr(h)); status != 0 {
			return windows.NTStatus(status)
		}
		return nil
	})
}

// Alive says whether a process runs, which may be a grandchild.
func Alive(pid int) bool {
	return with(pid, windows.SYNCHRONIZE, func(h windows.Handle) error {
		if event, err := windows.WaitForSingleObject(h, 0); event != uint32(windows.WAIT_TIMEOUT) {
			return errors.Join(os.ErrProcessDone, err)
		}
		return nil
	}) == nil
}

// with opens a process for a call.
func with(pid int, access uint32, call func(windows.Handle) error) error {
	h, err := windows.OpenProcess(access, false, uint32(pid))
	if err != nil {
		return fmt.Errorf("open process %d: %w", pid, err)
	}
	return errors.Join(call(h), windows.CloseHandle(h))
}

// CPU is the processor time of this process so far.
func CPU() time.Duration {
	var created, exited, kernel, user windows.Filetime
	if err := windows.GetProcessTimes(windows.CurrentProcess(), &created, &exited, &kernel, &user); err != nil {
		return 0
	}
	return duration(kernel) + duration(user)
}

// duration is the length of a time that Windows counts in units of 100 ns.
func duration(t windows.Filetime) time.Duration {
	return time.Duration(int64(t.HighDateTime)<<32|int64(t.LowDateTime)) * 100
}

// Private does nothing: the directory of a socket controls the access to it.
func Private(uintptr) {}

// Refused says whether a connection failed because nobody listens there.
func Refused(err error) bool { return errors.Is(err, windows.WSAECONNREFUSED) }

// NoSuchSockets reports whether the system lacks a kind of socket, as Wine and Windows Server 2016 lack Unix sockets.
func NoSuchSockets(err error) bool { return errors.Is(err, windows.WSAEAFNOSUPPORT) }

// InUse reports whether listening failed because the address is in use.
func InUse(err error) bool { return errors.Is(err, windows.WSAEADDRINUSE) }
