package dispatch

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// keptResult has the large result of a call whose caller may ask for it at any later time, when the engine has long dropped it. It may be nil.
type keptResult struct {
	mu      sync.Mutex
	outcome *engine.Outcome
	timer   *time.Timer
}

// fetchUnaskedAfter is how long the worker waits for the caller before it fetches the result itself, while the engine still keeps the chunks.
const fetchUnaskedAfter = large.Lease / 4

// keepResult is called when a wait with Wait.keepsResult gets a reference. Worker.mu is held.
func (p *Wait) keepResult() {
	p.kept = &keptResult{}
	p.kept.mu.Lock()
	defer p.kept.mu.Unlock()
	p.kept.timer = time.AfterFunc(fetchUnaskedAfter, func() {
		if o, err := p.c.forClient(p.c.life.ctx, p.req.Actor, p.kept.or(p.resp.Outcome)); err == nil { // else the caller tries again
			p.kept.set(o)
			p.keepReadPlain(o)
		}
	})
}

// keepResultFromNowOn sets Wait.keepsResult for a wait that may have its outcome.
func (p *Wait) keepResultFromNowOn() {
	p.c.mu.Lock()
	defer p.c.mu.Unlock()
	if p.keepsResult = true; p.settled.Load() && large.Is(p.resp.Outcome.Value) {
		p.keepResult()
	}
}

// or returns the kept outcome, or else a recorded one.
func (k *keptResult) or(recorded *engine.Outcome) *engine.Outcome {
	if k == nil {
		return recorded
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return cmp.Or(k.outcome, recorded)
}

func (k *keptResult) set(o *engine.Outcome) {
	if k != nil && !large.Is(o.Value) {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.outcome = o
		k.timer.Stop()
	}
}

// forMethod is Attempt.forCode for the call of a method.
func (p *Wait) forMethod(o *engine.Outcome, err error) (*engine.Outcome, error) {
	if err != nil || !large.Is(o.Value) {
		return o, err
	}
	if o, err = p.attempt.forCode(p.kept.or(o), nil); err == nil {
		p.kept.set(o)
		p.keepReadPlain(o)
	}
	return o, err
}

// keepReadPlain gives the value to the note of a read that waits for the next effect, since nothing in the engine refers to that value.
func (p *Wait) keepReadPlain(o *engine.Outcome) {
	if p.readName == 0 {
		return
	}
	p.c.mu.Lock()
	defer p.c.mu.Unlock()
	if r := p.attempt.recall.reads; r != nil {
		if i := slices.IndexFunc(r.unsaved, func(x engine.Result) bool { return x.ID.Hi == p.readName }); i >= 0 {
			r.unsaved[i].Outcome = *o
		}
	}
}
