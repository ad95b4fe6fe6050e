package dispatch

import (
	"cmp"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A retry makes a call that has no record, while a recorded call of the same method of that actor has not been reached. That record is the
// call's rival: either the input has changed, or the code makes its calls in another order. A trial tells the two apart (decision 231). The call
// borrows the rival's result, each other new step gets an empty one, and nothing is sent. The method runs again once the trial has its answer.

// trial is the state of such an attempt.
type trial struct {
	rivals []*made // in the order of their records
	until  time.Time
	steps  int
}

// The bounds of a trial, since code may loop until it has a real result.
const (
	longestTrial = 5 * time.Second
	mostTried    = 100_000
)

// standingOfRival says what the trials have shown of a recorded call.
type standingOfRival uint8

const (
	untried     standingOfRival = iota
	stillMade                   // the code comes to it
	takenAsSame                 // the code does not, and an operator has accepted its result for the call in its place
)

// IsTrial reports whether the attempt is a trial, in which an empty result may stand for one of any type.
func (attempt *Attempt) IsTrial() bool {
	if attempt.n == 1 {
		return false
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	return attempt.recall.trial != nil
}

// meetRivals returns the record whose result a new call gets, or nil. It begins a trial if the call has rivals. Worker.mu is held, as for
// the two functions that follow.
func (attempt *Attempt) meetRivals(p *Wait) *made {
	if attempt.n == 1 || attempt.accepts(engine.AcceptNew) {
		return nil
	}
	callee := calledMethod{p.req.Actor, p.req.Method}
	rivals := slices.DeleteFunc(attempt.e.history.unnamedEffects(&attempt.recall)[callee], func(m *made) bool { return !m.unreached || m.rival == stillMade })
	if attempt.recall.rivals[callee] = rivals; len(rivals) == 0 {
		return nil
	}
	switch first := rivals[0]; {
	case first.rival == takenAsSame:
		first.unreached = false
	case mutant.Is(mutant.NoTrial):
		attempt.differs(first, "now has another input")
	case attempt.recall.trial == nil:
		attempt.recall.trial = &trial{rivals: slices.Clone(rivals), until: time.Now().Add(longestTrial)}
		attempt.progressing()
	}
	return rivals[0]
}

type calledMethod struct {
	actor  engine.Actor
	method string
}

// unnamedEffects returns the calls of earlier attempts that have no name and have had an effect. It builds that index once for an attempt.
func (h history) unnamedEffects(r *recall) map[calledMethod][]*made {
	if r.rivals != nil {
		return r.rivals
	}
	r.rivals = map[calledMethod][]*made{}
	for _, m := range h.inOrder() {
		if s := m.Facts; m.unreached && s != nil && s.Unnamed && m.hasHappened() && m.hasEnded() {
			r.rivals[calledMethod{s.Callee, s.Name}] = append(r.rivals[calledMethod{s.Callee, s.Name}], m)
		}
	}
	return r.rivals
}

// continueTrial is called at each step of a trial. It ends the attempt, and returns an error, once there is an answer or no hope of one.
func (attempt *Attempt) continueTrial() error {
	t := attempt.recall.trial
	for len(t.rivals) > 0 && !t.rivals[0].unreached {
		t.rivals[0].rival, t.rivals = stillMade, t.rivals[1:]
	}
	if t.steps++; len(t.rivals) > 0 && t.steps < mostTried && time.Now().Before(t.until) {
		return nil
	}
	attempt.stopToPark(nil)
	return errRests
}

// refuseInTrial ends a trial, and returns an error, if some effects would leave a trace.
func (attempt *Attempt) refuseInTrial(e *engine.Effects) error {
	if attempt.n == 1 || len(e.Requests)+len(e.Writes)+len(e.Reminders)+len(e.Stops)+len(e.Offers) == 0 && (e.Progress == nil || e.Progress.Ask == nil) {
		return nil
	}
	attempt.c.mu.Lock()
	isTrial := attempt.recall.trial != nil
	if isTrial && len(e.Requests) == 1 {
		p := attempt.c.mu.waits[e.Requests[0].ID]
		isTrial = p == nil || !p.isAnswered
	}
	if isTrial {
		attempt.stopToPark(nil)
	}
	attempt.c.mu.Unlock()
	if isTrial {
		return attempt.Check()
	}
	return nil
}

// concludeTrial is called when the code of an attempt has returned. If that was a trial, the attempt rests, whatever the code has made of its results.
func (attempt *Attempt) concludeTrial() {
	if attempt.n > 1 && attempt.judgeRivals() {
		attempt.dropCancel()
	}
}

// judgeRivals returns true if a cancel has ended the trial before it had an answer.
func (attempt *Attempt) judgeRivals() (isCutShort bool) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	t, g := attempt.recall.trial, attempt.progress.Load()
	if t == nil {
		return false
	}
	attempt.recall.trial, attempt.recall.reads, g.fault, g.rests = nil, nil, nil, true
	attempt.close(errRests)
	for _, m := range t.rivals {
		switch {
		case !m.unreached:
			m.rival = stillMade
		case attempt.accepts(engine.AcceptRecorded):
			m.rival = takenAsSame
		case m.Facts.HasUndo:
			attempt.recall.takesBack = cmp.Or(attempt.recall.takesBack, m)
		case attempt.e.canceled() != nil: // the code might still have come to the rival
			isCutShort = true
		default:
			g.fault = cmp.Or(g.fault, attempt.difference(m, "now has another input"))
		}
	}
	return isCutShort
}
