package tape

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/engine/tape/core"
	"github.com/pawl-go/pawl/queue"
)

// Append adds one entry that consists of parts, and does not wait for it to count: see WaitDurable. Entries that
// come while frames are on their way go into the next frame together. The error matches queue.ErrFull while
// too much waits to be safe, or is that of Err.
func (l *Log) Append(parts ...[]byte) (queue.Index, error) { return l.append(parts, false) }

// AppendTentative is Append for an entry whose frame leaves only after Confirm, or after the next tentative entry.
func (l *Log) AppendTentative(parts ...[]byte) (queue.Index, error) { return l.append(parts, true) }

// Confirm lets the tentative entry leave.
func (l *Log) Confirm() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.tentative = nil; l.awaitsConfirm {
		l.work.Signal()
	}
}

func (l *Log) append(parts [][]byte, isTentative bool) (queue.Index, error) {
	n := queue.Size(parts)
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.err != nil:
		return 0, l.err
	case !l.w.Leader() || l.resigns:
		return 0, ErrDeposed
	case int64(n) > l.cfg.CycleBytes:
		return 0, fmt.Errorf("append %d bytes: %w", n, queue.ErrTooLarge)
	case l.waiting+n > l.cfg.Unsafe:
		return 0, fmt.Errorf("append: %w: %d bytes wait until the log takes them", queue.ErrFull, l.waiting)
	}
	b := l.room(n)
	before := len(b.buf)
	b.buf = appendEntry(b.buf, parts...)
	b.n++
	if isTentative {
		l.tentative = b
	}
	size := len(b.buf) - before
	l.waiting += size
	l.grow(b, 1, size)
	l.announce()
	if !l.lingers {
		l.work.Signal()
	}
	return b.end() - 1, nil
}

// Linger keeps the next entries back until WaitDurable waits for one of them, or the sender has other
// work: at most for Config.Sign. They then share a frame.
func (l *Log) Linger() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lingers = true
}

// briefly is the time for which LingerBriefly keeps entries back.
const briefly = time.Millisecond

// LingerBriefly is Linger for at most a millisecond. Call it before appending an entry whose commit no caller waits for,
// if another entry is likely to follow.
func (l *Log) LingerBriefly() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.sending > 0 || l.lingerEnds { // the end of that frame, or the timer, wakes the sender
		return
	}
	if l.lingers, l.lingerEnds = true, true; l.lingerTimer != nil {
		l.lingerTimer.Reset(briefly)
		return
	}
	l.lingerTimer = time.AfterFunc(briefly, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.endLinger()
	})
}

// endLinger wakes the sender. mu is held.
func (l *Log) endLinger() {
	if l.lingerEnds {
		l.lingerTimer.Stop()
	}
	l.lingers, l.lingerEnds = false, false
	l.work.Signal()
}

// guessedBytes bounds the room that a new block has for entries that may follow.
const guessedBytes = 8 << 10

// room returns the block that takes the next entry. mu is held.
func (l *Log) room(size int) *block {
	size += binary.MaxVarintLen64
	c := l.cycle()
	first := l.next
	if c == nil || c.Tenure != l.w.Mine() || c.Bytes+int64(size) > l.cfg.CycleBytes || l.fresh.Sub(c.Created) > l.cfg.CycleAge {
		number := uint32(1)
		if c != nil {
			number = c.Number + 1
		}
		first = queue.NewIndex(number, 0)
		l.cycles = append(l.cycles, Cycle{Number: number, Tenure: l.w.Mine(), Place: -1, Created: time.Now()})
	} else if n := len(l.unsent); n > 0 {
		if b := l.unsent[n-1]; len(b.buf)+size <= headerSize+l.cfg.FrameBytes {
			if len(b.buf)+size > cap(b.buf) {
				b.buf = append(make([]byte, 0, l.grownSize(len(b.buf)+size)), b.buf...)
			}
			return b
		}
	}
	if n := len(l.recent.list); n > 0 { // under load each block is about as long as the last one
		size = max(size, min(len(l.recent.list[n-1].data()), guessedBytes))
	}
	b := &block{first: first, tenure: l.w.Mine(), place: -1, buf: make([]byte, headerSize, headerSize+size)}
	l.unsent = append(l.unsent, b)
	l.recent.list = append(l.recent.list, b)
	return b
}

// grownSize returns the room for the newest block, which needs some bytes. append would add only a quarter, and so copy each byte five
// times. Under load, the longest of the last blocks mostly makes one copy enough.
func (l *Log) grownSize(needed int) int {
	size := 2 * needed
	for _, b := range l.recent.list[max(0, len(l.recent.list)-4):] {
		size = max(size, len(b.buf))
	}
	return min(size, headerSize+l.cfg.FrameBytes)
}

// send hands frames to the tape, until the log is over. A leader that has nothing to say signs.
func (l *Log) send() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for {
		for l.err == nil && (l.sending >= l.cfg.InFlight || len(l.unsent) == 0 && !l.resigns && !l.due()) {
			l.work.Wait()
		}
		switch {
		case l.err != nil:
			return
		case len(l.unsent) > 0:
			b := l.unsent[0]
			l.unsent = l.unsent[1:]
			if l.awaitConfirm(b) {
				l.sendBlock(b)
			}
		case l.resigns:
			l.hand(&sent{Head: l.w.Frame(core.Resign)}, frame{})
			return
		default:
			l.hand(&sent{Head: l.w.Frame(core.Sign)}, frame{})
		}
	}
}

