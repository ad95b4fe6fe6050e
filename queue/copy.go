package queue

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
)

// Place is where an entry lies: its index, and its offset in the cycle. Padding may lie
// between entries, so that an index alone does not determine where a copy continues.
type Place struct {
	Index  Index
	Offset int64 // 0: directly behind the previous entry, before any padding
}

// Place returns the place of the next entry; after an end entry that is the start of
// the next cycle. On a queue that is open for reading the place has no offset.
func (q *Queue) Place() Place {
	if q.readOnly {
		return Place{Index: q.Last() + 1}
	}
	q.w.Lock()
	defer q.w.Unlock()
	return Place{NewIndex(q.w.pseg.cycle, q.w.pseq), q.w.poff}
}

// BeginCycle creates the cycle of the next blocks on a barred queue. Call it before
// applying the block that ends the previous cycle, and before the first block of all.
// If the current cycle is empty, the new one replaces it. On a queue without any entry
// the new cycle may have any number. After an empty copied cycle the one that follows
// is only prepared, and replaces the empty one if the first block belongs to it.
// BeginCycle does nothing if the cycle exists already. Errors are those of Append, and
// match ErrPlace if another cycle must come first.
func (q *Queue) BeginCycle(h CycleHead) error {
	fail := func(err error) error {
		return fmt.Errorf("begin cycle %d of queue %s: %w", h.Cycle, q.path, err)
	}
	header := cycleHeader{cycle: h.Cycle, size: h.Bytes, salt: h.Salt, created: h.Created.UnixNano(), copied: true}
	if _, err := decodeHeader(header.encode()); err != nil {
		return fail(err)
	}
	p := &q.prep
	p.mu.Lock()
	defer p.mu.Unlock()
	q.w.Lock()
	seg, empty, next, barred := q.w.seg, q.w.off == dataStart, q.w.next, q.w.barred != ""
	q.w.Unlock()
	fresh := empty && q.fresh() && (!seg.copied || h.Cycle != seg.cycle+1)
	same := func(s *segment) bool { return s != nil && s.cycle == h.Cycle && s.salt == h.Salt }
	switch {
	case q.Err() != nil:
		return fail(q.Err())
	case !barred:
		return fail(errNotBarred)
	case same(seg) && (seg.copied || !empty), same(next):
		return nil
	case empty && seg.cycle == h.Cycle, fresh:
		if err := q.replaceEmpty(seg, header); err != nil {
			return fail(err)
		}
		return nil
	case h.Cycle != seg.cycle+1:
		return fail(fmt.Errorf("%w: the last one is %d", ErrPlace, seg.cycle))
	}
	p.discard(q)
	s, err := q.createCycle(header)
	if err == nil {
		p.seg = s
		err = p.end(q)
	}
	if err != nil {
		return fail(err)
	}
	return nil
}

// fresh reports whether the queue has only one cycle and no entry.
func (q *Queue) fresh() bool { return q.Last() == 0 && len(q.snapshot()) == 1 }

// skipTo drops the empty first cycle of a queue if the first block belongs to the next one.
func (q *Queue) skipTo(cycle uint32) error {
	q.prep.mu.Lock()
	defer q.prep.mu.Unlock()
	q.w.Lock()
	seg, empty, next := q.w.seg, q.w.off == dataStart, q.w.next
	q.w.Unlock()
	if !empty || seg.cycle == cycle || next == nil || next.cycle != cycle || !q.fresh() {
		return nil
	}
	return q.replaceEmpty(seg, cycleHeader{cycle: cycle, size: next.size, salt: next.salt, created: next.created.UnixNano(), copied: true})
}

// readyFor prepares the queue for a block of a cycle. In a cycle that this host has
// created, recovery relies on marks, and those in the block refer to another disk: all
// entries before the block must therefore be flushed here.
func (q *Queue) readyFor(cycle uint32) error {
	if q.Last() == 0 {
		if err := q.skipTo(cycle); err != nil {
			return err
		}
	}
	w := &q.w
	w.Lock()
	seg, here := w.seg, w.pseq
	w.Unlock()
	if seg.copied || here == 0 {
		return nil
	}
	return q.WaitDurable(context.Background(), NewIndex(seg.cycle, here-1))
}

// installInPlaceOf gives a new cycle its name, and removes an empty cycle that has another number.
func (q *Queue) installInPlaceOf(old, s *segment) error {
	if s.cycle != old.cycle { // it was the only cycle: without it the queue is just empty
		if err := q.dir.Remove(old.name); err != nil && !errors.Is(err, fs.ErrNotExist) { // an earlier attempt may have removed it
			return err
		}
		if err := q.dir.Sync(); err != nil {
			return err
		}
	}
	return q.installCycle(s)
}

