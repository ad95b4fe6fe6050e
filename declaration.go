package pawl

import "github.com/pawl-go/pawl/internal/dispatch"

// Declaration says what becomes of a step without an [Undo] when a [Workflow] goes back over it: in a redo ([Admin.Redo]), when a
// parent retries its child, and when a run continues after a [CleanUp]. It is an option of actions, calls, tells, offers and delegates:
//
//	_, err := pawl.ActOn(ctx, "lock", locks.Take, door, pawl.RepeatStep)
//
// Without a declaration Pawl cannot know whether the step has to happen again, and asks an operator.
type Declaration uint8

// The declarations.
const (
	// ReadStep is a step without an effect, such as a query. A redo repeats it. A retry keeps its result.
	ReadStep = Declaration(dispatch.ReadStep)
	// RepeatStep is a step that is safe to repeat, such as a lock or a setting. It runs again with a new key.
	// In edition 3 such an action leaves no report if it is interrupted, so begin its [CleanUp] before the action, or give it a Finally.
	RepeatStep = Declaration(dispatch.RepeatStep)
	// KeepStep is a step that must not happen twice, such as a mail or a payout. It keeps its result.
	KeepStep = Declaration(dispatch.KeepStep)
)

func (d Declaration) actOption(a *action) { a.declared = dispatch.Declaration(d) }

func (d Declaration) callOption(c dispatch.Call) dispatch.Call { return d.tellOption(c) }

func (d Declaration) tellOption(c dispatch.Call) dispatch.Call {
	c.Declared = dispatch.Declaration(d)
	return c
}

// AtMostOnce is an option of an action whose partner takes no idempotency key, such as a mail, an SMS or a post:
//
//	id, err := pawl.ActOn(ctx, "post", network.Post, text, pawl.AtMostOnce)
//	if pawl.OutcomeUnknown(err) {
//		return "unconfirmed", nil
//	}
//
// Pawl commits each try before it begins. After a crash, or any error but a refusal and [NotDone], there is no further try: the code
// gets an error for which [OutcomeUnknown] is true. A workflow that passes that error on is parked until an operator settles the action.
// No [Retry], resume, redo or roll-back repeats the action, unless an undo has taken it back. It implies [KeepStep], and needs edition 2.
const AtMostOnce = atMostOnce(true)

type atMostOnce bool

func (atMostOnce) actOption(a *action) { a.atMostOnce = true }
