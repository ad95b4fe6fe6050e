package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// RequestStep is a request that a run makes as a step. It is an action whose code is Pawl's, so it has the key, the undo and the
// doubt of an action. Unlike other actions it knows when nothing has happened: the other run has not received the request.
type RequestStep struct {
	*Action
	offer  Offer
	within time.Duration
}

// NewRequest begins such a step. The undo may be nil. After within, if that is positive, the request is withdrawn. The caller must call Outcome.
func (r *Run) NewRequest(ctx context.Context, o Offer, undo *Call, within time.Duration) (*RequestStep, error) {
	attempt := r.attempt
	if o.Key != "" {
		return nil, attempt.errorf(engine.ErrBadMethod, "the request of a workflow happens once by itself, and cannot have a key: leave that out")
	}
	o.Kind, o.Sender = engine.OfferRequest, attempt.req.ID
	err := cmp.Or(o.Check(), checkOptions(&o), engine.CheckValue("the request", len(o.Value), r.c.cfg.PayloadLimit), attempt.BeforeEffect(o.Declared, shielded(ctx)))
	if err != nil {
		return nil, err
	}
	input := o.Value
	if input == nil {
		input = []byte{}
	}
	a, err := attempt.NewAction(nameOf(o.Actor, o.Name), input, undo)
	if err != nil {
		return nil, err
	}
	a.Declared, a.isRequest, o.Key = o.Declared, true, a.Key()
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	a.settles = a.doubt && !a.step.HasRecordedEnd()
	return &RequestStep{a, o, min(within, longestWait)}, nil
}

// Outcome returns the reply or the error, when the code may continue. A cancel and the end of ctx withdraw the request. If the other run has
// received it, the wait continues, unless the code waits no longer: the step then stays in doubt.
func (s *RequestStep) Outcome(ctx context.Context) (*engine.Outcome, error) {
	r := s.attempt.run
	mayBeSent, begin, left := s.doubt, ctx, ctx.Done()
	if r.host == nil { // the goroutine continues waiting after the end of ctx
		r.c.mu.Lock()
		begin, left = context.WithoutCancel(ctx), r.whenReturned()
		r.c.mu.Unlock()
	}
	if err := s.Begin(begin); err != nil || s.Kept != nil {
		if s.Kept == nil && mayBeSent && r.c.rehearsal == nil && ctx.Err() != nil { // an earlier attempt may have lost the withdrawal
			s.leaveBehind(ctx)
		}
		return s.Kept, err
	}
	if finding := s.Finding(); finding != nil { // the code decodes it like any reply
		return finding, s.Accept(finding)
	}
	defer s.Close()
	s.settles = true
	x, err := s.noteRequest(ctx, s.offer)
	if err != nil {
		return nil, err
	}
	if x.waiter = s.Action; s.within > 0 {
		x.expires = x.Made.Add(s.within)
	}
	var o *engine.Outcome
	if err = errInterrupted; s.reasonToWithdraw(ctx, x) == nil {
		o, err = x.end(ctx.Done())
	}
	if errors.Is(err, errInterrupted) {
		mayBeSent = true
		o, err = s.withdrawAndWait(ctx, x, left)
	}
	switch {
	case errors.Is(err, errInterrupted):
		s.leaveBehind(ctx)
		return nil, s.attempt.errorf(engine.ErrEnded, "the code waits no longer for the request %q", s.name)
	case err != nil && (s.attempt.Check() != nil || engine.CodeOf(err) == engine.ErrFenced):
		return nil, err
	case err != nil && mayBeSent:
		return s.GiveUp(engine.FailureOf(err))
	case err != nil:
		o = &engine.Outcome{Failure: engine.FailureOf(err)}
	}
	return s.record(o)
}

// reasonToWithdraw returns the failure that the step gets for a withdrawal now, or nil.
func (s *RequestStep) reasonToWithdraw(ctx context.Context, x *exchange) *engine.Failure {
	switch canceled := cmp.Or(s.Canceled(), s.attempt.overruled()); {
	case canceled != nil:
		return engine.FailureOf(canceled)
	case ctx.Err() != nil:
		return engine.Fail(engine.ErrCanceled, fmt.Sprintf("the request %q was withdrawn: %v", s.name, context.Cause(ctx)))
	case !x.expires.IsZero() && !time.Now().Before(x.expires):
		return engine.Fail(engine.ErrExpired, fmt.Sprintf("the request %q was not received within %v, and was withdrawn", s.name, s.within))
	}
	return nil
}

// withdrawAndWait returns the outcome after a withdrawal, or errInterrupted once left is closed.
func (s *RequestStep) withdrawAndWait(ctx context.Context, x *exchange, left <-chan struct{}) (*engine.Outcome, error) {
	reason := s.reasonToWithdraw(ctx, x)
	x.withdraw()
	o, err := x.end(left)
	if err == nil && reason != nil && wasWithdrawn(o) {
		o = &engine.Outcome{Failure: reason}
	}
	return o, err
}

func wasWithdrawn(o *engine.Outcome) bool {
	return o.Failure != nil && o.Failure.Is(engine.ErrCanceled)
}

// record ends the action with the outcome of its request. Only ErrNoReply leaves it open whether the other run has acted.
func (s *RequestStep) record(o *engine.Outcome) (*engine.Outcome, error) {
	if o.Failure != nil && o.Failure.Is(engine.ErrNoReply) {
		return s.GiveUp(o.Failure)
	}
	o, err := s.attempt.c.forClient(s.attempt, s.offer.Actor, o) // a large reply may be in another shard
	if err != nil {
		return nil, err
	}
	o, s.doubt = new(*o), false
	return o, s.End(o)
}

// leaveBehind withdraws a request for which the code waits no longer. If that succeeds soon, the step has had no effect.
func (s *RequestStep) leaveBehind(ctx context.Context) {
	x := &exchange{SentRequest: engine.SentRequest{To: s.offer.Actor, Name: s.offer.Name, Key: s.offer.Key}, attempt: s.attempt}
	patience, stop := context.WithTimeout(context.WithoutCancel(ctx), undoPatience)
	defer stop()
	x.withdraw()
	if o, err := x.end(patience.Done()); err == nil && wasWithdrawn(o) {
		_, _ = s.record(o) // without the record the step stays in doubt
	}
}

// RefuseRequests is a step from which on the requests with a name get ErrNotFound, until the run asks a question with that name.
func (attempt *Attempt) RefuseRequests(name string) error {
	r, err := attempt.RunFor("refuse requests", "return an error from the method")
	if err = cmp.Or(err, (&engine.Offer{Actor: attempt.req.Actor, Name: name}).Check()); err != nil {
		return err
	}
	r.noteGoroutine()
	n, err := r.beginNote(replay.Offer, "refuse "+name, nil)
	if err != nil {
		return err
	}
	if r.declare(context.Background(), n.step, RepeatStep); n.Result != nil {
		return nil
	}
	return r.sendNoted(engine.Effects{}, engine.Progress{Refuses: name, Results: []engine.Result{{ID: n.ID, Name: n.step.Unique, Note: engine.NoteSent}}})
}
