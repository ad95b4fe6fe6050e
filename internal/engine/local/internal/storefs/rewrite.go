package storefs

import (
	"bytes"
	"errors"
	"io"
	"io/fs"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Pebble 2.1.7 panics in a goroutine of its own if any read fails while it rewrites a blob file. It does accept an error from the creation
// of the new file. So at that moment the guard reads and checks the whole old file, and the rewrite then reads from memory.

// rewriteCategory marks the creation of the file that a rewrite writes.
const rewriteCategory vfs.DiskWriteCategory = "pebble-blob-file-rewrite"

// rewrite is the one rewrite that is under way.
type rewrite struct {
	path    string
	check   func(vfs.File) error
	content *bytes.Reader // nil before the new file is created
}

// BeginRewrite names the blob file that Pebble is about to rewrite. Check verifies the checksums of its content.
func (g *Guard) BeginRewrite(path string, check func(vfs.File) error) {
	g.rewrite.Store(&rewrite{path: path, check: check})
}

// EndRewrite frees the content of that file.
func (g *Guard) EndRewrite() { g.rewrite.Store(nil) }

// Create implements vfs.FS.
func (c checkedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if r := c.g.rewrite.Load(); r != nil && category == rewriteCategory {
		content, err := c.readWhole(r.path)
		if err != nil {
			return nil, err
		}
		if err := r.check(vfs.NewMemFile(content)); err != nil {
			return nil, c.g.found(r.path, err.Error())
		}
		c.g.rewrite.Store(&rewrite{path: r.path, content: bytes.NewReader(content)})
	}
	return c.g.track(c.FS.Create(name, category))
}

func (c checkedFS) readWhole(path string) (_ []byte, err error) {
	f, err := c.FS.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, c.g.found(path, "it is missing")
	} else if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	content := make([]byte, info.Size())
	_, err = (&checkedFile{File: f, g: c.g, name: path}).ReadAt(content, 0)
	return content, err
}

// source returns the content of the file if that is being rewritten, and else the file.
func (f *checkedFile) source() io.ReaderAt {
	if r := f.g.rewrite.Load(); r != nil && r.content != nil && r.path == f.name {
		return r.content
	}
	return f.File
}
