package dispatch

import (
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// idTaken is the error of a delegate whose workflow has a run with its id.
func idTaken(r *engine.Request) error {
	return &engine.Error{
		Code: engine.ErrKeyReused, Invocation: r.ID.String(), Actor: r.Actor.String(), Method: r.Method,
		Err: errors.New(wording.ChildIDTaken),
	}
}

// refuseIfIDTaken gives such a delegate its error without a turn. It would otherwise wait behind that run while the run is in
// memory, and not while it is suspended. Worker.mu is held.
func (c *Worker) refuseIfIDTaken(e *entry) {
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
		err = attempt.errorf(engine.ErrBadMethod, "a workflow cannot be the target of a tail call: start it, or delegate to it")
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
	start := new(*attempt.req)
	attempt.keepLostTime(start)
	if !start.Repeats && start.Undo == nil { // a backfill may have made such a firing, and such an undo has its own report
		start.Starter = attempt.asStarter()
	}
	attempt.c.session.Origin().AsStart(start)
	if err := engine.CheckNames(start.Actor, start.Method); err != nil {
		return err
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	attempt.mu.held = append(attempt.mu.held, start)
	return nil
}

// releaseOf returns engine.Reminder.Release for a reminder that the worker sets. An operator's change is no input of this release.
func (c *Worker) releaseOf(r *engine.Reminder) string {
	switch {
	case r.Edited:
	case r.Method == engine.WorkflowMethod:
		return c.cfg.Version
	case r.Declared == 0: // each release declares its own input anew
		return c.releaseFor(r.Actor.Type, r.Payload)
	}
	return r.Release
}

// writerOfInput returns replay.Run.Writer.
func (r *Run) writerOfInput() replay.InputWriter {
	req, own := r.attempt.req, r.c.cfg.Version
	hasVersions, hasWaited := req.Release != "" && own != "", req.Step == 1 && !req.NotBefore.IsZero()
	switch {
	case hasVersions && req.Release == own:
	case r.attempt.e.d.FromOther:
		return replay.OtherRelease
	case hasVersions:
		return replay.UnknownRelease
	case hasWaited: // the input of a schedule outlasts its code, also without versions
		return replay.OtherRelease
	}
	return replay.TrustedWriter
}

// explainMisfit adds the remedy to the failure of a run whose input does not fit. The run and the failure may be nil.
func (r *Run) explainMisfit(f *engine.Failure) *engine.Failure {
	if r == nil || f == nil || f.Code != string(engine.ErrBadPayload) || r.attempt.req.Step > 1 {
		return f
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if r.replay.Last() != nil || !r.replay.Fresh() || r.lacksTrail {
		return f
	}
	if r.attempt.req.Delegation == nil && r.attempt.req.Undo == nil && !f.IsRejectedStart() {
		return engine.RejectedStart(f)
	}
	explained := *f
	explained.Message += "; " + engine.HowToFreeID(r.attempt.req.Actor)
	return &explained
}
