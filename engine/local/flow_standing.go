package local

import (
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// mostRelated bounds the callees of an invocation that are named, those that it waits for,
// and those before it that are counted; mostLinks the chain to the one that holds it up.
const (
	mostRelated = 100
	mostLinks   = 24
)

// componentLost is the cause of an attempt that ended with its component.
var componentLost = engine.Fail("", "its component has failed")

// mostCause bounds the text of a cause that is recorded.
const mostCause = 1 << 10

// causeOf returns the recorded form of an attempt's error: no stack, no detail, and a text
// of limited length.
func causeOf(f *engine.Failure) *engine.Failure {
	f = brief(f)
	if len(f.Message) > mostCause {
		f.Message = strings.ToValidUTF8(f.Message[:mostCause], "") + "..."
	}
	return f
}

// runs reports whether code of p runs at its component.
func (p *pending) runs() bool {
	_, runs := p.running()
	return runs
}

// running is runs, with the beginning of the attempt.
func (p *pending) running() (since time.Time, ok bool) {
	if !p.hosted() {
		return since, false
	}
	return p.component.handler.Begun(p.req)
}

// hasBegun reports whether code of the step runs, or has run.
func (p *pending) hasBegun() bool { return p.attempts > 0 || p.runs() }

// tried counts the attempts of the step that have begun. The beginning of a first one is
// not recorded.
func (p *pending) tried() uint32 {
	if p.attempts == 0 && p.runs() {
		return 1
	}
	return p.attempts
}

// brief describes p, except for the fields that relate adds. The engine's mu is held.
func (p *pending) brief(now time.Time) engine.Info {
	in := engine.Info{Request: p.req, Attempts: p.tried(), Lost: p.lost, Cursor: p.cursor()}
	if p.component != nil {
		in.Component = p.component.Name
	}
	if p.end != nil {
		in.Outcome, in.Ended = p.end.Outcome, p.end.Ended
		in.LastError = in.Outcome.Failure
	}
	switch p.status {
	case scheduled:
		in.Status = engine.StatusScheduled
	case parked, failed:
		in.Status, in.GivenUp = engine.StatusParked, p.status == parked
		in.Began, in.Ran = p.end.Began(), p.end.Ran
	case asleep:
		if in.Status = engine.StatusWaiting; p.join() != nil {
			in.Tally = p.tally()
		} else if len(p.asks()) > 0 {
			in.Question = &p.asks()[0]
		}
	case ended:
		in.Status = engine.StatusCanceled
	default:
		p.progress(&in, now)
	}
	return in
}

// progress describes an invocation in the flow.
func (p *pending) progress(in *engine.Info, now time.Time) {
	if m := p.mark(); m != nil {
		in.Canceled = m.Reason
	}
	since, runs := p.running()
	if runs && !since.IsZero() {
		in.Began, in.Ran = since, max(0, now.Sub(since))
	}
	if s := p.setback; s != nil {
		if in.LastError, in.Action, in.Tries = s.cause, s.action, s.tries; !runs || s.action != "" {
			in.NextAttempt = s.next
		}
	}
	switch {
	case in.Attempts == 0:
		in.Status = engine.StatusQueued
	case p.child != nil, p.idle == engine.Rests && p.setback == nil && !runs:
		in.Status = engine.StatusWaiting
	case p.setback != nil || !runs:
		in.Status = engine.StatusRetrying
	default:
		in.Status = engine.StatusRunning
	}
}

// relate adds the invocations that p waits for, and says why it has not ended. The engine's
// mu is held.
func (f *flow) relate(p *pending, in *engine.Info, now time.Time) {
	if p.status == inFlow {
		f.hindrance(p, in)
		for c := range p.children {
			if in.Callees = append(in.Callees, c.req.ID); len(in.Callees) == mostRelated {
				break
			}
		}
		for b := range p.blockers {
			if in.WaitsFor = append(in.WaitsFor, b.req.ID); len(in.WaitsFor) == mostRelated {
				break
			}
		}
		if in.Status == engine.StatusRunning && in.Ran > patience {
			in.Behind = f.awaitedBehind(p)
		}
		f.seen += len(in.Callees) + len(in.WaitsFor)
		in.HeldBy = f.holderOf(p, now)
	}
	in.Why = in.Explain(now)
}

// hindrance adds the reason why p cannot begin on its actor.
func (f *flow) hindrance(p *pending, in *engine.Info) {
	in.Limit = f.limits.limiter.explain(p.req.ID)
	if !in.Began.IsZero() || p.child != nil {
		return // it runs, or waits for a callee
	}
	in.Paused = f.paused[p.req.Actor]
	in.Missing = f.placement.lacks(p)
	if p.actor.next() == p {
		return
	}
	for x := range p.actor.line.All {
		f.seen++
		if x == p || in.Before == mostRelated {
			return
		}
		if !p.req.NestedIn(x.req.ID) {
			in.Before++
		}
	}
}

// awaitedBehind names the first call behind p for which the component waits that runs p.
func (f *flow) awaitedBehind(p *pending) string {
	n := 0
	for x := range p.actor.line.All {
		f.seen++
		if x != p && x.req.Kind == engine.KindCall && x.waiter == p.component {
			return x.req.Actor.String() + "." + x.req.Method
		}
		if n++; n > mostRelated {
			break
		}
	}
	return ""
}

// holderOf describes the invocation at the end of the chain of those that p waits for; nil
// if it waits for none.
func (f *flow) holderOf(p *pending, now time.Time) *engine.Holder {
	end := p
	for range mostLinks {
		next := f.heldUpBy(end)
		if next == nil || next == p {
			break
		}
		f.seen++
		end = next
	}
	if end == p {
		return nil
	}
	in := end.brief(now)
	h := &engine.Holder{ID: end.req.ID, Actor: end.req.Actor, Method: end.req.Method, Status: in.Status}
	if end.status == ended {
		h.Why = "its code has not returned"
		return h
	}
	if end.status == inFlow {
		f.hindrance(end, &in)
	}
	h.Why = in.Explain(now)
	return h
}

// heldUpBy is the next one in the chain of those that p waits for; nil if it is the end.
func (f *flow) heldUpBy(p *pending) *pending {
	switch {
	case p.status != inFlow:
		return nil
	case p.child != nil:
		return p.child
	case f.paused[p.req.Actor]:
		return nil
	case p.actor.holder != nil:
		return p.actor.holder
	}
	if top := p.actor.next(); top != nil && top != p && !p.req.NestedIn(top.req.ID) {
		return top
	}
	return nil
}

// busy reports whether code runs for p: its own, or that of a callee.
func (p *pending) busy() bool { return p.child != nil || p.runs() }
