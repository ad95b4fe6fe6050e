package pawl

import "github.com/pawl-go/pawl/internal/worker/dispatch"

// Declaration tells Pawl whether a step without an [Undo] may run again when a [Workflow] rewinds past it. A run
// rewinds in a redo ([Admin.Redo]), when a parent retries its child, and when it continues after a [CleanUp]. Without a
// declaration Pawl cannot know whether repeating the step is safe, and asks an operator.
//
// Pass it as an option of an action, a call, a tell, [Offer] or [Delegate]:
//
//	_, err := pawl.ActOn(ctx, "lock", locks.Take, door, pawl.RepeatStep)
type Declaration uint8

// The declarations.
const (
	// ReadStep marks a step without a side effect, such as a query. A redo repeats it, and a retry keeps its result.
	ReadStep = Declaration(dispatch.ReadStep)
	// RepeatStep marks a step that is safe to repeat, such as taking a lock. After a rewind it runs again with a new
	// key. If such an action is interrupted, Pawl lists nothing in `pawl problems`. So defer its [CleanUp] before the
	// action, or give it a [Finally].
	RepeatStep = Declaration(dispatch.RepeatStep)
	// KeepStep marks a step that must not happen twice, such as an email or a payout. After a rewind it returns its
	// recorded result.
	KeepStep = Declaration(dispatch.KeepStep)
)

func (d Declaration) actOption(a *action) { a.declared = dispatch.Declaration(d) }

func (d Declaration) callOption(c dispatch.Call) dispatch.Call { return d.tellOption(c) }

func (d Declaration) tellOption(c dispatch.Call) dispatch.Call {
	c.Declared = dispatch.Declaration(d)
	return c
}

// AtMostOnce is an option for an action whose provider takes no idempotency key, such as an email or an SMS. Pawl does
// not retry such an action if it may have taken effect, because the retry could send it twice:
//
//	id, err := pawl.ActOn(ctx, "post", network.Post, text, pawl.AtMostOnce)
//	if pawl.OutcomeUnknown(err) {
//		return "unconfirmed", nil
//	}
//
// Pawl commits each attempt before it starts. After a crash, or any error that is neither declared nor marked
// [NotDone], your code gets an error for which [OutcomeUnknown] is true. If a workflow returns that error, it is parked
// until an operator settles the action (says whether it took effect).
//
// No [Retry], resume, redo or rollback repeats the action, unless it was undone. AtMostOnce implies [KeepStep].
const AtMostOnce = atMostOnce(true)

type atMostOnce bool

func (atMostOnce) actOption(a *action) { a.atMostOnce = true }
