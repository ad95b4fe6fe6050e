package memdisk

import (
	"time"

	"github.com/pawl-go/pawl/queue/disk"
)

// DelayFlushes lets each flush of the journal take some time, in the engine that is opened next.
func (d *Disk) DelayFlushes(by time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.flushDelay = by
}

// journalFS returns the file system for the journal of a new engine. mu is held.
func (d *Disk) journalFS() disk.FS {
	if d.flushDelay == 0 {
		return d.journal
	}
	return slowFS{d.journal, d.flushDelay}
}

type slowFS struct {
	disk.FS
	delay time.Duration
}

func (s slowFS) OpenDir(path string, create bool) (disk.Dir, error) {
	dir, err := s.FS.OpenDir(path, create)
	return slowDir{dir, s.delay}, err
}

type slowDir struct {
	disk.Dir
	delay time.Duration
}

func (s slowDir) Create(name string) (disk.File, error) {
	f, err := s.Dir.Create(name)
	return slowFile{f, s.delay}, err
}

func (s slowDir) Open(name string, write bool) (disk.File, error) {
	f, err := s.Dir.Open(name, write)
	return slowFile{f, s.delay}, err
}

type slowFile struct {
	disk.File
	delay time.Duration
}

func (s slowFile) Sync() error {
	time.Sleep(s.delay)
	return s.File.Sync()
}

func (s slowFile) Flush(m []byte, off, n int64) error {
	time.Sleep(s.delay)
	return s.File.Flush(m, off, n)
}
