package flow

import (
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/repair"
)

// A resume, a redo or a renewal never repeats a parked call (internal/spec/books/shipment.go). It marks the call's fact, so that the
// caller's next attempt gets the id of the parked call. When the code comes to that call, the call rejoins its caller: it is resumed as a
// nested call, with its results and its undos. So it continues only after the steps that the run repeats before it, such as a lock.
//
// The op is a resume that names the caller.

// markRejoining marks the parked calls below the renewed calls of p. The row is touched already.
// A held method continues its calls whoever waits for it: its undos have not run, so a repeated call would do its work twice.
func (f *Flow) markRejoining(p *Pending) {
	if p.ownKeys() == nil || !p.links().wasHeld && !f.continuesCalls(p) {
		return
	}
	marks := map[engine.ID]bool{}
	for _, x := range p.parkedBelowRenewed() {
		marks[x.parked] = f.Requests[x.parked].mayRejoin()
	}
	if len(marks) > 0 {
		keys := withRejoins(p.ownKeys(), marks)
		p.owing().keys = keys
	}
}

// withRejoins returns a copy of a tree of facts with those marks.
func withRejoins(facts []keyFact, marks map[engine.ID]bool) []keyFact {
	facts = slices.Clone(facts)
	for i := range facts {
		x := &facts[i]
		x.rejoins, x.below = marks[x.parked], withRejoins(x.below, marks)
	}
	return facts
}

// continuesCalls reports whether p is a run, the delegate of a run, or a call that has rejoined.
func (f *Flow) continuesCalls(p *Pending) bool {
	if g := p.Request.Delegation; g != nil && !p.Request.IsRun() {
		p = f.Requests[g.For]
	}
	return p != nil && (p.Request.IsRun() || p.Nested())
}

// parkedBelowRenewed returns the facts of the parked calls to which p will come again.
func (p *Pending) parkedBelowRenewed() (list []*keyFact) {
	for i := range p.ownKeys() {
		x := &p.ownKeys()[i]
		if k := p.keptAs(x.key); k != nil && k.again || k == nil && x.inherited {
			list = slices.AppendSeq(list, x.parkedBelow)
		}
	}
	return list
}

// mayRejoin reports whether p, which may be nil, is a call that waits for an operator, and has not been repeated.
func (p *Pending) mayRejoin() bool { return p != nil && p.awaitsOperator() && !p.Repeated() }

// Rejoining returns the parked call that a request of p stands for, or nil. It returns an error if an operator has acted on that call meanwhile.
func (f *Flow) Rejoining(p *Pending, r *engine.Request) (*Pending, error) {
	if p == nil || !r.Once || !r.Nested() {
		return nil, nil
	}
	if x := p.callFact(r.ID); x == nil || !x.rejoins || x.parked != r.ID {
		return nil, nil
	}
	if call := f.Requests[r.ID]; call.mayRejoin() {
		return call, nil
	}
	return nil, &engine.Error{Code: engine.ErrParked, Invocation: r.ID.String(), Err: errors.New(
		"an operator ended or resumed the parked call before its run reached the call again: resume the run again")}
}

// RejoinOp returns the op with which the parked call p answers the request r of a caller, and a report if p cannot take the input of r.
// A run has compared that input itself.
func (p *Pending) RejoinOp(caller *Pending, r *engine.Request) (op *record.SmallOp, reports []*engine.Request) {
	op = &record.SmallOp{ID: r.ID, Stay: p.planFor(repair.Rejoin).Stay, Caller: caller.Request.ID}
	hasEffect := p.cut || p.Keeps != nil || p.ownKeys() != nil
	switch input := inputDigest(p.Request); {
	case input == 0 || input == inputDigest(r):
	case !hasEffect && r.Actor == p.Request.Actor && r.Method == p.Request.Method:
		op.Input = r.Payload
	case !caller.Request.IsRun() || !caller.leavesEffect(r.ID):
		report := unknownEffect(p.Request, r.ID, fmt.Sprintf("the parked call of %s continues with its first input, although its caller now passes a different input", r.Method))
		report.After.Failure.Code, reports = engine.CodeInputDiffers, append(reports, report)
	}
	return op, reports
}

// Rejoin applies that op.
func (f *Flow) Rejoin(p *Pending, op *record.SmallOp, at engine.Position) {
	caller := f.Requests[op.Caller]
	open := keyFact{key: p.Request.Keys(), name: p.Request.Method, call: true} // p has its own facts, and bequeaths them at its end
	f.amendCallers(p, func(x *keyFact) { *x = open })
	f.Rows.touch(caller)
	caller.learn(open)
	request := p.requestAtRejoin(caller, op)
	caller.replaceKeeps(slices.DeleteFunc(slices.Clone(caller.Keeps), func(k Kept) bool { return k.ID.SameCall(op.ID) }))
	caller.indexKeeps()
	f.Rows.touch(p)
	p.owing().parked = nil
	f.resumeAs(p, request, op.Stay, at)
}

func (p *Pending) requestAtRejoin(caller *Pending, op *record.SmallOp) *engine.Request {
	r := new(*p.Request)
	r.Kind, r.Caller, r.Depth, r.Once = engine.KindNested, &caller.Request.Frame, caller.Request.Depth+1, true
	if k := caller.keptAs(r.ID); k != nil && k.callee != nil {
		r.Unnamed, r.Lasts = k.callee.unnamed, k.lasts
	}
	if op.Input != nil {
		r.Payload = op.Input
	}
	return r
}

// passAnswerOn gives the former callers of a parked call the value with which an operator has ended it, so that none repeats the call.
func (f *Flow) passAnswerOn(p *Pending, o *engine.Outcome) {
	if o.Failure == nil {
		f.amendCallers(p, func(x *keyFact) { x.state, x.result = keyStands, &engine.Outcome{Value: o.Value} })
	}
}
