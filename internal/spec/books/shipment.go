package books

import "github.com/pawl-go/pawl/internal/spec/model"

// The mutants of [Shipment].
const (
	ParkedFailsRun     model.Mutant = "parked-fails-run"     // the error parked ends the run, and sends its undos
	ResumeRepeatsCall  model.Mutant = "resume-repeats-call"  // the resumed run makes a new call
	CalleeResumedFirst model.Mutant = "callee-resumed-first" // the callee continues before the run has come to the call
	CancelLeavesCallee model.Mutant = "cancel-leaves-callee" // the callee of a canceled run stays parked
)

// stage is the state of an invocation.
type stage int8

const (
	unsent stage = iota
	working
	parked
	finished
)

// Shipment models a run that has charged, takes a lock, and calls a method that pays the postage and ships. The run frees the lock in a
// clean-up, and passes on the error parked. An operator resumes either invocation, or cancels the run.
type Shipment struct {
	// Recorded.
	runParked, runEnded bool
	callee              stage
	answered            bool // the run has an answer to its call that no resume has renewed
	hasPostage          bool // the callee has that result, and its undo
	stops               int8

	// The world.
	locked, refunded, shipped, shippedUnlocked bool
	postage                                    int8
}

// Steps implements [model.Model].
func (s Shipment) Steps(m model.Mutant, step func(string, Shipment)) {
	rule, runs := model.Rules(s, step), !s.runParked && !s.runEnded
	rule("lock", runs && !s.locked, func(s *Shipment) { s.locked = true })
	rule("call", runs && s.locked && !s.answered && s.callee != working, func(s *Shipment) {
		s.callee, s.hasPostage = working, s.hasPostage && m != ResumeRepeatsCall
	})
	rule("pay the postage", s.callee == working && !s.hasPostage, func(s *Shipment) { s.hasPostage = true; s.postage++ })
	rule("ship", s.callee == working && s.hasPostage, func(s *Shipment) {
		s.callee, s.answered, s.shipped, s.shippedUnlocked = finished, true, true, !s.locked
	})
	rule("the callee parks", s.callee == working && s.stops < mostRenewals, func(s *Shipment) { s.callee, s.answered = parked, true; s.stops++ })
	rule("clean up, and return", runs && s.locked && s.answered, func(s *Shipment) {
		s.locked, s.runParked = false, !s.shipped && m != ParkedFailsRun
		s.runEnded, s.refunded = !s.runParked, !s.runParked && !s.shipped
	})
	rule("resume either", s.runParked, func(s *Shipment) {
		if s.runParked, s.answered = false, false; m == CalleeResumedFirst {
			s.callee = working
		}
	})
	rule("resume the callee alone", s.runEnded && s.callee == parked, func(s *Shipment) { s.callee = working })
	rule("cancel", s.runParked, func(s *Shipment) {
		if s.runParked, s.runEnded, s.refunded = false, true, true; m != CancelLeavesCallee {
			s.callee, s.postage = finished, 0
		}
	})
}

// Violation implements [model.Model].
func (s Shipment) Violation() string {
	switch {
	case s.shipped && s.refunded:
		return "a refunded order is shipped"
	case s.postage > 1:
		return "the postage is paid twice"
	case s.shippedUnlocked:
		return "the callee works without the lock"
	}
	return ""
}

// Done implements [model.Model].
func (s Shipment) Done() bool { return s.runEnded && s.callee == finished }
