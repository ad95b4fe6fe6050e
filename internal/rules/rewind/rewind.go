package rewind

import "slices"

// Reason is the occasion on which an invocation goes back.
type Reason uint8

// The reasons.
const (
	// Retry is a retry or a resume. It renews the refusals that no effect and no wait has followed.
	Retry Reason = iota
	// CleanedUp is a run that continues before its unwound clean-up, at which it begins.
	CleanedUp
	// Renewal is a failed delegate that its parent resumes. It begins at its first undone step.
	Renewal
	// Repetition is a failed call that its caller makes again. It begins anew, unless it has failed with its last step.
	Repetition
	// Redo is an operator's redo. It begins at the named step, or at an earlier step that was undone.
	Redo
)

// Cause says why an invocation goes back, and for CleanedUp and Redo to which entry. From may be the number of the entries.
type Cause struct {
	Reason Reason
	From   int
}

// Fate says what becomes of an entry.
type Fate uint8

// The fates.
const (
	Stay    Fate = iota // it keeps its result
	NewKey              // it runs again with a new key
	SameKey             // it runs again with its keys
	Undo                // its undo is sent, after which it runs again with a new key
)

// Step is the decision on one entry. If Unknown is true, nothing says whether the fate is right: an operator is asked.
type Step struct {
	Fate    Fate
	Unknown bool
}

// Plan has the position at which going back begins, and a Step for each entry.
type Plan struct {
	Begin int
	Steps []Step
}

// Rewind decides what becomes of each entry. For CleanedUp, Renewal and Repetition a failed entry stays: a Retry decides on those.
func Rewind(entries []Entry, why Cause) Plan {
	p := Plan{Begin: len(entries), Steps: make([]Step, len(entries))}
	switch why.Reason {
	case Retry:
		p.renewRefusals(entries)
		return p
	case CleanedUp, Redo:
		p.Begin = why.From
	case Repetition:
		if len(entries) == 0 || !entries[len(entries)-1].Failed {
			p.Begin = 0
		}
	}
	if i := slices.IndexFunc(entries[:p.Begin], func(e Entry) bool { return e.State == Undone }); i >= 0 {
		p.Begin = i
	}
	replaced := false // an effect has a successor, to which an old answer, or the hidden steps of a delegate, may not apply
	cleansUp := slices.ContainsFunc(entries[p.Begin:], Entry.TakesBack)
	for i, e := range entries[p.Begin:] {
		if cleansUp && e.isUndeclared() || (cleansUp || replaced) && e.choice() == Repeat { // its effect may be gone
			e.Beside = false
		}
		s := fateOf(e, why.Reason)
		if e.Hidden && !replaced && e.Chosen != Repeat {
			s = Step{Fate: SameKey}
		}
		s.Unknown = s.Unknown && (e.State != Answered || replaced)
		replaced = replaced || e.State == Undone || e.State == Stands && s.Fate != Stay
		p.Steps[p.Begin+i] = s
	}
	p.repeatBeforeCleanUp(entries, why)
	return p
}

// renewRefusals renews the failed entries that nothing has followed. The code has acted on the others, so another result would
// give the later entries to other work. An unwound clean-up follows only the refusals within it.
func (p *Plan) renewRefusals(entries []Entry) {
	followed, followedOrUnwound := -1, -1 // the highest Order of the later entries
	for i, e := range slices.Backward(entries) {
		final := e.Order < followed || e.Unwound && e.Order < followedOrUnwound
		if e.Failed && (!final || e.Temporary) {
			p.Begin, p.Steps[i].Fate = i, renewed(e)
		}
		if e.Stands() || e.Waited {
			if followedOrUnwound = max(followedOrUnwound, e.Order); !e.Unwound {
				followed = max(followed, e.Order)
			}
		}
	}
}

func renewed(e Entry) Fate {
	if e.Stands() {
		return SameKey
	}
	return NewKey
}

// fateOf decides on an entry at or behind the beginning.
func fateOf(e Entry, why Reason) Step {
	repeats := Stay // the fate of a step of which nothing else is known
	if why != Renewal {
		repeats = NewKey
	}
	choice := e.choice()
	switch {
	case e.State == Undone:
		return Step{Fate: NewKey}
	case e.State == Answered && choice == Repeat:
		return Step{Fate: NewKey}
	case e.State == Answered:
		return Step{Unknown: choice != Keep}
	case e.State != Stands && (why == Renewal || why == Repetition):
		return Step{}
	case e.Hidden && e.Ended && choice == Repeat:
		return Step{Fate: NewKey}
	case e.Hidden:
		return Step{Fate: SameKey, Unknown: choice != Keep}
	case e.State != Stands:
		return Step{Fate: renewed(e)}
	case e.Chosen == Keep:
		return Step{}
	case e.HasUndo && why == Redo:
		return Step{Fate: Undo}
	case e.TakesBack() && why != Repetition: // see repeatBeforeCleanUp
		return Step{Fate: repeats, Unknown: e.Chosen == Undeclared}
	case e.Beside && e.Chosen == Undeclared, choice == Keep:
		return Step{}
	case choice == Read:
		return Step{Fate: repeats}
	case choice == Repeat:
		return Step{Fate: NewKey}
	}
	return Step{Fate: repeats, Unknown: true}
}
