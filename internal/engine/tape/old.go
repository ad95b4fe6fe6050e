package tape

import (
	"context"
	"fmt"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/tape/core"
	"github.com/pawl-go/pawl/queue"
)

// old reads a cycle that is not in memory any more. Its frames are those of its tenure between two places,
// among which may be some of deposed leaders.
type old struct {
	tape   Tape
	key    *encryption.DataKey // nil without encryption
	known  *stretches
	cycle  Cycle
	behind int64 // place behind the cycle
}

// searchBytes is the size of a read that looks for one entry.
const searchBytes = 32 << 10

// search returns the stretch with an entry, or an empty stretch if the tape lacks the entry. It halves the places
// between the known stretches, so each search makes the later ones shorter.
func (o old) search(ctx context.Context, i queue.Index) (stretch, error) {
	readLittle := func(ctx context.Context, from int64) ([]Frame, error) { return o.tape.ReadSome(ctx, from, searchBytes) }
	for low, high := o.cycle.Place, o.behind; ; {
		before, after := o.known.around(i)
		switch {
		case i >= before.end:
			low = max(low, before.next)
		case before.blocks != nil:
			return before, nil
		default:
			low = max(low, before.place)
		}
		if after.first != 0 {
			high = min(high, after.place)
		}
		if low >= high {
			return stretch{}, nil
		}
		from := low
		if i > before.end && high-low > max(before.width(), after.width()) { // one read is unlikely to cover the gap
			from += (high - low) / 2
		}
		s, err := o.known.load(ctx, from, func() (stretch, error) { return o.read(ctx, from, readLittle) })
		switch {
		case err != nil:
			return s, err
		case s.blocks == nil || i < s.first:
			high = from
		case i >= s.end:
			low = s.next
		default:
			return s, nil
		}
	}
}

// read returns the first whole blocks from a place on. The stretch is empty if no block of the cycle begins there or later.
func (o old) read(ctx context.Context, from int64, frames func(context.Context, int64) ([]Frame, error)) (s stretch, _ error) {
	var x parts
	var newest uint64
	for s.next = from; s.next < o.behind && s.blocks == nil; {
		list, err := frames(ctx, s.next)
		if err != nil {
			return stretch{}, err
		}
		for _, at := range list {
			s.next = at.At + 1
			f, err := decodeFrame(at.Data)
			if err != nil || at.At >= o.behind || !o.owns(f) || f.Number <= newest || unseal(o.key, &f, &at) != nil { // a frame may be there twice
				continue
			}
			newest = f.Number
			b, err := x.take(f, at)
			if err != nil {
				return stretch{}, err
			}
			if b != nil {
				s.add(b)
			}
		}
	}
	if x.b != nil && s.blocks != nil && x.b.first >= s.end {
		s.next = x.b.place
	}
	return s, nil
}

// owns reports whether a frame has entries of the cycle.
func (o old) owns(f frame) bool {
	return f.Kind == core.Entries && f.Tenure == o.cycle.Tenure && f.first.Cycle() == o.cycle.Number
}

// fetch returns a stretch with an entry. A reader that has come to the end of its last stretch gets a long one.
func (o old) fetch(ctx context.Context, i queue.Index, last stretch) (s stretch, err error) {
	if last.end == i {
		s, err = o.read(ctx, last.next, o.tape.Read)
	}
	if err == nil && s.end <= i {
		s, err = o.search(ctx, i)
	}
	if err == nil && s.find(i) == nil {
		err = fmt.Errorf("read entry %v: %w between the places %d and %d", i, ErrDamaged, o.cycle.Place, o.behind)
	}
	return s, err
}
