// Package durable replaces a file in one step: after a crash or a power cut, the name has the old content or all of the new content.
//
// The order is the same for every caller, and works on every system: write a temporary file, flush it, close it, rename it, and flush
// the directory. Windows cannot rename most open files, and cannot flush a directory.
package durable

import (
	"errors"
	"io"
	"io/fs"
)

// Dir is a directory of some file system. Names are those of files directly in the directory.
type Dir interface {
	// Create makes an empty file, and replaces an existing file of that name.
	Create(name string) (File, error)
	Rename(from, to string) error
	Remove(name string) error
	// Sync makes creations, renames and removals durable.
	Sync() error
}

// File is a file that is open for writing.
type File interface {
	io.WriteCloser
	Sync() error
}

// Content writes the content of a file. An error cancels the replacement.
type Content func(io.Writer) error

// Bytes returns the Content that is b.
func Bytes(b []byte) Content {
	return func(w io.Writer) error {
		_, err := w.Write(b)
		return err
	}
}

// Replace gives a name new content, which is durable when Replace returns nil. The file has the name temporary while it is incomplete,
// and a crash can leave that file behind.
func Replace(d Dir, temporary, name string, content Content) error {
	if err := Put(d, temporary, name, content); err != nil {
		return err
	}
	return d.Sync()
}

// Put is Replace without the flush of the directory, so a power cut can still bring the old content back. It is for a
// caller that can make the file again, or that flushes the directory once for many files.
func Put(d Dir, temporary, name string, content Content) error {
	f, err := d.Create(temporary)
	if err != nil {
		return err
	}
	if err = content(f); err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = d.Rename(temporary, name)
	}
	if err != nil {
		return errors.Join(err, removeIfPresent(d, temporary))
	}
	return nil
}

func removeIfPresent(d Dir, name string) error {
	if err := d.Remove(name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
