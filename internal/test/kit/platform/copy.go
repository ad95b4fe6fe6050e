package platform

import (
	"io/fs"
	"os"
	"slices"
)

// CopyData is os.CopyFS for the directory of an open engine. It leaves out the empty lock file of the store, which on Windows only its holder can open.
func CopyData(to, from string) error { return os.CopyFS(to, withoutLock{os.DirFS(from)}) }

type withoutLock struct{ fs.FS }

// ReadDir implements fs.ReadDirFS.
func (f withoutLock) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(f.FS, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return e.Name() == "LOCK" }), err
}
