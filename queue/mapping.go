//go:build (linux || darwin) && !plainfiles

package queue

import (
	"errors"
	"os"
	"sync/atomic"
	"unsafe"

	"golang.org/x/sys/unix"
)

// systemPage is the page size of the system: 4 KiB, or 16 KiB on Apple's processors.
var systemPage = int64(os.Getpagesize())

func (f *osFile) Map(n int64, write bool) ([]byte, error) {
	prot := unix.PROT_READ
	if write {
		prot |= unix.PROT_WRITE
	}
	return unix.Mmap(int(f.Fd()), 0, int(n), prot, unix.MAP_SHARED)
}

func (f *osFile) Unmap(m []byte) error { return unix.Munmap(m) }

// Drop is safe for a shared mapping: the page cache keeps stores to the dropped pages as dirty.
// A reader that comes to these pages later gets them read ahead.
func (f *osFile) Drop(m []byte, off, n int64) error {
	from, to := (off+systemPage-1)&^(systemPage-1), (off+n)&^(systemPage-1)
	if from >= to {
		return nil
	}
	return errors.Join(
		retry(func() error { return unix.Madvise(m[from:to], unix.MADV_DONTNEED) }),
		unix.Madvise(m[from:to], unix.MADV_NORMAL))
}

// store loads the pages of [off, off+n) by a store to each.
func store(m []byte, off, n int64) {
	for ; n > 0; off, n = off+pageSize, n-pageSize {
		// An atomic "or" with 0 cannot overwrite a concurrent store of the appender.
		atomic.OrUint32((*uint32)(unsafe.Pointer(&m[off])), 0)
	}
}

// writeBack writes the pages of the range to the file, and waits for it.
func writeBack(m []byte, off, n int64) error {
	from := off &^ (systemPage - 1)
	return retry(func() error { return unix.Msync(m[from:off+n], unix.MS_SYNC) })
}
