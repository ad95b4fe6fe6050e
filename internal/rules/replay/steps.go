package replay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Step is the record of a step.
type Step struct {
	Kind Kind
	Name string
	// Unique is the name under which the engine keeps the result: "remind", and then "remind#2".
	Unique string
	Input  Input
	// Resent names the two inputs with which an operator's decision has sent the key of an action. It is mostly empty.
	Resent string

	// Its place in the trail.
	name   *name
	number int       // identifies the step in the entries of the trail
	begin  *event    // nil for a step of this attempt
	ends   []*event  // of earlier attempts
	run    engine.ID // of the child that a delegate is, if that id does not follow from the step's name
	sightings

	// The recording code, for comparing it with the present code.
	release        string // the version of the code that has recorded the input
	formerName     string // that older code has for the step, so that a rollback does not run the step again under that name
	subject        []byte // of a question, or its outline; nil if none is recorded
	sealedSubject  string // the subject as JSON, passed through the application's codec, whose own bytes may differ each time
	decodedSubject []byte // is sealedSubject, opened for comparing

	beganAt, endedAt int64 // in Unix milliseconds, for the timeline; 0 unless the run's clock has lagged behind the world
	sentAt           int64 // of the start of another run, in Unix nanoseconds, since each attempt must send the same time

	// The traces of retries, redos and going back.
	beganAgainAfter int    // the number of the last event before the step was renewed and began again, or 0
	voidUpTo        int    // the number of the last event that a redo has taken from it
	repeats         int    // counts the times that it has run again in its place, each with a new key
	formerEnd       *event // that the last repetition has dropped, or nil; the step runs again when the replay comes there
	cleanUpBefore   redone // the redone clean-up that a kept step has followed: earlier work must not take the record
	endOfLastRound  *Step  // likewise for the last clean-up before it in the trail, or nil

	waits  int             // counts the waits of this attempt, since each has its own end
	result *engine.Outcome // that the code has received in this attempt, or nil; a late result must not use an old answer

	// Facts that follow from the trail.
	marks              mark
	traits             traits
	reading            reading // how the code has first decoded the answer, so that a later loss of a field shows
	isAdded            bool    // it runs before the frontier, so the replay waits for its end
	refusedInPlace     bool    // its last end was a refusal before the frontier, so its next attempt belongs there too
	isUnbegun          bool    // Pawl has refused or skipped it, so it has no effect although it is in the trail
	keepsEffect        bool    // it is loose, and known to have happened
	hasUnknownRound    bool    // it has no input, and began while a clean-up before it had yet to run again, so its place shows no round
	asksAgain          bool    // an operator has chosen to ask the question again, and no attempt has done that yet
	isOfThisVersion    bool    // only the present version has recorded steps since, so a difference means nondeterminism
	isOfEarlierResults bool    // a step before it has run again since the input was recorded, which may explain a difference

	// Facts of this attempt.
	isLent         bool // a step with another digest has the record, whose owner may still come
	isRenewed      bool // it has begun again after a refusal
	isEarly        bool // it is new before a due record of another branch, so it waits for the frontier
	isOpen         bool // it has no input, and the code still waits for it; it counts in name.openSteps
	hasValue       bool // the code has received its value, so a step with the same input is no further attempt
	hasPlaceholder bool // a dry pass has made up its result
	hasNewUndo     bool // the code gives it an undo, and it was recorded without one
	correctsUndo   bool // the undo of the present code replaces the recorded undo
	keepsUndo      bool // that undo would lack a field which a newer release has recorded
}

// isFree reports whether a step with another input may take the record.
func (s *Step) isFree() bool { return !s.begin.done && s.marks&(reserved|refusalUnseen) == 0 }

// mayGoTo reports whether the code has not come to the record, and the record is not that of a clean-up which has claimed it from a step with
// another input. Such a step must not count as that clean-up, or it would run without its lock.
func (s *Step) mayGoTo(in Input) bool {
	isOfOtherCleanUp := s.traits&cleansUp != 0 && s.marks&(reserved|waived) == reserved && s.Input.Digest != in.Digest
	return !s.begin.done && !isOfOtherCleanUp
}

