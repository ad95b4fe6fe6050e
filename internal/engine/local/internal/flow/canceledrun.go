package flow

import (
	"fmt"
	"maps"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/rewind"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A cancel wakes a run wherever it waits, also if the run is parked or between two attempts, so that its code can clean up. If its code
// cannot come to its end, the run may leave behind the steps that have no undo. It is then parked. If it ends all the same, as after an
// operator's skip, a report names these steps.

// WakesForCancel reports whether p is a run whose code may have something to clean up.
func (p *Pending) WakesForCancel() bool { return p.Request.IsRun() && p.hasTrail() }

// AllEntries returns the ids of all entries of p. A resume with these as its final refusals renews nothing.
func (p *Pending) AllEntries() (ids []engine.ID) {
	for i := range p.Keeps {
		if k := &p.Keeps[i]; !k.succeeded() || k.kind == keptJoin {
			ids = append(ids, k.ID)
		}
	}
	return ids
}

// NeedsCleanUp reports whether a canceled run is parked if its code cannot continue: a step stands that has neither an undo
// nor a declaration that it stays.
func (f *Flow) NeedsCleanUp(p *Pending) bool {
	if !p.WakesForCancel() {
		return false
	}
	entries := p.entriesByID(f.Origin)
	for i := range p.Keeps {
		k := &p.Keeps[i]
		e := entries[k.ID]
		if k.stands() && !k.final && p.undoOf(k.ID) == nil && e.Declared != rewind.Read && e.Declared != rewind.Keep && (!e.CleanUp || !k.succeeded()) {
			return true
		}
	}
	return false
}

// entriesByID describes the steps of a run.
func (p *Pending) entriesByID(origin engine.Origin) map[engine.ID]rewind.Entry {
	entries := map[engine.ID]rewind.Entry{}
	for _, s := range p.Steps(origin, p.Trail()) {
		entries[s.ID] = s.Step.Entry()
	}
	return entries
}

// quietRepeats returns the actions of a run that need no report if the code goes without their results: those that are
// safe to repeat, and have no undo. An action is not among them if its request may land after a cleanup that follows it.
func (p *Pending) quietRepeats(origin engine.Origin) map[engine.ID]bool {
	if !p.hasTrail() || mutant.Is(mutant.RepeatsReported) {
		return nil
	}
	quiet := map[engine.ID]bool{}
	for _, s := range p.Steps(origin, p.Trail()) {
		if e := s.Step.Entry(); e.CleanUp {
			maps.DeleteFunc(quiet, func(id engine.ID, _ bool) bool { k := p.keptAs(id); return !k.doubt || p.mayStillLand(k) })
		} else if e.Declared == rewind.Repeat && s.Kept != nil && s.Kept.kind == keptAction && !s.Kept.atMostOnce && p.undoOf(s.ID) == nil {
			quiet[s.ID] = true
		}
	}
	return quiet
}

// leftByCancel returns the reports for the run p, which ends with x: of the actions without an undo that a cancel has cut off, and of
// a clean-up that cannot run. Obstacle is Ender.Obstacle.
func (f *Flow) leftByCancel(p *Pending, x *record.Ending, obstacle *engine.Failure) (reports []*engine.Request) {
	canceled := x.Outcome.Failure != nil && x.Outcome.Failure.Is(engine.ErrCanceled)
	if !canceled && f.CancelOf(p) == nil || !p.hasTrail() {
		return nil
	}
	cutOff := func(key engine.ID, name string) {
		r := notCleanedUp(p.Request, key, fmt.Sprintf("the action %q may have taken effect (key %v), but a cancellation interrupted it, and it has no undo", name, key))
		r.After.Failure, reports = r.After.Failure.Doubted(), append(reports, r)
	}
	var standing []string
	entries := p.entriesByID(f.Origin)
	quiet := p.quietRepeats(f.Origin)
	for i := range p.Keeps {
		k := &p.Keeps[i]
		switch e := entries[k.ID]; {
		case k.final || p.undoOf(k.ID) != nil || e.Declared == rewind.Read, k.isInterrupted() && quiet[k.ID], p.isQuietlyCanceled(k, x):
		case e.CleanUp && (x.Ran != 0 || k.succeeded()): // the attempt reports a clean-up that has failed
		case k.kind == keptAction && k.doubt && k.Outcome == nil:
			cutOff(k.ID, k.name)
		case k.kind == keptCall && k.failed() && k.Outcome.Failure.Is(engine.ErrCanceled):
			p.callFact(k.ID).eachDoubt(cutOff)
		case k.stands() && e.Declared != rewind.Keep:
			standing = append(standing, k.describe())
		}
	}
	withoutCode := obstacle != nil || x.Ran == 0 && x.Flags&record.FlagForced == 0 && p.Status == InFlow
	if standing == nil || !withoutCode || x.Outcome.Failure == nil {
		return reports
	}
	why := "no process could run its code"
	if obstacle != nil {
		why = CauseOf(obstacle).Text()
	}
	return append(reports, notCleanedUp(p.Request, p.Request.Scope(), fmt.Sprintf(
		"the canceled run did not reach its cleanup, if it has one (%s). Pawl runs its undos, but these steps have none: %s", why, shortList(standing))))
}

// eachDoubt calls visit for the actions below a call, which may be nil, that may have happened, and whose undos were not sent.
func (x *keyFact) eachDoubt(visit func(key engine.ID, name string)) {
	if x == nil {
		return
	}
	if !x.call && x.doubt && x.state == keyStands && !x.reported {
		visit(x.key, x.name)
	}
	for i := range x.below {
		x.below[i].eachDoubt(visit)
	}
}

// shortList joins the last ten of some texts.
func shortList(texts []string) string {
	if left := len(texts) - 10; left > 0 {
		return fmt.Sprintf("%s; and %d earlier ones", strings.Join(texts[left:], "; "), left)
	}
	return strings.Join(texts, "; ")
}

func notCleanedUp(of *engine.Request, key engine.ID, what string) *engine.Request {
	r := newReport(of, nil, key, "", "")
	r.After.Failure.Code = engine.CodeNotCleanedUp
	r.After.Failure.Message = what + ". Check what took effect, and undo by hand what you do not want. " +
		"Then dismiss this entry from `pawl problems` with `pawl invocations skip ID`"
	return r
}
