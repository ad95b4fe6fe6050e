//go:build unix

package system

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// Detach ends the standard streams that this process has inherited. Its errors then go to a new
// file with that name, or nowhere if there can be none.
func Detach(logFile string) error {
	null, err := os.OpenFile(os.DevNull, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer null.Close()
	log := null
	if f, err := os.OpenFile(logFile, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600); err == nil {
		defer f.Close()
		log = f
	}
	// A descriptor that is only closed would be used for the next file.
	return errors.Join(unix.Dup2(int(log.Fd()), unix.Stderr), unix.Dup2(int(null.Fd()), unix.Stdin), unix.Dup2(int(null.Fd()), unix.Stdout))
}
