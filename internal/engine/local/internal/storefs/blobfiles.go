package storefs

import (
	"bytes"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Pebble 2.1.7 panics in a goroutine of its own if the last write, the sync or the closing of a blob file fails: blob.FileWriter.Close then
// aborts a file that is already closed. So the guard hides those errors from Pebble, and fails the engine instead. No manifest can name the
// incomplete file afterwards, and the next opening takes its values from the journal. Pebble sees all earlier errors, and writes another file.

const (
	blobBuffer = 4096                               // the size of Pebble's buffer for a blob file
	blobMagic  = "\xf0\x9f\xaa\xb3\xf0\x9f\xa6\x80" // the end of each blob file
)

// endsBlobFile reports whether a write can be the last of its file. That write empties the buffer, and each earlier write at least fills it.
func endsBlobFile(p []byte) bool {
	return len(p) < blobBuffer || len(p) == blobBuffer && bytes.HasSuffix(p, []byte(blobMagic))
}

// blobFS returns a blobFile for each new blob file.
type blobFS struct {
	vfs.FS
	g *Guard
}

// Create implements vfs.FS.
func (b blobFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := b.FS.Create(name, category)
	if err != nil || !strings.HasSuffix(name, BlobExt) {
		return f, err
	}
	return &blobFile{File: f, g: b.g}, nil
}

// blobFile is a blob file that Pebble writes.
type blobFile struct {
	vfs.File
	g        *Guard
	isEnding bool // the last write has begun
}

// hide returns err until the last write begins. From then on an error fails the engine, and hide returns nil.
func (f *blobFile) hide(err error) error {
	if err == nil || !f.isEnding {
		return err
	}
	if !f.g.poisoned.Swap(true) {
		f.g.logger.Fatalf("write a blob file: %v", err)
	}
	return nil
}

// Write implements vfs.File.
func (f *blobFile) Write(p []byte) (int, error) {
	f.isEnding = f.isEnding || endsBlobFile(p)
	if n, err := f.File.Write(p); f.hide(err) != nil {
		return n, err
	}
	return len(p), nil
}

// Sync implements vfs.File.
func (f *blobFile) Sync() error { return f.hide(f.File.Sync()) }

// SyncData implements vfs.File.
func (f *blobFile) SyncData() error { return f.hide(f.File.SyncData()) }

// SyncTo implements vfs.File.
func (f *blobFile) SyncTo(length int64) (fullSync bool, _ error) {
	fullSync, err := f.File.SyncTo(length)
	return fullSync, f.hide(err)
}

// Close implements vfs.File.
func (f *blobFile) Close() error { return f.hide(f.File.Close()) }
