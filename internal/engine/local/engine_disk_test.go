package local

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/sparing"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
	"github.com/pawl-go/pawl/queue"
)

// faults are what a disk can do.
type faults struct {
	queue.FS
	full  atomic.Bool // no space for a new cycle
	flush atomic.Bool // flushes fail
	store atomic.Pointer[func(errorfs.Op) error]
}

func (f *faults) OpenDir(path string, create bool) (queue.Dir, error) {
	d, err := f.FS.OpenDir(path, create)
	return faultyDir{d, f}, err
}

type faultyDir struct {
	queue.Dir
	f *faults
}

func (d faultyDir) Create(name string) (queue.File, error) {
	x, err := d.Dir.Create(name)
	return faultyFile{x, d.f}, err
}

func (d faultyDir) Open(name string, write bool) (queue.File, error) {
	x, err := d.Dir.Open(name, write)
	return faultyFile{x, d.f}, err
}

type faultyFile struct {
	queue.File
	f *faults
}

func (x faultyFile) Allocate(n int64) error {
	if x.f.full.Load() {
		return syscall.ENOSPC
	}
	return x.File.Allocate(n)
}

func (x faultyFile) Flush(m []byte, off, n int64) error {
	if x.f.flush.Load() {
		return syscall.EIO
	}
	return x.File.Flush(m, off, n)
}

// Sync is the flush of a file that is not mapped, as on Windows.
func (x faultyFile) Sync() error {
	if x.f.flush.Load() {
		return syscall.EIO
	}
	return x.File.Sync()
}

func (f *faults) inject(op errorfs.Op) error {
	if fail := f.store.Load(); fail != nil {
		return (*fail)(op)
	}
	return nil
}

func newFaulty(t *testing.T, parameters string) (*world, *faults) {
	w, f := prepareWorld(t, parameters), &faults{FS: queue.OS()}
	w.alter = func(s *settings) { s.disk.Journal, s.inject = f, f.inject }
	w.recover("")
	t.Cleanup(func() { w.h.Close() })
	return w, f
}

func TestFullDiskRefusesAndRecovers(t *testing.T) {
	w, f := newFaulty(t, "durability=process&cycle=64KiB&checkpoint=1GiB")
	s, p := w.join("c", "A")
	f.full.Store(true)
	sent := 0
	var err error
	for err == nil {
		r := call(s, "A", "1")
		r.Payload = make([]byte, 1000)
		if _, err = s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{r}}); err == nil {
			sent++
		}
		if sent > 1000 {
			t.Fatal("the disk is never full")
		}
	}
	if engine.CodeOf(err) != engine.ErrUnavailable || !errors.Is(err, queue.ErrFull) {
		t.Fatalf("full: %v", err)
	}
	if n := len(p.delivered()); n != sent {
		t.Errorf("%d were delivered, %d recorded", n, sent)
	}
	f.full.Store(false)
	w.send(s, engine.Attempt{}, call(s, "A", "1"))
	w.crash()
}

// A worker that fails while the disk is full does nothing from then on, and its actors
// go to others when there is room again.
func TestFailureOnAFullDisk(t *testing.T) {
	w, f := newFaulty(t, "durability=process&cycle=64KiB&checkpoint=1GiB")
	client, _ := w.join("client")
	s, p := w.join("c", "A")
	f.full.Store(true)
	var sent []engine.ID
	for err := error(nil); err == nil; {
		r := tell(client, "A", fmt.Sprint(len(sent)))
		r.Payload = make([]byte, 1000)
		if _, err = client.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{r}}); err == nil {
			sent = append(sent, r.ID)
		}
	}
	if err := w.e.Fail(s); !errors.Is(err, queue.ErrFull) {
		t.Fatalf("fail: %v", err)
	}
	last := p.delivery(t, sent[len(sent)-1], 1).Request
	if _, err := s.Finish(attempt(last, 1), &engine.Effects{}, value("late")); engine.CodeOf(err) != engine.ErrFenced {
		t.Errorf("finish after the failure: %v", err)
	}
	f.full.Store(false)
	_, next := w.join("d", "A")
	for _, id := range sent {
		if d := next.delivery(t, id, 1); d.Lost != 1 {
			t.Fatalf("%+v", d)
		}
	}
	w.crash()
}

func TestFailedFlushIsFinal(t *testing.T) {
	w, f := newFaulty(t, "durability=disk&cycle=64KiB")
	s, _ := w.join("c", "A")
	f.flush.Store(true)
	at := w.send(s, engine.Attempt{}, call(s, "A", "1"))
	err := s.Wait(t.Context(), at)
	if flush, ok := errors.AsType[*queue.FlushError](err); engine.CodeOf(err) != engine.ErrUnavailable || !ok {
		t.Fatalf("wait: %v, %v", err, flush)
	}
	<-s.Fenced()
	f.flush.Store(false)
	if _, err := s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{call(s, "A", "1")}}); engine.CodeOf(err) != engine.ErrUnavailable {
		t.Errorf("send: %v", err)
	}
	if err := w.h.Close(); err == nil {
		t.Error("closing says nothing of the failed flush")
	}
	w.recover("")
	w.join("c", "A")
}

