package queue

import "os"

// WithoutFlushes returns the same file system, on which every flush does nothing. Its files survive the death of a process, but no power cut.
// The embedded engine uses it for temporary data.
func (osFS) WithoutFlushes() FS { return unflushedFS{} }

type unflushedFS struct{}

func (unflushedFS) OpenDir(path string, create bool) (Dir, error) {
	if create {
		if err := os.MkdirAll(path, dirMode); err != nil {
			return nil, err
		}
	}
	d, err := osFS{}.OpenDir(path, false)
	if err != nil {
		return nil, err
	}
	return unflushedDir{d.(*osDir)}, nil
}

// unflushedDir and unflushedFile embed the concrete types, so they keep the optional abilities of the system's files.
type (
	unflushedDir  struct{ *osDir }
	unflushedFile struct{ *osFile }
)

func (d unflushedDir) Create(name string) (File, error) { return unflushed(d.osDir.Create(name)) }
func (d unflushedDir) Sync() error                      { return nil }

func (d unflushedDir) Open(name string, write bool) (File, error) {
	return unflushed(d.osDir.Open(name, write))
}

func unflushed(f File, err error) (File, error) {
	if err != nil {
		return nil, err
	}
	return unflushedFile{f.(*osFile)}, nil
}

func (unflushedFile) Sync() error                      { return nil }
func (unflushedFile) Flush([]byte, int64, int64) error { return nil }
