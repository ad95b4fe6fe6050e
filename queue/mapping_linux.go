//go:build !plainfiles

package queue

import (
	"errors"
	"runtime"
	"sync/atomic"
	"unsafe"

	"golang.org/x/sys/unix"
)

type mapping struct {
	noPopulate atomic.Bool // the kernel does not support MADV_POPULATE_WRITE
}

// Touch uses madvise if the kernel supports it: Go's scheduler gives the processor to
// another goroutine during a long system call, but not during a page fault. Otherwise it
// stores to each page.
func (f *osFile) Touch(m []byte, off, n int64) error {
	if !f.noPopulate.Load() {
		from := off &^ (systemPage - 1)
		err := retry(func() error { return unix.Madvise(m[from:off+n], unix.MADV_POPULATE_WRITE) })
		if !errors.Is(err, unix.EINVAL) {
			return err
		}
		f.noPopulate.Store(true)
	}
	store(m, off, n)
	return nil
}

// UseSmallPages turns off reading ahead, and evicts the pages that recovery or another program has read.
func (f *osFile) UseSmallPages(m []byte, off int64) error {
	off &^= systemPage - 1
	return errors.Join(unix.Madvise(m[off:], unix.MADV_RANDOM), unix.Fadvise(int(f.Fd()), off, 0, unix.FADV_DONTNEED))
}

// Thawed sets the time of the file. That call waits while the file system is frozen, and
// holds no lock that a page fault or an allocation of memory needs.
func (f *osFile) Thawed() {
	times := [2]unix.Timespec{{Nsec: unix.UTIME_OMIT}, {Nsec: unix.UTIME_NOW}}
	_, _, _ = unix.Syscall6(unix.SYS_UTIMENSAT, f.Fd(), 0, uintptr(unsafe.Pointer(&times)), 0, 0, 0) // its error does not matter
	runtime.KeepAlive(f)
}

// Flush writes only the pages of the range, while fdatasync would also write pages
// touched ahead of it. Both end in the same flush of the device, and on ext4 they took
// the same time (1.1 KiB per flush, in a written and touched file: p50 185 and 198 us,
// p99 0.35 and 0.87 ms).
func (f *osFile) Flush(m []byte, off, n int64) error { return writeBack(m, off, n) }
