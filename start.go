package pawl

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// NewRun lets [Workflow.Start] begin a new run if the last run with its id has ended. An open run stays, and the start finds that run.
//
//	began, err := Subscription.Start(ctx, "ann", "pro", pawl.NewRun(checkout.ID)).Began()
//
// The key names the start, and must not be empty. A repetition with that key begins no further run, and gets the first answer. Pawl knows the key
// for 7 days (the engine's parameter offers), and for as long as the run of that start has the id.
//
// The new run begins when a canceled run has ended, and when the undos of the last run have ended. Outside of methods Start waits for that. If ctx
// ends first, the error is [ErrOutcomeUnknown], and a recorded start goes on waiting. A later cancel withdraws the start, with [ErrCanceled].
// The new run takes the place of the last run's result. If that run has failed, operators get a report with the code replaced_run.
//
// A method or a workflow does not wait for such a start, and [Future.Wait] returns [ErrBadMethod] there.
func NewRun(key string) TellOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.NewRun, c.Key = true, key; return c })
}

// Began reports whether [Workflow.Start] has begun a run. It returns false if the start has found the run of another start, and so has dropped
// its argument. Starts with the same [Key] or [NewRun] count as one start. A run that waits for its turn has begun.
//
// The error is that of [Future.Err]. It is [ErrBadMethod] if there is no answer: in a method or a workflow, for a future that does not come
// from Start, and with a server of Pawl 0.7 or older.
func (f *Future[Out]) Began() (bool, error) {
	switch {
	case f.err != nil:
		return false, f.err
	case f.later == nil || f.later.answer == engine.StartUnanswered:
		return false, misuse(ErrBadMethod, errors.New("it is unknown whether a run has begun: only Workflow.Start outside of methods and workflows learns that, from a server newer than 0.7"))
	}
	return f.later.answer == engine.StartBegan, nil
}

// start is tell for the start of a run.
func (r *request) start(ctx context.Context) (engine.StartAnswer, error) {
	switch {
	case r.try != nil:
		return engine.StartUnanswered, r.tell(ctx)
	case r.hooks != nil:
		return hooked(ctx, *r, OpSend, (*request).start)
	}
	started, err := r.comp.Start(ctx, r.call)
	return started.Answer, r.about(err)
}
