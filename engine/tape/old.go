package tape

import (
	"context"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine/tape/core"
	"github.com/pawl-go/pawl/queue"
)

// old reads a cycle that is not in memory any more. Its frames are those of its tenure between two places,
// among which may be some of deposed keepers.
type old struct {
	tape   Tape
	cycle  Cycle
	behind int64 // place behind the cycle
}

// frames returns those of the cycle that stand at a place and behind it, and the place behind all that was
// read.
func (o old) frames(ctx context.Context, from int64) (list []Frame, heads []frame, next int64, err error) {
	read, err := o.tape.Read(ctx, from)
	if err != nil {
		return nil, nil, 0, err
	}
	for _, at := range read {
		next = at.At + 1
		f, err := decodeFrame(at.Data)
		if err == nil && at.At < o.behind && f.Kind == core.Entries && f.Tenure == o.cycle.Tenure && f.first.Cycle() == o.cycle.Number {
			list, heads = append(list, at), append(heads, f)
		}
	}
	return list, heads, next, nil
}

// near is a number of frames that are read one after the other rather than searched.
const near = 32

// search returns a place from which an entry is found soon.
func (o old) search(ctx context.Context, i queue.Index) (int64, error) {
	low, high := o.cycle.Place, o.behind
	for high-low > near {
		middle := low + (high-low)/2
		_, heads, _, err := o.frames(ctx, middle)
		if err != nil {
			return 0, err
		}
		found := -1 // the newest frame that begins with the entry or before it
		for k := range heads {
			if heads[k].first <= i && heads[k].offset == 0 {
				found = k
			}
		}
		switch {
		case found < 0:
			high = middle
		case found < len(heads)-1: // the next one begins behind it
			return middle, nil
		default:
			low = middle
		}
	}
	return low, nil
}

// read returns blocks up to one that holds an entry, and the place behind them.
func (o old) read(ctx context.Context, from int64, i queue.Index) (blocks []*block, next int64, err error) {
	var x parts
	var newest uint64
	for next = from; next < o.behind; {
		list, heads, upto, err := o.frames(ctx, next)
		if err != nil {
			return nil, 0, err
		}
		for k, f := range heads {
			if f.Number <= newest {
				continue // it is there twice
			}
			newest = f.Number
			b, err := x.take(f, list[k])
			if err != nil {
				return nil, 0, err
			}
			if b != nil {
				blocks = append(blocks, b)
			}
		}
		next = upto
		if k := slices.IndexFunc(blocks, func(b *block) bool { return b.end() > i }); k >= 0 {
			if blocks[k].first > i {
				return nil, 0, fmt.Errorf("read entry %v: %w before place %d", i, ErrDamaged, blocks[k].place)
			}
			if x.b != nil {
				next = x.b.place
			}
			return blocks, next, nil
		}
	}
	return nil, 0, fmt.Errorf("read entry %v: it is missing in the log", i)
}
