//go:build !plainfiles

package queue

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// dirtiedBytes returns the size of the pages that this thread has changed in files.
func dirtiedBytes(t *testing.T) (n int64) {
	text, err := os.ReadFile("/proc/thread-self/io")
	_, rest, _ := strings.Cut(string(text), "\nwrite_bytes:")
	if _, unread := fmt.Sscan(rest, &n); err != nil || unread != nil {
		t.Skip("the kernel does not count the writes of a thread")
	}
	return n
}

// evict drops the files of dir from the page cache.
func evict(t *testing.T, dir string) {
	names, _ := filepath.Glob(filepath.Join(dir, "*"))
	for _, name := range names {
		f, err := os.Open(name)
		if err == nil {
			err = errors.Join(unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED), f.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// readFiles reads the first 32 MiB of the files of dir, as tar does.
func readFiles(t *testing.T, dir string) {
	names, _ := filepath.Glob(filepath.Join(dir, "*"))
	for _, name := range names {
		if f, err := os.Open(name); err == nil {
			_, _ = io.CopyN(io.Discard, f, 32<<20) // it may be shorter, or a directory
			t.Cleanup(func() { f.Close() })
		}
	}
}

// With the large pages that Linux makes when it reads ahead, each of these flushes writes 128 KiB to 2 MiB.
func TestSmallFlushWritesLittle(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	dir := t.TempDir()
	for _, c := range []struct {
		when    string
		entries int // of 128 KiB. The first queue ends shortly before 6 MiB, where even the largest page ends.
		copied  bool
	}{{"in a new queue", 47, false}, {"after a restart of the host", 2, false}, {"after a copy of the files", 64, true}} {
		evict(t, dir)
		q, err := Open(dir, Config{Durability: Disk})
		if err != nil {
			t.Fatal(err)
		}
		flushed := func(entries, size int) {
			for range entries {
				q.AwaitRoom(size) // else the appender may outrun the helper on a busy machine
				i, err := q.Append(make([]byte, size))
				if err == nil {
					err = q.WaitDurable(t.Context(), i)
				}
				if err != nil {
					t.Fatal(err)
				}
			}
		}
		if flushed(1, 100); c.copied {
			readFiles(t, dir)
		}
		flushed(c.entries, 128<<10)
		const flushes = 20
		before := dirtiedBytes(t)
		flushed(flushes, 100)
		if each := (dirtiedBytes(t) - before) / flushes; each > 4*systemPage {
			t.Errorf("%s a flush of 100 bytes writes %d", c.when, each)
		}
		if err := q.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
