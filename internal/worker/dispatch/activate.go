package dispatch

import (
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// activate makes the instance, gives it the recorded state, and runs its hook.
func (attempt *Attempt) activate() (Result, bool) {
	c, a := attempt.c, attempt.e.actor
	attempt.awaitDeactivation()
	if res, ok := attempt.load(); !ok {
		return res, false
	}
	inst := attempt.inst
	attempt.isFirstOnInstance = true
	c.mu.Lock()
	a.inst = attempt.kept()
	c.mu.Unlock()
	attempt.inActivate = true // it stays so after a panic
	if err := inst.Activate(attempt); err != nil {
		if ended, ok := errors.AsType[*ResultError](err); ok {
			return ended.Result, false
		}
		return Result{Failure: failureOf(err)}, false
	}
	attempt.inActivate = false
	if tracker, tracks := inst.(WriteTracker); tracks && !attempt.read {
		var writes []engine.Write
		if tracker.HasWrites() {
			writes, _ = inst.Writes(nil) // the end of the method meets the error again
		}
		attempt.Activated(writes)
		attempt.ActivateWrote(writes)
	}
	return Result{}, true
}

// load gives the attempt a new instance with the recorded state, in the version of the code.
func (attempt *Attempt) load() (Result, bool) {
	a := attempt.e.actor
	fields, foreign, err := attempt.firstFields()
	if err != nil {
		return Result{Retry: unasked(fmt.Errorf("load state: %w", err))}, false
	}
	fields, stored, f := attempt.c.converted(attempt, a.typ, attempt.req, fields)
	switch {
	case f == nil:
	case f.Is(engine.ErrUnavailable):
		return Result{Retry: unasked(&FailureError{f})}, false
	default:
		return Result{Failure: f}, false
	}
	switch refusal, err := attempt.checkForeign(fields, foreign); {
	case err != nil:
		return Result{Retry: unasked(fmt.Errorf("load state: %w", err))}, false
	case refusal != nil:
		return Result{Failure: refusal}, false
	}
	inst := a.typ.New(a.id)
	if err := inst.Load(fields); err != nil {
		return Result{Failure: badState(attempt.req, err)}, false
	}
	attempt.c.noteStateOf(a, bytesOfFields(fields))
	attempt.inst, attempt.stored = inst, stored
	return Result{}, true
}

// FailedInActivate says that the result of Invoke is that of the application's hook. It is for a binding whose Invoke runs that hook.
func (attempt *Attempt) FailedInActivate() { attempt.inActivate = true }

// ResultError lets a binding's Activate end the attempt with a failure or a retry, as a method would.
type ResultError struct{ Result Result }

// Error gives the message of the failure, or of the retry's cause.
func (e *ResultError) Error() string {
	if r := e.Result.Retry; r != nil {
		return r.Cause.Error()
	}
	return e.Result.Failure.Message
}

// activationPatience is the time for which the tells of an actor wait for an Activate that keeps failing. It outlasts the failover of a database.
const activationPatience = 5 * time.Minute

// retryOfActivation returns the retry that replaces an undeclared error of Activate, or nil. Such an error says nothing about the request, which
// would be parked, and then passed by later ones. The time counts for the actor, so that a lasting fault does not cost each tell that time.
func (attempt *Attempt) retryOfActivation(res Result) *Retry {
	if !attempt.isFirstOnInstance || mutant.Is(mutant.ActivationImpatient) {
		return nil
	}
	f := res.Failure
	isUndeclared := f != nil && !attempt.isSpent && (res.IsPlain || f.Kind == engine.FailurePanic)
	failsFor := attempt.noteActivation()
	if !attempt.inActivate || !isUndeclared || failsFor >= activationPatience {
		return nil
	}
	if attempt.isOpaque() || attempt.e.canceled() != nil || !attempt.wouldPark(f) {
		return nil
	}
	return &Retry{
		Cause:   &FailureError{&engine.Failure{Message: "the activation of the actor has failed: " + f.Message}},
		After:   attempt.c.jittered(withoutPolicy.Wait(int(attempt.e.d.Failures)+1), upToHalf),
		Unasked: true, keepsPlace: true,
	}
}

// noteActivation notes how the attempt's activation has ended, and returns the time for which those of its actor have failed in a row.
func (attempt *Attempt) noteActivation() (failsFor time.Duration) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	switch box := attempt.e.actor.box; {
	case box == nil:
	case !attempt.inActivate:
		box.activationFailsSince = time.Time{}
	case box.activationFailsSince.IsZero():
		box.activationFailsSince = time.Now()
	default:
		return time.Since(box.activationFailsSince)
	}
	return 0
}

// wouldPark reports whether an undeclared error parks the invocation of a method.
func (attempt *Attempt) wouldPark(f *engine.Failure) bool {
	r := attempt.req
	hasNoCaller := (r.Kind == engine.KindTell || r.Undo != nil) && r.Delegation == nil
	return hasNoCaller || attempt.fault(f) != nil
}

// firstFields reads the durable fields for a new instance, and the value of engine.ForeignKey.
func (attempt *Attempt) firstFields() (fields []engine.Field, foreign []byte, err error) {
	if attempt.e.actor.typ.Stateless {
		return nil, nil, nil
	}
	since := attempt.c.since()
	if s := attempt.takeDeliveredState(); s != nil {
		fields, since = s.Fields, min(since, attempt.e.d.At)
	} else {
		fields, err = attempt.loadWithForeign(attempt)
	}
	fields, foreign = engine.CutForeign(fields)
	if err == nil && attempt.c.trace != nil {
		attempt.traceFields(trace.Load, since, engine.TraceFields(fields))
	}
	if err == nil {
		fields, err = engine.Fetch(attempt.Fetch).Fields(fields)
	}
	return fields, foreign, err
}

// takeDeliveredState returns the state that has come with the actor's placement, or nil. Only the first instance gets it.
func (attempt *Attempt) takeDeliveredState() (s *engine.State) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if box := attempt.e.actor.box; box != nil && !attempt.read {
		s, box.state = box.state, nil
	}
	return s
}

// badState returns the failure of a request whose instance cannot load the recorded state.
func badState(r *engine.Request, err error) *engine.Failure {
	f := engine.Fail(engine.ErrBadState, engine.FailureOf(err).Message)
	f.Actor, f.Method = r.Actor.String(), r.Method
	return f
}
