package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A failed call that has made tail calls continues at its last link: the steps before that have ended, and their writes and tells have no
// keys that would keep them from happening twice. It begins anew only if its failure has taken one of those steps back. See repeatedchanges.go for their writes then.

// lastLink returns the step at which the next repetition of p continues, or nil if that begins anew. The failure of p sends some undos.
func (p *Pending) lastLink(undos []*engine.Request) *engine.Request {
	if link := p.linkAhead(); link != nil {
		return link
	}
	isOfEarlierStep := func(u *engine.Request) bool { return u.Undo.When == engine.UndoDeferred || p.keptAs(u.Undo.Of) == nil }
	r := p.Request
	if r.Step == 1 || r.After != nil || slices.ContainsFunc(undos, isOfEarlierStep) { // a continuation would get its old answer again
		return nil
	}
	return &engine.Request{Frame: engine.Frame{Actor: r.Actor}, Method: r.Method, Payload: r.Payload, Step: r.Step}
}

// linkAhead returns the last link of the repetition before p, if p has not come to that step. Otherwise it returns nil.
func (p *Pending) linkAhead() *engine.Request {
	if before := p.earlier(); before != nil && before.link != nil && p.Request.Step < before.link.Step {
		return before.link
	}
	return nil
}

// keepEarlierLinks marks the facts of p's ended steps, so that the repetition, which skips those steps, does not report their effects as unused.
func (p *Pending) keepEarlierLinks(facts []keyFact) {
	if p.linkAhead() != nil { // an earlier repetition has marked them
		return
	}
	for i := range facts {
		x := &facts[i]
		x.reported = x.reported || p.keptAs(x.key) == nil
	}
}

// fieldLink is the field of a keyFact for the last link.
const fieldLink = 20

func encodeLink(w *record.Encoder, link *engine.Request) {
	at := w.Open(fieldLink)
	w.Str(1, link.Actor.Type)
	w.Str(2, link.Actor.ID)
	w.Str(3, link.Method)
	w.Bytes(4, link.Payload)
	w.Uint(5, uint64(link.Step))
	w.Shut(at)
}

func decodeLink(b []byte) (*engine.Request, error) {
	d, link := record.Decoder{Rest: b}, &engine.Request{}
	for d.Next() {
		switch d.Field {
		case 1:
			link.Actor.Type = string(d.Body)
		case 2:
			link.Actor.ID = string(d.Body)
		case 3:
			link.Method = string(d.Body)
		case 4:
			link.Payload = d.Bytes()
		case 5:
			link.Step = uint32(d.Num)
		}
	}
	return link, d.Err
}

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
