package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A run that passes on the error parked is parked too, and the engine lets it continue together with the callee. The methods between
// them fail. The SDKs pass on only the code and the message of an error, so the error of such a method gets the ids of its parked callees here.

// noteParkedCall is called with each answer to a nested call. Worker.mu is held.
func (attempt *Attempt) noteParkedCall(p *Wait) {
	if attempt.run == nil && p.resp.Outcome.Failure.PassesParked() {
		g := attempt.progressing()
		g.parkedCalls = append(g.parkedCalls, p)
	}
}

// namingParkedCalls completes the error of a method, which may be nil.
func (attempt *Attempt) namingParkedCalls(f *engine.Failure) *engine.Failure {
	g := attempt.progress.Load()
	if g == nil || !f.PassesParked() || !attempt.req.Nested() && attempt.req.Delegation == nil {
		return f
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	named, namesLink := f.ParkedCalls()
	var causes []*engine.Failure
	for _, p := range g.parkedCalls {
		ids, hasPlainLink := p.resp.Outcome.Failure.ParkedCalls()
		for _, id := range ids {
			if !slices.Contains(named, id) {
				causes = append(causes, &engine.Failure{Kind: engine.FailurePawl, Code: string(engine.ErrParked), Invocation: id.String()})
			}
		}
		if !namesLink && (hasPlainLink || !p.req.Once) {
			causes, namesLink = append(causes, engine.Fail(engine.CodePlainLink, "")), true
		}
	}
	return f.Because(causes...)
}

// passesParked reports whether a run, which may be nil, stops with its callee.
func (r *Run) passesParked(f *engine.Failure) bool {
	return r != nil && f.PassesParked()
}

// stoppedWithCallee returns the reason to park such a run. As that reason, ErrParked itself stands for attempts that have died.
func stoppedWithCallee(f *engine.Failure) *engine.Failure {
	if !f.Is(engine.ErrParked) {
		return f
	}
	return &engine.Failure{Message: f.Text(), Causes: []*engine.Failure{f}, Source: f.Source}
}
