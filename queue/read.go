package queue

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"
)

const (
	tailChunk   = 256 << 10 // size of a tailer's reads of a sealed cycle
	randomChunk = 8 << 10   // size of the reads of a single look-up: the sparse index leads to the page
	maxOpen     = 8         // sealed cycles that stay open although nothing uses them
)

// Read returns a copy of entry i. The error matches ErrReleased if the entry is
// before the first kept one, and ErrNotFound if it does not exist (yet) or is a
// note of replication. It is a *CorruptError if the entry is damaged, and a
// *LostError if Repair has given it up.
func (q *Queue) Read(i Index) ([]byte, error) {
	fail := func(err error) ([]byte, error) {
		return nil, fmt.Errorf("read entry %s of queue %s: %w", i, q.path, err)
	}
	if q.closed.Load() {
		return fail(ErrClosed)
	}
	if !q.readOnly && uint64(i) > q.last.Load() {
		return fail(ErrNotFound)
	}
	commits, err := q.commitState()
	if err != nil {
		return fail(err)
	}
	if uint64(i) > commits.Committed {
		return fail(fmt.Errorf("%w: the entry is not committed", ErrNotFound))
	}
	s, err := q.find(i.Cycle())
	if err != nil {
		return fail(err)
	}
	c := cursor{q: q, chunk: randomChunk}
	if err := c.enter(s, i.Seq()); err != nil {
		return fail(q.goneOr(i.Cycle(), err))
	}
	defer c.leave()
	for {
		at, p, err := c.next(i.Seq())
		switch {
		case err != nil:
			return fail(err)
		case at == stepNone, at == stepEnd:
			return fail(ErrNotFound)
		case at == stepNote:
			return fail(fmt.Errorf("%w: the entry is a note of replication", ErrNotFound))
		case at == stepLost:
			return fail(&LostError{Index: i})
		case at == stepEntry && c.m == nil:
			return append(make([]byte, 0, len(p)), p...), nil // a copy of the payload only, not of the whole window
		case at == stepEntry:
			return p, nil // c.next has copied it already
		}
	}
}

// find returns a cycle. A read-only queue reads the directory if it does not know the cycle yet.
func (q *Queue) find(cycle uint32) (*segment, error) {
	s, first := q.lookup(cycle)
	if s == nil && q.readOnly {
		if err := q.rescan(); err != nil {
			return nil, err
		}
		s, first = q.lookup(cycle)
	}
	if s != nil {
		return s, nil
	}
	if cycle > 0 && cycle < first {
		return nil, fmt.Errorf("%w: the first kept cycle is %d", ErrReleased, first)
	}
	return nil, ErrNotFound
}

func (q *Queue) lookup(cycle uint32) (s *segment, first uint32) {
	q.set.RLock()
	defer q.set.RUnlock()
	return q.set.segs[cycle], q.set.first
}

// goneOr returns ErrReleased if err means that the file was deleted in the meantime, and else err.
func (q *Queue) goneOr(cycle uint32, err error) error {
	if isMissing(err) {
		return fmt.Errorf("%w: cycle %d", ErrReleased, cycle)
	}
	return err
}

// openSegment opens a cycle of which the appender has no reference, for
// reading. A cycle that is not sealed still grows, so it is mapped if possible.
// The segment's lock is held.
func (q *Queue) openSegment(s *segment) (File, []byte, error) {
	if q.closed.Load() {
		return nil, nil, ErrClosed
	}
	o, f, h, err := openCycle(q.dir, q.path, s.cycle, false)
	if err != nil {
		return nil, nil, err
	}
	if s.size == 0 { // the first opening, in a read-only queue
		s.salt, s.size, s.created, s.cuts, s.copied = o.salt, o.size, o.created, o.cuts, o.copied
	}
	if s.salt != o.salt || s.cuts != o.cuts {
		return nil, nil, errors.Join(fmt.Errorf("open cycle %s: %w", s.name, ErrSetAside), f.Close())
	}
	if o.sealed.Load() {
		s.end.Store(o.end.Load())
		s.count.Store(o.count.Load())
		s.ended.Store(o.ended.Load())
		s.sealed.Store(true)
		loadIndex(f, s, h.stamp)
		return f, nil, nil
	}
	m, err := mapCycle(f, s.size, false)
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("map cycle %s: %w", s.name, err), f.Close())
	}
	return f, m, nil
}

