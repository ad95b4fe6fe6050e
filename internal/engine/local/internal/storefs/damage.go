package storefs

import (
	"errors"
	"io"
	"io/fs"
	"path"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// Pebble 2.1.7 reports damage only in tables. For a damaged block of a blob file it returns an error without telling its listener,
// and it panics if the file is missing or its footer is damaged. So the guard
// checks each read of a blob file before Pebble sees the bytes, and returns an error that Pebble does not take for corruption.

// Damage is the error of a read that has met a damaged, short or missing file of the store.
type Damage struct {
	Path  string
	Cause string // is text, so that the error matches neither fs.ErrNotExist nor Pebble's corruption
	Size  uint64 // is the right size of a blob file that an opening has found missing or short; else 0
}

func (d *Damage) Error() string {
	return "file " + d.Path + " of the saved state is damaged: " + d.Cause
}

// Unreadable marks the error for ledger.IsUnreadable.
func (*Damage) Unreadable() {}

// DamageIn returns the damage that has caused an error of the store, or nil.
func DamageIn(err error) *Damage {
	if info := pebble.ExtractDataCorruptionInfo(err); info != nil {
		return &Damage{Path: info.Path, Cause: info.Details.Error()}
	}
	d, _ := errors.AsType[*Damage](err)
	return d
}

// The extensions of the files that hold the data of the store.
const (
	TableExt = ".sst"
	BlobExt  = ".blob"
)

// found tells OnDamage, and returns the damage.
func (g *Guard) found(path, cause string) error {
	d := &Damage{Path: path, Cause: cause}
	if g.OnDamage != nil {
		g.OnDamage(d)
	}
	return d
}

// checkedFS returns a checkedFile for each table and blob file that is opened for reading.
type checkedFS struct {
	vfs.FS
	g *Guard
}

// Open implements vfs.FS.
func (c checkedFS) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	f, err := c.FS.Open(name, opts...)
	ext := path.Ext(name)
	switch {
	case ext != TableExt && ext != BlobExt:
		return f, err
	case errors.Is(err, fs.ErrNotExist):
		return nil, c.g.found(name, "it is missing")
	case err != nil:
		return nil, err
	}
	checked := &checkedFile{File: f, g: c.g, name: name}
	if ext == BlobExt {
		if err := checked.noteSize(); err != nil {
			return nil, errors.Join(err, f.Close())
		}
	}
	return checked, nil
}

// checkedFile is a table or a blob file that Pebble reads.
type checkedFile struct {
	vfs.File
	g        *Guard
	name     string
	blobSize int64 // 0 for a table, whose checksums Pebble checks
}

// The footer of a blob file begins with the checksum of its other bytes.
const blobFooter, checksumSize = 38, 4

func (f *checkedFile) noteSize() error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if f.blobSize = info.Size(); f.blobSize < blobFooter {
		return f.g.found(f.name, "it is too short")
	}
	return nil
}

// ReadAt implements vfs.File. Each read of a blob file is for one block or for the footer.
func (f *checkedFile) ReadAt(p []byte, off int64) (int, error) {
	n, err := f.source().ReadAt(p, off)
	switch {
	case n < len(p) && errors.Is(err, io.EOF):
		return 0, f.g.found(f.name, "it is too short")
	case errors.Is(err, syscall.EIO), errors.Is(err, shelf.ErrHole):
		return 0, f.g.found(f.name, err.Error())
	case err == nil && f.blobSize > 0 && !isIntact(p, off+int64(n) == f.blobSize):
		return 0, f.g.found(f.name, "a checksum is wrong")
	}
	return n, err
}

// isIntact checks the checksum of a block or of the footer.
func isIntact(p []byte, isFooter bool) bool {
	if isFooter { // as a block, whose checksum is at the end
		p = append(p[checksumSize:len(p):len(p)], p[:checksumSize]...)
	}
	return len(p) >= block.TrailerLen && block.ValidateChecksum(block.ChecksumTypeCRC32c, p, block.Handle{Length: uint64(len(p) - block.TrailerLen)}) == nil
}
