package socket

import (
	"os"

	"golang.org/x/sys/unix"
)

func newBellFile() *os.File {
	fd, err := unix.Eventfd(0, unix.EFD_NONBLOCK|unix.EFD_CLOEXEC)
	if err != nil {
		return nil
	}
	return os.NewFile(uintptr(fd), "bell")
}
