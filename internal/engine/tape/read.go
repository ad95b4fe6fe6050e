package tape

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/queue"
)

// First returns the oldest entry that is kept; 0 if there is none.
func (l *Log) First() queue.Index {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.cycles) == 0 {
		return 0
	}
	return queue.NewIndex(l.cycles[0].Number, 0)
}

// Cycles describes the cycles that are kept, the oldest first.
func (l *Log) Cycles() []queue.CycleInfo {
	l.mu.Lock()
	defer l.mu.Unlock()
	list := make([]queue.CycleInfo, len(l.cycles))
	for i := range l.cycles {
		if list[i] = l.cycles[i].info(); i+1 < len(l.cycles) { // a cycle is created by its first entry
			list[i].Sealed, list[i].Ended = true, l.cycles[i+1].Created
		}
	}
	return list
}

// ReleaseBefore lets go of the cycles before the one of an entry.
func (l *Log) ReleaseBefore(i queue.Index) error {
	l.mu.Lock()
	n := 0
	for n < len(l.cycles)-1 && l.cycles[n].Number < i.Cycle() {
		n++
	}
	l.cycles = slices.Delete(l.cycles, 0, n)
	var before int64 = -1
	if n > 0 {
		before = l.cycles[0].Place
	}
	l.mu.Unlock()
	if before < 0 {
		return nil
	}
	l.fetched.forget(i)
	if err := l.tape.Trim(l.life, before); err != nil {
		return fmt.Errorf("remove old records from the log: %w", err)
	}
	return nil
}

// Read returns an entry. The old blocks that come with it are kept, since a list of invocations reads thousands of neighbours.
func (l *Log) Read(i queue.Index) ([]byte, error) {
	t := l.NewTailer(i)
	defer t.Close()
	at, p, ok, err := t.TryNext()
	if err == nil && (!ok || at != i) {
		err = fmt.Errorf("read entry %v: %w", i, queue.ErrNotFound)
	}
	return p, err
}

// Misses counts the reads of the tape that have searched for an old entry.
func (l *Log) Misses() uint64 { return l.fetched.reads.Load() }

// Tailer reads the entries of a log in order. It belongs to one goroutine at a time.
type Tailer struct {
	l    *Log
	next queue.Index // to be read
	at   *block      // that holds it, if it is known
	off  int         // where it is in the block
	old  stretch     // was read from the tape
}

// NewTailer returns a tailer that begins with an entry. Entries are returned as soon as they are appended:
// they may not count yet.
func (l *Log) NewTailer(from queue.Index) *Tailer { return &Tailer{l: l, next: from} }

// Close ends the use of the tailer.
func (t *Tailer) Close() { t.at, t.old = nil, stretch{} }

// Next returns the next entry, and waits for it.
func (t *Tailer) Next(ctx context.Context) (queue.Index, []byte, error) {
	for {
		i, p, ok, err := t.read(ctx)
		if ok || err != nil {
			return i, p, err
		}
		t.l.mu.Lock()
		if t.l.next <= t.next {
			if t.l.err != nil {
				err = t.l.err
			} else {
				err = t.l.change(ctx, time.Minute)
			}
		}
		t.l.mu.Unlock()
		if err != nil {
			return 0, nil, err
		}
	}
}

// TryNext returns the next entry if there is one. It waits for the tape if the entry is not in memory.
func (t *Tailer) TryNext() (queue.Index, []byte, bool, error) { return t.read(t.l.life) }

func (t *Tailer) read(ctx context.Context) (queue.Index, []byte, bool, error) {
	for {
		i, p, ok, err := t.step()
		if ok || err == nil || !errors.Is(err, errOld) {
			return i, p, ok, err
		}
		// If the cycle was released while the tape was read, step returns queue.ErrReleased.
		if err := t.fetch(ctx); err != nil && t.next >= t.l.First() {
			return 0, nil, false, err
		}
	}
}

// errOld says that an entry is on the tape only.
var errOld = errors.New("not in memory")

// step returns the next entry from memory.
func (t *Tailer) step() (queue.Index, []byte, bool, error) {
	l := t.l
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := t.enter(); err != nil || t.at == nil {
		return 0, nil, false, err
	}
	i := t.next
	p, rest, _ := cutEntry(t.at.data()[t.off:])
	t.next, t.off = i+1, len(t.at.data())-len(rest)
	return i, p, true, nil
}

// enter finds the block of the next entry; at is nil if there is none yet. Log.mu is held.
func (t *Tailer) enter() error {
	l := t.l
	if t.at != nil && t.next < t.at.end() {
		return nil
	}
	t.at, t.off = nil, 0
	k := slices.IndexFunc(l.cycles, func(c Cycle) bool { return t.next < c.end() })
	if k < 0 {
		return nil
	}
	c := &l.cycles[k]
	switch {
	case t.next.Cycle() < c.Number && k == 0 && t.next.Cycle() != 0:
		return fmt.Errorf("read entry %v: %w: the log begins at %v", t.next, queue.ErrReleased, queue.NewIndex(c.Number, 0))
	case t.next.Cycle() < c.Number:
		t.next = queue.NewIndex(c.Number, 0)
	}
	if t.at = t.old.find(t.next); t.at == nil {
		t.at = l.recent.find(t.next)
	}
	if t.at == nil {
		return errOld
	}
	for i := t.at.first; i < t.next; i++ {
		_, rest, _ := cutEntry(t.at.data()[t.off:])
		t.off = len(t.at.data()) - len(rest)
	}
	return nil
}

// fetch reads the block of the next entry, and those that come with it, from the tape.
func (t *Tailer) fetch(ctx context.Context) error {
	l := t.l
	l.mu.Lock()
	k := slices.IndexFunc(l.cycles, func(c Cycle) bool { return c.Number == t.next.Cycle() })
	if k < 0 {
		l.mu.Unlock()
		return nil // released meanwhile: enter says so
	}
	o := old{tape: l.tape, key: l.key, known: &l.fetched, cycle: l.cycles[k], behind: l.w.Place()}
	if k+1 < len(l.cycles) && l.cycles[k+1].Place >= 0 {
		o.behind = l.cycles[k+1].Place
	}
	l.mu.Unlock()
	var err error
	t.old, err = o.fetch(ctx, t.next, t.old)
	return err
}
