package flow

import (
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A call with Once that is parked and does not rejoin its caller (rejoin.go) can continue in two ways: an operator resumes it, or its caller
// makes the call again. Both together would do the work twice, so whichever comes first decides:
//
//   - If the call, or a call that led to it, is made again, the parked call never runs again.
//   - After a resume, a repeated call runs no code, and gets the result of the resumed call. It runs normally if that
//     call has failed or is parked again. A call that led to the resumed call cannot be repeated until the resumed call has ended.

// parkedCall links such a call with its former callers, which no longer wait for it. A change makes a new value.
type parkedCall struct {
	callers  []engine.ID // each has a keyFact for the call, or gets one when its callee ends, or has delegated such a caller
	repeated bool        // a caller has repeated the call, or a call that led to it
	standsIn bool        // this invocation is the repeated call, and waits for the resumed call
	awaited  bool        // see settledcalls.go

	blocksCaller bool // see Pending.BlocksCaller
}

// ErrRepeated is the reason why a repeated call that holds undos cannot be resumed. A resume ends any other repeated call.
var ErrRepeated = errors.New("its caller made this call again, so a resume could run its actions twice: skip it (`pawl invocations skip`), which runs its undos")

func (p *Pending) parkedCall() *parkedCall {
	if p.owed == nil {
		return nil
	}
	return p.owed.parked
}

// Repeated reports whether p is a parked call that must not run again.
func (p *Pending) Repeated() bool { return p.parkedCall() != nil && p.parkedCall().repeated }

// FormerCallers returns the invocations that a resume of p changes. Those on disk have to be loaded first.
func (p *Pending) FormerCallers() []engine.ID {
	if c := p.parkedCall(); c != nil {
		return c.callers
	}
	return nil
}

// anySpent reports whether a tree of facts has an idempotency key that is used up, so that a repeated call would get a new key.
func anySpent(facts []keyFact) bool {
	return slices.ContainsFunc(facts, func(x keyFact) bool { return x.state == keySpent || anySpent(x.below) })
}

// anyResumed reports whether a tree of facts has a call that an operator has resumed, and that has not ended.
func anyResumed(facts []keyFact) bool {
	return slices.ContainsFunc(facts, func(x keyFact) bool { return x.resumed || anyResumed(x.below) })
}

// linkParked links a call that is being parked with its callers, which have just got its keyFact. The caller has marked p as changed.
func (p *Pending) linkParked(why *engine.Failure) {
	if p.Parent == nil || !p.repeatable() || p.Request.Undo != nil {
		return
	}
	c := p.Parent
	fact := *findKey(c.ownKeys(), p.Request.Keys())
	fact.parked, fact.input = p.Request.ID, inputDigest(p.Request)
	c.learn(fact)
	callers := []engine.ID{c.Request.ID}
	for c.repeatable() && c.Parent != nil {
		c = c.Parent
		callers = append(callers, c.Request.ID)
	}
	if g := c.Request.Delegation; g != nil && g.OfRun && !c.Request.IsRun() {
		callers = append(callers, g.For)
	}
	p.owing().parked = &parkedCall{
		callers: append(callers, c.FormerCallers()...), awaited: why.UnsettledCall() != "" && (c.Request.IsRun() || c.isAwaitedByRun()),
		blocksCaller: p.Request.InPlace && p.callerOn(p.Request.Actor) != nil,
	}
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

// markRepeated marks the parked calls whose work p repeats, and those that have failed since their resume. p has just entered the flow.
func (f *Flow) markRepeated(p *Pending) {
	if f.Count[Parked]+f.Count[Failed] == 0 || !p.repeatable() || p.Parent == nil || p.standsIn() {
		return
	}
	repeated := p.Parent.callFact(p.Request.ID)
	for x := range repeated.parkedBelow {
		if old := f.Requests[x.parked]; old.mayRejoin() && (!x.rejoins || x == repeated) { // release 0.7, and a run of edition 1, repeated a call that would rejoin
			f.Rows.touch(old)
			old.owing().parked = &parkedCall{repeated: true}
		}
	}
}

func (p *Pending) awaitsOperator() bool { return p.Status == Parked || p.Status == Failed }

// MayRepeat returns an error if an operator has resumed a call below the one that p would repeat, and that call has not ended.
// While such a call waits for a settlement, the error is ErrBadState with the id of that call.
func (f *Flow) MayRepeat(p *Pending, call *engine.Request) error {
	repeated := p.callFact(call.ID)
	if repeated.wentOnAlone() {
		return nil
	}
	for x := range repeated.parkedBelow {
		if f.Requests[x.parked].isAwaitedByRun() && !x.rejoins {
			return &engine.Error{Code: engine.ErrBadState, Invocation: x.parked.String(), Err: errors.New("the earlier call has an action in doubt, " +
				"and waits for a settlement (`pawl invocations settle`)")}
		}
		if err := f.Requests[x.parked].checkHeldUndos(); err != nil && !x.rejoins {
			return err
		}
		if x.resumed {
			return &engine.Error{
				Code: engine.ErrParked, Invocation: x.parked.String(), Actor: call.Actor.String(), Method: call.Method,
				Err: fmt.Errorf("an operator resumed the earlier call %v, and repeating it now could do its work twice: retry or resume the caller when that call has ended", x.parked),
			}
		}
	}
	return nil
}

// LearnResumedCalls gives the last row of a failed delegate, which may be nil, the results of its parked calls that have succeeded since
// its end. OutcomeOf returns nil for a call that is open, or whose outcome is no longer kept.
func (p *Pending) LearnResumedCalls(outcomeOf func(engine.ID) (*engine.Outcome, error)) error {
	if p == nil {
		return nil
	}
	for call := range (&keyFact{below: p.ownKeys()}).parkedBelow {
		o, err := outcomeOf(call.parked)
		if err != nil {
			return err
		}
		if o != nil && o.Failure == nil {
			keys := amended(p.ownKeys(), call.parked, func(x *keyFact) {
				x.state, x.result, x.resumed, x.rejoins, x.parked = keyStands, &engine.Outcome{Value: o.Value}, false, false, engine.ID{}
			})
			p.owing().keys = keys
		}
	}
	return nil
}

// MayRenew decides whether the failed delegate p, which may be nil, may run again. It returns an error if an operator has resumed a parked
// call of p that is still open. For each such call that has ended without a known result it returns a report, since p repeats the call.
// For the delegate of a run it returns an Undeclared instead.
func (f *Flow) MayRenew(p *Pending) (reports []*engine.Request, _ error) {
	if p == nil {
		return nil, nil
	}
	strict := f.continuesCalls(p)
	for x := range (&keyFact{below: p.ownKeys()}).parkedBelow {
		switch call := f.Requests[x.parked]; {
		case strict && (x.result != nil || call.mayRejoin()):
		case strict && call == nil && p.leadsTo(x.parked) != "":
			return nil, &Undeclared{child: p.Request.Actor, names: []string{p.leadsTo(x.parked)}, hasLostCall: true}
		case anySpent(x.below):
			return nil, errors.New("one of its calls is parked, and may be resumed alone")
		case call == nil:
			reports = append(reports, unknownEffect(p.Request, x.parked, fmt.Sprintf(
				"the call %v of %s was parked, and an operator resumed or skipped it. Its caller was then resumed and makes the call again, so the work may happen twice", x.parked, x.name)))
		case !call.awaitsOperator():
			return nil, fmt.Errorf("an operator resumed its call %v, which has not ended yet: retry or resume later, and the child continues", x.parked)
		}
	}
	return reports, nil
}

// leadsTo returns the name under which an operator decides on a parked call of the failed delegate p. It is empty if the code has continued
// without that call.
func (p *Pending) leadsTo(call engine.ID) string {
	facts := p.Facts()
	final := engine.SetOf(facts.FinalRefusals())
	for _, s := range facts.StepsAndLoose() {
		switch x := p.callFact(s.ID); {
		case x == nil || s.Result.Failure() == nil || final[s.ID] || amended([]keyFact{*x}, call, func(*keyFact) {}) == nil:
		case p.Request.IsRun():
			return s.CommonName()
		default:
			return engine.StepName(p.Request.Delegation.Name)
		}
	}
	return ""
}

// noteResumed tells the former callers of p that an operator has resumed it.
func (f *Flow) noteResumed(p *Pending) {
	f.amendCallers(p, func(x *keyFact) { x.resumed = true })
}

// bequeathResumed passes the keys and the result of a resumed call to its former callers, when the call ends or is parked again.
// The caller has marked p as changed.
func (f *Flow) bequeathResumed(p *Pending, end *record.Ending, undone []*engine.Request, parks bool) {
	if p.parkedCall() == nil {
		return
	}
	below := f.lastKeys(p, undone)
	linked := parks || end.Flags&record.FlagKept != 0 // it can be resumed again
	f.amendCallers(p, func(x *keyFact) {
		x.below, x.calls, x.cut, x.resumed = below, p.standingCalls(), p.unrecorded(end), false
		x.written = p.standingChanges(undone)
		if !linked {
			x.parked, x.rejoins = engine.ID{}, false
		}
		if end.Outcome.Failure == nil {
			x.state, x.result = keyStands, &engine.Outcome{Value: end.Outcome.Value}
		}
		if p.isAwaitedByRun() && !linked {
			x.result, x.doubt = end.Outcome, p.InDoubt(end)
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
	w.Flag(3, c.standsIn)
	w.Flag(4, c.awaited)
	w.Flag(5, c.blocksCaller)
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
		case 3:
			c.standsIn = d.Num != 0
		case 4:
			c.awaited = d.Num != 0
		case 5:
			c.blocksCaller = d.Num != 0
		}
	}
	return c, d.Err
}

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
func (f *Flow) takeResult(p *Pending, x *record.Ending) (reports []*engine.Request) {
	resumed := p.earlier()
	if resumed != nil && f.Requests[resumed.parked].isAwaitedByRun() {
		x.Outcome = &engine.Outcome{Failure: x.Outcome.Failure.AwaitingSettlement(resumed.parked.String())}
	}
	if resumed == nil || resumed.result == nil {
		return nil
	}
	if x.Outcome = resumed.result; resumed.input == 0 || resumed.input == inputDigest(p.Request) {
		return nil
	}
	r := unknownEffect(p.Request, p.Request.ID, fmt.Sprintf(
		"the call of %s succeeded after an operator resumed it. Its caller then made the call again with a different input, but received the result for the first input", p.Request.Method))
	r.After.Failure.Code = engine.CodeInputDiffers
	return []*engine.Request{r}
}