// isUnbound reports whether an operator has given the record to a step with another input (Run.Unbind).
func (s *Step) isUnbound() bool { return s.Input.Digest == 0 && s.Input.Excerpt != "" }

// Added reports whether a release has added the step before the frontier.
func (s *Step) Added() bool { return s.isAdded }

// HasRecordedEnd reports whether an earlier attempt has ended a wait for the step.
func (s *Step) HasRecordedEnd() bool { return len(s.ends) > 0 }

// Succeeded reports whether the code has received the value of an action or a call in this attempt.
func (s *Step) Succeeded() bool { return s.hasValue }

// Close says that the code has stopped waiting for a step, so that the next step with its name is not ambiguous.
func (s *Step) Close() {
	if s.isOpen {
		s.isOpen = false
		s.name.openSteps--
	}
}

// Numbered returns the name of a step with its number, which the first step with a name does not show otherwise.
func (s *Step) Numbered() string {
	if s.Unique == s.Name {
		return s.Name + "#1"
	}
	return s.Unique
}

// NameInQuestion returns the name under which an operator is asked about a step around a clean-up. The children of one workflow share
// their name, and must not all be repeated for the sake of a single child.
func (s *Step) NameInQuestion() string {
	if s.Kind == Delegate && s.name.count > 1 {
		return s.Numbered()
	}
	return s.CommonName()
}

// nouns has the words for the kinds whose stored words are not the usual ones.
var nouns = map[Kind]string{Question: "wait for the event", Offer: "sending of the event", Delegate: "child workflow", Cancel: "cancellation"}

// String names the step in a message.
func (s *Step) String() string {
	if noun := nouns[s.Kind]; noun != "" {
		return fmt.Sprintf("the %s %q", noun, s.Unique)
	}
	return s.Description()
}

// Description tells the step from the others with its name. A digest of it is stored: see engine.Failure.DifferingAt.
func (s *Step) Description() string {
	if s.Kind == All || s.Kind == AllDelegates || s.Kind == Any {
		return fmt.Sprintf("a wait for %v", s.Kind)
	}
	if s.Kind == Tell && strings.HasSuffix(s.Name, "."+engine.WorkflowMethod) {
		return fmt.Sprintf("the start %q", s.Unique)
	}
	return fmt.Sprintf("the %v %q", s.Kind, s.Unique)
}

func (r *Run) rebind(s *Step, in Input) {
	s.rebind(in, r.Version)
	r.writeRelease()
	r.write(tagRebinds, uint64(s.number))
	r.writeInput(s)
	r.writeValue(s)
}

// Spend says that a record has no effect, and gets a new key. The next step with its name takes it, whatever its input is.
func (r *Run) Spend(s *Step) { r.mark(s, spent) }

// Unbind lets a record fit every input. Its excerpt stays, for the timeline.
func (r *Run) Unbind(s *Step) { r.rebind(s, Input{Excerpt: s.Input.asEncoded().Excerpt}) }

func (s *Step) rebind(in Input, release string) {
	s.Input, s.release, s.subject, s.marks, s.isLent = in, release, nil, s.marks&^(spent|refusalUnseen|followsLateStep|followsAcceptedStep), false
	s.decodedSubject, s.sealedSubject = nil, ""
}

// recordedEnd returns the end of the step's n-th wait, or nil.
func (s *Step) recordedEnd(n int) *event {
	for _, e := range s.ends {
		if e.wait == n && !e.done {
			return e
		}
	}
	return nil
}

func (s *Step) forgetEnd(n int) {
	if e := s.recordedEnd(n); e != nil {
		e.done = true
		s.ends = slices.DeleteFunc(s.ends, func(x *event) bool { return x == e })
	}
}

// stands reports whether the step of an earlier attempt may have an effect.
func (s *Step) stands() bool {
	hasBegun := s.marks&spent == 0 && !s.isUnbegun && !s.PassedOver()
	return kinds[s.Kind].effect && hasBegun && !slices.ContainsFunc(s.ends, func(e *event) bool { return e.end.How == Refused })
}
