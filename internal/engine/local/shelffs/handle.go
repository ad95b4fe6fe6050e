package shelffs

import (
	"errors"
	"io/fs"
	"path"
	"slices"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// handle is an open file; without a file it is a directory. It implements vfs.File.
type handle struct {
	fs   *FS
	file *file
	name string
	off  int64 // of the next Read

	footer atomic.Pointer[footer]
}

// Read implements vfs.File.
func (h *handle) Read(p []byte) (int, error) {
	n, err := h.ReadAt(p, h.off)
	h.off += int64(n)
	if n > 0 {
		err = nil
	}
	return n, err
}

// ReadAt implements vfs.File.
func (h *handle) ReadAt(p []byte, off int64) (n int, err error) {
	for n < len(p) && err == nil {
		var more int
		more, err = h.read(p[n:], off+int64(n))
		n += more
	}
	if n == len(p) {
		err = nil
	}
	return n, err
}

func (h *handle) read(p []byte, off int64) (int, error) {
	x := h.fs
	x.mu.Lock()
	saved := h.file.saved
	if off >= saved {
		defer x.mu.Unlock()
		return h.file.readTail(p, off-saved)
	}
	x.mu.Unlock()
	b, err := h.fetch(off, min(off+int64(len(p)), saved), saved)
	if err == nil && len(b) == 0 {
		if h.reaches(saved) { // the next leader would find the same
			return 0, &fs.PathError{Op: "read", Path: h.name, Err: shelf.ErrHole}
		}
		err = &fs.PathError{Op: "read", Path: h.name, Err: shelf.ErrFellBack}
	}
	if err != nil {
		return 0, x.fail(err)
	}
	return copy(p, b[:min(int64(len(b)), saved-off)]), nil
}

// reaches reports whether the shelf still lists the file with a size.
func (h *handle) reaches(size int64) bool {
	files, _ := h.fs.shelf.Files(h.fs.life) // after an error the caller fails the file system
	return slices.ContainsFunc(files, func(f shelf.File) bool { return f.Name == clean(h.name) && f.Size >= size })
}

// fetch returns saved bytes from off on, for a reader that needs those before end. The store caches the blocks of its
// tables and blob files itself, so those are read exactly. Other files are read in small pieces, so they are read by the page.
func (h *handle) fetch(off, end, saved int64) ([]byte, error) {
	x, id := h.fs, h.file.id
	if b := h.pages().cached(id, off); len(b) > 0 {
		if isNumbered(h.name) && int64(len(b)) <= end-off { // a compaction reads each prefetched page once, in order
			x.ahead.drop(id, off)
		}
		return b, nil
	}
	if f := h.footer.Load(); f != nil && f.off <= off && end <= f.off+int64(len(f.data)) {
		return f.data[off-f.off:], nil
	}
	x.misses.Add(1)
	switch {
	case !isNumbered(h.name):
		return x.pages.load(x.life, id, off, end)
	case isPack(h.name):
		return x.shelf.Read(x.life, id, off, int(end-off))
	case off < saved-footerBytes:
		x.missed(id, off, int(end-off))
		return x.shelf.Read(x.life, id, off, int(end-off))
	}
	from := max(0, saved-footerBytes)
	b, err := x.shelf.Read(x.life, id, from, footerBytes)
	if err != nil {
		return nil, err
	}
	h.footer.Store(&footer{from, b})
	return b[min(int(off-from), len(b)):], nil
}

// pages returns the cache for the file.
func (h *handle) pages() *pages {
	if isNumbered(h.name) {
		return h.fs.ahead
	}
	return h.fs.pages
}

// footer is the end of a table. The store reads three small blocks of it, one after the other, to open the table.
type footer struct {
	off  int64
	data []byte
}

const footerBytes = 2 << 10

// Write implements vfs.File: at the end.
func (h *handle) Write(p []byte) (int, error) {
	x := h.fs
	x.mu.Lock()
	for rest := p; len(rest) > 0; {
		rest = x.extend(h.file, rest)
	}
	much := h.file.unsaved >= 2*chunk
	x.mu.Unlock()
	if much {
		return len(p), x.flush()
	}
	return len(p), nil
}

// WriteAt implements vfs.File.
func (h *handle) WriteAt([]byte, int64) (int, error) { return 0, errors.ErrUnsupported }

// Sync implements vfs.File.
func (h *handle) Sync() error { return h.fs.flush() }

// SyncData implements vfs.File.
func (h *handle) SyncData() error { return h.fs.flush() }

// SyncTo implements vfs.File.
func (h *handle) SyncTo(int64) (bool, error) { return true, h.fs.flush() }

// Close implements vfs.File.
func (h *handle) Close() error { return nil }

// Stat implements vfs.File.
func (h *handle) Stat() (vfs.FileInfo, error) {
	h.fs.mu.Lock()
	defer h.fs.mu.Unlock()
	return info{path.Base(h.name), h.file.size()}, nil
}

// Preallocate implements vfs.File.
func (h *handle) Preallocate(int64, int64) error { return nil }

// Prefetch implements vfs.File: it brings a part of the file into the cache.
func (h *handle) Prefetch(off, length int64) error {
	x := h.fs
	x.mu.Lock()
	end := min(off+length, h.file.saved)
	x.mu.Unlock()
	for off < end {
		n := len(h.pages().cached(h.file.id, off))
		if n == 0 {
			_, err := h.pages().load(x.life, h.file.id, off, end)
			return err
		}
		off += int64(n)
	}
	return nil
}

// Fd implements vfs.File.
func (h *handle) Fd() uintptr { return vfs.InvalidFd }
