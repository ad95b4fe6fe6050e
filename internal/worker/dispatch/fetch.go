package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// A large value is fetched when the code comes to it, on the goroutine that gives it to the binding, and with no mutex held. The
// history keeps only the reference, so the memory of a run does not grow with its results.

// fetchOnce asks the shard of an actor, which may be zero, and then all shards.
func (c *Worker) fetchOnce(ctx context.Context, of engine.Actor, value []byte) ([]byte, error) {
	if c.shards != nil && of != (engine.Actor{}) {
		if whole, err := large.Fetch(ctx, c.sessionOf(of), value); !errors.Is(err, engine.ErrNotFound) {
			return whole, err
		}
	}
	return large.Fetch(ctx, c.session, value)
}

// fetchPatiently outlasts an outage. It returns the last error when ctx or the incarnation ends.
func (c *Worker) fetchPatiently(ctx context.Context, of engine.Actor, value []byte) ([]byte, error) {
	for n := 1; ; n++ {
		whole, err := c.fetchOnce(ctx, of, value)
		if !engine.CodeOf(err).Retryable() {
			return whole, err
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-c.ended:
			return nil, engine.ErrFenced
		case <-time.After(c.jittered(untilRoom.Wait(n), upToTenth)):
		}
		c.log.Warn("cannot read a large value, trying again", "component", c.cfg.Name, "error", err)
	}
}

// Fetch is the engine.Fetch of the attempt. After an error the attempt has ended, so its code cannot take another way because of it.
func (attempt *Attempt) Fetch(value []byte) ([]byte, error) {
	return attempt.fetchOf(attempt.req.Actor, value)
}

func (attempt *Attempt) fetchOf(of engine.Actor, value []byte) (whole []byte, err error) {
	if !large.Is(value) {
		return value, nil
	}
	if attempt.read { // its caller does not wait for an outage to end
		whole, err = attempt.c.fetchOnce(attempt, of, value)
	} else {
		whole, err = attempt.c.fetchPatiently(attempt, of, value)
	}
	switch code := engine.CodeOf(err); {
	case err == nil:
		return whole, nil
	case code == engine.ErrFenced:
		attempt.close(errFenced)
		if !attempt.read {
			<-attempt.c.ended // no outcome is recorded from then on
		}
		return nil, attempt.Check()
	case attempt.read && code.Retryable():
		return nil, attempt.parkForValue(failureOf(err))
	}
	return nil, attempt.parkForValue(engine.Fail(engine.ErrBadState, fmt.Sprintf(
		"a stored value of %d bytes cannot be read: %s. Restore the data from a backup, or cancel this work and start it again", large.Size(value), failureOf(err).Message)))
}

// parkForValue ends the attempt, unless it has ended, and parks the invocation. No other release would do better.
func (attempt *Attempt) parkForValue(why *engine.Failure) error {
	attempt.c.mu.Lock()
	if attempt.progressing(); attempt.run != nil && !attempt.over.Load() {
		attempt.run.asksOperator = true
	}
	attempt.stopToPark(why)
	attempt.c.mu.Unlock()
	return attempt.Check()
}

// forCode completes a function that returns an outcome, which may be nil, to the attempt's code.
func (attempt *Attempt) forCode(o *engine.Outcome, err error) (*engine.Outcome, error) {
	if err != nil || o == nil || !large.Is(o.Value) {
		return o, err
	}
	return engine.Fetch(attempt.Fetch).Outcome(o)
}

// fetchInput lets Request return the values.
func (attempt *Attempt) fetchInput() error {
	if !attempt.req.HasReferences() {
		return nil
	}
	r, err := engine.Fetch(attempt.Fetch).Request(attempt.req)
	if err == nil {
		attempt.fetched.Store(r)
	}
	return err
}

// fetchAnswers returns the answers to some parts of a wait with their values.
func (attempt *Attempt) fetchAnswers(answers []engine.Answered, parts []*Question) (_ []engine.Answered, err error) {
	answers, _ = replaced(answers, func(a *engine.Answered) (with engine.Answered, isChanged bool) {
		q := parts[0]
		if parts = parts[1:]; err != nil || !large.Is(a.Value) && (!q.TakesBatch() || !large.MayBeIn(a.Value)) {
			return with, false
		}
		with.Name = a.Name
		with.Value, err = engine.Fetch(attempt.Fetch).Answers(a.Value)
		return with, true
	})
	return answers, err
}

// Fetch returns the engine.Fetch for what the session or its operator say of an actor, which may be zero. It outlasts neither an
// outage nor ctx.
func (c *Worker) Fetch(ctx context.Context, of engine.Actor) engine.Fetch {
	return func(value []byte) ([]byte, error) {
		if !large.Is(value) {
			return value, nil
		}
		n, err := c.present(ctx)
		if err != nil {
			return nil, err
		}
		return n.fetchOnce(ctx, of, value)
	}
}

// forClient returns the outcome of an actor for a caller outside of methods. The code of an attempt makes such calls too.
func (c *Worker) forClient(ctx context.Context, of engine.Actor, o *engine.Outcome) (*engine.Outcome, error) {
	if !large.Is(o.Value) || large.WantsReferences(ctx) {
		return o, nil
	}
	return engine.Fetch(func(value []byte) ([]byte, error) {
		if attempt := From(ctx); attempt != nil && attempt.c.life == c.life && !attempt.over.Load() {
			return attempt.fetchOf(of, value)
		}
		return c.fetchOutside(ctx, of, value)
	}).Outcome(o)
}

// fetchOutside is fetchPatiently in whichever incarnation.
func (c *Worker) fetchOutside(ctx context.Context, of engine.Actor, value []byte) ([]byte, error) {
	n, err := c.present(ctx)
	for err == nil {
		var whole []byte
		if whole, err = n.fetchPatiently(ctx, of, value); !errors.Is(err, engine.ErrFenced) {
			return whole, err
		}
		n, err = n.after(ctx)
	}
	return nil, err
}

// awaited is forClient for the response to a wait.
func (p *Wait) awaited(ctx context.Context, r *engine.Response, err error) (*engine.Outcome, error) {
	if err != nil {
		return nil, err
	}
	var kept *keptResult
	if r == &p.resp { // else a later incarnation has answered
		kept = p.kept
	}
	o, err := p.c.forClient(ctx, p.req.Actor, kept.or(r.Outcome))
	if err != nil {
		failed := unreadResult(ctx, "the invocation", r.Outcome, err)
		failed.Invocation, failed.Actor, failed.Method = p.id.String(), p.actorName(), p.req.Method
		return nil, failed
	}
	kept.set(o)
	return o, nil
}

// unreadResult describes an error of forClient. The work has succeeded, so no error may invite the caller to repeat it without a key.
func unreadResult(ctx context.Context, what string, o *engine.Outcome, err error) *engine.Error {
	code := engine.CodeOf(err)
	switch {
	case errors.Is(err, large.ErrDamaged):
		code = engine.ErrBadState
	case code != engine.ErrNotFound && code != engine.ErrBadState: // a later wait may get the value
		code, err = engine.ErrOutcomeUnknown, cmp.Or(context.Cause(ctx), err)
	}
	return &engine.Error{Code: code, Err: fmt.Errorf("%s has succeeded, but its result of %d bytes cannot be read: %w", what, large.Size(o.Value), err)}
}
