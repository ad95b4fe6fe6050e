package local

import (
	"fmt"
	"hash/maphash"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// passedOver remembers how far the offers of a slot are known not to fit a shape, so that the sweep checks each
// offer once for each shape. The value is the number of the last such offer.
type passedOver map[shapeIn]uint64

// shapeIn is the shape that the questions of a slot expect.
type shapeIn struct {
	slot  slot
	shape uint64 // a hash of Ask.Example
}

var shapeSeed = maphash.MakeSeed()

// mostPassedOver bounds the entries of a passedOver. The offers of a forgotten entry are checked again.
const mostPassedOver = 1 << 16

func shapeOf(a *engine.Ask) shapeIn { return shapeIn{slotOf(a), maphash.Bytes(shapeSeed, a.Example)} }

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

// misfit returns the reason why an offer does not fit a question, or "". The reason is for logs and for the role
// monitor, so it ends before the part that quotes the value.
func misfit(a *engine.Ask, b *booking) string {
	err := a.Check(b.Value)
	if err == nil {
		return ""
	}
	reason, _, _ := strings.Cut(engine.FailureOf(err).Message, ", not ")
	return reason
}

// addPassedOver adds to the description of a waiting invocation the oldest offer that one of its questions has
// passed over. mu is not held.
func (e *Engine) addPassedOver(in *engine.Info) error {
	if in.Question == nil && in.Tally == nil {
		return nil
	}
	var asks []engine.Ask
	e.mu.Lock()
	var err error
	if e.mu.f.questions.offers > 0 {
		var p *pending
		if p, err = e.find(in.Request.ID); p != nil {
			asks = append(asks, p.asks()...)
		}
	}
	e.mu.Unlock()
	for i := 0; i < len(asks) && err == nil; i++ {
		var a *engine.Ask
		var b *booking
		if asks[i].Name != "" {
			b, err = e.nextOffer(slotOf(&asks[i]), "")
		}
		if b != nil {
			a, err = e.question(idKey(asks[i].ID))
		}
		if a == nil {
			continue
		}
		if reason := misfit(a, b); reason != "" {
			in.Why += fmt.Sprintf("; the offer %q of %s is passed over: %s", a.Name, b.Made.Format(time.RFC3339), reason)
			break
		}
	}
	return err
}
