package queue

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/queue/internal/commitmark"
)

// Tailer reads the entries of a queue in order, forwards or backwards, from any
// index on. Its place is between two entries. It belongs to one goroutine at a
// time; a queue may have any number of tailers.
type Tailer struct {
	q    *Queue
	c    cursor
	back backward // in use while its cursor has a cycle
	left *segment // the previous cycle, which was read to its end
	want Index    // the next entry has this index or a higher one
	fail error    // final
	wake chan struct{}
	spin spinning

	commits commitmark.State // as it was read last
}

// NewTailer returns a tailer that begins with the first entry at or after from: 0
// is the start of the queue, Last()+1 its end. Close it, because it may keep a
// cycle open.
func (q *Queue) NewTailer(from Index) *Tailer {
	t := &Tailer{q: q, c: cursor{q: q, chunk: tailChunk}, want: from, wake: make(chan struct{}, 1)}
	t.commits, _ = q.commitState() // the first read reports the error
	return t
}

// TryNext returns the next entry, or false if there is none yet. The slice is
// valid until the next call. After a *LostError, which means that Repair has given
// up this entry, the next call continues behind it. Any other error is final for
// this tailer: ErrClosed, a *CorruptError, ErrReleased if the next entries have
// been deleted, ErrSetAside if entries that it has returned are no longer part of
// the queue, or ErrGone if the files of the queue were deleted or moved.
func (t *Tailer) TryNext() (Index, []byte, bool, error) {
	if t.fail != nil {
		return 0, nil, false, t.fail
	}
	if c := &t.c; c.s != nil && t.want == NewIndex(c.s.cycle, c.seq) && t.q.shows(t.want) && uint64(t.want) <= t.commits.Committed {
		if p, ok := c.nextAhead(); ok {
			t.want++
			return t.want - 1, p, true, nil
		}
	}
	i, p, ok, err := t.tryNext()
	if !ok && err == nil && t.q.gone.Load() {
		err = ErrGone
	}
	if err != nil {
		return 0, nil, false, t.failed(err)
	}
	return i, p, ok, nil
}

// shows reports whether a tailer may return entry i if it finds it: Last must report an entry first.
func (q *Queue) shows(i Index) bool {
	return !q.closed.Load() && (q.readOnly || uint64(i) <= q.last.Load())
}

// failed wraps an error, and makes it final unless it concerns one entry only.
func (t *Tailer) failed(err error) error {
	_, lost := errors.AsType[*LostError](err)
	err = fmt.Errorf("tail queue %s: %w", t.q.path, err)
	if !lost {
		t.leave()
		t.fail = err
	}
	return err
}

func (t *Tailer) tryNext() (Index, []byte, bool, error) {
	t.back.c.leave()
	for {
		if t.q.closed.Load() {
			return 0, nil, false, ErrClosed
		}
		if t.readsCopy() {
			if err := t.followCommits(); err != nil {
				return 0, nil, false, err
			}
		}
		if t.c.s == nil {
			ok, err := t.enter()
			if t.readsCopy() && (errors.Is(err, ErrSetAside) || uint64(t.want) > t.commits.Committed) {
				err = nil // the host may be replacing that file
			}
			if !ok {
				return 0, nil, false, err
			}
		}
		i := NewIndex(t.c.s.cycle, t.c.seq)
		if uint64(i) > t.commits.Committed {
			return 0, nil, false, nil
		}
		if !t.q.readOnly && uint64(i) > t.q.last.Load() {
			return 0, nil, false, nil // Last must report the entry first
		}
		var want uint32
		if t.want.Cycle() == i.Cycle() {
			want = t.want.Seq()
		}
		at, p, err := t.c.next(want)
		switch {
		case err != nil:
			return 0, nil, false, err
		case at == stepNone && t.replaced(): // see BeginCycle
			t.c.leave()
		case at == stepNone && !t.q.readOnly: // Last has reported the entry already
			err := t.c.checkLength()
			if err == nil {
				err = t.c.corrupt("a published entry is gone", nil)
			}
			return 0, nil, false, err
		case at == stepNone:
			return 0, nil, false, nil
		case at == stepEntry:
			t.want = i + 1
			return i, p, true, nil
		case at == stepLost:
			t.want = i + 1
			return 0, nil, false, &LostError{Index: i}
		case at == stepNote: // the queue is replicated, perhaps only since it was opened here
			t.want = i + 1
			if err := t.q.openCommits(); err != nil {
				return 0, nil, false, err
			}
		case at == stepEnd:
			t.left = t.c.s
			t.c.leave()
			t.want = NewIndex(i.Cycle()+1, 0)
		}
	}
}

