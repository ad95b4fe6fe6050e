package flow

import "github.com/pawl-go/pawl/engine"

// The engine carries the note engine.StandingCalls from one step of a call made once to the next, as a keyFact with that id, and
// from a failed call to its repetition, in the keyFact of the call.

// standingCalls returns the newest note of p, or nil.
func (p *Pending) standingCalls() []byte {
	if k := p.keptAs(engine.StandingCalls); k != nil {
		return k.Outcome.Value
	}
	calls, _ := p.earlierCalls()
	return calls
}

// earlierCalls returns the note that p has from before its present step, or nil, and keyFact.deferred.
func (p *Pending) earlierCalls() (calls []byte, deferred bool) {
	x := p.earlier()
	if p.Request.Once || p.Request.KeyScope != 0 {
		if own := findKey(p.ownKeys(), engine.StandingCalls); own != nil {
			x = own
		}
	}
	if x == nil {
		return nil, false
	}
	return x.calls, x.deferred
}

// carryStandingCalls keeps the note although p loses its entries, or its caller. The row is touched already.
func (p *Pending) carryStandingCalls() {
	if calls := p.standingCalls(); calls != nil {
		_, deferred := p.earlierCalls()
		p.learn(keyFact{key: engine.StandingCalls, call: true, calls: calls, deferred: deferred})
	}
}
