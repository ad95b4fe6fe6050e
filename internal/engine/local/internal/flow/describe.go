package flow

import (
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/tripwire"
)

// MostRelated bounds the callees of an invocation that are named, those that it waits for,
// and those before it that are counted; mostLinks the chain to the one that holds it up.
const (
	MostRelated = 100
	mostLinks   = 24
)

// WorkerLost is the cause of an attempt that ended with its worker.
var WorkerLost = engine.Fail("", "its worker failed").For(engine.ReasonWorkerLost)

// mostCause bounds the text of a cause that is recorded.
const mostCause = 1 << 10

// CauseOf returns the recorded form of an attempt's error: no stack, no detail, and a text
// of limited length.
func CauseOf(f *engine.Failure) *engine.Failure {
	f = BriefFailure(f)
	if len(f.Message) > mostCause {
		f.Message = strings.ToValidUTF8(f.Message[:mostCause], "") + "..."
	}
	return f
}

// Runs reports whether code of p runs at its worker.
func (p *Pending) Runs() bool {
	_, runs := p.running()
	return runs
}

// running is runs, with the beginning of the attempt.
func (p *Pending) running() (since time.Time, ok bool) {
	if !p.Hosted() {
		return since, false
	}
	return p.Worker.Handler.Begun(p.Request)
}

// HasBegun reports whether code of the step runs, or has run.
func (p *Pending) HasBegun() bool { return p.Attempts > 0 || p.Runs() }

// Tried counts the attempts of the step that have begun. The beginning of a first one is
// not recorded.
func (p *Pending) Tried() uint32 {
	if p.Attempts == 0 && p.Runs() {
		return 1
	}
	return p.Attempts
}

// Brief describes p, except for the fields that relate adds. The engine's mu is held.
func (p *Pending) Brief(now time.Time) engine.Info {
	tripwire.Pass(tripwire.Read, "")
	in := engine.Info{Request: p.Request, Attempts: p.Tried(), Lost: p.Lost, Cursor: p.Cursor()}
	in.Labels, in.Release = p.labelsAndRelease()
	if p.Request.IsRun() {
		in.Fingerprint = p.Fingerprint
	}
	if p.Worker != nil {
		in.Worker = p.Worker.Name
	}
	if p.End != nil {
		in.Outcome, in.Ended = p.End.Outcome, p.End.Ended
		if callers := p.FormerCallers(); len(callers) > 0 {
			in.CallOf = callers[len(callers)-1]
		}
		in.LastError = in.Outcome.Failure
	}
	switch p.Status {
	case Scheduled:
		in.Status = engine.StatusScheduled
	case Parked, Failed:
		in.Status, in.GivenUp = engine.StatusParked, p.Status == Parked
		in.Began, in.Ran = p.End.Began(), p.End.Ran
		in.Passed, in.Place = p.passedOnRecord(), p.firstPlace()
	case Asleep:
		in.Status = engine.StatusWaiting
		if p.Suspended() {
			p.describeWaits(&in, p.owed.suspension.awaits)
		} else if p.Join() != nil {
			in.Tally = p.tally()
		} else if len(p.Asks()) > 0 {
			in.Question = &p.Asks()[0]
		}
	case Ended:
		in.Status = engine.StatusCanceled
	default:
		p.progress(&in, now)
		p.describeStay(&in, now)
	}
	if p.Request.IsRun() && in.Attempts > 0 { // a suspension is no attempt that people count
		in.Attempts = max(1, in.Attempts-min(in.Attempts, p.rests))
	}
	return in
}

// progress describes an invocation in the flow.
func (p *Pending) progress(in *engine.Info, now time.Time) {
	if m := p.recordedCancel(); m != nil {
		in.Canceled = m.Reason
	}
	since, runs := p.running()
	if runs && !since.IsZero() {
		in.Began, in.Ran = since, max(0, now.Sub(since))
	}
	if s := p.Setback; s != nil {
		in.LastError, in.Action, in.ActionAttempts = s.cause, s.action, s.attempts
		if !runs || s.action != "" {
			in.NextAttempt = s.next
		}
	}
	switch {
	case in.Attempts == 0, p.idle == engine.Suspends && !runs && p.Setback == nil:
		in.Status = engine.StatusQueued
	case p.Child != nil, p.idle == engine.Rests && p.Setback == nil && !runs:
		in.Status = engine.StatusWaiting
	case p.Setback != nil || !runs:
		in.Status = engine.StatusRetrying
	default:
		in.Status = engine.StatusRunning
	}
}

