package replay

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"unicode"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// An answer belongs to what the run knew when it asked. A late step stands before a question in the code, and has run after that question was
// asked. Its result may decide what the answer is used for, as when a model proposes 1,200 after a person has approved 120.
//
// So a question is marked when an accepted step runs before it, or a further round of the loop that has led to it. When the code comes to a
// marked question, each late result must be empty, or equal to the result that a step with its name had before the question. Otherwise the run
// is parked, at the latest before its next effect, until an operator keeps the answer or asks again. No acceptance does that, since its plan was made before the result existed.

// rounds is the part of a Run for finding those questions.
type rounds struct {
	lastQuestion *Step            // nil if an effect has followed each question
	lastRounds   map[string]*Step // the last action or call before that question, by its roundName; nil until it is needed
	hasMarkedAll bool             // an accepted step of this attempt has marked the questions, so further steps need not
}

// roundName is the same for all rounds of a loop, also if the code numbers them.
func (s *Step) roundName() string {
	return strings.Join(strings.FieldsFunc(s.CommonName(), unicode.IsDigit), "")
}

// QuestionBehindRound returns a conflict if a new action or call is a further round of a loop, and a question lies ahead that no effect has
// followed. The result of that round may lead to the same question about something else.
func (r *Run) QuestionBehindRound(added *Step) *Conflict {
	if r.EarlierRound(added) == nil || r.lastQuestion.IsReached() {
		return nil
	}
	return &Conflict{Step: r.lastQuestion, Reason: Overtaken, other: added.CommonName()}
}

// EarlierRound returns the last round before that question, or nil if the new step is no further round.
func (r *Run) EarlierRound(added *Step) *Step {
	if r.lastRounds == nil {
		r.findLastQuestion()
	}
	if added.Kind > ReadOnlyCall {
		return nil
	}
	return r.lastRounds[added.roundName()]
}

func (r *Run) findLastQuestion() {
	r.lastRounds = map[string]*Step{}
	for _, s := range slices.Backward(r.liveSteps()) {
		switch q := r.lastQuestion; {
		case q != nil:
			isRound := s.Kind <= ReadOnlyCall && s.begin.number < q.begin.number
			if name := s.roundName(); isRound && r.lastRounds[name] == nil {
				r.lastRounds[name] = s
			}
		case s.stands():
			return
		case s.Kind == Question && r.expects(s):
			r.lastQuestion = s
		}
	}
}

// expects reports whether the code has yet to come to a recorded step that unchanged code would come to. Behind a renewed step, unchanged
// code may take another way.
func (r *Run) expects(s *Step) bool {
	return !s.IsReached() && s.marks&(spent|waived) == 0 && r.isSighted(landmark{step: s})
}

// Bypass marks the question before which a dry pass has admitted such a round.
func (r *Run) Bypass(question int) { r.mark(r.steps[question], followsLateStep) }

// markQuestionsAhead is called for each new step. An effect behind a question does not exempt it, since the payment may still be to come.
func (r *Run) markQuestionsAhead() {
	if !r.Accepts() || r.hasMarkedAll {
		return
	}
	r.hasMarkedAll = true
	for _, s := range r.liveSteps() {
		if s.Kind == Question && !s.IsReached() && s.marks&spent == 0 {
			r.mark(s, followsLateStep|followsAcceptedStep)
		}
	}
}

// FollowsLateStep reports whether the step is a question that is marked.
func (s *Step) FollowsLateStep() bool { return s.marks&followsLateStep != 0 }

// SetResult notes the result of a question or a delegate that the code gets, since a wait for several has one end for all its parts.
func (s *Step) SetResult(o *engine.Outcome) { s.result = o }

// LateResult is a result that the code has received from a late step.
type LateResult struct {
	step    *Step
	value   []byte
	earlier []byte // of the last step with its roundName before the question; nil if there is none
}

