package local

import (
	"fmt"
	"hash/maphash"
	"maps"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// passedOver remembers how far the offers of a slot are known not to fit a shape, so that the sweep checks each
// offer once for each shape. The value is the number of the last such offer.
type passedOver map[shapeIn]uint64

// shapeIn is the shape that the questions of a slot expect.
type shapeIn struct {
	slot  ledger.Slot
	shape uint64 // a hash of Ask.Example
}

var shapeSeed = maphash.MakeSeed()

// mostPassedOver bounds the entries of a passedOver. The offers of a forgotten entry are checked again.
const mostPassedOver = 1 << 16

func shapeOf(a *engine.Ask) shapeIn {
	return shapeIn{ledger.SlotOf(a), maphash.Bytes(shapeSeed, a.Example)}
}

func (m *passedOver) note(in shapeIn, number uint64) {
	if *m == nil {
		*m = passedOver{}
	}
	if _, known := (*m)[in]; !known && len(*m) == mostPassedOver {
		for other := range *m {
			delete(*m, other)
			break
		}
	}
	(*m)[in] = number
}

// forget lets the offers of a slot be checked again, since one has returned to an earlier place.
func (m *passedOver) forget(slot ledger.Slot) {
	maps.DeleteFunc(*m, func(in shapeIn, _ uint64) bool { return in.slot == slot })
}

// addPassedOver adds to the description of a waiting invocation the oldest offer that one of its questions has
// passed over. mu is not held.
func (e *Engine) addPassedOver(in *engine.Info) error {
	if in.Question == nil && in.Tally == nil {
		return nil
	}
	var asks []engine.Ask
	var err error
	e.mu.read(func() {
		if e.mu.flow.Ledger.Offers.Unused() > 0 {
			var p *flow.Pending
			if p, err = e.find(in.Request.ID); p != nil {
				asks = append(asks, p.Asks()...)
			}
		}
	})
	for i := 0; i < len(asks) && err == nil; i++ {
		var a *engine.Ask
		var b *ledger.Offer
		if asks[i].Name != "" {
			b, err = e.ledger.NextOffer(ledger.SlotOf(&asks[i]), 0)
		}
		if b != nil {
			a, err = e.ledger.Question(asks[i].ID)
		}
		if a == nil {
			continue
		}
		var reason string
		if reason, err = e.misfit(a, b.Value); reason != "" {
			in.Why += fmt.Sprintf("; the event %q sent at %s is skipped: %s", a.Name, b.Made.Format(time.RFC3339), reason)
			break
		}
	}
	return err
}

// offerBytes counts the bytes of the unused offers that the sweep has seen. The count is not recorded: the first
// sweep of an engine reads the offers. Only the sweep changes it, so it leaves out the returned offers.
type offerBytes struct {
	sum   atomic.Int64
	known bool
	end   uint64 // the offers with lower numbers are counted
}

func (c *offerBytes) add(b *ledger.Offer) {
	if b.Number >= c.end && !b.Returned {
		c.end = b.Number + 1
		c.sum.Add(int64(large.Size(b.Value)))
	}
}

func (c *offerBytes) drop(b *ledger.Offer) {
	if c.known && b.Number < c.end && !b.Returned {
		c.sum.Add(-int64(large.Size(b.Value)))
	}
}

// countOffers counts the offers with numbers below end, unless their bytes are known.
func (e *Engine) countOffers(end uint64) error {
	c, sum := &e.offerBytes, 0
	if c.known {
		return nil
	}
	for b, err := range e.ledger.Offers(ledger.Slot{}) {
		if err != nil {
			return err
		}
		if b.Number < end && !b.Returned {
			sum += large.Size(b.Value)
		}
	}
	c.known, c.end = true, end
	c.sum.Store(int64(sum))
	return nil
}
