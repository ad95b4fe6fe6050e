package lives

import (
	"fmt"
	"maps"
	"slices"
)

// Outcome is how a run has ended, or where it is stuck.
type Outcome struct {
	Status, Why string
	Books       []string // the result of a run that is done: the debts and servers that it believes to stand
	Reported    bool     // whether an operator sees a parked entry for the run, one of its children or one of its undos
}

// Verdict is the judgement of a life.
type Verdict string

// The verdicts.
const (
	Right    Verdict = "right"
	Stopped  Verdict = "stopped"  // the run has done no harm, and has not come to its ending
	Reported Verdict = "reported" // the world is wrong, and Pawl has told the operator
	Silent   Verdict = "silent"   // the world is wrong, and Pawl has no report of it
)

// Judge returns the verdict on a life, and the reasons for it.
func Judge(l *Life, w *World, o Outcome) (Verdict, []string) {
	faults := slices.Clone(w.Harm)
	switch o.Status {
	case "done":
		faults = slices.Concat(faults, w.checkBooks(l, o.Books), w.checkLocks())
	case "failed", "canceled":
		faults = slices.Concat(faults, w.checkUndone(l), w.checkLocks())
	}
	switch faults = slices.DeleteFunc(faults, w.isChosen); {
	case len(faults) > 0 && o.Reported:
		return Reported, faults
	case len(faults) > 0:
		return Silent, faults
	case !l.EndsWith(o.Status):
		return Stopped, []string{o.Status + ": " + o.Why}
	}
	return Right, nil
}

func (w *World) checkBooks(l *Life, books []string) (faults []string) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(l.Owed, books)))) {
		if w.Standing[name] == nil {
			faults = append(faults, fmt.Sprintf("%s is owed, and does not stand", name))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(w.Standing)) {
		if !slices.Contains(books, name) {
			faults = append(faults, fmt.Sprintf("%s stands, and the run does not know", name))
		}
		if !w.Standing[name].SetUp {
			faults = append(faults, fmt.Sprintf("the server %s is not set up", name))
		}
	}
	return faults
}

// checkUndone requires that no step with an undo stands, except in closed books and in a child that has succeeded.
func (w *World) checkUndone(l *Life) (faults []string) {
	staysOpen := func(s Step) bool {
		return s.Verb != Child || slices.ContainsFunc(s.Blocks[0], func(s Step) bool { return s.Verb == Wait })
	}
	for s := range walk(slices.Concat(l.Code...), staysOpen) {
		if thing := w.Standing[s.Order.What]; s.Undo != "" && thing != nil && !thing.Final {
			faults = append(faults, fmt.Sprintf("%s was not taken back", s.Order.What))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(faults)))
}

func (w *World) checkLocks() (faults []string) {
	for _, name := range slices.Sorted(maps.Keys(w.Locks)) {
		faults = append(faults, fmt.Sprintf("the lock %s is left", name))
	}
	return faults
}
