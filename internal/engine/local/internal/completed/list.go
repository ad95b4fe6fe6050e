package completed

import (
	"cmp"
	"errors"
	"iter"
	"slices"
	"sort"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/queue"
)

// OldestFirst yields all, the first ended first.
func (c *Index) OldestFirst() iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		for _, y := range slices.Backward(c.snapshot()) {
			for i := range y.len() {
				x, err := y.nth(i)
				if errors.Is(err, errIndexGone) { // with its cycle
					break
				}
				if !yield(x, err) || err != nil {
					return
				}
			}
		}
	}
}

// NewestFirst yields all that are behind a place in a list, the last ended first.
func (c *Index) NewestFirst(behind engine.Cursor) iter.Seq2[Listed, error] {
	return func(yield func(Listed, error) bool) {
		for _, y := range c.snapshot() {
			if !behind.IsZero() && y.cycle > queue.Index(behind.At).Cycle() {
				continue
			}
			if !y.newestFirst(behind, yield) {
				return
			}
		}
	}
}

// Listed is an ended invocation with its place in a list.
type Listed struct {
	Entry
	n uint32 // among those that the record has ended
}

// Cursor returns the place in the list.
func (x Listed) Cursor() engine.Cursor { return engine.Cursor{At: x.At, N: x.n} }

// newestFirst yields those of one cycle. It returns false when there is to be no more.
func (y *cycleIndex) newestFirst(behind engine.Cursor, yield func(Listed, error) bool) bool {
	err := y.each(behind, func(x Listed) bool { return yield(x, nil) })
	switch {
	case err == nil, errors.Is(err, errIndexGone): // with its cycle
		return true
	case !errors.Is(err, errEnough):
		yield(Listed{}, err)
	}
	return false
}

func (y *cycleIndex) each(behind engine.Cursor, give func(Listed) bool) error {
	end := y.len()
	if !behind.IsZero() {
		first, err := y.search(behind.At)
		if err != nil {
			return err
		}
		if end, err = y.search(behind.At + 1); err != nil {
			return err
		}
		end = min(end, first+int(behind.N))
	}
	for i := end - 1; i >= 0; i-- {
		x, err := y.nth(i)
		if err != nil {
			return err
		}
		n, err := y.number(i, x.At)
		if err != nil {
			return err
		}
		if !give(Listed{x, n}) {
			return errEnough
		}
	}
	return nil
}

// number is that of the i-th among those that the same record has ended.
func (y *cycleIndex) number(i int, at engine.Position) (uint32, error) {
	if i == 0 {
		return 0, nil
	}
	before, err := y.nth(i - 1)
	if err != nil || before.At != at {
		return 0, err
	}
	first, err := y.search(at)
	return uint32(i - first), err
}

// search finds the first that was ended by a record or a later one.
func (y *cycleIndex) search(at engine.Position) (int, error) {
	var failed error
	i := sort.Search(y.len(), func(i int) bool {
		x, err := y.nth(i)
		failed = cmp.Or(failed, err)
		return err != nil || x.At >= at
	})
	return i, failed
}

// Sizes yields the number of ended invocations in each cycle of the journal.
func (c *Index) Sizes() iter.Seq2[uint32, int] {
	return func(yield func(uint32, int) bool) {
		for _, y := range c.snapshot() {
			if !yield(y.cycle, y.len()) {
				return
			}
		}
	}
}

// Batch lists the invocations that some records have ended, in memory. The zero value is empty.
type Batch struct{ all cycleIndex }

// Add notes the invocations that a record ends. Positions rise.
func (b *Batch) Add(rec []byte, at engine.Position) error { return b.all.scanRecord(rec, at) }

// NewestFirst yields those that are behind a place in a list. It returns false when there is to be no more.
func (b *Batch) NewestFirst(behind engine.Cursor, yield func(Listed, error) bool) bool {
	return b.all.newestFirst(behind, yield)
}
