package storefs

import "github.com/cockroachdb/pebble/v2/vfs"

// trackedFile is a file that Pebble has created.
type trackedFile struct {
	vfs.File
	g *Guard
}

func (g *Guard) track(f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	tracked := &trackedFile{f, g}
	g.writing.Store(tracked, nil)
	return tracked, nil
}

// Close implements vfs.File.
func (f *trackedFile) Close() error {
	if _, isOpen := f.g.writing.LoadAndDelete(f); !isOpen {
		return nil
	}
	return f.File.Close()
}

// CloseLeftovers closes the files that a closed store has left open. Pebble does not close a file whose last flush has failed, and
// on Windows no process could then remove that file or move its directory.
func (g *Guard) CloseLeftovers() {
	for f := range g.writing.Range {
		_ = f.(*trackedFile).Close() // the store has reported the failed flush
	}
}
