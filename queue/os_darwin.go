package queue

import (
	"errors"
	"fmt"
	"runtime"

	"golang.org/x/sys/unix"
)

// Identity implements identified.
func (f *osFile) Identity() (uint64, error) {
	var st unix.Stat_t
	err := retry(func() error { return unix.Fstat(int(f.Fd()), &st) })
	runtime.KeepAlive(f)
	if err != nil {
		return 0, fmt.Errorf("fstat: %w", err)
	}
	return identity(st.Ino, uint64(st.Btim.Sec), uint64(st.Btim.Nsec)), nil
}

func (f *osFile) Allocate(n int64) error {
	size, err := f.Size()
	if err != nil || size >= n {
		return err
	}
	space := unix.Fstore_t{Flags: unix.F_ALLOCATEALL, Posmode: unix.F_PEOFPOSMODE, Length: n - size}
	err = retry(func() error { return unix.FcntlFstore(f.Fd(), unix.F_PREALLOCATE, &space) })
	runtime.KeepAlive(f)
	if errors.Is(err, unix.ENOTSUP) {
		return f.writeZeros(n)
	}
	if err != nil {
		return fmt.Errorf("preallocate: %w", err)
	}
	return f.Truncate(n)
}

// Sync uses F_FULLFSYNC: otherwise the data could stay in the cache of the disk.
func (f *osFile) Sync() error { return f.File.Sync() }

// NextData reports no holes.
func (f *osFile) NextData(off int64) (int64, error) { return off, nil }

// Kind asks statfs whether the disk is local.
func (d *osDir) Kind() (string, bool, error) {
	var st unix.Statfs_t
	if err := retry(func() error { return unix.Fstatfs(int(d.self.Fd()), &st) }); err != nil {
		return "", false, fmt.Errorf("statfs: %w", err)
	}
	return unix.ByteSliceToString(st.Fstypename[:]), st.Flags&unix.MNT_LOCAL != 0, nil
}
