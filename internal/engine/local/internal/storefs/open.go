package storefs

import (
	"errors"
	"io/fs"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Open opens the store with options that have the guard's FS. It returns an error if a write fails.
//
// Pebble's Open writes a new manifest, and repeats a failed write of it for ever. So during Open the guard hides
// such an error from Pebble, lets no further write reach the disk, and returns the error at the end.
func (g *Guard) Open(o *pebble.Options) (*pebble.DB, error) {
	g.logger = o.Logger
	if err := g.markFormatIfNew(o); err != nil {
		return nil, err
	}
	g.opening.Store(true)
	db, err := pebble.Open(g.Dir, o)
	g.opening.Store(false)
	cause := g.hidden.Load()
	if cause == nil {
		return db, err
	}
	if err == nil {
		_ = db.Close() // its error would be a consequence
	}
	return nil, *cause
}

// markFormatIfNew gives a new store the marker of its final format. Pebble would begin with its oldest format, and flush the directory for each of eleven
// upgrades. The flush of the first manifest also makes the marker durable.
func (g *Guard) markFormatIfNew(o *pebble.Options) error {
	if _, err := o.FS.List(g.Dir); !errors.Is(err, fs.ErrNotExist) {
		return nil // Pebble reports any error
	}
	if err := o.FS.MkdirAll(g.Dir, 0o700); err != nil {
		return err
	}
	marker, err := o.FS.Create(o.FS.PathJoin(g.Dir, "marker.format-version.000001."+o.FormatMajorVersion.String()), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	return marker.Close()
}

// hide returns err, or nil during Open.
func (g *Guard) hide(err error) error {
	if err == nil || !g.opening.Load() {
		return err
	}
	g.hidden.CompareAndSwap(nil, &err)
	g.Poison()
	return nil
}

// manifestFS passes the errors of the manifest, its marker and their directory through Guard.hide.
type manifestFS struct {
	vfs.FS
	g *Guard
}

// Create implements vfs.FS.
func (m manifestFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := m.FS.Create(name, category)
	switch {
	case !strings.Contains(m.PathBase(name), "MANIFEST-"): // the marker's name ends with the manifest's
		return f, err
	case err == nil:
		return manifestFile{f, m.g}, nil
	case m.g.hide(err) == nil:
		return vfs.NewMem().Create("discarded", category)
	}
	return nil, err
}

// OpenDir implements vfs.FS.
func (m manifestFS) OpenDir(name string) (vfs.File, error) {
	dir, err := m.FS.OpenDir(name)
	if err != nil {
		return nil, err
	}
	return manifestFile{dir, m.g}, nil
}

// manifestFile is a file of a manifestFS.
type manifestFile struct {
	vfs.File
	g *Guard
}

// Write implements vfs.File.
func (f manifestFile) Write(p []byte) (int, error) {
	if n, err := f.File.Write(p); f.g.hide(err) != nil {
		return n, err
	}
	return len(p), nil
}

// Sync implements vfs.File.
func (f manifestFile) Sync() error { return f.g.hide(f.File.Sync()) }

// Close implements vfs.File.
func (f manifestFile) Close() error { return f.g.hide(f.File.Close()) }
