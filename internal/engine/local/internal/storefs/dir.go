package storefs

import (
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/sys/durable"
)

// Dir returns a directory of the engine's file system, for package durable.
func Dir(files vfs.FS, path string) durable.Dir { return dir{files, path} }

type dir struct {
	files vfs.FS
	path  string
}

func (d dir) Create(name string) (durable.File, error) {
	return d.files.Create(d.pathOf(name), vfs.WriteCategoryUnspecified)
}

func (d dir) Rename(from, to string) error { return d.files.Rename(d.pathOf(from), d.pathOf(to)) }
func (d dir) Remove(name string) error     { return d.files.Remove(d.pathOf(name)) }
func (d dir) pathOf(name string) string    { return d.files.PathJoin(d.path, name) }

func (d dir) Sync() error {
	f, err := d.files.OpenDir(d.path)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
