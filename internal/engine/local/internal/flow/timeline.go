package flow

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// The timeline of a run comes from its row: the trail has the order, the inputs and the times, and the kept entries have
// the results. So it is complete however old the run is, and needs no record of its own.

// CopyOf returns a copy of p whose steps can be read without the engine's mutex.
func (f *Flow) CopyOf(p *Pending) *Pending {
	f.Seen += min(len(p.Keeps)/longStep, LeastPerHold)
	c := &Pending{Request: p.Request, Status: p.Status, End: p.End, Keeps: slices.Clone(p.Keeps), owed: p.owed}
	c.unshareJoins()
	return c
}

// TimedStep is a step of a timeline. Its value is as it is recorded.
type TimedStep struct {
	report.RunStep
	// Awaited is the id under which the run waits for the step. For a delegate it is that of the join.
	Awaited engine.ID
	// Undo is nil unless the step has an undo on record.
	Undo *engine.Request

	step    *replay.Step
	failure *engine.Failure
}

// mostAt bounds engine.Info.At.
const mostAt = 20

// DescribeSteps sets the fields At, AtSince and Steps in the description of a run.
func (p *Pending) DescribeSteps(in *engine.Info, origin engine.Origin) {
	steps, awaits := p.Timeline(origin), map[engine.ID]bool{}
	if in.Steps = len(steps); p.Suspended() || in.Waits != nil {
		for _, id := range p.awaits() {
			if q := p.awaitedRequest(id); q != nil {
				id = q.Action
			}
			awaits[id] = true
		}
	}
	last := len(steps) // from here on no step has ended. Earlier waits may have lost against others
	for last > 0 && !steps[last-1].Status.Over() {
		last--
	}
	var at []*TimedStep
	for i := 0; i < len(steps) && len(at) < mostAt; i++ {
		s := &steps[i]
		if !s.Status.Over() && (awaits[s.Awaited] || len(awaits) == 0 && (s.Status != engine.StatusWaiting || i >= last)) {
			at = append(at, s)
		}
	}
	if len(steps) > 0 && (in.Status == engine.StatusParked || in.Status == engine.StatusFailed) {
		at = p.stoppedAt(steps, at, in.LastError)
	}
	for _, s := range at {
		in.At, in.AtSince = append(in.At, s.Name), at[0].Began
	}
}

// awaits returns what a run has last said that it waits for.
func (p *Pending) awaits() []engine.ID {
	if p.Suspended() {
		return p.owed.suspension.awaits
	}
	return p.stay().Awaits
}

// Timeline returns the steps of a run that its code has named, without reads and without the waits for several.
func (p *Pending) Timeline(origin engine.Origin) []TimedStep {
	p.indexKeeps()
	trail := p.Trail()
	steps, hasSettlement := p.Steps(origin, trail), p.hasSettlement()
	if p.awaitsOperator() { // the code may never come again to the effects that a redo has kept
		steps = append(steps, slices.DeleteFunc(p.looseSteps(origin, trail), func(s Step) bool { return s.Kept == nil || !s.Kept.stands() })...)
	}
	delegates := p.delegatesByName()
	list, undos := make([]TimedStep, 0, len(steps)), map[engine.ID]*engine.Request{}
	for _, u := range p.Undos() {
		undos[u.Undo.Of] = u
	}
	for _, s := range append(steps, p.stepsWithoutTrail(steps)...) {
		switch s.Kind {
		case replay.All, replay.AllDelegates, replay.Any, replay.Read, replay.DropUndos:
			continue
		case replay.Delegate:
			s.Kept = delegates[s.Unique]
		}
		t := p.timed(&s)
		t.Undo, t.step, t.Settled = undos[s.ID], s.Step, s.Resent
		if hasSettlement && p.settlementOf(s.ID) != nil {
			p.describeSettlement(&t, s.ID)
		}
		list = append(list, t)
	}
	return list
}

// stepKinds has the kind of the step that an entry stands for.
var stepKinds = map[keptKind]replay.Kind{keptCall: replay.Call, keptAction: replay.Action, keptSleep: replay.Sleep}

