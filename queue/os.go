package queue

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/pawl-go/pawl/internal/sys/durable"
)

// OS returns the file system of the operating system. On Linux and macOS the files of a
// queue are mapped; on other systems, and with the build tag plainfiles, they are read and
// written.
func OS() FS { return osFS{} }

type osFS struct{}

func (osFS) OpenDir(path string, create bool) (Dir, error) {
	if create {
		if err := makeDir(filepath.Clean(path)); err != nil {
			return nil, err
		}
	}
	root, err := os.OpenRoot(path)
	if err != nil {
		return nil, err
	}
	d, err := root.Open(".")
	if err != nil {
		_ = root.Close()
		return nil, err
	}
	if path, err = filepath.Abs(path); err != nil { // absolute, so that a later change of the working directory does not matter
		return nil, errors.Join(err, d.Close(), root.Close())
	}
	return &osDir{root: root, self: d, path: path}, nil
}

// Only the owner can access the files of a queue.
const (
	dirMode  = 0o700
	fileMode = 0o600
)

// makeDir is a durable os.MkdirAll: without the name of its directory, a queue would be lost.
func makeDir(path string) error {
	err := os.Mkdir(path, dirMode)
	switch {
	case errors.Is(err, fs.ErrExist):
		return nil // if it is not a directory, opening it fails
	case errors.Is(err, fs.ErrNotExist) && filepath.Dir(path) != path:
		if err := makeDir(filepath.Dir(path)); err != nil {
			return err
		}
		return makeDir(path)
	case err != nil:
		return err
	}
	return durable.OS(filepath.Dir(path), fileMode).Sync()
}

// osDir holds the directory open, so that it keeps working if the directory is renamed.
type osDir struct {
	root *os.Root
	self *os.File // for Sync
	path string   // absolute
}

type described interface{ Stat() (fs.FileInfo, error) }

// Found implements finder.
func (d *osDir) Found(name string, f File) (bool, error) {
	var open described = d.self
	if f != nil {
		open = f.(described)
	}
	mine, err := open.Stat()
	if err != nil {
		return false, err
	}
	there, err := os.Stat(filepath.Join(d.path, name))
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return false, nil
	}
	return err == nil && os.SameFile(mine, there), err
}

func (d *osDir) List() ([]string, error) {
	f, err := d.root.Open(".")
	if err != nil {
		return nil, err
	}
	names, err := f.Readdirnames(-1)
	return names, errors.Join(err, f.Close())
}

func (d *osDir) Create(name string) (File, error) {
	f, err := d.root.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, fileMode)
	if err != nil {
		return nil, err
	}
	return &osFile{File: f}, nil
}

func (d *osDir) Open(name string, write bool) (File, error) {
	flag := os.O_RDONLY
	if write {
		flag = os.O_RDWR
	}
	f, err := d.root.OpenFile(name, flag, 0)
	if err != nil {
		return nil, err
	}
	return &osFile{File: f}, nil
}

func (d *osDir) Rename(from, to string) error { return d.root.Rename(from, to) }
func (d *osDir) Remove(name string) error     { return d.root.Remove(name) }
func (d *osDir) Sync() error                  { return durable.SyncDir(d.self) }
func (d *osDir) Close() error                 { return errors.Join(d.self.Close(), d.root.Close()) }

// osFile is a file of the operating system, with the system's mapping, allocation and flushes.
type osFile struct {
	*os.File
	mapping
}

func (f *osFile) Size() (int64, error) {
	st, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return st.Size(), nil
}

// writeZeros allocates space on systems that have no call for it.
func (f *osFile) writeZeros(n int64) error {
	size, err := f.Size()
	if err != nil {
		return err
	}
	for off := size; off < n; off += int64(len(zeros)) {
		if _, err := f.WriteAt(zeros[:min(int64(len(zeros)), n-off)], off); err != nil {
			return err
		}
	}
	return nil
}
