package engine

// RedoPlan says what a redo of a workflow's run will do: see Operator.Redo.
type RedoPlan struct {
	ID  string `json:"id"`
	Run string `json:"run"` // its workflow and its id, as in "order/ann"
	// From is the step at which the redo begins. It is empty if the run goes on where it is.
	From string `json:"from,omitempty"`
	// Why gives the reason if From is not the step that the operator has named.
	Why string `json:"why,omitempty"`
	// Steps lists the steps that the redo changes, in their order.
	Steps []RedoStep `json:"steps,omitempty"`
	// Children has the plans of the runs to which the run has delegated, and which are redone with it.
	Children []RedoPlan `json:"children,omitempty"`
	// Digest stands for the whole plan. Only the outermost plan has one.
	Digest string `json:"digest,omitempty"`
}

// RedoStep is a step of a RedoPlan.
type RedoStep struct {
	Name string   `json:"name"`
	Kind string   `json:"kind"` // such as "action" or "sleep"
	Fate RedoFate `json:"fate"`
}

// RedoFate says what a redo does with a step.
type RedoFate string

// The fates of steps.
const (
	RedoAgain       RedoFate = "again"        // it has no standing effect, and runs again
	RedoWasUndone   RedoFate = "was_undone"   // its undo was sent, so it runs again with a new key
	RedoUndo        RedoFate = "undo"         // the redo sends its undo, after which it runs again with a new key
	RedoReport      RedoFate = "report"       // its effect has no undo, and is reported; it runs again with a new key
	RedoSameKey     RedoFate = "same_key"     // it may have happened, so it runs again with its keys
	RedoKeepsAnswer RedoFate = "keeps_answer" // the question gets its answer again
	RedoGoesOn      RedoFate = "goes_on"      // the delegate is not started anew: it is still open, or is resumed
)
