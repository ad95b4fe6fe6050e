package durable

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"github.com/pawl-go/pawl/queue/disk"
)

// OS returns the directory of the operating system at a path. Its new files get the permissions perm.
func OS(path string, perm fs.FileMode) Dir { return osDir{path, perm} }

type osDir struct {
	path string
	perm fs.FileMode
}

func (d osDir) Create(name string) (File, error) {
	return os.OpenFile(d.pathOf(name), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, d.perm)
}

func (d osDir) Rename(from, to string) error { return os.Rename(d.pathOf(from), d.pathOf(to)) }
func (d osDir) Remove(name string) error     { return os.Remove(d.pathOf(name)) }
func (d osDir) pathOf(name string) string    { return filepath.Join(d.path, name) }

func (d osDir) Sync() error {
	f, err := os.Open(d.pathOf("."))
	if err != nil {
		return err
	}
	return errors.Join(SyncDir(f), f.Close())
}

// SyncDir makes the names in an open directory durable. On Windows it does nothing, since directories cannot be flushed there. NTFS keeps the
// order in which names change, and the next flush of a file makes the earlier changes durable.
func SyncDir(dir *os.File) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	return dir.Sync()
}

// OfQueue returns a directory of the file system that queues and services use.
func OfQueue(d disk.Dir) Dir { return queueDir{d} }

type queueDir struct{ disk.Dir }

func (d queueDir) Create(name string) (File, error) {
	if err := removeIfPresent(d, name); err != nil {
		return nil, err
	}
	f, err := d.Dir.Create(name)
	if err != nil {
		return nil, err
	}
	return struct {
		io.Writer
		disk.File
	}{io.NewOffsetWriter(f, 0), f}, nil
}
