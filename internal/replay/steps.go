package replay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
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

	name           *name
	number         int
	begin          *event   // nil for a step of this attempt
	ends           []*event // of earlier attempts
	waits          int      // counts those of this attempt
	marks          mark
	added          bool // a release has added it before the frontier
	refusedInPlace bool // its last end was a refusal before the frontier
	lent           bool
	got            bool // see Succeeded
	open           bool // it counts in name.open
	unbegun        bool // see Run.NoteUnbegun
	isEarly        bool // see exact.go
	sightings

	asksAgain bool            // an operator has chosen to ask the question again, and no attempt has done that yet
	result    *engine.Outcome // that the code has got in this attempt, or nil; a late result must not use an old answer

	release            string // the version of the code that has recorded the input
	isOfThisVersion    bool   // that is the present version, and no other version has recorded a step since
	isOfEarlierResults bool   // a step before it has run again since the input was recorded
	subject            []byte // of a question, or its outline; nil if none is recorded
	decodedSubject     []byte // see decoded.go
	sealedSubject      string // likewise
	corrects           bool   // see MayCorrectUndo
	keepsUndo          bool   // see KeepsUndo
	renewed            bool   // this attempt has begun it again after a refusal
	newUndo            bool   // see HasNewUndo
	dry                bool   // see EndInPlace
	formerName         string // see Run.NoteFormerName
	reading            reading
	beganAt, endedAt   int64 // see annotations.go
	sentAt             int64 // see Run.SendsAt, in Unix nanoseconds

	run             engine.ID // see Run.StartsRun
	keepsEffect     bool      // it is loose, and known to have happened
	cleanUpBefore   redone    // see awaitsCleanUp
	endOfLastRound  *Step     // see followsOpenRound
	hasUnknownRound bool      // see hidesRoundOf
	voidUpTo        int       // the number of the last event that a redo has taken from it

	beganAgainAfter int // the number of the last event before the step was renewed and began again, or 0

	traits    traits
	repeats   int    // counts the entries repeats
	formerEnd *event // that the last of them has dropped, or nil
}

// isFree reports whether a step with another input may take the record.
func (s *Step) isFree() bool { return !s.begin.done && s.marks&(reserved|unseen) == 0 }

// isUnbound reports whether an operator has given the record to a step with another input (Run.Unbind).
func (s *Step) isUnbound() bool { return s.Input.Digest == 0 && s.Input.Excerpt != "" }

// Added reports whether a release has added the step before the frontier.
func (s *Step) Added() bool { return s.added }

// HasRecordedEnd reports whether an earlier attempt has ended a wait for the step.
func (s *Step) HasRecordedEnd() bool { return len(s.ends) > 0 }

// Succeeded reports whether the code has got the value of an action or a call in this attempt.
func (s *Step) Succeeded() bool { return s.got }

// Close says that the code has stopped waiting for a step. See ErrAmbiguous.
func (s *Step) Close() {
	if s.open {
		s.open = false
		s.name.open--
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

// String names the step in a message.
func (s *Step) String() string {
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
	s.Input, s.release, s.subject, s.marks, s.lent = in, release, nil, s.marks&^(spent|unseen|bypassed|behindAccepted), false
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
	hasBegun := s.marks&spent == 0 && !s.unbegun && !s.PassedOver()
	return kinds[s.Kind].effect && hasBegun && !slices.ContainsFunc(s.ends, func(e *event) bool { return e.end.How == Refused })
}
