package storefs

import "github.com/cockroachdb/pebble/v2/vfs"

// Unflushed is a file system on which every flush does nothing, for temporary data. The engine writes only files that it has created.
type Unflushed struct{ vfs.FS }

// Create implements vfs.FS.
func (u Unflushed) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return unflushed(u.FS.Create(name, c))
}

// OpenDir implements vfs.FS.
func (u Unflushed) OpenDir(name string) (vfs.File, error) { return unflushed(u.FS.OpenDir(name)) }

func unflushed(f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return unflushedFile{f}, nil
}

type unflushedFile struct{ vfs.File }

func (unflushedFile) Sync() error                { return nil }
func (unflushedFile) SyncData() error            { return nil }
func (unflushedFile) SyncTo(int64) (bool, error) { return true, nil }