// stepsWithoutTrail returns the steps that no page of the trail has: the newest actions, or all steps of a run of format 42.
func (p *Pending) stepsWithoutTrail(known []Step) (list []Step) {
	inTrail, from := make(map[*Kept]bool, len(known)), len(p.Keeps)
	for i := range known {
		inTrail[known[i].Kept] = true
	}
	for from > 0 && !replay.IsPage(p.Keeps[from-1].ID) {
		from--
	}
	add := func(kind replay.Kind, name string, id engine.ID, k *Kept) {
		list = append(list, Step{Recorded: replay.Recorded{Step: &replay.Step{Kind: kind, Unique: name}}, ID: id, Kept: k})
	}
	for i := from; i < len(p.Keeps); i++ {
		k := &p.Keeps[i]
		if kind, named := stepKinds[k.kind]; named && k.name != "" && !inTrail[k] {
			add(kind, k.name, k.ID, k)
		}
	}
	for _, a := range p.Asks() {
		if from == 0 && a.Name != "" {
			add(replay.Question, a.Name, a.ID, nil)
		}
	}
	return list
}

// delegatesByName returns an entry for each delegate that has left, with the id of its join.
func (p *Pending) delegatesByName() map[string]*Kept {
	all := map[string]*Kept{}
	for i := range p.Keeps {
		names := p.Keeps[i].delegateNames()
		if names == nil {
			continue
		}
		join := &Kept{ID: replay.JoinID(p.Keeps[i].ID)}
		var answers []engine.Answered
		if k := p.keptAs(join.ID); k != nil && k.Outcome != nil {
			join.when, join.Outcome = k.when, &engine.Outcome{Failure: cmp.Or(k.Outcome.Failure, engine.Fail(engine.ErrCanceled, UnwantedReason))}
			answers, _ = engine.DecodeAnswers(k.Outcome.Value) // a join that has failed has none
		}
		for _, name := range names {
			all[name] = join
		}
		for n := range answers {
			all[answers[n].Name] = &Kept{ID: join.ID, Outcome: &answers[n].Outcome, when: join.when}
		}
	}
	return all
}

func (p *Pending) timed(s *Step) TimedStep {
	k := cmp.Or(s.Kept, &Kept{ID: s.ID})
	if k.again {
		k = &Kept{ID: k.ID.Again(), failedAttempts: k.failedAttempts + 1}
	}
	t := TimedStep{Awaited: k.ID, RunStep: report.RunStep{Name: s.Unique, Form: s.Kind.String(), Status: engine.StatusRunning, Began: s.Began}}
	if t.Began.IsZero() {
		t.Began = cmp.Or(p.Request.NotBefore, p.Request.Created)
	}
	if s.Kind != replay.Action { // whose excerpt is that of its undo
		t.Excerpt = s.Input.Excerpt
	}
	switch s.Kind {
	case replay.Action, replay.ActionWithInput:
		t.ID, t.Tries, t.Progress = k.ID.String(), int(k.failedAttempts)+1, k.saved
	case replay.Call:
		t.ID = k.ID.String()
	case replay.Question:
		t.Status, t.Until = engine.StatusWaiting, cmp.Or(p.OpenAsk(k.ID), &engine.Ask{}).Expires
	case replay.Delegate:
		t.Status, t.ID = engine.StatusWaiting, s.ID.String()
	case replay.Sleep:
		t.Status = engine.StatusWaiting
	}
	t.addEnd(s, k, func() bool { return p.OpenAsk(k.ID) != nil || slices.Contains(p.awaits(), k.ID) })
	return t
}

