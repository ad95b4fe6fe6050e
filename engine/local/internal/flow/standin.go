package flow

import (
	"fmt"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// A resumed call has lost its caller. If the caller makes the call again, that repetition is a stand-in: it queues behind the resumed
// call, runs no code (engine.StandsIn), and gets the result of the resumed call. If there is none yet, it fails with ErrParked.

// wentOnAlone reports whether an operator has resumed the call of x, which may be nil, and that call is open or has succeeded.
func (x *keyFact) wentOnAlone() bool { return x != nil && (x.resumed || x.result != nil) }

func (p *Pending) standsIn() bool { return p.parkedCall() != nil && p.parkedCall().standsIn }

// markStandIn marks p if it is a stand-in. p is about to be delivered for the first time, and its row is touched already.
func (p *Pending) markStandIn() {
	if p.earlier().wentOnAlone() {
		p.owing().parked = &parkedCall{standsIn: true}
	}
}

// inputDigest returns a digest of the input of a call, or 0 if a tail call has replaced that input.
func inputDigest(r *engine.Request) uint64 {
	if r.Step > 1 {
		return 0
	}
	return engine.Derive(r.Actor.String(), r.Method, string(r.Payload)).Hi
}

// takeResult gives the ending x of a stand-in the result of the resumed call, if that has one, and reports a changed input.
func (p *Pending) takeResult(x *record.Ending) (reports []*engine.Request) {
	resumed := p.earlier()
	if resumed == nil || resumed.result == nil {
		return nil
	}
	if x.Outcome = resumed.result; resumed.input == 0 || resumed.input == inputDigest(p.Request) {
		return nil
	}
	r := unknownEffect(p.Request, p.Request.ID, fmt.Sprintf(
		"the call of %s has succeeded after an operator's resume. Its caller has made the call again with another input, and has got the result for the first input", p.Request.Method))
	r.After.Failure.Code = engine.CodeInputDiffers
	return []*engine.Request{r}
}