// LateResults returns them for a question to which the code has come. It returns nil unless the question is marked. Stored returns the
// recorded result of a step, or nil.
func (r *Run) LateResults(question *Step, stored func(*Step) *engine.Outcome) (late []LateResult) {
	if !question.FollowsLateStep() {
		return nil
	}
	earlier := map[string][]byte{}
	for _, s := range r.steps {
		o, name := s.result, s.roundName()
		if o == nil && (s.hasValue || s.number < question.number) { // the code of an SDK continues without an end, and an acceptance replaces steps
			o = stored(s)
		}
		switch {
		case o == nil || o.Failure != nil || !kinds[s.Kind].result:
		case s.number < question.number:
			earlier[name] = o.Value
		case !s.hasPlaceholder && !isHidden(s.Kind, s.Name):
			late = append(late, LateResult{s, o.Value, earlier[name]})
		}
	}
	return late
}

// Fetch replaces the references among the values. No mutex may be held.
func (x *LateResult) Fetch(fetch engine.Fetch) (err error) {
	if x.value, err = fetch.Answers(x.value); err == nil {
		x.earlier, err = fetch.Answers(x.earlier)
	}
	return err
}

// NewResult returns the last of some late results that tells the code something new, or nil. It calls the codec, which may be nil, so no
// mutex may be held.
func NewResult(late []LateResult, c *Codec) *LateResult {
	for _, x := range slices.Backward(late) {
		value, earlier := x.value, x.earlier
		if c != nil {
			value, earlier = c.decode(value), c.decode(earlier)
			if x.value = nil; value == nil { // the codec may hide the value, and an unreadable value may be anything
				return &x
			}
		}
		if value, _ = args.CutMarks(value); !isNothing(value) && !isSameValue(value, earlier) {
			return &x
		}
	}
	return nil
}

func isNothing(value []byte) bool {
	value = bytes.TrimSpace(value)
	return len(value) == 0 || string(value) == "null" || string(value) == "{}"
}

func isSameValue(x, y []byte) bool { return Input{}.With(x).Digest == Input{}.With(y).Digest }

// RefuseAnswer is called for a question with a NewResult. It returns a Conflict, or ErrAsksAgain.
func (r *Run) RefuseAnswer(question *Step, x *LateResult) error {
	c := &Conflict{Step: question, Reason: AskedEarlier, other: x.step.Unique, result: x.value}
	if !c.FollowsAcceptance() && r.acceptsChanged(question) == AsNew {
		return ErrAsksAgain
	}
	return c
}

// FollowsAcceptance reports whether the conflict, which may be nil, is about the result of a step that an operator has accepted. That
// operator has chosen the present release, so the run goes to no other release.
func (c *Conflict) FollowsAcceptance() bool {
	return c != nil && c.Reason == AskedEarlier && c.Step.marks&followsAcceptedStep != 0
}

// KeepAnswer records an operator's decision that the answer to a question counts for the late results so far.
func (r *Run) KeepAnswer(question *Step) { r.annotate(annotationKept, "", question.number) }

// RepeatQuestion records an operator's decision to ask a question again.
func (r *Run) RepeatQuestion(question *Step) { r.annotate(annotationAsksAgain, "", question.number) }

// IsToBeAskedAgain reports whether that decision has yet to be carried out by AskAgain.
func (s *Step) IsToBeAskedAgain() bool { return s.asksAgain }

// ErrAsksAgain says that an operator's acceptance replaces a question. The driver calls AskAgain.
var ErrAsksAgain = errors.New("a wait for an event starts again")

// AskAgain lets the next replay ask a new question instead of a recorded one. An acceptance admits that question as a new step, so the
// record gets a digest that no input has. Without an acceptance the question runs again in its place.
func (r *Run) AskAgain(question *Step) {
	if question.asksAgain {
		r.Repeat(question)
		return
	}
	r.rebind(question, Input{Digest: 1})
	r.mark(question, reserved|waived)
}
