package pair

import (
	"os/exec"
	"syscall"
)

// tie has the kernel kill the child when the thread that starts it ends.
func tie(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
