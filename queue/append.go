package queue

import (
	"context"
	"fmt"
	"hash/crc32"
	"sync"
	"time"
)

// writer is the appending end: one mutex, under which an entry gets its place,
// is copied, and is published.
type writer struct {
	sync.Mutex
	maxEntry int

	// The reserving cursor: where the next entry goes.
	seg   *segment
	off   int64
	limit int64 // off may not pass it: behind it is the room for the end entry
	step  int64 // the helper is woken when off passes it

	thawed uint64 // the value of durable when awaitThaw last checked

	// The publishing cursor: readers see the entries before it. It lags only while slots are
	// open.
	pseg *segment
	poff int64
	pseq uint32

	head, tail *pending // entries written behind an open slot, and that slot
	next       *segment // prepared cycle, held; nil until the helper made it
	unflushed  []*segment
	finished   []*segment // over; the helper may still touch them
	sealing    []*segment // over, to be sealed, in order
	own        []*segment // held by the appender: not sealed yet

	// These fields are not used by every append, and are kept out of its cache lines.
	fresh   int64         // off while seg has no entry but the note it begins with
	begun   time.Time     // when seg became the current cycle; kept if Config.RollEvery is set
	barred  string        // the reason of Bar, empty if not barred; limit is 0 while it is set
	drained chan struct{} // closed when no slot is open any more; nil if no Bar waits for that
	opening []byte        // the note that begins each cycle, see OpenCyclesWith
	scratch []byte        // see space
}

// Append adds an entry and returns its index; p is copied. When Append returns,
// readers can see the entry, and it is on the disk, unless Config.Durability says otherwise.
//
// The error matches ErrTooLarge if p can never fit, ErrFull if the disk has no
// room for the next cycle (nothing was appended; try again later), ErrClosed or
// ErrReadOnly. After a *FlushError the entry may or may not have been appended.
func (q *Queue) Append(p []byte) (Index, error) {
	crc := checksum(p)
	need := entrySize(len(p))
	if len(p) > q.w.maxEntry || q.readOnly {
		return 0, q.refuse(len(p))
	}
	if err := q.lockFor(need); err != nil {
		return 0, err
	}
	b := q.w.space(q.w.seg, q.w.off, need)
	copy(b[entryHeader:], p)
	return q.add(b, need, uint32(wordPresent|len(p)), crc)
}

// AppendParts adds one entry that consists of parts. It is Append without a copy to join them first.
func (q *Queue) AppendParts(parts ...[]byte) (Index, error) {
	n, crc := Size(parts), uint32(0)
	if n > q.w.maxEntry || q.readOnly {
		return 0, q.refuse(n)
	}
	for _, p := range parts {
		crc = crc32.Update(crc, castagnoli, p)
	}
	need := entrySize(n)
	if err := q.lockFor(need); err != nil {
		return 0, err
	}
	b := q.w.space(q.w.seg, q.w.off, need)
	rest := b[entryHeader:]
	for _, p := range parts {
		rest = rest[copy(rest, p):]
	}
	return q.add(b, need, uint32(wordPresent|n), crc)
}

// Size returns the number of bytes in parts, or in a batch.
func Size(parts [][]byte) (n int) {
	for _, p := range parts {
		n += len(p)
	}
	return n
}

// add publishes the entry that was copied to b, the next need bytes of the cycle. It unlocks the writer.
func (q *Queue) add(b []byte, need int64, word, crc uint32) (Index, error) {
	w := &q.w
	off, seg := w.off, w.seg
	w.off += need
	if w.head != nil {
		it := w.enqueue(off, b, 1)
		it.done, it.word, it.crc = true, word, crc
		q.stepped()
		w.Unlock()
		return q.awaitPublished(it)
	}
	if err := q.publish(seg, off, b, putEntry(b, seg.salt, off, word, uint32(seg.flushed.Load()/align), crc)); err != nil {
		w.Unlock()
		return 0, fmt.Errorf("append to queue %s: %w", q.path, err)
	}
	i := NewIndex(seg.cycle, w.pseq)
	seg.index.add(w.pseq, off)
	w.pseq++
	w.poff = w.off
	q.last.Store(uint64(i))
	q.stepped()
	w.Unlock()
	return q.appended(i)
}

// AppendBatch adds entries with contiguous indexes and returns the first index.
// Readers see all of them or none, and recovery removes a batch of which a power
// cut has lost a part. A batch must fit into one cycle (see MaxEntry). An empty
// one does nothing and returns 0. The errors are those of Append.
func (q *Queue) AppendBatch(ps ...[]byte) (first Index, err error) {
	if len(ps) == 0 {
		return 0, nil
	}
	if len(ps) == 1 {
		return q.Append(ps[0])
	}
	var need int64
	var few [16]uint32
	crcs := few[:0]
	for _, p := range ps {
		need += entrySize(len(p))
		crcs = append(crcs, checksum(p))
		if len(p) > q.w.maxEntry {
			return 0, q.refuse(len(p))
		}
	}
	if room := q.cfg.CycleBytes - dataStart - entryHeader; need > room || q.readOnly {
		return 0, q.refuse(int(need))
	}
	if err := q.lockFor(need); err != nil {
		return 0, err
	}
	w := &q.w
	start, seg := w.off, w.seg
	b := w.space(seg, start, need)
	mark := uint32(seg.flushed.Load() / align)
	var firstWord uint64
	off, seq := start, w.pseq
	direct := w.head == nil
	for i, p := range ps {
		word := uint32(wordPresent | len(p))
		if i < len(ps)-1 {
			word |= wordMore
		}
		entry := b[off-start:]
		copy(entry[entryHeader:], p)
		v := putEntry(entry, seg.salt, off, word, mark, crcs[i])
		switch {
		case i == 0:
			firstWord = v
		default: // readers cannot reach it until the first word is stored
			storeWord(entry, 0, v)
		}
		if direct {
			seg.index.add(seq, off)
			seq++
		}
		off += entrySize(len(p))
	}
	w.off = off
	if !direct {
		it := w.enqueue(start, b, len(ps))
		it.done, it.first = true, firstWord
		q.stepped()
		w.Unlock()
		return q.awaitPublished(it)
	}
	if err := q.publish(seg, start, b, firstWord); err != nil {
		w.Unlock()
		return 0, fmt.Errorf("append to queue %s: %w", q.path, err)
	}
	first = NewIndex(seg.cycle, w.pseq)
	w.pseq = seq
	w.poff = off
	last := NewIndex(seg.cycle, seq-1)
	q.last.Store(uint64(last))
	q.stepped()
	w.Unlock()
	if _, err := q.appended(last); err != nil {
		return 0, err
	}
	return first, nil
}

