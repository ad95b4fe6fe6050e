package storefs

import (
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// OwnersFS is the file system of the operating system, with files and directories that are
// their owner's alone. The store would leave that to the umask.
type OwnersFS struct{ vfs.FS }

// MkdirAll implements vfs.FS.
func (f OwnersFS) MkdirAll(dir string, _ os.FileMode) error { return f.FS.MkdirAll(dir, 0o700) }

// Create implements vfs.FS.
func (f OwnersFS) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.Create(name, c)
	return own(name, file, err)
}

// Lock implements vfs.FS.
func (f OwnersFS) Lock(name string) (io.Closer, error) {
	lock, err := f.FS.Lock(name)
	if errors.Is(err, syscall.EAGAIN) {
		return nil, fmt.Errorf("another process has locked %s: stop it, or share the directory with pawl serve", name)
	}
	return own(name, lock, err)
}

// own closes a file that was opened to others than its owner.
func own[F io.Closer](name string, f F, err error) (F, error) {
	if err != nil {
		return f, err
	}
	if err := os.Chmod(name, 0o600); err != nil {
		var none F
		return none, errors.Join(err, f.Close())
	}
	return f, nil
}
