package queue

import (
	"errors"
	"fmt"
)

// Search finds the first entry for which compare returns 0 or more, by binary
// search. The entries must be sorted: first those for which compare returns less
// than 0, then those with 0, then those with more. A sequence number or a time
// in the messages has such an order. The payload is valid during the call.
//
// Search returns the index of that entry, and whether compare returned 0 for it.
// If there is no such entry, it returns Last()+1 and false. It reads about
// log2(n) entries, and skips lost ones (see LostError). Other errors are those
// of Read.
func (q *Queue) Search(compare func(i Index, p []byte) int) (Index, bool, error) {
	fail := func(err error) (Index, bool, error) {
		return 0, false, fmt.Errorf("search queue %s: %w", q.path, err)
	}
	if q.closed.Load() {
		return fail(ErrClosed)
	}
	first, last := q.First(), q.Last()
	if first == 0 || last < first {
		return last + 1, false, nil
	}
	t := q.NewTailer(first)
	defer t.Close()
	t.c.chunk = randomChunk
	probe := func(i Index) (found, error) {
		if s, err := q.find(i.Cycle()); err == nil {
			if err := q.buildIndex(s); err != nil {
				return found{}, err
			}
		}
		return t.at(i, last, compare)
	}
	f, err := search(first, last, probe)
	if err != nil {
		return fail(err)
	}
	return f.index, f.order == 0, nil
}

// found is the first entry at or after some index, and the result of compare for
// it. Behind the end of the queue it is Last()+1 with a positive order.
type found struct {
	index Index
	order int
}

// at returns the first entry at or after i, up to last.
func (t *Tailer) at(i, last Index, compare func(Index, []byte) int) (found, error) {
	t.Seek(i)
	for {
		at, p, ok, err := t.tryNext()
		if _, lost := errors.AsType[*LostError](err); lost {
			continue
		}
		if err != nil {
			return found{}, err
		}
		if !ok || at > last {
			return found{index: last + 1, order: 1}, nil
		}
		return found{index: at, order: compare(at, p)}, nil
	}
}

// search is the binary search: first over the cycles, by the first entry at or
// after the start of each, then over the sequence numbers in the remaining
// cycle. For a sequence number that the cycle does not have, probe returns an
// entry of a later cycle, which is never below the sought one.
func search(first, last Index, probe func(Index) (found, error)) (found, error) {
	lo, hi := first.Cycle(), last.Cycle()
	for lo < hi {
		mid := lo + (hi-lo+1)/2
		f, err := probe(NewIndex(mid, 0))
		if err != nil {
			return found{}, err
		}
		if f.order < 0 {
			lo = max(mid, f.index.Cycle())
		} else {
			hi = mid - 1
		}
	}
	from, to := first.Seq(), ^uint32(0)
	if lo != first.Cycle() {
		from = 0
	}
	if lo == last.Cycle() {
		to = last.Seq() + 1
	}
	for from < to {
		mid := from + (to-from)/2
		f, err := probe(NewIndex(lo, mid))
		switch {
		case err != nil:
			return found{}, err
		case f.order < 0 && f.index.Cycle() == lo:
			from = f.index.Seq() + 1
		case f.order < 0:
			return found{}, fmt.Errorf("%w: entry %s is below an earlier one", errOrder, f.index)
		default:
			to = mid
		}
	}
	return probe(NewIndex(lo, to))
}
