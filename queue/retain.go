package queue

import (
	"fmt"
	"math"
	"time"
)

// Retention bounds the sealed cycles that are kept. A cycle is deleted as soon as
// it exceeds one of the limits, oldest first, unless a position holds back
// entries in it (see PositionOptions). A limit of zero is not applied. The
// current cycle is never deleted.
type Retention struct {
	// Age deletes a cycle once its last entry is older. All younger entries are kept.
	Age time.Duration
	// Bytes deletes cycles while all together use more. It bounds the disk space,
	// except that the current cycle and the next one always take their full size.
	Bytes int64
	// Entries deletes a cycle if at least this many entries remain without it:
	// the newest ones are kept.
	Entries int64
}

// releasable returns how many cycles, oldest first, exceed the limits.
func (r Retention) releasable(cycles []CycleInfo, now time.Time) int {
	var bytes, entries int64
	for _, c := range cycles {
		bytes += c.Bytes
		entries += int64(c.Entries)
	}
	for n, c := range cycles {
		old := r.Age > 0 && now.Sub(c.Ended) > r.Age
		large := r.Bytes > 0 && bytes > r.Bytes
		many := r.Entries > 0 && entries-int64(c.Entries) >= r.Entries
		if !c.Sealed || !old && !large && !many {
			return n
		}
		bytes -= c.Bytes
		entries -= int64(c.Entries)
	}
	return len(cycles)
}

// retain applies Config.Retain.
func (q *Queue) retain(now time.Time) error {
	cycles := q.Cycles()
	n := q.cfg.Retain.releasable(cycles, now)
	if n == 0 {
		return nil
	}
	return q.ReleaseBefore(NewIndex(cycles[n-1].Number+1, 0))
}

// ReleaseBefore deletes the sealed cycles whose entries all lie below i, oldest
// first. It stops at the cycle of a position with HoldBack. Tailers inside a
// deleted cycle read it to its end. It deletes whole cycles only, so entries below
// i may remain. If i follows the last entry of a deleted cycle, only this Queue can
// still begin a tailer at i: pass i-1 to keep i for a later process.
func (q *Queue) ReleaseBefore(i Index) error {
	if q.readOnly {
		return fmt.Errorf("release cycles of queue %s: %w", q.path, ErrReadOnly)
	}
	q.releasing.Lock()
	defer q.releasing.Unlock()
	held := Index(math.MaxUint64)
	for asked := false; ; {
		if q.closed.Load() {
			return fmt.Errorf("release cycles of queue %s: %w", q.path, ErrClosed)
		}
		_, first := q.lookup(0)
		s, _ := q.lookup(first)
		if s == nil || !s.sealed.Load() || !s.below(i) {
			return nil
		}
		if !asked {
			var err error
			if held, err = q.heldBack(); err != nil {
				return fmt.Errorf("release cycles of queue %s: %w", q.path, err)
			}
			asked = true
		}
		if s.cycle >= held.Cycle() { // also behind its last entry, which a later process could not tell from a missed entry
			return nil
		}
		if err := q.deleteCycle(s); err != nil {
			return fmt.Errorf("release cycle %s of queue %s: %w", s.name, q.path, err)
		}
	}
}

// below reports whether all entries of a sealed cycle lie below i.
func (s *segment) below(i Index) bool { return s.cycle < i.Cycle() || s.last() < i }

// endsDeletedCycle reports whether i follows the last entry of the cycle that this Queue has deleted last.
func (q *Queue) endsDeletedCycle(i Index) bool {
	q.set.RLock()
	defer q.set.RUnlock()
	return q.set.released != 0 && i > q.set.released && i.Cycle() == q.set.released.Cycle()
}

// deleteCycle deletes the first cycle durably, before the next one is deleted: a
// power cut must not leave a gap.
func (q *Queue) deleteCycle(s *segment) error {
	q.set.Lock()
	delete(q.set.segs, s.cycle)
	q.set.first, q.set.released = s.cycle+1, s.last()
	q.set.Unlock()
	q.letGo(s)
	if err := q.dir.Remove(s.name); err != nil {
		return err
	}
	if err := q.dir.Sync(); err != nil {
		return err
	}
	q.tell(FileDeleted, s)
	return nil
}
