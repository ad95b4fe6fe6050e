package repair

import (
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
)

// Release 0.8 has recorded failures without their source, so each final refusal of such a run is a suspect. Scripts redid those runs without
// a choice, and must keep working. Two facts replace the source: the error of the deployed code in a dry pass, and the registered code.

func (r *Record) hasOldFailure() bool { return r.Status == Failed && r.Why.Source == nil }

// narrowDown returns the suspect whose error the run has passed on, or else the suspects that still need a choice.
func (x *redo) narrowDown(suspects []Step) (cause *Step, left []Step) {
	outlook := x.Others.Outlook(x.Record)
	if outlook != nil && outlook.Source != nil {
		present := &engine.Failure{Source: outlook.Source}
		for _, s := range slices.Backward(suspects) {
			if s.linkTo(present) == passedOn && !slices.Contains(x.Choices.Keep, s.Numbered()) {
				return &s, nil
			}
		}
	}
	goesOn := outlook != nil && outlook.Failure == nil
	hasAnswer := goesOn || outlook != nil && outlook.Source != nil
	if s := x.lastWithCodeOfRun(suspects); !hasAnswer && s != nil && x.isCauseByCode(*s) {
		return s, nil
	}
	return nil, slices.DeleteFunc(suspects, func(s Step) bool {
		f, _ := s.Failure()
		if f.Code == "" {
			return hasAnswer
		}
		return !resembles(x.Why, f) || goesOn && !quotes(x.Why, f)
	})
}

// lastWithCodeOfRun returns nil unless the failure of the run has the registered code of a suspect.
func (x *redo) lastWithCodeOfRun(suspects []Step) *Step {
	for i, s := range slices.Backward(suspects) {
		if f, _ := s.Failure(); f.Code != "" && resembles(x.Why, f) {
			return &suspects[i]
		}
	}
	return nil
}

// isCauseByCode reports whether nothing speaks against a suspect that has the code of the run's failure. Many errors may share a code, so
// other words in the failure speak against it. The words can thus prevent a repetition, and never cause one.
func (x *redo) isCauseByCode(s Step) bool {
	f, _ := s.Failure()
	return quotes(x.Why, f) && !x.hasSuccessor(s) && !x.keeps(s)
}

// quotes reports whether a failure or one of its causes contains the message of f.
func quotes(why, f *engine.Failure) bool {
	return strings.Contains(why.Message, f.Message) || slices.ContainsFunc(why.Causes, func(c *engine.Failure) bool { return quotes(c, f) })
}

// hasSuccessor reports whether a later step with the same name has not failed, and so may have taken the place of a refused step.
func (x *redo) hasSuccessor(refused Step) bool {
	later := x.steps[slices.IndexFunc(x.steps, is(refused.Step))+1:]
	return slices.ContainsFunc(later, func(s Step) bool {
		f, _ := s.Failure()
		return f == nil && s.CommonName() == refused.CommonName()
	})
}
