package dispatch

import (
	"errors"

	"github.com/pawl-go/pawl/engine"
)

// asStart makes a request for a workflow the start of its run, whose key is the id of the actor.
func (c *Component) asStart(call *Call) error {
	if s, ok := c.session.(engine.WorkflowLacker); ok && s.LacksWorkflows() {
		return &engine.Error{Code: engine.ErrBadMethod, Err: errors.New("a workflow needs a newer release of Pawl at the server: upgrade it first")}
	}
	call.Key, call.Once, call.keyID = engine.WorkflowMethod, "", c.session.Origin().RunID(call.To)
	return nil
}

// startRun runs a request for a workflow whose id is not that of the run, such as the firing of a reminder or an undo.
func (attempt *Attempt) startRun() Result {
	r := attempt.req
	var err error
	switch {
	case r.Delegation != nil:
		err = attempt.errorf(engine.ErrKeyReused, "the workflow has a run with this id already, and a delegate has to start its own: "+
			"give it another id, or start the run and wait for its result")
	case r.Kind != engine.KindTell:
		err = attempt.errorf(engine.ErrBadMethod, "a tail call cannot lead to a workflow, and neither can a call of an older release: start it, or delegate to it")
	default:
		_, err = attempt.Tell(attempt, Call{To: r.Actor, Method: engine.WorkflowMethod, Payload: r.Payload})
	}
	if err != nil {
		return Result{Failure: failureOf(err)}
	}
	return Result{}
}
