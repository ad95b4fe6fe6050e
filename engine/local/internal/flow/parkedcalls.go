package flow

import (
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// A parked call made once can go on in two ways: an operator resumes it, or a caller repeats it. The repetition
// gets new keys for the actions that were refused or whose undo the parked call holds (keys.go). If there is such an
// action, both together would break rule 1 of docs/internals/books.md. The first of the two therefore decides:
//
//   - After a repetition of the call, or of a call above it, the parked call can only be skipped.
//   - After a resume, a repetition is refused until the call has ended. The callers then learn its keys, so a later
//     repetition finds its effects.
//
// Neither rule applies to any other parked call, since its repetition sends the same keys.

// parkedCall is what such a call keeps of the callers that it has lost. It is never changed.
type parkedCall struct {
	callers  []engine.ID // the invocations that have its keyFact, or get it when their callee ends
	repeated bool        // one of them has made the call again, or a call above it
}

// ErrRepeated is the reason why a parked call cannot be resumed.
var ErrRepeated = errors.New("its caller has made this call again, so a resume could do its actions twice: skip it, which sends any undos that it holds")

func (p *Pending) parkedCall() *parkedCall {
	if p.owed == nil {
		return nil
	}
	return p.owed.parked
}

// Repeated reports whether p is a parked call that must not be resumed.
func (p *Pending) Repeated() bool { return p.parkedCall() != nil && p.parkedCall().repeated }

// FormerCallers returns the invocations whose rows a resume of p changes. The stored ones have to be loaded first.
func (p *Pending) FormerCallers() []engine.ID {
	if c := p.parkedCall(); c != nil {
		return c.callers
	}
	return nil
}

// anySpent reports whether a tree of facts has a key that a repetition would replace.
func anySpent(facts []keyFact) bool {
	return slices.ContainsFunc(facts, func(x keyFact) bool { return x.state == keySpent || anySpent(x.below) })
}

// anyResumed reports whether a tree of facts has a call that an operator has resumed, and that has not ended.
func anyResumed(facts []keyFact) bool {
	return slices.ContainsFunc(facts, func(x keyFact) bool { return x.resumed || anyResumed(x.below) })
}

// linkParked links a call that is being parked with its callers, which have just got its keyFact. The row is touched already.
func (p *Pending) linkParked() {
	if p.Parent == nil || !p.repeatable() || p.Request.Undo != nil {
		return
	}
	c := p.Parent
	fact := *findKey(c.ownKeys(), p.Request.Keys())
	if !anySpent(fact.below) {
		return
	}
	fact.parked = p.Request.ID
	c.learn(fact)
	callers := []engine.ID{c.Request.ID}
	for c.repeatable() && c.Parent != nil {
		c = c.Parent
		callers = append(callers, c.Request.ID)
	}
	p.owing().parked = &parkedCall{callers: append(callers, c.FormerCallers()...)}
}

// parkedBelow yields the facts of the parked or resumed calls among x and the calls below it. x may be nil.
func (x *keyFact) parkedBelow(yield func(*keyFact) bool) { x.walkParked(yield) }

func (x *keyFact) walkParked(yield func(*keyFact) bool) bool {
	if x == nil {
		return true
	}
	if !x.parked.IsZero() && !yield(x) {
		return false
	}
	for i := range x.below {
		if !x.below[i].walkParked(yield) {
			return false
		}
	}
	return true
}

// markRepeated marks the parked calls whose work p repeats. p has just entered the flow.
func (f *Flow) markRepeated(p *Pending) {
	if f.Count[Parked] == 0 || !p.repeatable() || p.Parent == nil {
		return
	}
	for x := range p.Parent.callFact(p.Request.ID).parkedBelow {
		if old := f.Requests[x.parked]; old != nil && old.Status == Parked && !old.Repeated() {
			f.Rows.touch(old)
			old.owing().parked = &parkedCall{repeated: true}
		}
	}
}

// MayRepeat returns an error if a call of p would repeat a call that an operator has resumed, and that has not ended.
func (p *Pending) MayRepeat(call *engine.Request) error {
	for x := range p.callFact(call.ID).parkedBelow {
		if x.resumed {
			return &engine.Error{
				Code: engine.ErrParked, Invocation: x.parked.String(), Actor: call.Actor.String(), Method: call.Method,
				Err: fmt.Errorf("an operator has resumed the earlier call %v, and a repetition beside it could do its actions twice: "+
					"retry or resume the caller when that call has ended", x.parked),
			}
		}
	}
	return nil
}

// noteResumed tells the former callers of p that an operator has resumed it.
func (f *Flow) noteResumed(p *Pending) {
	f.amendCallers(p, func(x *keyFact) { x.resumed = true })
}

// bequeathResumed is bequeath for a call that was resumed, and now ends or is parked again. The row is touched already.
func (f *Flow) bequeathResumed(p *Pending, end *record.Ending, undone []*engine.Request, parks bool) {
	if p.parkedCall() == nil {
		return
	}
	below := f.lastKeys(p, undone)
	linked := parks && anySpent(below)
	f.amendCallers(p, func(x *keyFact) {
		x.below, x.cut, x.resumed = below, p.unrecorded(end), false
		if !linked {
			x.parked = engine.ID{}
		}
		if end.Outcome.Failure == nil {
			x.state = keyStands
		}
	})
	if !linked {
		p.owing().parked = nil
	}
}

// amendCallers changes the fact of p at each of its former callers that has not ended.
func (f *Flow) amendCallers(p *Pending, change func(*keyFact)) {
	for _, id := range p.FormerCallers() {
		c := f.Requests[id]
		if c == nil {
			continue
		}
		if keys := amended(c.ownKeys(), p.Request.ID, change); keys != nil {
			f.Rows.touch(c)
			c.owing().keys = keys
		}
	}
}

// amended returns a copy of a tree of facts in which that of a parked call is changed, or nil if the tree lacks it.
func amended(facts []keyFact, parked engine.ID, change func(*keyFact)) []keyFact {
	for i := range facts {
		x := facts[i]
		if x.parked == parked {
			change(&x)
		} else if x.below = amended(x.below, parked, change); x.below == nil {
			continue
		}
		facts = slices.Clone(facts)
		facts[i] = x
		return facts
	}
	return nil
}

// fieldParkedCall is the field of a row for a parkedCall.
const fieldParkedCall = 34

// encode writes c, which may be nil, as a field of a row.
func (c *parkedCall) encode(w *record.Encoder) {
	if c == nil {
		return
	}
	at := w.Open(fieldParkedCall)
	w.Flag(1, c.repeated)
	for _, id := range c.callers {
		encodeID(w, 2, id)
	}
	w.Shut(at)
}

func decodeParkedCall(b []byte) (*parkedCall, error) {
	d, c := record.Decoder{Rest: b}, &parkedCall{}
	for d.Next() {
		switch d.Field {
		case 1:
			c.repeated = d.Num != 0
		case 2:
			id, err := decodeID(d.Body)
			c.callers, d.Err = append(c.callers, id), err
		}
	}
	return c, d.Err
}
