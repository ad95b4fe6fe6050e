package shelffs

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

func failed(op, name string, err error) error { return &fs.PathError{Op: op, Path: name, Err: err} }

// clean returns a name as the shelf has it, on every operating system.
func clean(name string) string { return path.Clean(filepath.ToSlash(name)) }

// find returns the file of a name. mu is held.
func (x *FS) find(op, name string) (*file, error) {
	if f := x.names[clean(name)]; f != nil {
		return f, nil
	}
	return nil, failed(op, name, fs.ErrNotExist)
}

// Create implements vfs.FS.
func (x *FS) Create(name string, _ vfs.DiskWriteCategory) (vfs.File, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.ids++
	f := &file{id: fmt.Sprintf("%x.%x", x.tenure, x.ids), isPack: isPack(name)}
	x.give(clean(name), f)
	return &handle{fs: x, file: f, name: name}, nil
}

// give makes a name that of a file. mu is held.
func (x *FS) give(name string, f *file) {
	old := x.names[name]
	x.names[name] = f
	x.change(shelf.Change{Name: name, ID: f.id})
	x.drop(old)
}

// drop removes a file that has no name any more. mu is held.
func (x *FS) drop(f *file) {
	if f != nil {
		x.change(shelf.Change{ID: f.id})
	}
}

// Link implements vfs.FS. Its callers copy the file instead.
func (x *FS) Link(oldname, _ string) error { return failed("link", oldname, errors.ErrUnsupported) }

// Open implements vfs.FS.
func (x *FS) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	f, err := x.find("open", name)
	if err != nil {
		return nil, err
	}
	h := &handle{fs: x, file: f, name: name}
	for _, o := range opts {
		o.Apply(h)
	}
	return h, nil
}

// OpenReadWrite implements vfs.FS.
func (x *FS) OpenReadWrite(name string, c vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	if f, err := x.Open(name, opts...); err == nil {
		return f, nil
	}
	return x.Create(name, c)
}

// OpenDir implements vfs.FS.
func (x *FS) OpenDir(name string) (vfs.File, error) { return &handle{fs: x, name: name}, nil }

// Remove implements vfs.FS.
func (x *FS) Remove(name string) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	f, err := x.find("remove", name)
	if err != nil {
		return err
	}
	delete(x.names, clean(name))
	if !x.trash.accept(clean(name), f) {
		x.change(shelf.Change{Name: clean(name)})
		x.drop(f)
	}
	x.watchTrash()
	return nil
}

// RemoveAll implements vfs.FS.
func (x *FS) RemoveAll(name string) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	name = clean(name)
	for n, f := range x.names {
		if n == name || strings.HasPrefix(n, name+"/") {
			delete(x.names, n)
			x.change(shelf.Change{Name: n})
			x.drop(f)
		}
	}
	return nil
}

// Rename implements vfs.FS.
func (x *FS) Rename(oldname, newname string) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	f, err := x.find("rename", oldname)
	if err != nil {
		return err
	}
	if oldname, newname = clean(oldname), clean(newname); oldname != newname {
		delete(x.names, oldname)
		x.give(newname, f)
		x.change(shelf.Change{Name: oldname})
	}
	return nil
}

// ReuseForWrite implements vfs.FS.
func (x *FS) ReuseForWrite(oldname, newname string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if err := x.Remove(oldname); err != nil {
		return nil, err
	}
	return x.Create(newname, c)
}

// MkdirAll implements vfs.FS: a directory is there when a file is in it.
func (x *FS) MkdirAll(string, os.FileMode) error { return nil }

// Lock implements vfs.FS: the tenure is the lock.
func (x *FS) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }

// List implements vfs.FS.
func (x *FS) List(dir string) (list []string, err error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	seen := map[string]bool{}
	for name := range x.names {
		if rest, ok := strings.CutPrefix(name, clean(dir)+"/"); ok {
			first, _, _ := strings.Cut(rest, "/")
			if !seen[first] {
				seen[first] = true
				list = append(list, first)
			}
		}
	}
	return list, nil
}

// Stat implements vfs.FS.
func (x *FS) Stat(name string) (vfs.FileInfo, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	f, err := x.find("stat", name)
	if err != nil {
		return nil, err
	}
	return info{path.Base(name), f.size()}, nil
}

// PathBase implements vfs.FS.
func (x *FS) PathBase(p string) string { return path.Base(p) }

// PathJoin implements vfs.FS.
func (x *FS) PathJoin(elem ...string) string { return path.Join(elem...) }

// PathDir implements vfs.FS.
func (x *FS) PathDir(p string) string { return path.Dir(p) }

// GetDiskUsage implements vfs.FS. A write to a full shelf waits.
func (x *FS) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: math.MaxInt64, TotalBytes: math.MaxInt64}, nil
}

// Unwrap implements vfs.FS.
func (x *FS) Unwrap() vfs.FS { return nil }

// info describes a file.
type info struct {
	name string
	size int64
}

func (i info) Name() string           { return i.name }
func (i info) Size() int64            { return i.size }
func (i info) Mode() fs.FileMode      { return 0o600 }
func (i info) ModTime() time.Time     { return time.Time{} }
func (i info) IsDir() bool            { return false }
func (i info) Sys() any               { return nil }
func (i info) DeviceID() vfs.DeviceID { return vfs.DeviceID{} }
