package fairmutex

import (
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// The operations on a futex that is private to the process.
const (
	futexWaitPrivate = 128
	futexWakePrivate = 129
)

// sleep blocks the thread while n is asleep, for at most d. The system call is raw, so the
// thread keeps its processor. The caller checks again after any result.
func (n *napper) sleep(d time.Duration) {
	ts := unix.NsecToTimespec(int64(d))
	_, _, _ = unix.RawSyscall6(unix.SYS_FUTEX, uintptr(unsafe.Pointer(&n.asleep)), futexWaitPrivate, 1, uintptr(unsafe.Pointer(&ts)), 0, 0)
}

// interrupt wakes the thread in sleep.
func (n *napper) interrupt() {
	_, _, _ = unix.RawSyscall(unix.SYS_FUTEX, uintptr(unsafe.Pointer(&n.asleep)), futexWakePrivate, 1)
}
