package local

import (
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/queue"
)

// hangingFS is that of a disk whose flushes wait while hung is held.
type hangingFS struct {
	queue.FS
	hung *sync.RWMutex
}

func (f hangingFS) OpenDir(path string, create bool) (queue.Dir, error) {
	d, err := f.FS.OpenDir(path, create)
	return hangingDir{d, f.hung}, err
}

type hangingDir struct {
	queue.Dir
	hung *sync.RWMutex
}

func (d hangingDir) Create(name string) (queue.File, error) {
	f, err := d.Dir.Create(name)
	return hangingFile{f, d.hung}, err
}

type hangingFile struct {
	queue.File
	hung *sync.RWMutex
}

func (f hangingFile) Flush(m []byte, off, n int64) error {
	f.hung.RLock()
	defer f.hung.RUnlock()
	return f.File.Flush(m, off, n)
}

func (f hangingFile) Sync() error {
	f.hung.RLock()
	defer f.hung.RUnlock()
	return f.File.Sync()
}

// TestReadyIsCheap: however many ask at once, few records are made.
func TestReadyIsCheap(t *testing.T) {
	w := newWorld(t, "")
	s, _ := w.join("c", "A")
	before, began := w.e.last.Load(), time.Now() //nolint:forbidigo // a record is made each quarter of a second
	var asking sync.WaitGroup
	for range 50 {
		asking.Go(func() {
			for range 200 {
				if err := s.Operator().Ready(t.Context()); err != nil {
					t.Error(err)
				}
			}
		})
	}
	asking.Wait()
	most := 2 + uint64(time.Since(began)/proofGood) //nolint:forbidigo // the same
	if n := w.e.last.Load() - before; n == 0 || n > most {
		t.Errorf("%d records for 10,000 answers, want 1 to %d", n, most)
	}
}

// TestReadyOnAHungDisk: it says no within a second, to all who ask, and yes again once the
// disk continues.
func TestReadyOnAHungDisk(t *testing.T) {
	hung := &sync.RWMutex{}
	d := osDisk()
	d.Journal = hangingFS{queue.OS(), hung}
	w := prepareWorld(t, "durability=disk")
	u, err := url.Parse(w.url)
	if err != nil {
		t.Fatal(err)
	}
	if w.h, err = OpenOn(d, u, w.opts); err != nil {
		t.Fatal(err)
	}
	defer w.h.Close()
	s, _ := w.join("c", "A")
	hung.Lock()
	var asking sync.WaitGroup
	for range 10 {
		asking.Go(func() {
			began := time.Now() //nolint:forbidigo // how long it takes is what is promised
			err := s.Operator().Ready(t.Context())
			if took := time.Since(began); err == nil || !strings.Contains(err.Error(), "hangs") || took < proofWait { //nolint:forbidigo // the same
				t.Errorf("%v after %v", err, took)
			}
		})
	}
	asking.Wait()
	hung.Unlock()
	<-w.h.(*handle).prover.ask().done
	if err := s.Operator().Ready(t.Context()); err != nil {
		t.Error(err)
	}
}
