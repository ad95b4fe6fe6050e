package queue

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

const (
	touchAhead = 1 << 20  // bytes in front of the cursor whose pages are loaded
	slowPace   = 40 << 20 // bytes per second up to which an appender is slow, see pace
	maxHeld    = 2        // sealed cycles that stay mapped until Unmap
)

// stepBytes returns how far the cursor moves between two wake-ups of the helper.
func (q *Queue) stepBytes(s *segment) int64 { return min(touchAhead/4, s.size/8) }

// help is the queue's helper: it loads the pages in front of the appender, and
// prepares the next cycle before it is needed.
func (q *Queue) help() {
	var p pace
	for {
		var wish room
		select {
		case <-q.quit:
			return
		case <-q.kick:
		case wish = <-q.wishes:
		}
		q.touch(&p, wish.bytes)
		q.prep.ahead(q, wish.bytes)
		q.passFinished()
		if wish.made != nil {
			close(wish.made)
		}
	}
}

// passFinished passes the finished cycles to the sealer. The helper does not touch them again,
// so they may be trimmed.
func (q *Queue) passFinished() {
	w := &q.w
	w.Lock()
	defer w.Unlock()
	if len(w.finished) > 0 {
		w.sealing, w.finished = append(w.sealing, w.finished...), nil
		kick(q.seals)
	}
}

// keepSealing is the sealer. It is not the helper, because it waits until a whole cycle is
// flushed, and the appender needs pages and the next cycle meanwhile.
func (q *Queue) keepSealing() {
	for {
		select {
		case <-q.quit:
			return
		case <-q.seals:
			q.sealReady()
		}
	}
}

// pace measures the speed of the appender. In front of a slow one the helper
// writes zeros to the disk, so that its flushes find extents that have been
// written. The first flush of an extent that is only allocated also makes the
// file system change and commit its metadata; on ext4 with a journal this made
// small flushes a fifth longer. But the helper then writes everything twice,
// which at 60 MB/s cost more than half of the flushes. See decision 0053.
type pace struct{ last time.Time }

// slow reports whether the appender was slow for the last n bytes. The first call returns true.
func (p *pace) slow(n int64, now time.Time) bool {
	took := now.Sub(p.last)
	p.last = now
	return float64(n) <= took.Seconds()*slowPace
}

// touch loads the pages that the appender will reach next, after an entry of n bytes.
func (q *Queue) touch(p *pace, n int64) {
	q.w.Lock()
	s, off := q.w.seg, q.w.off
	q.w.Unlock()
	if s.mu.m == nil {
		return
	}
	q.dropBehind(s, off)
	from := max(s.touched.Load(), off&^(pageSize-1))
	to := min((off+n+touchAhead)&^(pageSize-1), s.size)
	if from >= to {
		return
	}
	f, m := s.mu.file, s.mu.m
	q.useSmallPages(f, s.name, m, from)
	err := f.Touch(m, from, to-from)
	if slow := p.slow(to-from, time.Now()); err == nil && slow && q.cfg.Durability != Process {
		if err := q.flushTouched(s, from, to); err != nil {
			q.cfg.Logger.Error("queue: flush failed, no more entries are taken", "error", err)
			return
		}
		err = f.Touch(m, from, to-from)
	}
	q.warn("touch cycle", s.name, err)
	s.touched.Store(to)
}

// keepBehind is the number of bytes behind the appender that stay mapped in
// memory: readers are mostly near the end.
const keepBehind = 1 << 20

// dropBehind drops the pages that the appender has passed, so that the memory of
// the process does not grow with its cycles.
func (q *Queue) dropBehind(s *segment, off int64) {
	behind := (off - keepBehind) &^ (pageSize - 1)
	if behind-s.dropped < keepBehind {
		return
	}
	q.warn("drop pages of cycle", s.name, s.mu.file.Drop(s.mu.m, s.dropped, behind-s.dropped))
	s.dropped = behind
}

// flushTouched flushes touched pages. Its error is recorded as final before a
// leader can report its own flush as successful (see touchFailed).
func (q *Queue) flushTouched(s *segment, from, to int64) error {
	q.touching.Lock()
	defer q.touching.Unlock()
	if err := s.mu.file.Flush(s.mu.m, from, to-from); err != nil {
		return q.fail(s.name, err)
	}
	return nil
}

