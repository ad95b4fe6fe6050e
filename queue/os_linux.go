package queue

import (
	"errors"
	"fmt"
	"runtime"

	"golang.org/x/sys/unix"
)

// Identity implements identified. It includes the time of creation, because inode
// numbers are reused.
func (f *osFile) Identity() (uint64, error) {
	var st unix.Statx_t
	err := retry(func() error {
		return unix.Statx(int(f.Fd()), "", unix.AT_EMPTY_PATH, unix.STATX_INO|unix.STATX_BTIME, &st)
	})
	runtime.KeepAlive(f)
	if err != nil {
		return 0, fmt.Errorf("statx: %w", err)
	}
	return identity(st.Ino, uint64(st.Btime.Sec), uint64(st.Btime.Nsec)), nil
}

func (f *osFile) Allocate(n int64) error {
	err := retry(func() error { return unix.Fallocate(int(f.Fd()), 0, 0, n) })
	runtime.KeepAlive(f)
	if errors.Is(err, unix.EOPNOTSUPP) {
		return f.writeZeros(n)
	}
	if err != nil {
		return fmt.Errorf("fallocate: %w", err)
	}
	return nil
}

func (f *osFile) Sync() error {
	return retry(func() error { return unix.Fdatasync(int(f.Fd())) })
}

func (f *osFile) NextData(off int64) (int64, error) {
	n, err := unix.Seek(int(f.Fd()), off, unix.SEEK_DATA)
	switch {
	case errors.Is(err, unix.ENXIO):
		return f.Size()
	case errors.Is(err, unix.EINVAL), errors.Is(err, unix.EOPNOTSUPP):
		return off, nil // a file system without holes
	}
	return n, err
}

// Kind asks statfs for the type of the file system.
func (d *osDir) Kind() (string, bool, error) {
	var st unix.Statfs_t
	if err := retry(func() error { return unix.Fstatfs(int(d.self.Fd()), &st) }); err != nil {
		return "", false, fmt.Errorf("statfs: %w", err)
	}
	name, bad := incoherent[uint32(st.Type)]
	return name, !bad, nil
}

// incoherent lists the file systems, by their type in statfs, on which a mapping may
// differ from what other hosts see, or locks may not work between hosts.
var incoherent = map[uint32]string{
	0x6969:     "nfs",
	0x517B:     "smb",
	0xFF534D42: "cifs",
	0xFE534D42: "smb2",
	0x65735546: "fuse",
	0x01021997: "9p",
	0x00C36400: "ceph",
	0x5346414F: "afs",
	0x6B414653: "afs",
	0x73757245: "coda",
	0x564C:     "ncp",
	0x0BD00BD0: "lustre",
	0x47504653: "gpfs",
	0x19830326: "fhgfs",
	0x7461636F: "ocfs2",
	0x01161970: "gfs2",
	0x786F4256: "vboxsf",
	0xBACBACBC: "vmhgfs",
}
