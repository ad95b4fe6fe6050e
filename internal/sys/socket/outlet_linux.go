package socket

import (
	"errors"
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// NewOutlet returns an Outlet for an inherited socket, which stays the caller's. It returns nil where there is none.
//
// Go's poller watches each connection of package net for room to write. So whenever the other process reads, the
// kernel wakes a thread of this one for nothing. An outlet is unknown to the poller.
func NewOutlet(f *os.File) Outlet {
	raw, err := f.SyscallConn()
	if err != nil {
		return nil // closed already
	}
	return outlet{raw}
}

type outlet struct{ raw syscall.RawConn }

// Try implements Outlet. As in Quick, the system call is not announced to the runtime.
func (o outlet) Try(b []byte) (n int, err error) {
	var errno syscall.Errno
	err = o.raw.Control(func(fd uintptr) {
		var sent uintptr
		sent, _, errno = unix.RawSyscall6(unix.SYS_SENDTO, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))),
			uintptr(min(len(b), largestTry)), unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL, 0, 0)
		if errno == 0 {
			n = int(sent)
		}
	})
	if errno != 0 && errno != unix.EAGAIN && errno != unix.EINTR {
		return 0, errno
	}
	return n, err
}

// largestTry bounds the time for which Try keeps its processor from the garbage collector.
const largestTry = 64 << 10

// Write implements io.Writer.
func (o outlet) Write(b []byte) (written int, err error) {
	for written < len(b) && err == nil {
		var n int
		if n, err = o.Try(b[written:]); n == 0 && err == nil {
			err = o.awaitRoom()
		}
		written += n
	}
	return written, err
}

func (o outlet) awaitRoom() (err error) {
	closed := o.raw.Control(func(fd uintptr) {
		if _, err = unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLOUT}}, -1); errors.Is(err, unix.EINTR) {
			err = nil
		}
	})
	return errors.Join(closed, err)
}
