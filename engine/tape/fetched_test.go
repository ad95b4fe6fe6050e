package tape_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl/engine/tape"
	"github.com/pawl-go/pawl/queue"
)

type countedTape struct {
	tape.Tape
	reads  atomic.Int32
	before func() // is called before each read, if set
}

func (c *countedTape) Read(ctx context.Context, from int64) ([]tape.Frame, error) {
	c.reads.Add(1)
	if c.before != nil {
		c.before()
	}
	return c.Tape.Read(ctx, from)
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