// replaced reports whether the cursor waits in an empty cycle that this process,
// as the appender, has replaced.
func (t *Tailer) replaced() bool {
	if t.q.readOnly || t.c.off != dataStart {
		return false
	}
	s, _ := t.q.lookup(t.c.s.cycle)
	return s != t.c.s
}

// enter opens the cycle of the wanted entry, if it exists.
func (t *Tailer) enter() (bool, error) {
	cycle := t.want.Cycle()
	if cycle == 0 { // the start, or the end of a queue that was empty
		if cycle = t.q.firstCycle(); cycle == 0 {
			return false, nil
		}
	}
	s, err := t.q.find(cycle)
	if err == nil {
		if err = t.c.enter(s, t.want.Seq()); err != nil {
			err = t.q.goneOr(cycle, err)
		} else {
			err = t.checkLeft()
			t.left = nil
		}
	}
	switch {
	case errors.Is(err, ErrNotFound):
		return false, nil
	case errors.Is(err, ErrReleased) && t.q.endsDeletedCycle(t.want):
		t.want = NewIndex(cycle+1, 0)
		return t.enter()
	}
	return err == nil, err
}

// Next returns the next entry, and waits for it until ctx ends. In the appending
// process it sleeps until an append wakes it. In any other process it spins while
// entries come fast, then sleeps for growing intervals of up to a millisecond, and
// after a second without an entry until the appender wakes it; because an appender
// of another version may not do so, it also checks every quarter of a second.
// Slice and errors are those of TryNext; after an error of ctx the tailer can
// still be used.
func (t *Tailer) Next(ctx context.Context) (i Index, p []byte, err error) {
	err = t.await(ctx, func() (ok bool, err error) {
		i, p, ok, err = t.TryNext()
		return ok, err
	})
	return i, p, err
}

// await calls try until it returns true or an error, and sleeps in between.
func (t *Tailer) await(ctx context.Context, try func() (bool, error)) error {
	if ok, err := try(); ok || err != nil {
		return err
	}
	if t.q.readOnly {
		return t.poll(ctx, try)
	}
	w := &t.q.waiting
	w.add(t.wake)
	defer w.remove(t.wake)
	for {
		// This check comes after add, so that no append is missed.
		if ok, err := try(); ok || err != nil {
			return err
		}
		select {
		case <-t.wake:
		case <-ctx.Done():
			return t.ended(ctx)
		}
	}
}

func (t *Tailer) ended(ctx context.Context) error {
	return fmt.Errorf("tail queue %s: %w", t.q.path, context.Cause(ctx))
}

// Seek moves the tailer: TryNext then returns the first entry at or after i,
// TryPrev the last one before it.
func (t *Tailer) Seek(i Index) {
	t.leave()
	t.left = nil
	t.want = i
}

// Close ends the tailer; all later calls return ErrClosed.
func (t *Tailer) Close() {
	t.leave()
	t.fail = ErrClosed
}

func (t *Tailer) leave() {
	t.c.leave()
	t.back.c.leave()
}

// tailWaiters wakes goroutines of the appending process at the next append:
// tailers, and the flush in the background.
type tailWaiters struct {
	n  atomic.Int32 // length of list; appends check only this
	mu struct {
		sync.Mutex
		list []chan struct{} // each with one slot
	}
}

func (w *tailWaiters) add(ch chan struct{}) {
	w.mu.Lock()
	w.mu.list = append(w.mu.list, ch)
	w.n.Store(int32(len(w.mu.list)))
	w.mu.Unlock()
}

func (w *tailWaiters) remove(ch chan struct{}) {
	w.mu.Lock()
	if i := slices.Index(w.mu.list, ch); i >= 0 {
		w.mu.list = slices.Delete(w.mu.list, i, i+1)
	}
	w.n.Store(int32(len(w.mu.list)))
	w.mu.Unlock()
}

func (w *tailWaiters) wake() {
	w.mu.Lock()
	for _, ch := range w.mu.list {
		kick(ch)
	}
	w.mu.Unlock()
}
