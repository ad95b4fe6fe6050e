package tape

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/tape/core"
)

// readTo reads the frames before a place.
func (l *Log) readTo(ctx context.Context, end int64) error {
	for {
		l.mu.Lock()
		at := l.w.Place()
		l.mu.Unlock()
		if at >= end {
			return nil
		}
		if err := l.readOn(ctx, at); err != nil {
			return err
		}
	}
}

// Refresh reads the log to its end, and forgets the cycles that the leader has removed from its beginning.
func (l *Log) Refresh(ctx context.Context) error {
	first, end, err := l.tape.Ends(ctx)
	if err != nil {
		return err
	}
	l.forget(first)
	return l.readTo(ctx, end)
}

// forget drops the cycles that begin before a place, except the newest one.
func (l *Log) forget(first int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for len(l.cycles) > 1 && l.cycles[0].Place >= 0 && l.cycles[0].Place < first {
		l.cycles = l.cycles[1:]
	}
}

// pace is the least time between two reads of a process that follows the log. Reading each frame of a busy
// leader singly would cost this process and the system below more than writing it.
const pace = 50 * time.Millisecond

// Follow reads the frames of other processes until ctx ends or the log fails. It must return before Claim is called.
func (l *Log) Follow(ctx context.Context) error {
	tick := time.NewTicker(pace)
	defer tick.Stop()
	for {
		l.mu.Lock()
		at, err := l.w.Place(), l.err
		l.mu.Unlock()
		if err != nil {
			return err
		}
		if err := l.readOn(ctx, at); err != nil {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// readOn waits for the frames from a place on, and takes some.
func (l *Log) readOn(ctx context.Context, at int64) error {
	frames, err := l.tape.Read(ctx, at)
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, f := range frames {
		if f.At < l.w.Place() {
			continue // it was acknowledged meanwhile
		}
		if err := l.take(f); err != nil {
			l.end(err)
			return err
		}
	}
	l.announce()
	return nil
}

// take applies the rules to the next frame. mu is held.
func (l *Log) take(at Frame) error {
	f, err := decodeFrame(at.Data)
	if err == nil && l.hasEffect(f.Head) {
		if err = l.learnKey(f); err == nil {
			err = unseal(l.key, &f, &at)
		}
	}
	if at.At > l.w.Place() {
		l.suspect(l.w.Place())
	}
	switch {
	case errors.Is(err, errFrame):
		f, err = frame{}, l.unreadable(at) // void for every reader
	case errors.Is(err, encryption.ErrAltered): // the key has opened earlier data, so it is the right one
		f, err = frame{}, l.damagedAt(at.At)
	case err == nil:
		err = l.checkGap(f.Head)
	}
	if err != nil {
		return err
	}
	verdict, err := l.w.Read(at.At, f.Head)
	switch {
	case err != nil:
		return fmt.Errorf("%w, or is another one: at %d %w", ErrLost, at.At, err)
	case l.w.Lost > 0 && l.w.Leader():
		return fmt.Errorf("%w: %d frames", ErrLost, atLeast(l.w.Lost))
	case verdict != core.Counts:
		return nil
	}
	l.seen = Seen{place: at.At, head: f.Head}
	l.rhythm.note(f)
	if f.Tenure != l.w.Mine() {
		l.heard = time.Now()
	}
	switch {
	case f.Kind == core.Claim:
		l.home, l.parts = f.body, parts{}
	case f.Kind != core.Entries:
	case f.Tenure == l.w.Mine():
		l.place(f.Number, at.At)
	default:
		return l.adopt(f, at)
	}
	return nil
}

// place notes where a frame of this process is. mu is held.
func (l *Log) place(number uint64, at int64) {
	for _, s := range l.flight {
		if s.Number == number && s.block != nil && s.block.number == number {
			l.placeBlock(s.block, at)
		}
	}
}

func (l *Log) placeBlock(b *block, at int64) {
	b.place = at
	if b.first.Seq() == 0 {
		l.cycleOf(b).Place = at
	}
}

// cycleOf is the cycle of a block that is not safe yet, so that none of its entries was released.
func (l *Log) cycleOf(b *block) *Cycle {
	n := len(l.cycles) - 1
	for l.cycles[n].Number != b.first.Cycle() {
		n--
	}
	return &l.cycles[n]
}

// adopt takes the entries of another process's frame. mu is held.
func (l *Log) adopt(f frame, at Frame) error {
	b, err := l.parts.take(f, at)
	if b == nil || err != nil {
		return err
	}
	if b.end() <= l.next {
		return nil // it stands before the mark
	}
	if err := l.extend(b, f.made); err != nil {
		return err
	}
	l.counted = l.last()
	l.recent.shrink(l.cfg.CacheBytes, l.counted)
	return nil
}

// extend adds a block at the end. mu is held.
func (l *Log) extend(b *block, made time.Time) error {
	c := l.cycle()
	if c == nil || b.first.Cycle() != c.Number {
		if b.first.Seq() != 0 || c != nil && b.first.Cycle() != c.Number+1 {
			return fmt.Errorf("behind entry %v comes entry %v: entries are missing in the log", l.last(), b.first)
		}
		l.cycles = append(l.cycles, Cycle{Number: b.first.Cycle(), Tenure: b.tenure, Frame: b.number, Place: b.place, Created: made})
	} else if b.first != l.next {
		return fmt.Errorf("behind entry %v comes entry %v: entries are missing in the log", l.last(), b.first)
	}
	l.recent.list = append(l.recent.list, b)
	l.grow(b, b.n, len(b.data()))
	return nil
}

// grow counts entries that were added to the last block. mu is held.
func (l *Log) grow(b *block, n, bytes int) {
	c := l.cycle()
	c.Entries += uint32(n)
	c.Bytes += int64(bytes)
	l.recent.bytes += cap(b.buf) - b.counted
	b.counted = cap(b.buf)
	l.next = b.end()
}

// cycle is the newest one.
func (l *Log) cycle() *Cycle {
	if len(l.cycles) == 0 {
		return nil
	}
	return &l.cycles[len(l.cycles)-1]
}
