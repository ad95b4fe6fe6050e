package replay

import (
	"cmp"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file applies the decisions of Run.decide. It has no rule of its own.

// The errors of Begin, besides a Conflict.
var (
	// ErrAgain says that the replay has to begin again, with the trail that this attempt has added.
	ErrAgain = errors.New("a step has borrowed the record of a later step")
	// ErrTooMany says that the run has engine.ProgressLimit steps.
	ErrTooMany = errors.New("too many steps")
	// ErrAmbiguous says that an unordered run has two open steps with one name and no input.
	ErrAmbiguous = errors.New("two open steps have one name")
)

// Begin returns the record of a step to which the code has come. That is the oldest free record with the name and the
// input. Otherwise the step borrows the oldest free record with the name, and without one it is new.
func (r *Run) Begin(kind Kind, text string, in Input) (*Step, error) {
	if r.Mutant == InputsIgnored {
		in = Input{}
	}
	a := arrival{kind: kind, text: text, in: in, stage: atOwnRecord}
	r.lookUp(&a)
	a.name.updateIndexes(&a.in)
	d := r.decide(&a)
	if counter := r.counterOf(kind); counter != nil && d.verdict != isRejected {
		*counter++
	}
	s, err := r.carryOut(&a, &d)
	if err != nil {
		return nil, err
	}
	if r.last, s.isOpen = s, kind.lacksInput(); s.isOpen {
		s.name.openSteps++
	}
	return s, nil
}

// GoBack is called before the code begins a step. It returns ErrAgain if the run has gone back, and a *CleanedUp if it cannot.
func (r *Run) GoBack(kind Kind, name string, in Input, canceled, isDry bool) error {
	a := arrival{kind: kind, text: name, in: in, stage: atCleanUps, isOfCanceledRun: canceled, isDry: isDry}
	r.lookUp(&a)
	r.skipPassed()
	d := r.decide(&a)
	_, err := r.carryOut(&a, &d)
	return err
}

// add is Begin for a step that is known to be new.
func (r *Run) add(kind Kind, text string, in Input) (*Step, error) {
	a := arrival{kind: kind, text: text, in: in, stage: atNewStep, name: r.names[nameKey{kind.String(), text}]}
	d := r.decide(&a)
	return r.carryOut(&a, &d)
}

// lookUp gives a step its name, and its input the form that the records with that name have.
func (r *Run) lookUp(a *arrival) {
	if a.name = r.names[nameKey{a.kind.String(), a.text}]; a.name != nil && a.name.isEncoded {
		a.in = a.in.asEncoded()
	}
	a.in = r.asRecorded(a.name, a.in)
}

// counterOf returns the counter for a further step of some kind, or nil. Only the counter begun has a limit.
func (r *Run) counterOf(kind Kind) *int {
	switch {
	case kind == AllDelegates && r.joins < engine.DelegateLimit:
		return &r.joins
	case kind == Read && r.reads <= engine.ProgressLimit:
		return &r.reads
	case kind == Delegate:
		return nil
	}
	return &r.begun
}

// skipPassed moves the cursors of the replay over all that the code has passed, so that no later decision looks at it again.
func (r *Run) skipPassed() {
	if r.skipPassedEvents(); r.EarlySteps != InPlace {
		r.skipReachedLandmarks()
	}
}

// carryOut applies a decision, and those that follow from it.
func (r *Run) carryOut(a *arrival, d *decision) (*Step, error) {
	for {
		if d.passed > 0 {
			a.name.records = a.name.records[d.passed:]
		}
		for i := range d.edits {
			r.applyEdit(a, &d.edits[i])
		}
		if d.verdict != decidesAgain {
			break
		}
		a.stage = d.next
		*d = r.decide(a)
	}
	if d.verdict == isNew {
		return r.beginNew(a, d), nil
	}
	if d.verdict == isHeld {
		r.firstHeld = cmp.Or(r.firstHeld, &Step{Kind: a.kind, Name: a.text})
	}
	if d.record != nil && !d.isRenamed {
		r.take(a, d)
	}
	if d.record != nil && d.reason != nil {
		r.mark(d.record, spent)
	}
	return d.record, d.reason
}

func (r *Run) applyEdit(a *arrival, e *edit) {
	switch s := e.step; e.op {
	case addsMarks:
		r.mark(s, e.marks)
	case setsTraits:
		r.setTraits(s, e.traits)
	case rebinds:
		r.rebind(s, a.in)
	case unbinds:
		r.Unbind(s)
	case setsAside:
		r.abandon(&Conflict{Step: s, Reason: NotReached}, reserved)
	case resends:
		r.noteSecondInput(s, a.in)
	case repeats:
		r.Repeat(s)
	case drops:
		r.write(tagRedoes, uint64(s.number), uint64(e.marks))
	case reports:
		r.report = cmp.Or(r.report, e.conflict)
	case settlesLoans:
		_ = r.settleLoans() // the verdict has the conflict
	case passesRecords:
		r.skipPassed()
		_ = r.checkReached(r.cursor) // likewise
	case leavesCleanUps:
		r.cleanUps = nil
	case postponesQuestion:
		r.wouldAsk = e.question
	case notesClaim:
		r.noteClaim(s, e.isDoubtful, e.isEarly)
	case notesUnjudged:
		r.unjudged = s.number
	case lendsAsRenamed:
		r.lendAsRenamed(s, a)
	case endsRenames:
		r.Renames.next = len(r.trail)
	}
}

// take gives a record of the trail to a step.
func (r *Run) take(a *arrival, d *decision) {
	s, in := d.record, &a.in
	if d.loan != nil {
		r.lend(d.loan)
	}
	s.hasNewUndo = s.Input.Digest != in.Digest && s.Input.Digest == in.own
	isRetriedInPlace := s.refusedInPlace && s.Kind <= Call && len(s.ends) == 0
	s.isAdded = s.isAdded || isRetriedInPlace // the recorded steps behind it have waited for its first attempt too
	if s.begin.done, s.isUnbegun = true, false; s.marks&spent != 0 {
		s.isRenewed = true
		r.rebind(s, *in)
	}
	if s.isRenewed || s.beganAgainAfter > 0 {
		s.name.noteFurtherAttempt(in.Digest)
	}
	if s.isRenewed && r.mayRenewEarly(s) {
		r.skipReachedLandmarks()
	}
	if r.atFrontier {
		r.recordSighting(landmark{step: s})
	}
}

// beginNew gives a step its place in the trail.
func (r *Run) beginNew(a *arrival, d *decision) *Step {
	r.skipPassed()
	r.KeptAhead()
	a.name.skipSucceeded()
	s := d.record
	if s == nil {
		s = r.newRecord(a.kind, a.text, a.in)
		r.writeBegin(s, d.before)
	} else {
		if !d.keepsInput {
			s.Input = a.in
		}
		r.beginAgain(s, d.before)
	}
	s.isAdded, s.isEarly = d.timing == late, s.isEarly || d.timing == early
	r.markQuestionsAhead()
	if d.timing == onTime && !r.LacksRecord() && !isHidden(a.kind, a.text) {
		r.settleEqualLoans()
		r.leaveErrorsBehind(s)
	}
	return s
}
