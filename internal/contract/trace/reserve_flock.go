//go:build linux || darwin

package trace

import (
	"errors"
	"os"
	"syscall"
)

// reserve marks a file as in use until it is closed. It reports false if another Writer has done so.
func reserve(f *os.File) bool {
	return !errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}
