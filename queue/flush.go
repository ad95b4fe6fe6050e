package queue

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// flusher shares flushes (group commit). At most one flush runs at a time. A
// goroutine that needs one while none runs leads it; the others wait. When the
// flush ends, the leader wakes the waiters whose entries it has flushed, and
// hands the lead to the first one whose entry came too late.
type flusher struct {
	mu struct {
		sync.Mutex
		running bool
		queue   []*flushWaiter // waiting, in order of arrival
		free    *flushWaiter
	}
	segs []*segment   // cycles of this flush; used by the leader only
	last atomic.Int64 // when the last flush ended, as time since loaded
	// alone is true if nobody but its leader has waited for the last flush. The next leader then does not yield, which
	// would wake another thread. Only the leader uses it.
	alone bool
	// reading is held while a queue that is open for reading flushes.
	reading sync.Mutex
}

type flushWaiter struct {
	index Index
	ch    chan bool // one slot; true: lead the next flush, false: check again
	link  *flushWaiter
}

// WaitDurable returns nil once entry i and all before it are flushed.
// Concurrent callers share flushes: the first one leads a flush on its own
// goroutine. If the last flush was shared, it first lets others append (runtime.Gosched).
// WaitDurable allocates only when its lists grow. A queue that is open for reading flushes the files of the process that appends.
//
// If ctx ends first, WaitDurable returns its error; the entry may still become
// durable. A failed flush is final: this and all later calls return the same
// *FlushError. An index that was never appended matches ErrNotFound.
func (q *Queue) WaitDurable(ctx context.Context, i Index) error {
	if f := q.failed.Load(); f != nil {
		return f
	}
	if uint64(i) <= q.durable.Load() {
		return nil
	}
	if q.readOnly {
		return q.flushAsReader(i)
	}
	if uint64(i) > q.last.Load() {
		return fmt.Errorf("wait for entry %s of queue %s: %w: the last one is %s", i, q.path, ErrNotFound, q.Last())
	}
	f := &q.flush
	for {
		f.mu.Lock()
		switch {
		case q.failed.Load() != nil:
			f.mu.Unlock()
			return q.failed.Load()
		case uint64(i) <= q.durable.Load():
			f.mu.Unlock()
			return nil
		case q.closed.Load():
			f.mu.Unlock()
			return fmt.Errorf("wait for entry %s of queue %s: %w", i, q.path, ErrClosed)
		}
		lead := !f.mu.running
		if lead {
			f.mu.running = true
			f.mu.Unlock()
		} else {
			w := f.take(i)
			f.mu.queue = append(f.mu.queue, w)
			f.mu.Unlock()
			var err error
			if lead, err = f.await(ctx, w); err != nil {
				return fmt.Errorf("wait for entry %s of queue %s: %w", i, q.path, err)
			}
		}
		if lead {
			q.lead()
		}
	}
}

// take returns a waiter from the free list, or a new one. flush.mu is locked.
func (f *flusher) take(i Index) *flushWaiter {
	w := f.mu.free
	if w == nil {
		return &flushWaiter{index: i, ch: make(chan bool, 1)}
	}
	f.mu.free, w.link, w.index = w.link, nil, i
	return w
}

// await blocks until the waiter is woken or ctx ends, and returns it to the free list.
func (f *flusher) await(ctx context.Context, w *flushWaiter) (lead bool, err error) {
	select {
	case lead = <-w.ch:
		f.mu.Lock()
	case <-ctx.Done():
		err = context.Cause(ctx)
		f.mu.Lock()
		if !f.remove(w) { // woken in the meantime
			if lead = <-w.ch; lead {
				f.handOver()
				lead = false
			}
		}
	}
	w.link, f.mu.free = f.mu.free, w
	f.mu.Unlock()
	return lead, err
}

func (f *flusher) remove(w *flushWaiter) bool {
	for i, x := range f.mu.queue {
		if x == w {
			f.mu.queue = append(f.mu.queue[:i], f.mu.queue[i+1:]...)
			return true
		}
	}
	return false
}

// handOver passes the lead to the first waiter, if any. flush.mu is locked.
func (f *flusher) handOver() {
	if len(f.mu.queue) == 0 {
		f.mu.running = false
		return
	}
	w := f.mu.queue[0]
	n := copy(f.mu.queue, f.mu.queue[1:])
	f.mu.queue = f.mu.queue[:n]
	w.ch <- true // one slot, empty: w was in the queue
}

// seize waits until no flush runs and takes the lead.
func (f *flusher) seize() {
	f.mu.Lock()
	for f.mu.running {
		w := f.take(^Index(0)) // no flush reaches this index: it is woken to lead, or when a flush fails
		f.mu.queue = append(f.mu.queue, w)
		f.mu.Unlock()
		if lead, _ := f.await(context.Background(), w); lead { // never cancelled
			return
		}
		f.mu.Lock()
	}
	f.mu.running = true
	f.mu.Unlock()
}

