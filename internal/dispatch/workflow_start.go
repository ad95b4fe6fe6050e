package dispatch

import (
	"cmp"
	"errors"
	"time"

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

// idTaken is the error of a delegate whose workflow has a run with its id.
func idTaken(r *engine.Request) error {
	return &engine.Error{
		Code: engine.ErrKeyReused, Invocation: r.ID.String(), Actor: r.Actor.String(), Method: r.Method,
		Err: errors.New("the workflow has a run with this id already, and a delegate has to start its own: give it another id, or start the run and wait for its result"),
	}
}

// refuseIfIDTaken gives such a delegate its error without a turn. It would otherwise wait behind that run while the run is in
// memory, and not while it is suspended. Component.mu is held.
func (c *Component) refuseIfIDTaken(e *entry) {
	if r := e.d.Request; r.Delegation != nil && r.Method == engine.WorkflowMethod && !r.Keyed && r.Step == 1 && e.d.Attempts == 0 {
		e.overruling.CompareAndSwap(nil, &engine.Outcome{Failure: failureOf(idTaken(r))})
		c.refuseIfOverruled(e)
	}
}

// startRun runs a request for a workflow whose id is not that of the run, such as the firing of a reminder or an undo.
func (attempt *Attempt) startRun() Result {
	r := attempt.req
	var err error
	switch {
	case r.Delegation != nil:
		err = idTaken(r)
	case r.Kind != engine.KindTell:
		err = attempt.errorf(engine.ErrBadMethod, "a tail call cannot lead to a workflow, and neither can a call of an older release: start it, or delegate to it")
	default:
		err = attempt.holdStart()
	}
	if err != nil {
		return Result{Failure: failureOf(err)}
	}
	return Result{}
}

// holdStart lets the attempt's outcome start a run with all that the attempt's request has.
func (attempt *Attempt) holdStart() error {
	r := attempt.req
	call := Call{To: runActor(r), Method: r.Method}
	if err := cmp.Or(engine.CheckNames(call.To, call.Method), attempt.c.asStart(&call)); err != nil {
		return err
	}
	start := &engine.Request{
		Frame: engine.Frame{ID: call.keyID, Actor: call.To}, Step: 1, Keyed: true, Method: r.Method, Payload: r.Payload, Labels: r.Labels,
		Created: r.Created, NotBefore: r.NotBefore, Within: r.Within, Tracked: r.Tracked, CleansUp: r.CleansUp, Fresh: r.Fresh,
	}
	if r.Undo != nil {
		start.Undo = &engine.Undo{Of: r.Undo.Of, OfTransaction: r.Undo.OfTransaction, Since: r.Undo.Since, HasResult: r.Undo.HasResult, Progress: r.Undo.Progress}
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	attempt.mu.held = append(attempt.mu.held, start)
	return nil
}

// runActor returns the actor of the run that a request starts.
func runActor(r *engine.Request) engine.Actor {
	a := r.Actor
	switch {
	case !r.Repeats:
	case r.Undo != nil:
		a.ID += "@" + r.Undo.Of.String()
	default:
		return RunOfFiring(a, r.Reminder, r.NotBefore)
	}
	return a
}

// RunOfFiring returns the actor of the run that a firing of a repeating reminder starts. Two reminders of an actor may be
// due at the same time, so the id has the reminder's name too.
func RunOfFiring(a engine.Actor, reminder string, due time.Time) engine.Actor {
	a.ID += "@" + reminder + "@" + due.UTC().Format(time.RFC3339Nano)
	return a
}

// explainMisfit adds the remedy to the failure of a run whose input does not fit. The run and the failure may be nil.
func (r *Run) explainMisfit(f *engine.Failure) *engine.Failure {
	if r == nil || f == nil || f.Code != string(engine.ErrBadPayload) || r.attempt.req.Step > 1 {
		return f
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if r.replay.Last() != nil || !r.replay.Fresh() || r.inherited != nil {
		return f
	}
	if r.replay.Strict && r.attempt.req.Delegation == nil && r.attempt.req.Undo == nil && !f.IsRejectedStart() {
		return engine.RejectedStart(f)
	}
	explained := *f
	explained.Message += "; " + engine.HowToFreeID(r.attempt.req.Actor)
	return &explained
}
