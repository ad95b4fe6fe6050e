package replay

import (
	"slices"
	"strings"
	"unicode"
)

// A run that is not exact goes on if its code passes over an open wait. This file finds such a wait for the check and the log, and the
// case in which its answer could go to another question.

// PassedWait returns a sleep or a question in which the run was waiting, and to which the code has not come, or nil.
func (r *Run) PassedWait() *Step {
	for _, e := range slices.Backward(r.trail) {
		switch s := e.step; {
		case e.end != nil && (s.Kind == Any || s.Kind == All):
			return nil // an earlier wait may be one of its parts, whose end the trail does not show
		case e.end != nil || s.Kind != Sleep && s.Kind != Question:
		case !e.done && len(s.ends) == 0 && s.marks&(spent|waived) == 0 && !r.followsRenewal(s):
			return s
		}
	}
	return nil
}

// followsRenewal reports whether unchanged code may pass over a step.
func (r *Run) followsRenewal(s *Step) bool { return !r.isSighted(landmark{step: s}) }

// QuestionBehindRound returns a conflict if a new action or call is a further round of a loop, and a question lies ahead that no effect has
// followed. The result of that round may lead to the same question about something else, as when a model chooses another sum.
func (r *Run) QuestionBehindRound(added *Step) *Conflict {
	if r.rounds == nil {
		r.findLastQuestion()
	}
	if q := r.lastQuestion; q != nil && !q.IsReached() && added.Kind <= ReadOnlyCall && r.rounds[withoutDigits(added.CommonName())] {
		return &Conflict{Step: q, Reason: Overtaken, other: added.CommonName()}
	}
	return nil
}

// openWaits is the part of a Run for QuestionBehindRound.
type openWaits struct {
	lastQuestion *Step           // nil if an effect has followed each question
	rounds       map[string]bool // the names of the actions and calls before that question, without digits
}

func (r *Run) findLastQuestion() {
	r.rounds = map[string]bool{}
	for _, s := range slices.Backward(r.liveSteps()) {
		switch q := r.lastQuestion; {
		case q != nil:
			if s.Kind <= ReadOnlyCall && s.begin.number < q.begin.number {
				r.rounds[withoutDigits(s.CommonName())] = true
			}
		case s.stands():
			return
		case s.Kind == Question && !s.IsReached() && s.marks&(spent|waived) == 0 && !r.followsRenewal(s):
			r.lastQuestion = s
		}
	}
}

// Bypass records that such a round runs, and that no dry pass has come to the question behind it.
func (r *Run) Bypass(question int) { r.mark(r.steps[question], bypassed) }

// bypassIfAbandoned is Bypass for a round that an operator has accepted, by a plan in which the code does not come to the question.
// Only the plan of an exact run says that.
func (r *Run) bypassIfAbandoned(added *Step) {
	if r.covers == nil || !r.IsExact() {
		return
	}
	if c := r.QuestionBehindRound(added); c != nil && r.acceptsMissing(c.Step) {
		r.mark(c.Step, bypassed)
	}
}

// checkBypassed is called when the code comes to that question after all. The error is a Conflict, or ErrAgain.
func (r *Run) checkBypassed(question *Step) error {
	if !slices.ContainsFunc(r.steps[question.number:], (*Step).Succeeded) { // the code is that of the old release
		return nil
	}
	c := &Conflict{Step: question, Reason: AskedEarlier}
	switch r.acceptsChanged(question) {
	case AsRecorded:
		r.accepted = append(r.accepted, c)
		r.Unbind(question)
		return nil
	case AsNew:
		return r.askAnew(question)
	}
	return c
}

func withoutDigits(name string) string {
	return strings.Join(strings.FieldsFunc(name, unicode.IsDigit), "")
}

// IsReached reports whether the code has come to the step.
func (s *Step) IsReached() bool { return landmark{step: s}.isReached() }
