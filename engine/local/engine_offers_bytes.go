package local

import (
	"context"
	"sync/atomic"
)

// offerBytes counts the bytes of the unused offers that the sweep has seen. The count is not recorded: the first
// sweep of an engine reads the offers. Only the sweep changes it.
type offerBytes struct {
	sum   atomic.Int64
	known bool
	end   uint64 // the offers with lower numbers are counted
}

func (c *offerBytes) add(b *booking) {
	if b.number >= c.end {
		c.end = b.number + 1
		c.sum.Add(int64(len(b.Value)))
	}
}

func (c *offerBytes) drop(b *booking) {
	if c.known && b.number < c.end {
		c.sum.Add(-int64(len(b.Value)))
	}
}

// countOffers counts the offers with numbers below end, unless their bytes are known.
func (e *Engine) countOffers(end uint64) error {
	c, sum := &e.offerBytes, 0
	if c.known {
		return nil
	}
	for b, err := range e.offers(context.Background(), "", "") {
		if err != nil {
			return err
		}
		if b.number < end {
			sum += len(b.Value)
		}
	}
	c.known, c.end = true, end
	c.sum.Store(int64(sum))
	return nil
}
