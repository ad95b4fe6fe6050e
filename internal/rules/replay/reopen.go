package replay

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// Reopen lets the next replay of a failed run repeat the steps that are rewind.Undone, and continue with the waits that a cancel has
// ended. The other steps keep their results. An error says why the run must not continue. An effect behind an undone step becomes
// loose, so that no other code does its work again (kept.go).
func (r *Run) Reopen(states map[*Step]rewind.State) error {
	canceled, redone := false, map[*name]bool{}
	cleanUps := map[*Step]bool{} // must stay in the trail, so that the run goes back over them
	for _, s := range r.lastCleanUps() {
		cleanUps[s] = true
	}
	for _, e := range r.trail {
		s := e.step
		undone, stands := states[s] == rewind.Undone, states[s] == rewind.Stands
		standsBehindRedone := stands && len(redone) > 0
		isRecognizable := s.Kind <= Call && s.Input.Digest != 0 && !cleanUps[s]
		switch {
		case e.done:
		case s.PassedOver() && !stands && !undone: // no dry pass has admitted it, so it must be new again
			if e.end == nil {
				r.Drop(s)
			}
		case e.end != nil:
			canceled = canceled || e.end.How == Canceled
			if isEndedByCancel := e.end.How == Canceled || canceled && e.end.How == Abandoned; undone || isEndedByCancel {
				r.renew(e)
			}
			if e.end.How == Canceled && !stands && s.Kind <= ActionWithInput { // it has never begun
				r.mark(s, spent)
			}
		case stands && canceled:
			return fmt.Errorf("it reacted to a cancellation with %v", s)
		case s.Kind == DropUndos && len(redone) > 0: // the repeated steps have new undos, so the drop is repeated too
			r.write(tagRedoes, uint64(s.number), uint64(dropped|replaced))
		case stands && redone[s.name]: // a repeated step might take its record
			return fmt.Errorf("%v is still in effect, and an earlier step with its name is undone", s)
		case undone:
			redone[s.name] = true
			r.mark(s, spent)
		case standsBehindRedone && isRecognizable:
			r.write(tagRedoes, uint64(s.number), uint64(loose))
		case canceled || len(redone) > 0: // the frontier now lies before it
			r.mark(s, waived)
		}
	}
	return nil
}

// MayStand reports whether the trail has the step as an effect that was not refused.
func (s *Step) MayStand() bool { return s.stands() }

// RenewDelegates lets the records of the renewed delegates fit every input, so that a release can correct an argument. It is
// called before the replay.
func (r *Run) RenewDelegates(renewed func(unique string) bool) {
	for _, s := range r.steps {
		if s.Kind == Delegate && renewed(s.Unique) {
			r.mark(s, spent)
		}
	}
}