func TestCheckpointOnAFullDiskIsPutOff(t *testing.T) {
	w, f := newFaulty(t, "durability=process&cycle=64KiB&checkpoint=1GiB")
	s, _ := w.join("c", "A")
	write := func(v string) {
		if err := s.Operator().Write(t.Context(), engine.Actor{Type: "A", ID: "1"}, []engine.Write{put("n", v), entry("m", "x", v)}); err != nil {
			t.Fatal(err)
		}
	}
	write("1")
	full := func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			return syscall.ENOSPC
		}
		return nil
	}
	f.store.Store(&full)
	w.e.st.FlushWait = 1
	if err := w.e.checkpoint(); err == nil {
		t.Fatal("a checkpoint without space")
	}
	write("2")
	f.store.Store(nil)
	w.crash()
	s, _ = w.join("c", "A")
	if v, _, err := s.Lookup(context.Background(), engine.Actor{Type: "A", ID: "1"}, put("n", "").Key); string(v) != "2" || err != nil {
		t.Errorf("%q %v", v, err)
	}
	if err := w.e.checkpoint(); err != nil {
		t.Fatal(err)
	}
	w.crash()
}

// The store ends a process that it cannot trust; here it ends the engine, and
// the journal has everything.
func TestFailedStoreFailsTheEngine(t *testing.T) {
	w, f := newFaulty(t, "durability=process&cycle=64KiB&checkpoint=1GiB")
	s, _ := w.join("c", "A")
	if err := s.Operator().Write(t.Context(), engine.Actor{Type: "A", ID: "1"}, []engine.Write{put("n", "1")}); err != nil {
		t.Fatal(err)
	}
	manifest := func(op errorfs.Op) error {
		if strings.Contains(op.Path, "MANIFEST") && op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			return syscall.EIO
		}
		return nil
	}
	f.store.Store(&manifest)
	if err := w.e.checkpoint(); err == nil {
		t.Fatal("a checkpoint without a manifest")
	}
	<-s.Fenced()
	if _, err := w.h.Join(t.Context(), engine.Worker{Name: "d"}, newProbe()); engine.CodeOf(err) != engine.ErrUnavailable {
		t.Errorf("join: %v", err)
	}
	f.store.Store(nil)
	w.h.Close()
	w.recover("")
	s, _ = w.join("c", "A")
	if v, _, err := s.Lookup(context.Background(), engine.Actor{Type: "A", ID: "1"}, put("n", "").Key); string(v) != "1" || err != nil {
		t.Errorf("%q %v", v, err)
	}
}

// TestClosingOnAFailingDisk: whatever the disk says, or if it says nothing, closing ends,
// and the log says once what is repeated.
func TestClosingOnAFailingDisk(t *testing.T) {
	for _, errno := range []syscall.Errno{syscall.EROFS, syscall.EIO, syscall.ENOENT, syscall.ENOSPC, 0} {
		for _, journal := range []bool{false, true} {
			t.Run(fmt.Sprintf("%v, journal %t", errno, journal), func(t *testing.T) {
				w, f := newFaulty(t, "durability=process&cycle=64KiB&checkpoint=1GiB")
				s, _ := w.join("c", "A")
				w.send(s, engine.Attempt{}, call(s, "A", "1"))
				answers, attempts := make(chan struct{}), atomic.Int32{}
				fails := func(op errorfs.Op) error {
					if op.Kind.ReadOrWrite() != errorfs.OpIsWrite {
						return nil
					}
					attempts.Add(1)
					if errno != 0 {
						return errno
					}
					<-answers
					return syscall.EIO
				}
				f.store.Store(&fails)
				f.flush.Store(journal)
				if errno == 0 {
					w.e.set.closeWait = 10 * time.Millisecond
				}
				err := w.h.Close()
				if errno == 0 && (err == nil || !strings.Contains(err.Error(), "does not answer")) {
					t.Errorf("close: %v", err)
				}
				if n := strings.Count(w.logs.String(), "\n"); n > 10 || attempts.Load() == 0 && errno != 0 {
					t.Errorf("%d lines in the log, %d writes:\n%s", n, attempts.Load(), w.logs)
				}
				if close(answers); errno == 0 {
					w.awaitLateClose()
				}
			})
		}
	}
}

// awaitLateClose returns when an engine whose Close has given up has freed its directory. Until then the engine may create files there.
func (w *world) awaitLateClose() {
	for {
		h, err := engine.Open(w.t.Context(), w.url, w.opts)
		if err == nil {
			w.succeeds(h.Close())
			return
		}
		if _, locked := errors.AsType[*queue.LockedError](err); !locked {
			w.t.Fatal(err)
		}
		runtime.Gosched()
	}
}

// TestStateIsGone: an engine whose store was deleted records nothing more, since the
// next opening would not find what it has.
func TestStateIsGone(t *testing.T) {
	platform.SkipOnWindows(t, "does not delete the open files of the store")
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	if err := os.RemoveAll(filepath.Join(w.dir, "state")); err != nil {
		t.Fatal(err)
	}
	<-s.Fenced()
	if _, err := w.h.Join(t.Context(), engine.Worker{Name: "d"}, newProbe()); !errors.Is(err, queue.ErrGone) {
		t.Errorf("join: %v", err)
	}
}

func TestRepeatedErrorsAreCounted(t *testing.T) {
	logs := &logBuffer{}
	l := sparing.New(slog.New(slog.NewTextHandler(logs, nil)))
	for n := range 150 {
		l.Warn("no", "file", n)
		l.Info("yes")
	}
	l.Warn("another")
	if text := logs.String(); strings.Count(text, "msg=no ") != 3 || !strings.Contains(text, "times=100\n") ||
		strings.Count(text, "msg=yes") != 150 || strings.Count(text, "msg=another") != 1 {
		t.Error(text)
	}
}