// replaceEmpty replaces the empty cycle at the end of the queue by another one. prep.mu
// is held, so no other goroutine creates cycles, and the queue is barred, so none
// appends to this one.
func (q *Queue) replaceEmpty(old *segment, header cycleHeader) error {
	q.prep.discard(q)
	s, err := q.createCycle(header)
	if err != nil {
		return err
	}
	if err := q.installInPlaceOf(old, s); err != nil {
		q.prep.seg = s
		q.prep.discard(q) // the next attempt needs the temporary name
		return err
	}
	w := &q.w
	w.Lock()
	w.seg, w.off, w.limit = s, dataStart, 0
	w.step, w.fresh = dataStart+q.stepBytes(s), dataStart
	w.pseg, w.poff, w.pseq = s, dataStart, 0
	w.begun = q.cfg.Now()
	w.own = append(w.own, s) // the old one stays referenced: the helper may be using it
	if old.flushed.Load() > 0 {
		s.flushed.Store(dataStart)
	}
	q.set.Lock()
	delete(q.set.segs, old.cycle)
	q.set.segs[s.cycle], q.set.top = s, s.cycle
	if q.set.first == old.cycle {
		q.set.first = s.cycle
	}
	q.set.Unlock()
	w.Unlock()
	q.letGo(old) // closed by its last user: no list of cycles has it any more
	q.prep.top = s.cycle
	return nil
}

// Apply appends a block that a BlockReader of another queue has read: the same bytes at
// the same place. The queue must be barred. Readers see all of the block or nothing.
// Apply checks every byte before it changes anything: the error matches ErrBadBlock if
// a check fails, and ErrPlace if the block is not the next one (see Place) or its cycle
// has not begun. The block is as durable as an append; wait with WaitDurable. Only one
// call of Apply or ApplyProved may run at a time.
func (q *Queue) Apply(b Block) error {
	if err := q.readyFor(b.Cycle); err != nil {
		return q.unapplied(&b, err)
	}
	w := &q.w
	w.Lock()
	err := q.placeFor(&b)
	head := w.seg.head()
	w.Unlock()
	// No lock is needed: only one Apply runs, and nothing else appends.
	var p *Proved
	if err == nil {
		p, err = b.Prove(head, nil)
	}
	if err != nil {
		return q.unapplied(&b, err)
	}
	return q.ApplyProved(p)
}

// ApplyProved is Apply for a block that has been checked by Prove, and does not check
// its bytes again. It returns ErrBadBlock if the block was checked against the head of
// another cycle.
func (q *Queue) ApplyProved(p *Proved) error {
	b := &p.b
	if err := q.readyFor(b.Cycle); err != nil {
		return q.unapplied(b, err)
	}
	w := &q.w
	w.Lock()
	err := q.placeFor(b)
	if err == nil && (w.seg.salt != p.head.Salt || w.seg.size != p.head.Bytes) {
		err = fmt.Errorf("%w: it was checked against the head of another cycle %d", ErrBadBlock, b.Cycle)
	}
	if err != nil {
		w.Unlock()
		return q.unapplied(b, err)
	}
	for _, at := range p.begins {
		w.seg.index.add(at.seq, at.off)
	}
	err = q.publishBlock(b)
	w.Unlock()
	if err == nil {
		_, err = q.appended(0)
	}
	if err != nil {
		return q.unapplied(b, err)
	}
	return nil
}

func (q *Queue) unapplied(b *Block, err error) error {
	return fmt.Errorf("apply block %s of %d entries to queue %s: %w", b.First(), b.Entries, q.path, err)
}

// placeFor returns an error unless the block is the next one. The writer is locked.
func (q *Queue) placeFor(b *Block) error {
	w := &q.w
	switch {
	case q.Err() != nil:
		return q.Err()
	case w.barred == "" || w.head != nil:
		return errNotBarred
	case len(b.Bytes) == 0:
		return fmt.Errorf("%w: it is empty", ErrBadBlock)
	case w.seg.cycle != b.Cycle || w.off != b.Offset || w.pseq != b.Seq:
		return fmt.Errorf("%w: the next is %s at offset %d", ErrPlace, NewIndex(w.seg.cycle, w.pseq), w.off)
	case b.End && w.next == nil:
		return fmt.Errorf("%w: it ends cycle %d, and cycle %d has not begun", ErrPlace, b.Cycle, b.Cycle+1)
	}
	return nil
}

// publishBlock copies a checked block and publishes its first word last. The
// writer is locked.
func (q *Queue) publishBlock(b *Block) error {
	w := &q.w
	seg := w.seg
	to := w.space(seg, b.Offset, int64(len(b.Bytes)))
	copy(to[align:], b.Bytes[align:])
	if b.End {
		seg.count.Store(w.pseq + b.Entries)
	}
	if err := q.publish(seg, b.Offset, to, b.firstWord()); err != nil {
		return err
	}
	w.off += int64(len(b.Bytes))
	w.pseq += b.Entries
	if b.End {
		next := w.next
		w.next = nil
		w.own = append(w.own, next)
		q.set.Lock()
		q.set.segs[next.cycle], q.set.top = next, next.cycle
		q.set.Unlock()
		seg.end.Store(w.off)
		w.unflushed = append(w.unflushed, seg)
		w.finished = append(w.finished, seg)
		w.seg, w.off = next, dataStart
		w.step, w.fresh = dataStart+q.stepBytes(next), dataStart
		w.pseg, w.pseq = next, 0
		w.begun = q.cfg.Now()
		q.kickHelper()
	}
	w.poff = w.off
	if b.Entries > 0 {
		q.last.Store(uint64(NewIndex(b.Cycle, b.Seq+b.Entries-1)))
	}
	q.stepped()
	return nil
}
