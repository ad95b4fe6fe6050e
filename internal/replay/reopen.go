package replay

import (
	"fmt"
)

// Fate is the state of a step's effect after its run has ended: absent, standing or undone.
type Fate uint8

// The fates.
const (
	NoEffect Fate = iota
	Stands
	Undone
)

// Reopen lets the next replay of a failed run repeat the undone steps, and go on with the waits that a cancel has ended. The
// other steps keep their results. Fate is called for actions and calls. An error says why the run must not go on.
func (r *Run) Reopen(fate func(*Step) Fate) error {
	canceled, redone := false, map[*name]bool{}
	for _, e := range r.trail {
		s := e.step
		switch f := s.fate(fate); {
		case e.done:
		case e.end != nil:
			if canceled = canceled || e.end.How == Canceled; f == Undone || e.end.How == Canceled || canceled && e.end.How == Abandoned {
				r.renew(e)
			}
		case f == Stands && canceled:
			return fmt.Errorf("it has reacted to a cancel with %v", s)
		case s.Kind == DropUndos && len(redone) > 0: // the repeated steps have new undos, so the drop is repeated too
			r.write(tagRedoes, uint64(s.number), uint64(dropped|replaced))
		case f == Stands && redone[s.name]: // a repeated step might take its record
			return fmt.Errorf("%v stands, and an earlier step with its name is undone", s)
		case f == Undone:
			redone[s.name] = true
			r.mark(s, spent)
		case canceled || len(redone) > 0: // the frontier now lies before it
			r.mark(s, waived)
		}
	}
	return nil
}

func (s *Step) fate(of func(*Step) Fate) Fate {
	switch {
	case s.Kind == Action || s.Kind == ActionWithInput || s.Kind == Call:
		return of(s)
	case s.stands():
		return Stands
	}
	return NoEffect
}

// RenewDelegates lets the records of the renewed delegates fit every input, so that a release can correct an argument. It is
// called before the replay.
func (r *Run) RenewDelegates(renewed func(unique string) bool) {
	for _, s := range r.steps {
		if s.Kind == Delegate && renewed(s.Unique) {
			r.mark(s, spent)
		}
	}
}
