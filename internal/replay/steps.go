package replay

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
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

// records finds the records of steps.
type records struct {
	steps  []*Step // by their numbers
	names  map[nameKey]*name
	begun  int // counts the steps of the attempt, apart from delegates and joins
	joins  int // counts the first waits for delegates, so that each of engine.DelegateLimit can have its own
	reads  int // counts the first reads, so that an SDK can record what it has parsed from the input and from each result
	last   *Step
	kept   []*Step     // see KeptAhead
	loans  []*Conflict // that are not settled
	report *Conflict

	equalLoans []*Conflict // whose inputs count as equal; they are settled at the frontier
}

type nameKey struct{ word, name string }

// name has the steps that share a name.
type name struct {
	count   int
	records []*Step            // of earlier attempts, in order, from the first that may be borrowed
	byInput map[uint64][]*Step // nil until an input differs
	byPlain map[uint64][]*Step // likewise, by the digests of their values without empty members
	reached int                // the place of the latest record that its owner has taken
	open    int                // counts the open steps without an input
	redone  []redone           // the first is the last element
	again   map[uint64]bool    // the inputs of the steps so far that were renewed or repeated

	unclaimed []*Step // the records from the first free one; nil if none follows a clean-up
	isEncoded bool    // a record lacks its decoded form: see decoded.go
}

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
func (r *Run) Begin(kind Kind, text string, in Input) (s *Step, err error) {
	if r.Mutant == InputsIgnored {
		in = Input{}
	}
	in = r.inFormOfRecords(kind, text, in)
	n := r.names[nameKey{kind.String(), text}]
	anonymous := kind == Action || kind == Sleep || kind == Question
	if anonymous && n != nil && n.open > 0 && r.Unordered() {
		return nil, ErrAmbiguous
	}
	switch {
	case kind == AllDelegates && r.joins < engine.DelegateLimit:
		r.joins++
	case kind == Read && r.reads <= engine.ProgressLimit:
		r.reads++
	case kind != Delegate:
		if r.begun++; r.begun > engine.ProgressLimit {
			return nil, ErrTooMany
		}
	}
	if n != nil {
		s, err = r.match(n, kind, in)
	}
	if s != nil && s.renewed {
		err = r.checkRenewed(s)
	}
	if s == nil && err == nil && r.Renames != nil {
		s, err = r.borrowAsRenamed(n, kind, text)
	}
	if s == nil && err == nil {
		s, err = r.add(kind, text, in)
	}
	if err != nil {
		return nil, err
	}
	if r.last, s.open = s, anonymous; anonymous {
		s.name.open++
	}
	return s, nil
}

// match takes a record of a name, or returns nil.
func (r *Run) match(n *name, kind Kind, in Input) (*Step, error) {
	if isLater, err := r.isOfLaterRound(n, in); isLater || err != nil {
		return nil, err
	}
	own, lent := n.withInput(in.Digest)
	if own == nil && lent == nil {
		own, lent = r.withEqualInput(n, kind, in)
	}
	switch {
	case own != nil:
		n.reached = max(n.reached, own.begin.place)
		return r.take(own, in), nil
	case lent == nil:
	case lent.marks&misused == 0:
		r.mark(lent, reserved)
		return nil, ErrAgain
	case r.acceptsChanged(lent) == 0:
		return nil, &Conflict{Step: lent, Reason: OwnerCameLate}
	default:
		r.Unbind(lent)
	}
	if s := n.predecessor(in.Digest); s != nil && s.marks&(loose|dropped) == loose && in.Digest != 0 && s.Input.Digest == in.Digest {
		return nil, nil // a redo has kept its own record, with its key
	}
	for ; len(n.records) > 0; n.records = n.records[1:] {
		switch s := n.records[0]; {
		case !s.isFree(), s.marks&spent != 0 && r.triesAgainBefore(s, in):
		case s.marks&spent != 0 || s.Input.Digest == 0 || in.Digest == 0 || kind != s.Kind:
			return r.take(s, in), nil
		case s.unbegun && len(s.ends) == 0:
			r.rebind(s, in)
			return r.take(s, in), nil
		case n.again[in.Digest] && s.marks&waived != 0 && !s.stands(): // a repeated step needs a further try, and the record is of later work
		default:
			c := r.compare(s, in)
			if c.Reason != noDifference && r.acceptsChanged(s) == AsNew && s.marks&misused == 0 {
				r.mark(s, reserved|waived)
				r.accepted = append(r.accepted, &Conflict{Step: s, Reason: NotReached})
				continue
			}
			c.mayBeOfLaterRound = r.mayBeOfLaterRound(s)
			c.parks = kind == ActionWithInput || s.begin.place < max(n.reached, r.waitedUntil) // out of place
			r.lend(c)
			return r.take(s, in), nil
		}
	}
	return nil, nil
}

// lend notes that a step has a record with another digest. The owner of the record may still come.
func (r *Run) lend(c *Conflict) {
	if c.Step.lent = true; c.Reason == noDifference {
		r.equalLoans = append(r.equalLoans, c)
	} else {
		r.loans = append(r.loans, c)
	}
}