// preparer makes the next cycle: its file is allocated, durable in the directory
// and mapped, and its first pages are loaded.
type preparer struct {
	mu  sync.Mutex // held across file system calls: other callers need the file
	seg *segment   // being made, still under its temporary name
	top uint32     // number of the newest cycle made
}

// ahead prepares the next cycle once the current one is half full, with n more bytes.
func (p *preparer) ahead(q *Queue, n int64) {
	q.w.Lock()
	due := q.w.next == nil && q.w.off+n > q.w.seg.size/2 && !q.closed.Load() && q.w.barred == ""
	q.w.Unlock()
	if !due {
		return
	}
	if err := p.make(q); err != nil {
		// This is no failure yet: the append that needs the cycle tries again.
		q.cfg.Logger.Debug("queue: prepare next cycle", "path", q.path, "error", err)
	}
}

// make makes the next cycle unless w.next is set already.
func (p *preparer) make(q *Queue) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.begin(q); err != nil {
		return err
	}
	return p.end(q)
}

// begin creates the file, unless the next cycle exists or is being made.
func (p *preparer) begin(q *Queue) error {
	q.w.Lock()
	done := q.w.next != nil
	q.w.Unlock()
	if done || p.seg != nil {
		return nil
	}
	s, err := q.createCycle(q.newCycle(p.top + 1))
	if err != nil {
		return err
	}
	p.seg = s
	return nil
}

// end makes the file durable under its name and passes it to the appender.
func (p *preparer) end(q *Queue) error {
	s := p.seg
	if s == nil {
		return nil
	}
	if err := q.installCycle(s); err != nil {
		return err
	}
	p.seg, p.top = nil, s.cycle
	if s.mu.m != nil {
		q.warn("touch cycle", s.name, s.mu.file.Touch(s.mu.m, 0, min(touchAhead, s.size)))
	}
	q.w.Lock()
	q.w.next = s
	q.w.Unlock()
	return nil
}

// discard removes prepared cycles that were never used: the queue is closed, or
// gets its cycles from elsewhere. mu is held.
func (p *preparer) discard(q *Queue) {
	q.w.Lock()
	next := q.w.next
	q.w.next = nil
	p.top = q.w.seg.cycle
	q.w.Unlock()
	for _, s := range []*segment{p.seg, next} {
		if s == nil {
			continue
		}
		name := s.name
		if s == p.seg {
			name += tempSuffix
		}
		q.letGo(s)
		q.release(s)
		if err := q.dir.Remove(name); err != nil {
			q.warn("remove spare cycle", name, err)
		} else if s != p.seg {
			q.tell(FileDeleted, s)
		}
	}
	p.seg = nil
}

// newCycle returns the header of a cycle that this queue fills itself.
func (q *Queue) newCycle(cycle uint32) cycleHeader {
	return newCycleHeader(cycle, q.cfg.CycleBytes, q.cfg.Now())
}

func newCycleHeader(cycle uint32, size int64, now time.Time) cycleHeader {
	var salt [8]byte
	_, _ = rand.Read(salt[:]) // never fails
	return cycleHeader{cycle: cycle, size: size, salt: binary.LittleEndian.Uint64(salt[:]), created: now.UnixNano()}
}

// createCycle makes a cycle file under a temporary name, with one reference for
// the appender. If the disk has no room, it returns a *FullError and leaves no
// file behind.
func (q *Queue) createCycle(h cycleHeader) (*segment, error) {
	name, size := cycleName(h.cycle), h.size
	tmp := name + tempSuffix
	f, err := q.dir.Create(tmp)
	if err != nil {
		return nil, fmt.Errorf("create cycle %s: %w", name, full(err, q.filePath(name), size))
	}
	var m []byte
	if h.file, err = identityOf(f); err == nil {
		err = f.Allocate(size)
	}
	if err == nil {
		_, err = f.WriteAt(h.encode(), 0)
	}
	if err == nil {
		m, err = q.mapToAppend(f, name, size, 0)
	}
	if err != nil {
		err = errors.Join(err, f.Close(), q.dir.Remove(tmp))
		return nil, fmt.Errorf("create cycle %s: %w", name, full(err, q.filePath(name), size))
	}
	s := newSegment(h)
	s.index.room(size)
	s.mu.file, s.mu.m, s.mu.refs = f, m, 1
	return s, nil
}