// awaitConfirm waits while a block, which takes no further entries, ends with the tentative entry. It returns false if the log is over. mu is held.
func (l *Log) awaitConfirm(b *block) bool {
	for l.awaitsConfirm = true; l.tentative == b && l.err == nil; {
		l.work.Wait()
	}
	l.awaitsConfirm = false
	return l.err == nil
}

// due reports whether it is time to sign. mu is held.
func (l *Log) due() bool { return len(l.flight) == 0 && time.Since(l.fresh) > l.cfg.Sign/2 }

// sendBlock hands the entries of a block to the tape: in several frames if it is one long entry. mu is held.
func (l *Log) sendBlock(b *block) {
	data := b.data()
	for offset := 0; offset < len(data); offset += l.cfg.FrameBytes {
		part := data[offset:min(offset+l.cfg.FrameBytes, len(data))]
		s := &sent{Head: l.w.Frame(core.Entries), block: b, bytes: len(part)}
		f := frame{first: b.first}
		if offset == 0 {
			b.number = s.Number
			b.last = s.Number + uint64((len(data)-1)/l.cfg.FrameBytes)
			if b.first.Seq() == 0 {
				l.cycleOf(b).Frame = s.Number
			}
		}
		if len(data) > l.cfg.FrameBytes {
			f.total, f.offset, f.body = uint32(len(data)), uint32(offset), part
		}
		l.hand(s, f)
	}
}

// hand gives a frame to the tape. mu is held, but not while the tape takes it: only one goroutine does this.
func (l *Log) hand(s *sent, f frame) {
	s.made = time.Now()
	f.Head, f.made = s.Head, s.made
	var b []byte
	if s.block != nil && f.total == 0 {
		b = s.block.buf
		f.put(b)
	} else {
		b = f.encode()
	}
	l.flight = append(l.flight, s)
	l.sending++
	key := l.key
	l.mu.Unlock()
	defer l.mu.Lock()
	l.tape.Append(seal(key, b), func(at int64, err error) { l.stored(s, at, err) })
}

// stored is called when a frame is safe.
func (l *Log) stored(s *sent, at int64, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sending--
	if err != nil {
		l.end(fmt.Errorf("append to the log: %w", err))
		return
	}
	s.safe, s.at = true, at
	l.warnIfSlow(s.made)
	if l.settle() && !l.reading && l.err == nil {
		l.reading = true
		l.wg.Go(l.catchUp)
	}
	l.work.Signal()
}

// catchUp reads what others have written between the frames of this process.
func (l *Log) catchUp() {
	for {
		l.mu.Lock()
		if !l.settle() || l.err != nil {
			l.reading = false
			l.mu.Unlock()
			return
		}
		at := l.w.Place()
		l.mu.Unlock()
		if err := l.readOn(l.life, at); err != nil {
			l.mu.Lock()
			l.end(fmt.Errorf("read the log: %w", err))
			l.mu.Unlock()
		}
	}
}

// settle finds out what the frames of this process are worth, as far as that is known. It reports whether the
// tape has to be read for the next one. mu is held.
func (l *Log) settle() (read bool) {
	for len(l.flight) > 0 && l.err == nil {
		s := l.flight[0]
		if s.safe && s.at == l.w.Place() {
			if err := l.w.Stored(s.at, s.Head); err != nil {
				l.end(err)
				return false
			}
			if l.w.Place() > s.at && l.w.Tenure == s.Tenure {
				l.seen, l.damage = Seen{place: s.at, head: s.Head}, damage{}
			}
			if s.block != nil && s.Number == s.block.number {
				l.placeBlock(s.block, s.at)
			}
		}
		if !l.w.Settled(s.Head) {
			if s.safe && s.at >= 0 && s.at < l.w.Place() {
				l.end(fmt.Errorf("%w: place %d was given out twice", ErrLost, s.at))
			}
			return s.safe
		}
		if !s.safe && l.w.Tenure == s.Tenure { // a read has shown the frame, which the system may still lose
			return false
		}
		l.flight = l.flight[1:]
		l.settled(s)
	}
	return false
}

// settled is called when it is known what a frame is worth, in the order of the frames. mu is held.
func (l *Log) settled(s *sent) {
	switch {
	case s.Kind == core.Claim && l.w.Tenure != s.Tenure: // another claim was first
	case l.w.Tenure != s.Tenure || l.w.Counted() < s.Number:
		l.end(ErrDeposed)
		return
	default:
		l.fresh = s.made
	}
	if b := s.block; b != nil {
		l.waiting -= s.bytes
		if s.Number == b.last {
			l.counted = b.end() - 1
			l.counting.Wake(l.counted)
			l.recent.shrink(l.cfg.CacheBytes, l.counted)
		}
	}
	l.announce()
}
