package queue

import (
	"fmt"
	"path/filepath"
	"runtime"
	"syscall"

	"golang.org/x/sys/windows"
)

// noRoom lists the errors of a full disk; ENOSPC is that of a simulated one.
var noRoom = []error{windows.ERROR_DISK_FULL, windows.ERROR_HANDLE_DISK_FULL, windows.ERROR_DISK_QUOTA_EXCEEDED, syscall.ENOSPC}

// Identity implements identified.
func (f *osFile) Identity() (uint64, error) {
	var info windows.ByHandleFileInformation
	err := windows.GetFileInformationByHandle(windows.Handle(f.Fd()), &info)
	runtime.KeepAlive(f)
	if err != nil {
		return 0, fmt.Errorf("get file information: %w", err)
	}
	return identity(uint64(info.FileIndexHigh)<<32|uint64(info.FileIndexLow), uint64(info.CreationTime.Nanoseconds())), nil
}

// Allocate sets the length of the file, for which NTFS then reserves the space.
func (f *osFile) Allocate(n int64) error {
	size, err := f.Size()
	if err != nil || size >= n {
		return err
	}
	return f.Truncate(n)
}

// NextData reports no holes.
func (f *osFile) NextData(off int64) (int64, error) { return off, nil }

// Kind distinguishes local disks from network drives.
func (d *osDir) Kind() (string, bool, error) {
	volume, err := windows.UTF16PtrFromString(filepath.VolumeName(d.path) + `\`)
	if err != nil {
		return "", false, err
	}
	return "network drive", windows.GetDriveType(volume) != windows.DRIVE_REMOTE, nil
}