// full turns the system's error for a full disk into a *FullError.
func full(err error, path string, need int64) error {
	if slices.ContainsFunc(noRoom, func(e error) bool { return errors.Is(err, e) }) {
		return &FullError{Path: path, Need: need, Err: err}
	}
	return err
}

// installCycle renames the file to its final name, durably, after flushing its
// content: a cycle under its name always has a whole header.
func (q *Queue) installCycle(s *segment) error {
	if err := s.mu.file.Sync(); err != nil {
		return q.fail(s.name+tempSuffix, err)
	}
	if err := q.dir.Rename(s.name+tempSuffix, s.name); err != nil {
		return fmt.Errorf("name cycle %s: %w", s.name, full(err, q.filePath(s.name), pageSize))
	}
	if err := q.dir.Sync(); err != nil {
		return q.fail("", err)
	}
	q.tell(FileCreated, s)
	return nil
}

// fail records the error of a failed flush, which is final, and returns it.
func (q *Queue) fail(name string, err error) error {
	q.failWith(&FlushError{Path: q.filePath(name), Durable: q.Durable(), Err: err})
	return q.failed.Load()
}

func (q *Queue) failWith(err *FlushError) {
	q.failed.CompareAndSwap(nil, err)
	q.end()
}

// sealReady seals finished cycles, oldest first.
func (q *Queue) sealReady() {
	for {
		q.w.Lock()
		if len(q.w.sealing) == 0 {
			q.w.Unlock()
			return
		}
		s := q.w.sealing[0]
		q.w.Unlock()
		// The end entry is published, so a flush of all published entries includes it.
		if s.flushed.Load() < s.end.Load() && q.flushEnd() != nil {
			return
		}
		q.warn("seal cycle", s.name, q.seal(s))
		s.sealed.Store(true)
		q.w.Lock()
		q.w.sealing = slices.Delete(q.w.sealing, 0, 1)
		q.w.own = slices.DeleteFunc(q.w.own, func(o *segment) bool { return o == s })
		q.w.Unlock()
		q.release(s)
		q.unmapOld()
		kick(q.tending)
		if q.cfg.OnRoll != nil {
			q.cfg.OnRoll(s.info(q))
		}
	}
}

// flushEnd flushes up to the end entry of every finished cycle.
func (q *Queue) flushEnd() error {
	q.flush.seize()
	q.lead()
	if fe := q.failed.Load(); fe != nil {
		return fe
	}
	return nil
}

// seal writes the sparse index and the stamp, and trims the file. Both can be
// made again from the entries.
func (q *Queue) seal(s *segment) error {
	f, end := s.mu.file, s.end.Load()
	st := stamp{state: stampSealed, count: s.count.Load(), used: end, at: q.cfg.Now().UnixNano()}
	s.ended.Store(st.at)
	index := s.index.encode()
	if _, err := f.WriteAt(index, end); err == nil {
		st.indexLen, st.indexCRC = uint32(len(index)/8), checksum(index)
	} else {
		index = nil
	}
	err := f.Truncate(end + int64(len(index)))
	if err == nil {
		err = f.Sync() // the index must be on disk before the stamp that refers to it
	}
	if err == nil {
		_, err = f.WriteAt(st.encode(s.salt), stampOffset)
	}
	if err == nil {
		err = f.Sync()
	}
	return err
}

// stampClosed records in the current cycle how far it is flushed.
func (q *Queue) stampClosed() {
	q.w.Lock()
	s := q.w.pseg
	st := stamp{state: stampClosed, count: q.w.pseq, used: q.w.poff, at: q.cfg.Now().UnixNano()}
	q.w.Unlock()
	_, err := s.mu.file.WriteAt(st.encode(s.salt), stampOffset)
	if err == nil {
		err = s.mu.file.Sync()
	}
	q.warn("stamp cycle", s.name, err)
}
