package pawltype

import (
	"slices"
	"time"
)

// RedoPlan says what a redo of a workflow's run will do: see pawl.Admin.Redo.
type RedoPlan struct {
	ID  string `json:"id"`
	Run string `json:"run"` // its workflow and its id, as in "order/ann"
	// From is the step at which the redo begins. It is empty if the run continues where it is.
	From string `json:"from,omitempty"`
	// Why gives the reason if From is not the step that the operator has named, and the new result if the plan is about an old answer.
	Why string `json:"why,omitempty"`
	// KeptRefusal names the last refusal that stays, if the error of a failed run names no step. If the code has made that error from the
	// refusal without wrapping it, only a redo from this step helps. Otherwise it names a canceled child that only such a redo starts anew.
	KeptRefusal string `json:"kept_refusal,omitempty"`
	// FailsAgain is true if no step runs again, and a dry pass of the deployed code ends with the error that has stopped the run. The command
	// line, the console and the HTTP API refuse such a redo. Only the outermost plan has the field, and the digest does not cover it.
	FailsAgain bool `json:"fails_again,omitempty"`
	// Steps lists the steps that the redo changes, in their order.
	Steps []RedoStep `json:"steps,omitempty"`
	// Cleared lists the actions that lose their saved progress.
	Cleared []string `json:"cleared,omitempty"`
	// Children has the plans of the runs to which the run has delegated, and which are redone with it.
	Children []RedoPlan `json:"children,omitempty"`
	// Choices are those with which the plan was made. Only the outermost plan has them.
	Choices RedoChoices `json:"choices,omitzero"`
	// Redone is the time of the earlier redo for which a command on many runs leaves the run alone. The plan then has no steps.
	Redone time.Time `json:"redone,omitzero"`
	// Digest stands for the whole plan. Only the outermost plan has one.
	Digest string `json:"digest,omitempty"`
}

// RedoStep is a step of a RedoPlan.
type RedoStep struct {
	Name string   `json:"name"`
	Kind string   `json:"kind"` // such as "action" or "sleep"
	Fate RedoFate `json:"fate"`
	// Choose is set if Pawl cannot know whether the step should happen again. It is the name for RedoChoices.
	Choose string `json:"choose,omitempty"`
	// MayBeCause is true, with RedoAsks, for a failed step. The record does not say whether the run has failed with the error of that step.
	MayBeCause bool `json:"may_be_cause,omitempty"`
	// Missing is true if the deployed code has not come to the step in a dry pass, so that the step is unlikely to run again.
	Missing bool `json:"missing,omitempty"`
	// Overtaken is true for a parked call that continues although later requests to its actor have passed it.
	Overtaken bool `json:"overtaken,omitempty"`
	// AtMostOnce is true, with RedoSameKey, for an action that happens at most once. It keeps its key, and gets no further attempt.
	AtMostOnce bool `json:"at_most_once,omitempty"`
	// Below lists what happens again within a call or a delegate.
	Below []RedoStep `json:"below,omitempty"`
}

// Undecided returns the names that the plan and those of its children ask about, each once. A redo is refused unless there is none.
func (p *RedoPlan) Undecided() (names []string) {
	for _, s := range p.Steps {
		if s.Fate == RedoAsks {
			names = append(names, s.Choose)
		}
	}
	for i := range p.Children {
		names = append(names, p.Children[i].Undecided()...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// RedoFate says what a redo does with a step.
type RedoFate string

// The fates of steps.
const (
	RedoAgain       RedoFate = "again"        // it has no standing effect, and runs again
	RedoWasUndone   RedoFate = "was_undone"   // its undo was sent, so it runs again with a new key
	RedoUndo        RedoFate = "undo"         // the redo sends its undo, after which it runs again with a new key
	RedoReport      RedoFate = "report"       // its effect has no undo, and is reported; it runs again with a new key
	RedoRepeat      RedoFate = "repeat"       // it is declared or chosen to run again with a new key, without a report
	RedoKeepsResult RedoFate = "keeps_result" // it does not run again
	RedoSameKey     RedoFate = "same_key"     // it may have happened, so it runs again with its keys
	RedoKeepsAnswer RedoFate = "keeps_answer" // the question gets its answer again
	RedoGoesOn      RedoFate = "goes_on"      // the delegate or the parked call is not started anew: it is still open, or is resumed
	RedoAsks        RedoFate = "asks"         // it is not declared, so the redo needs a choice for it
)

// RedoChoices are an operator's decisions on the steps that have happened. They take precedence over the declarations of the
// code. A name stands for all steps with that name, also in children, and a * in it for any text.
type RedoChoices struct {
	Keep   []string `json:"keep,omitempty"`   // the steps that keep their results, and the questions that keep their answers
	Repeat []string `json:"repeat,omitempty"` // the steps that run again without a report, and the questions that are asked again
}

// Empty reports whether there is no choice.
func (c RedoChoices) Empty() bool { return len(c.Keep)+len(c.Repeat) == 0 }