// addEnd adds how a step has ended, or when it continues. MayGoOn reports whether a wait that the code has left is still open.
func (t *TimedStep) addEnd(s *Step, k *Kept, mayGoOn func() bool) {
	switch b := k.failing; {
	case k.Outcome != nil:
		t.End(k.Outcome)
		t.Doubt, t.failure, t.Size = k.mayHaveHappened(), k.Outcome.Failure, int(k.omitted)
	case s.End != nil && s.End.How == replay.Failed:
		t.End(&engine.Outcome{Failure: s.End.Failure})
		t.failure = s.End.Failure
	case s.End != nil && s.End.Refusal.IsZero() && !mayGoOn(): // the code has abandoned the step, or a cancel has ended it
		t.Status, t.Doubt = engine.StatusCanceled, k.doubt
	case b != nil && b.cause != nil:
		t.Status, t.Error, t.Until, t.Tries = engine.StatusRetrying, b.cause.Text(), b.next, int(max(k.failedAttempts, b.attempts))
	case b != nil:
		t.Until = b.next
	}
	if !t.Status.Over() {
		return
	}
	if t.Ended = s.Ended; t.Ended.IsZero() {
		t.Ended = time.Unix(0, cmp.Or(k.when, k.recordedAt))
	}
	if k.kind == keptSent {
		t.ID, t.Value = string(t.Value), nil
	}
	if k.kind == keptSent || t.Ended.Before(t.Began) { // the trail has whole milliseconds
		t.Ended = t.Began
	}
}

// The last step of a parked or failed run is often not the reason: a clean-up follows the error, and a sibling may end later or stay open.

// stoppedAt returns the steps at which a run has stopped with a failure, which may be nil. Open has its steps that have not ended.
func (p *Pending) stoppedAt(steps []TimedStep, open []*TimedStep, failure *engine.Failure) []*TimedStep {
	if s := differingStep(steps, failure); s != nil {
		return []*TimedStep{s}
	}
	if cleanUp := p.Trail().FirstUnwound(); cleanUp != nil {
		if i := slices.IndexFunc(steps, func(s TimedStep) bool { return isStep(&s, cleanUp) }); i > 0 {
			open = slices.DeleteFunc(open, func(s *TimedStep) bool {
				return slices.ContainsFunc(steps[i:], func(later TimedStep) bool { return later.step == s.step })
			})
			steps = steps[:i]
		}
	}
	for i := len(steps) - 1; i >= 0; i-- {
		if s := &steps[i]; s.Status == engine.StatusFailed && (s.isSourceOf(failure) || s.hasCodeOf(failure)) {
			return []*TimedStep{s}
		}
	}
	last := &steps[len(steps)-1]
	for i := len(steps) - 1; i >= 0; i-- { // the code has returned an error of its own, and has begun no step since this one failed
		if s := &steps[i]; s.Status == engine.StatusFailed && (s == last || s.Ended.After(last.Began)) {
			return []*TimedStep{s}
		}
	}
	if len(open) > 0 {
		return open
	}
	return []*TimedStep{last}
}

func isStep(s *TimedStep, of *replay.Step) bool { return s.step.Kind == of.Kind && s.Name == of.Unique }

// differingStep returns the step at which the replay of a parked run differs from its record, or nil.
func differingStep(steps []TimedStep, failure *engine.Failure) (first *TimedStep) {
	if failure == nil {
		return nil
	}
	name, _ := failure.DiffersAt()
	for i := range steps {
		s := &steps[i]
		if name == "" || s.Name != name && s.step.CommonName() != name {
			continue
		}
		if failure.DiffersExactlyAt(s.step.Description()) {
			return s
		}
		if first == nil {
			first = s
		}
	}
	return first
}

// isSourceOf reports whether the failure of a run, which may be nil, passes on the error of the step.
func (t *TimedStep) isSourceOf(run *engine.Failure) bool {
	return run.IsFrom(t.Awaited) || t.step.Kind == replay.Delegate && run.IsFrom(t.Awaited.AnswerOfDelegate(t.Name))
}

// hasCodeOf reports whether such a failure names no step, as in release 0.8, and has the code of the step's error.
func (t *TimedStep) hasCodeOf(run *engine.Failure) bool {
	hasCode := run != nil && run.Code != "" && run.Code == t.failure.Code
	return hasCode && len(run.Steps()) == 0
}

// IsSentAt reports whether the outcome of its invocation sends an undo.
func IsSentAt(undo *engine.Request, o *engine.Outcome) bool { return sentAt(undo, o) }

func (k *Kept) delegateNames() (names []string) {
	if k.kind == keptDelegates {
		_ = json.Unmarshal(k.Outcome.Value, &names) // the dispatcher has encoded them
	}
	return names
}