// lead flushes all published entries, wakes the waiters whose entries are
// flushed, and hands over the lead.
func (q *Queue) lead() {
	f := &q.flush
	if !f.alone {
		runtime.Gosched() // appenders that were just woken join this flush instead of the next
	}
	target, err := q.flushPublished()
	f.mu.Lock()
	f.alone = len(f.mu.queue) == 0
	q.served(target, err)
	f.handOver()
	f.mu.Unlock()
}

// leadLast does the last flush: it keeps the lead, so that no other flush follows.
func (q *Queue) leadLast() error {
	f := &q.flush
	f.seize()
	target, err := q.flushPublished()
	f.mu.Lock()
	q.served(target, err)
	q.wakeWaiters(^Index(0)) // waiters for later entries find the queue closed
	f.mu.Unlock()
	if err != nil {
		return err
	}
	return nil
}

// served records the result of a flush and wakes the waiters that it concerns. flush.mu is locked.
func (q *Queue) served(target Index, err *FlushError) {
	if err != nil {
		q.failWith(err)
		target = ^Index(0)
	} else if uint64(target) > q.durable.Load() {
		q.flush.last.Store(int64(time.Since(loaded)))
		q.durable.Store(uint64(target))
	}
	q.wakeWaiters(target)
}

func (q *Queue) wakeWaiters(upTo Index) {
	f := &q.flush
	keep := f.mu.queue[:0]
	for _, w := range f.mu.queue {
		if w.index <= upTo {
			w.ch <- false // one slot, empty: w was in the queue
		} else {
			keep = append(keep, w)
		}
	}
	f.mu.queue = keep
}

// flushPublished flushes every cycle up to the publishing cursor, oldest first,
// and moves their marks.
func (q *Queue) flushPublished() (Index, *FlushError) {
	if err := q.failed.Load(); err != nil {
		return 0, err // final: a later flush could succeed without having written these pages
	}
	f, w := &q.flush, &q.w
	w.Lock()
	segs := append(f.segs[:0], w.unflushed...)
	w.unflushed = w.unflushed[:0]
	current, end := w.pseg, w.poff
	target := Index(q.last.Load())
	w.Unlock()
	f.segs = segs
	for _, s := range segs {
		if err := q.flushSegment(s, s.end.Load()); err != nil {
			return 0, err
		}
	}
	if err := q.flushSegment(current, end); err != nil {
		return 0, err
	}
	return target, q.touchFailed()
}

// touchFailed waits for the helper's flush of touched pages, if one is running,
// and returns its error. The kernel reports a failed write once per open file:
// the helper's flush may get the error of an entry that could not be written,
// while the leader's flush succeeds.
func (q *Queue) touchFailed() *FlushError {
	q.touching.Lock()
	defer q.touching.Unlock()
	return q.failed.Load()
}

// flushStep bounds the bytes that are given to the disk at a time. Any other flush on that disk,
// such as that of a new cycle, waits for them.
const flushStep = 2 << 20

func (q *Queue) flushSegment(s *segment, end int64) *FlushError {
	step := int64(flushStep)
	if s.mu.m == nil {
		step = end // only the whole file can be flushed
	}
	for from := max(s.flushed.Load(), dataStart); from < end; from += step {
		if err := s.flush(from, min(step, end-from)); err != nil {
			return &FlushError{Path: q.filePath(s.name), Durable: q.Durable(), Err: err}
		}
	}
	s.flushed.Store(end)
	return nil
}

// flushBehind flushes every Config.FlushEvery. While all entries are flushed it
// sleeps until the next append.
func (q *Queue) flushBehind() {
	tick := time.NewTicker(q.cfg.FlushEvery)
	defer tick.Stop()
	appended := make(chan struct{}, 1) // one wake-up is enough for any number of entries
	for {
		select {
		case <-q.quit:
			return
		case <-tick.C:
		}
		if q.allFlushed() {
			tick.Stop()
			if !q.awaitUnflushed(appended) {
				return
			}
			tick.Reset(q.cfg.FlushEvery)
			continue
		}
		if err := q.WaitDurable(context.Background(), q.Last()); err != nil {
			if q.failed.Load() != nil {
				q.cfg.Logger.Error("queue: flush failed, no more entries are taken", "path", q.path, "error", err)
			}
			return
		}
	}
}

func (q *Queue) allFlushed() bool { return q.durable.Load() >= q.last.Load() }

// awaitUnflushed returns true once there is an unflushed entry, and false when the queue closes.
func (q *Queue) awaitUnflushed(appended chan struct{}) bool {
	q.waiting.add(appended)
	defer q.waiting.remove(appended)
	for q.allFlushed() { // checked after add, so that no append is missed
		select {
		case <-appended:
		case <-q.quit:
			return false
		}
	}
	return true
}
