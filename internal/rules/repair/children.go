package repair

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// A redo starts a delegate anew only if that has succeeded. An open delegate continues, and the run renews a failed one.
// If these are runs, the redo applies to them too.

// child is a delegate that is open, or has failed and left its record.
type child struct {
	record *Record
	plan   *Plan // nil if the redo leaves it alone
	// isDropped is true, without a record, for any delegate that starts anew.
	isDropped bool
	// isFinal is true for a delegate that keeps its error unless it starts anew.
	isFinal bool
	// holdsID is true, without a record, for such a delegate whose ended run has to free its id for a new start.
	holdsID bool
}

// childOf returns the record of such a delegate, and nil for any other step.
func (x *redo) childOf(s Step) *Record { return x.children[s.delegate].record }

func (x *redo) readChildren(from string) error {
	for _, s := range x.steps {
		if s.delegate == nil {
			continue
		}
		switch r, err := x.Others.Read(s.ID); {
		case err != nil:
			return err
		case x.isEndedByOperator(s, r):
			x.children[s.delegate] = child{isFinal: true, holdsID: r.Ended}
		case !s.delegate.owns(r):
		case s.delegate.join != nil && !r.Ended:
			return fmt.Errorf("%v is being canceled: try again when it has ended", s.Step)
		case r.IsCanceledForGood && (s.isCalled(from) || x.repeats(s)): // the operator wants it anew
			x.children[s.delegate] = child{isFinal: true, holdsID: true}
		default:
			x.children[s.delegate] = child{record: r, isFinal: r.IsCanceledForGood}
		}
	}
	return nil
}

// isEndedByOperator reports whether a record, which may be nil, is that of the delegate, and has lost its join by an operator's ending.
func (x *redo) isEndedByOperator(s Step, r *Record) bool {
	if r == nil || r.Request.Delegation == nil {
		return false
	}
	g := r.Request.Delegation
	return g.Join.IsZero() && g.For == x.Request.ID && g.Name == s.Unique
}

// keepFinalErrors names a delegate that the redo of a stopped run would renew in vain, since only a redo from that step starts the delegate
// anew. Its error stays, like a final refusal. A renewal would count as new work, and so park a run that has cleaned up after that error.
// It returns the delegates whose joins it has taken out of the renewal.
func (x *redo) keepFinalErrors() (kept []Step) {
	for i, s := range x.steps {
		if !x.children[s.delegate].isFinal || !x.renewsJoinOf(s) || !x.hasStopped() {
			continue
		}
		x.plan.Shown.KeptRefusal = cmp.Or(x.plan.Shown.KeptRefusal, s.Numbered())
		if i < x.first && !x.hasRenewableDelegate(s.delegate.join) {
			kept = append(kept, s)
		}
	}
	for _, s := range kept {
		x.plan.Renewed[s.delegate.join.ID] = false
	}
	return kept
}

// showKeptErrors adds those delegates to a plan that does not list them yet.
func (x *redo) showKeptErrors(kept []Step) {
	for _, s := range kept {
		d := engine.RedoStep{Name: s.Unique, Kind: s.Kind.String(), Fate: engine.RedoKeepsResult}
		isListed := slices.ContainsFunc(x.plan.Shown.Steps, func(listed engine.RedoStep) bool { return listed.Name == d.Name && listed.Kind == d.Kind })
		if !isListed {
			x.show(s, d)
		}
	}
}

// hasRenewableDelegate reports whether a renewal of a join may change the outcome of one of its delegates. A failed join has no outcomes yet.
func (x *redo) hasRenewableDelegate(join *Result) bool {
	return join.failed() || slices.ContainsFunc(x.steps, func(s Step) bool {
		f, holder := s.Failure()
		return holder == join && f != nil && !x.children[s.delegate].isFinal
	})
}

// owns reports whether a record, which may be nil, is that of the delegate. A stranger's run may have the same id.
func (d *delegate) owns(r *Record) bool {
	return r != nil && r.Request.Delegation != nil && slices.Contains(d.joins, r.Request.Delegation.Join)
}