// refuse returns the error for an entry of n bytes that can never be appended here.
func (q *Queue) refuse(n int) error {
	if q.readOnly {
		return fmt.Errorf("append to queue %s: %w", q.path, ErrReadOnly)
	}
	return fmt.Errorf("append %d bytes to queue %s: %w: the limit for cycles of %d bytes is %d; open it with larger ones",
		n, q.path, ErrTooLarge, q.cfg.CycleBytes, q.w.maxEntry)
}

// lockFor locks the writer with room for need bytes at its reserving cursor, and
// rolls to the next cycle if necessary. If it returns an error, the writer is not
// locked. A barred queue needs lockForNote.
func (q *Queue) lockFor(need int64) error {
	w := &q.w
	for {
		w.Lock()
		if q.closed.Load() || q.failed.Load() != nil {
			w.Unlock()
			return fmt.Errorf("append to queue %s: %w", q.path, q.Err())
		}
		if w.off+need <= w.limit {
			q.awaitThaw()
			return nil
		}
		if err := q.refusal(); err != nil {
			w.Unlock()
			return fmt.Errorf("append to queue %s: %w", q.path, err)
		}
		if q.neverFits(need) {
			w.Unlock()
			return q.refuse(int(need - entryHeader))
		}
		if w.next != nil {
			q.roll()
			w.Unlock()
			continue
		}
		w.Unlock()
		if err := q.prep.make(q); err != nil {
			return fmt.Errorf("append to queue %s: %w", q.path, err)
		}
	}
}

// neverFits reports whether an entry is too large even for a cycle that holds only
// its opening note. The writer is locked.
func (q *Queue) neverFits(need int64) bool {
	w := &q.w
	return w.off == w.fresh && w.fresh > dataStart && w.off+need > max(q.cfg.CycleBytes, w.seg.size)-entryHeader
}

// roll ends the cycle at the reserving cursor and continues in the prepared one.
// The writer is locked.
func (q *Queue) roll() {
	w := &q.w
	next := w.next
	w.next = nil
	w.own = append(w.own, next)
	old, off := w.seg, w.off
	w.seg, w.off = next, dataStart
	if w.barred == "" {
		w.limit = w.room()
	}
	w.step = dataStart + q.stepBytes(next)
	if q.cfg.RollEvery > 0 {
		w.begun = q.cfg.Now()
	}
	q.set.Lock()
	q.set.segs[next.cycle] = next
	q.set.top = next.cycle
	q.set.Unlock()
	if w.head != nil {
		it := w.enqueueAt(old, off, nil, 0)
		it.done, it.next = true, next
	} else {
		q.publishEnd(old, off, next)
	}
	if w.opening != nil {
		q.writeNote(w.opening)
		q.publishDone()
	}
	w.fresh = w.off
	q.kickHelper()
}

// publishEnd publishes the end entry of a cycle and moves the publishing cursor to
// the next one. If that fails, later appends fail too.
func (q *Queue) publishEnd(old *segment, off int64, next *segment) {
	w := &q.w
	b := w.space(old, off, entryHeader)
	const word = wordPresent | kindEnd<<kindShift
	old.count.Store(w.pseq)
	_ = q.publish(old, off, b, putEntry(b, old.salt, off, word, uint32(old.flushed.Load()/align), 0))
	old.end.Store(off + entryHeader)
	w.unflushed = append(w.unflushed, old)
	w.finished = append(w.finished, old)
	w.pseg, w.poff, w.pseq = next, dataStart, 0
}

// stepped wakes the helper when the cursor has passed w.step.
func (q *Queue) stepped() {
	if q.w.off >= q.w.step {
		q.w.step = q.w.off + q.stepBytes(q.w.seg)
		q.kickHelper()
	}
}

func (q *Queue) kickHelper() { kick(q.kick) }

// kick wakes the goroutine that waits on a channel with one slot.
func kick(ch chan<- struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}

// appended completes an append outside the mutex: it wakes tailers and, under EveryAppend, flushes.
func (q *Queue) appended(i Index) (Index, error) {
	if q.waiting.n.Load() != 0 {
		q.waiting.wake()
	}
	if q.cfg.Durability == EveryAppend {
		if err := q.WaitDurable(context.Background(), i); err != nil {
			return 0, err
		}
	}
	return i, nil
}
