package dispatch

import (
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Code that cleans up mostly drops its errors, since it is passing on another one. So the end of an invocation reports each step of a
// clean-up that has failed. The engine reports the clean-up that a canceled run cannot reach.

// cleanUpStep is an action, a call or a delegate that has begun in a scope for clean-up.
type cleanUpStep struct {
	id   engine.ID
	what string       // names the step in a report
	step *replay.Step // nil in a method
	// outcome returns the outcome so far, or nil. Worker.mu is held.
	outcome func() *engine.Outcome
}

// noteCleanUp remembers a step of a clean-up.
func (attempt *Attempt) noteCleanUp(s cleanUpStep) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	g := attempt.progressing()
	g.cleanUps = append(g.cleanUps, s)
}

// asCleanUp returns the step of an action. Actions end before their attempt is finished, so nothing changes the outcome then.
func (a *Action) asCleanUp() cleanUpStep {
	return cleanUpStep{a.id, fmt.Sprintf("the action %q", a.name), a.step, func() *engine.Outcome {
		if a.outcome == nil {
			return &engine.Outcome{Failure: engine.Fail("", "it received no answer").Doubted()}
		}
		return a.outcome
	}}
}

func (p *Wait) asCleanUp() cleanUpStep {
	return cleanUpStep{p.id, "the call of " + nameOf(p.req.Actor, p.req.Method), p.step, func() *engine.Outcome {
		if !p.settled.Load() {
			return nil
		}
		return p.resp.Outcome
	}}
}

func (q *Question) asCleanUp() cleanUpStep {
	return cleanUpStep{q.ID(), fmt.Sprintf("the child workflow %q", q.Name()), q.step, func() *engine.Outcome { return q.taken }}
}

// failedCleanUps returns the reports for the failed steps of clean-ups. A later success with the same name and input makes up for a failure.
func (attempt *Attempt) failedCleanUps() (reports []*engine.Request) {
	g := attempt.progress.Load()
	if g == nil {
		return nil
	}
	type work struct {
		name   string
		digest uint64
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	done := map[work]bool{}
	for _, s := range slices.Backward(g.cleanUps) {
		var same work
		if s.step != nil && s.step.Kind != replay.Action {
			same = work{s.step.Name, s.step.Input.Digest}
		}
		switch o := s.outcome(); {
		case o == nil:
		case o.Failure == nil:
			done[same] = same != work{}
		case !done[same]:
			reports = append(reports, attempt.cleanUpReport(s, o.Failure))
		}
	}
	return reports
}

func (attempt *Attempt) cleanUpReport(s cleanUpStep, cause *engine.Failure) *engine.Request {
	req := attempt.req
	id := engine.Derive("clean-up", req.ID.String(), s.id.String())
	return &engine.Request{
		Frame: engine.Frame{ID: id, Actor: req.Actor}, Kind: engine.KindTell, Step: 1, Method: req.Method, Labels: req.Labels, Created: time.Now(),
		Undo: &engine.Undo{Of: s.id, When: engine.UndoNone},
		After: &engine.After{Failure: &engine.Failure{
			Code: engine.CodeNotCleanedUp, Invocation: req.ID.String(), Actor: req.Actor.String(), Method: req.Method,
			Message: fmt.Sprintf("%s of a clean-up failed (key %v): %s. Clean up by hand, and then dismiss this entry with `pawl invocations skip ID`", s.what, s.id, cause.Shortened(1<<10).Text()),
		}},
	}
}

// reportCleanUps records the reports of failedCleanUps. It is called when the step is about to end.
func (attempt *Attempt) reportCleanUps() {
	reports := attempt.failedCleanUps()
	for _, r := range reports {
		attempt.c.log.Warn("a clean-up failed", "actor", r.Actor, "method", r.Method, "invocation", attempt.req.ID, "report", r.ID, "cause", r.After.Failure.Message)
	}
	if reports != nil {
		_ = attempt.c.insist(func() error { // if it is refused, so is the outcome
			_, err := attempt.record(&engine.Effects{Requests: reports})
			return err
		})
	}
}

// endsInCleanUp reports whether a canceled run, which may be nil, has followed its record to the end, and its last step is a clean-up.
// Nothing is then left for a report of the bug with which its code has ended.
func (r *Run) endsInCleanUp() bool {
	if r == nil || r.attempt.e.canceled() == nil {
		return false
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	g := r.attempt.progress.Load()
	return g.fault == nil && g.cleanUps != nil && g.cleanUps[len(g.cleanUps)-1].step == r.replay.Last()
}

// noteSteps sets entry.hasSteps from the history. Worker.mu is held.
func (e *entry) noteSteps() {
	e.hasSteps = e.d.Request.IsRun() && e.history.find(replay.PageID(0)) != nil
}
