package tape_test

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
	"github.com/pawl-go/pawl/queue"
)

type countedTape struct {
	tape.Tape
	reads  atomic.Int32
	bytes  atomic.Int64
	before func() // is called before each read, if set
}

func (c *countedTape) Read(ctx context.Context, from int64) ([]tape.Frame, error) {
	return c.ReadSome(ctx, from, 4<<20)
}

func (c *countedTape) ReadSome(ctx context.Context, from int64, bytes int) ([]tape.Frame, error) {
	c.reads.Add(1)
	if c.before != nil {
		c.before()
	}
	frames, err := c.Tape.ReadSome(ctx, from, bytes)
	for _, f := range frames {
		c.bytes.Add(int64(len(f.Data)))
	}
	return frames, err
}

// claimCounted opens and claims an empty log on a counted tape.
func claimCounted(t *testing.T) (*tape.Log, *countedTape) {
	t.Helper()
	counted := &countedTape{Tape: newDisk().Open()}
	l := open(t, counted, tape.Mark{}, small)
	claim(t, l, "here")
	return l, counted
}

// Reading old entries backwards, as a list of invocations does, does not search the tape for each.
func TestOldNeighboursAreFetchedTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, counted := claimCounted(t)
		defer l.Close()
		at := fill(t, l, 0, 500)[:250]
		counted.reads.Store(0)
		for n, i := range slices.Backward(at) {
			if p, err := l.Read(i); err != nil || !bytes.Equal(p, entry(n)) {
				t.Fatalf("entry %d: %.20q, %v", n, p, err)
			}
		}
		if n := int(counted.reads.Load()); n == 0 || n >= len(at) {
			t.Errorf("%d reads of the tape for %d entries", n, len(at))
		}
	})
}

// An old entry costs about one short read in any order, also while others read and frames are there twice.
func TestOldEntriesInRandomOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const entries, readers, sample = 60_000, 4, 1000
		disk := memtape.NewDisk()
		disk.Twice = func(frame []byte) bool { return len(frame)%7 == 0 }
		counted := &countedTape{Tape: disk.Open()}
		l := open(t, counted, tape.Mark{}, tape.Config{CycleBytes: 1 << 20, FrameBytes: 512, CacheBytes: 64 << 10})
		defer l.Close()
		claim(t, l, "here")
		at := fill(t, l, 0, entries)
		counted.reads.Store(0)
		counted.bytes.Store(0)
		var all sync.WaitGroup
		for part := range slices.Chunk(rand.New(rand.NewPCG(1, 2)).Perm(entries)[:sample], sample/readers) {
			all.Go(func() {
				for _, n := range part {
					if p, err := l.Read(at[n]); err != nil || !bytes.Equal(p, entry(n)) {
						t.Errorf("entry %d: %.20q, %v", n, p, err)
					}
				}
			})
		}
		all.Wait()
		if reads, size := counted.reads.Load(), counted.bytes.Load(); reads > sample*3/2 || size > sample*48<<10 {
			t.Errorf("%d entries took %d reads with %d bytes", sample, reads, size)
		}
	})
}

// The engine reads a released entry from its history, and fails on any other error.
func TestReleaseDuringARead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, counted := claimCounted(t)
		defer l.Close()
		at := fill(t, l, 0, 500)
		synctest.Wait()
		counted.before = func() {
			if err := l.ReleaseBefore(at[400]); err != nil {
				t.Error(err)
			}
		}
		if _, err := l.Read(at[3]); !errors.Is(err, queue.ErrReleased) {
			t.Errorf("got %v, want %v", err, queue.ErrReleased)
		}
	})
}