// planChild plans the redo of a delegate that has a step, or that has stopped. It reports whether the delegate has that step.
func (x *redo) planChild(s Step, from string) (hasStep bool, _ error) {
	r := x.childOf(s)
	if r == nil || !r.Request.IsRun() {
		return false, nil
	}
	plan, err := x.planRun(r, from)
	if hasStep = from != "" && err == nil; errors.Is(err, errNoStep) {
		plan, err = x.planRun(r, "")
	}
	switch {
	case errors.Is(err, ErrCanceledRun): // a renewal has its own rules for that
	case err != nil:
		return false, fmt.Errorf("its child %v: %w", r.Request.Actor, err)
	case hasStep && r.Ended && s.delegate.join == nil:
		return false, fmt.Errorf("its child %v has failed, and the run still waits for other children: try again when these have ended", r.Request.Actor)
	case hasStep || r.hasStopped() || plan.Children != nil:
		x.children[s.delegate] = child{record: r, plan: plan}
	}
	return hasStep, nil
}

// addChildren adds the redos of the children that will run: those that are open, and those whose joins are renewed.
func (x *redo) addChildren() {
	for _, s := range x.steps {
		if c := x.children[s.delegate]; c.plan != nil && (!c.record.Ended || x.renewsJoinOf(s)) {
			x.plan.addChild(c.plan)
		}
	}
}

func (x *redo) renewsJoinOf(s Step) bool {
	return s.delegate.join != nil && x.plan.Renewed[s.delegate.join.ID]
}

func (p *Plan) addChild(c *Plan) {
	p.Children, p.Shown.Children = append(p.Children, c), append(p.Shown.Children, c.Shown)
}

// describeDelegate completes the entry of a delegate. A child that has succeeded has its steps below it, while these are kept.
func (x *redo) describeDelegate(s Step, e *rewind.Entry) (err error) {
	switch r := x.childOf(s); {
	case s.delegate == nil:
		e.State = rewind.NoEffect
	case s.delegate.join == nil || r != nil:
		e.State, e.Hidden = rewind.InDoubt, r != nil && r.hasMadeTailCall()
		e.Ended = e.Hidden && r.Ended
	case !s.IsDoneDelegate():
		e.Declared, e.Chosen, e.Beside = unlessKeep(e.Declared), unlessKeep(e.Chosen), false
	default:
		e.Below, err = EntriesBelow(s, x.Others)
	}
	return err
}

// EntriesBelow returns the entries of a child that has succeeded, or nil if they are not all known.
func EntriesBelow(step Step, source Source) ([]rewind.Entry, error) {
	r, err := source.Read(step.ID)
	if r == nil || r.Status != Succeeded {
		return nil, err
	}
	if r.hasMadeTailCall() || !r.hasTrail() {
		return nil, nil
	}
	entries := []rewind.Entry{}
	for _, s := range r.Steps() {
		e := r.EntryOf(s)
		if s.Kind == replay.Delegate {
			if e.Below, err = EntriesBelow(s, source); err != nil {
				return nil, err
			}
		}
		entries = append(entries, e)
	}
	return entries, nil
}

// besideFailures returns the delegates of each batch in which one has failed. A batch ends with an effect that follows a wait for
// its delegates.
func (x *redo) besideFailures() map[*replay.Step]bool {
	beside, batch := map[*replay.Step]bool{}, []Step{}
	closeBatch := func() {
		failed := slices.ContainsFunc(batch, func(s Step) bool { return x.childOf(s) != nil && x.childOf(s).hasStopped() })
		for _, s := range batch {
			beside[s.Step] = failed
		}
		batch = nil
	}
	waited := false
	for _, s := range x.steps {
		switch {
		case s.Kind == replay.Delegate:
			batch, waited = append(batch, s), false
		case s.Kind == replay.All, s.Kind == replay.AllDelegates, s.Kind == replay.Any:
			waited = true
		case waited && s.MayStand():
			closeBatch()
		}
	}
	closeBatch()
	return beside
}