// mayPark reports whether a step has borrowed a record for which the run is parked unless the owner comes. Such a step must not go
// on before that is settled, since it would send the record's key with another input.
func (r *Run) mayPark(s *Step) bool {
	return s.lent && r.acceptsChanged(s) == 0 && slices.ContainsFunc(r.loans, func(c *Conflict) bool { return c.Step == s && (c.parks || r.Checked) })
}

// HasBorrowed reports whether a step has taken a record with another input since the last new step.
func (r *Run) HasBorrowed() bool { return len(r.loans) > 0 }

// withInput returns the oldest free record with an input. If there is none, it returns such a record that is lent.
func (n *name) withInput(digest uint64) (own, lent *Step) {
	if n.byInput == nil {
		if len(n.records) == 0 {
			return nil, nil
		}
		if s := n.records[0]; s.Input.Digest == digest {
			n.records = n.records[1:]
			return s, nil
		}
		n.index()
	}
	return oldestIn(n.byInput, digest)
}

func (n *name) index() {
	if n.byInput == nil {
		n.byInput = map[uint64][]*Step{}
		for _, s := range n.records {
			n.byInput[s.Input.Digest] = append(n.byInput[s.Input.Digest], s)
		}
	}
}

// oldestIn returns the oldest free record that an index has for a digest, or else one that is lent.
func oldestIn(index map[uint64][]*Step, digest uint64) (own, lent *Step) {
	list := index[digest]
	for len(list) > 0 && list[0].begin.done && !list[0].lent {
		list = list[1:]
		index[digest] = list
	}
	if i := slices.IndexFunc(list, func(s *Step) bool { return !s.begin.done }); i >= 0 {
		return list[i], nil
	}
	if len(list) > 0 {
		return nil, list[0]
	}
	return nil, nil
}

func (r *Run) take(s *Step, in Input) *Step {
	s.newUndo = s.Input.Digest != in.Digest && s.Input.Digest == in.own
	s.added = s.added || s.refusedInPlace && s.Kind <= Call && len(s.ends) == 0 // the recorded steps behind it have waited for its first try too
	if s.begin.done, s.unbegun = true, false; s.marks&spent != 0 {
		s.renewed = true
		r.rebind(s, in)
	}
	if s.renewed || s.beganAgainAfter > 0 {
		if s.name.again == nil {
			s.name.again = map[uint64]bool{}
		}
		s.name.again[in.Digest] = true
	}
	if r.atFrontier {
		r.recordSighting(landmark{step: s})
	}
	return s
}

// add records a new step.
func (r *Run) add(kind Kind, text string, in Input) (*Step, error) {
	if err := r.settleLoans(); err != nil {
		return nil, err
	}
	if r.isEarly(kind, text) {
		return r.addEarly(kind, text, in)
	}
	added := r.catchingUp()
	if !added && !r.atFrontier {
		if err := r.checkReached(r.cursor); err != nil {
			return nil, err
		}
	}
	if r.needsProof(kind, text) {
		return nil, ErrUnproven
	}
	if !added {
		if err := r.checkReplacement(kind, text, in); err != nil {
			return nil, err
		}
	}
	if err := r.checkNamesakes(kind, text, in); err != nil {
		return nil, err
	}
	s, err := r.record(kind, text, in, r.placeInRound(kind, text, in))
	if err != nil {
		return nil, err
	}
	r.markQuestionsAhead()
	if s.added = added; !added && !r.LacksRecord() && !isHidden(kind, text) {
		r.settleEqualLoans()
		r.leaveErrorsBehind(s)
	}
	return s, nil
}

// record puts the beginning of a new step before an event, or at the end of the trail if that event is nil.
func (r *Run) record(kind Kind, text string, in Input, before *event) (*Step, error) {
	s, err := r.takeLoose(kind, text, in, before)
	if s == nil && err == nil {
		s = r.newStep(kind, text, in)
		r.writeBegin(s, before)
	}
	return s, err
}

// newStep gives a step its number and its unique name.
func (r *Run) newStep(kind Kind, text string, in Input) *Step {
	if r.names == nil {
		r.names = map[nameKey]*name{}
	}
	key := nameKey{kind.String(), text}
	n := r.names[key]
	if n == nil {
		n = &name{}
		r.names[key] = n
	}
	for n.count++; n.count > 1; n.count++ { // the code may have used a name such as "remind#2" itself
		if key.name = text + "#" + strconv.Itoa(n.count); r.names[key] == nil {
			r.names[key] = &name{count: 1}
			break
		}
	}
	s := &Step{Kind: kind, Name: text, Unique: key.name, Input: in, name: n, number: len(r.steps), release: r.Version}
	r.steps = append(r.steps, s)
	return s
}

// Last returns the step to which the code has come last, or nil.
func (r *Run) Last() *Step { return r.last }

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
	return kinds[s.Kind].effect && s.marks&spent == 0 && !s.unbegun && !s.PassedOver() && !slices.ContainsFunc(s.ends, func(e *event) bool { return e.end.How == Refused })
}