// loadIndex reads the stored sparse index. Without one, look-ups start at the
// front of the cycle, which is slower.
func loadIndex(f File, s *segment, st stamp) {
	if b := storedIndex(f, s, st); b != nil {
		s.index.load(b)
	}
}

// storedIndex reads the index behind a sealed cycle; it returns nil if the checksum is wrong.
func storedIndex(f File, s *segment, st stamp) []byte {
	if st.state != stampSealed || st.indexLen == 0 || int64(st.indexLen) > s.size/pageSize+1 {
		return nil
	}
	b := make([]byte, st.indexLen*8)
	n, err := f.ReadAt(b, st.used)
	if n < len(b) || err != nil && !errors.Is(err, io.EOF) || checksum(b) != st.indexCRC {
		return nil
	}
	return b
}

// storedMarks returns the stored index as a map from offset to sequence number.
func storedMarks(f File, s *segment, st stamp) map[int64]uint32 {
	marks := map[int64]uint32{}
	b := storedIndex(f, s, st)
	for ; len(b) >= 8; b = b[8:] {
		v := binary.LittleEndian.Uint64(b)
		marks[int64(uint32(v))*align] = uint32(v >> 32)
	}
	return marks
}

// evict records that a cycle was opened for a reader. If more than maxOpen are
// open, it closes the one that was opened first; a cycle in use is closed by
// its last user.
func (q *Queue) evict(s *segment) {
	q.opened.Lock()
	q.opened.list = append(q.opened.list, s)
	var old *segment
	if len(q.opened.list) > maxOpen {
		old = q.opened.list[0]
		q.opened.list = slices.Delete(q.opened.list, 0, 1)
	}
	q.opened.Unlock()
	if old != nil && old != s {
		q.letGo(old)
	}
}

// unmapOld closes all sealed cycles but the newest maxHeld, so that memory does
// not grow with the queue.
func (q *Queue) unmapOld() {
	q.set.RLock()
	defer q.set.RUnlock()
	held := 0
	for c := q.set.top; c >= q.set.first && c > 0; c-- {
		s := q.set.segs[c]
		if s == nil || !s.sealed.Load() {
			continue
		}
		if held++; held > maxHeld {
			q.letGo(s)
			return // the older ones have been closed by earlier calls
		}
	}
}

// Unmap unmaps and closes the sealed cycles below the index; they are then read
// with ordinary reads. Without it the newest few stay mapped.
func (q *Queue) Unmap(before Index) {
	q.set.RLock()
	defer q.set.RUnlock()
	for c, s := range q.set.segs {
		if c < before.Cycle() && s.sealed.Load() {
			q.letGo(s)
		}
	}
}

// CycleInfo describes one cycle file.
type CycleInfo struct {
	Number  uint32    `json:"number"`
	Path    string    `json:"path"`
	Bytes   int64     `json:"bytes"`   // in use, with the header page; it grows until the cycle ends
	First   Index     `json:"first"`   // 0 if there is no entry
	Last    Index     `json:"last"`    // 0 if there is no entry
	Entries uint32    `json:"entries"` // published
	Sealed  bool      `json:"sealed"`  // the cycle has ended, and is flushed and trimmed
	Created time.Time `json:"created"`
	Ended   time.Time `json:"ended"` // when it was sealed; zero before
}

func (s *segment) info(q *Queue) CycleInfo {
	ci := CycleInfo{
		Number: s.cycle, Path: q.filePath(s.name), Bytes: s.end.Load(), Entries: s.count.Load(),
		Sealed: s.sealed.Load(), Created: s.created,
	}
	if ci.Sealed {
		ci.Ended = time.Unix(0, s.ended.Load())
	}
	if ci.Entries > 0 {
		ci.First, ci.Last = NewIndex(s.cycle, 0), s.last()
	}
	return ci
}