// Relate adds the invocations that p waits for, and says why it has not ended. The engine's
// mu is held.
func (f *Flow) Relate(p *Pending, in *engine.Info, now time.Time) {
	if p.Status == InFlow {
		f.hindrance(p, in)
		for c := range p.Children {
			in.Callees = append(in.Callees, c.Request.ID)
			if len(in.Callees) == MostRelated {
				break
			}
		}
		for b := range p.blockers {
			in.WaitsFor = append(in.WaitsFor, b.Request.ID)
			if len(in.WaitsFor) == MostRelated {
				break
			}
		}
		if in.Status == engine.StatusRunning && in.Ran > MissingPatience {
			in.Behind = f.awaitedBehind(p)
		}
		f.Seen += len(in.Callees) + len(in.WaitsFor)
		in.HeldBy = f.holderOf(p, now)
	}
	f.ExplainPlace(p, in)
	in.Why = in.Explain(now)
	if p.Repeated() && len(p.Undos()) > 0 {
		in.Why += "; " + ErrRepeated.Error()
	} else if p.Repeated() {
		in.Why += "; its caller made this call again, so a resume only ends it"
	}
}

// hindrance adds the reason why p cannot begin on its actor.
func (f *Flow) hindrance(p *Pending, in *engine.Info) {
	in.Limit = f.Limits.Limiter.Explain(p.Request.ID)
	if !in.Began.IsZero() || p.Child != nil {
		return // it runs, or waits for a callee
	}
	in.Paused = f.Paused[p.Request.Actor]
	in.Missing, _ = f.lacks(p)
	if p.Actor.Next() == p {
		if in.Limit == "" && in.Status == engine.StatusQueued && p.Hosted() {
			in.Limit = f.Limits.Limiter.ExplainMethod(&p.Worker.Permits, p.Request)
		}
		return
	}
	for x := range p.Actor.Line.All {
		f.Seen++
		if x == p || in.Before == MostRelated {
			return
		}
		if !p.Request.NestedIn(x.Request.ID) {
			in.Before++
		}
	}
}

// awaitedBehind names the first call behind p for which the worker waits that runs p.
func (f *Flow) awaitedBehind(p *Pending) string {
	n := 0
	for x := range p.Actor.Line.All {
		f.Seen++
		if x != p && x.Request.Kind == engine.KindCall && x.waiter == p.Worker {
			return x.Request.Actor.String() + "." + x.Request.Method
		}
		n++
		if n > MostRelated {
			break
		}
	}
	return ""
}

// holderOf describes the invocation at the end of the chain of those that p waits for; nil
// if it waits for none.
func (f *Flow) holderOf(p *Pending, now time.Time) *engine.Holder {
	end := p
	for range mostLinks {
		next := f.heldUpBy(end)
		if next == nil || next == p {
			break
		}
		f.Seen++
		end = next
	}
	if end == p {
		return nil
	}
	in := end.Brief(now)
	h := &engine.Holder{ID: end.Request.ID, Actor: end.Request.Actor, Method: end.Request.Method, Status: in.Status}
	if end.Status == Ended {
		h.Why = "its code has not returned"
		return h
	}
	if end.Status == InFlow {
		f.hindrance(end, &in)
	}
	h.Why = in.Explain(now)
	return h
}

// heldUpBy is the next one in the chain of those that p waits for; nil if it is the end.
func (f *Flow) heldUpBy(p *Pending) *Pending {
	switch {
	case p.Status != InFlow:
		return nil
	case p.Child != nil:
		return p.Child
	case f.Paused[p.Request.Actor]:
		return nil
	case p.Actor.holder != nil:
		return p.Actor.holder
	}
	if top := p.Actor.Next(); top != nil && top != p && !p.Request.NestedIn(top.Request.ID) {
		return top
	}
	return nil
}

// Busy reports whether code runs for p: its own, or that of a callee.
func (p *Pending) Busy() bool { return p.Child != nil || p.Runs() }

// BriefFailure returns a failure as events show it: no stack, and no detail, which is the
// application's.
func BriefFailure(f *engine.Failure) *engine.Failure {
	return &engine.Failure{Kind: f.Kind, Code: f.Code, Message: f.Message, Reason: f.Reason}
}
