package dispatch

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// This file makes the records that have large values (store.go). The engine keeps a value without a record only for a short time, which
// an outage may outlast. So the sender keeps the value until the record is made, and stores it again if the engine misses it.

// mostStores bounds the times that the values of one record are stored.
const mostStores = 3

// unstoredError says that no repetition of a record would get its large values to the engine.
type unstoredError struct{ error }

func (e unstoredError) Unwrap() error { return e.error }

// unstored describes the error of a store. It keeps the errors that the same record could have had without large values.
func unstored(err error) error {
	switch code := engine.CodeOf(err); {
	case err == nil, code == engine.ErrFenced, code == engine.ErrTooLarge, code == engine.ErrUnavailable:
		return err
	case code.Retryable():
		return &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf("store a large value: %s", failureOf(err).Message)}
	}
	return unstoredError{&engine.Error{Code: engine.ErrBadState, Err: fmt.Errorf("a large value cannot be stored: %s", failureOf(err).Message)}}
}

// storing returns the storing for a record of the attempt. An action may still record its result when the attempt's context has ended.
func (attempt *Attempt) storing() storing {
	return storing{c: attempt.c, ctx: context.Background(), in: &attempt.req.Actor}
}

// withReferences calls record with the effects and the outcome, which may be nil, as the engine gets them.
func (attempt *Attempt) withReferences(e *engine.Effects, o *engine.Outcome, record func(*engine.Effects, *engine.Outcome) (engine.Position, error)) (engine.Position, error) {
	for stores := 1; ; stores++ {
		s := attempt.storing()
		sent, outcome := s.effects(e, o)
		if s.err != nil {
			return 0, unstored(s.err)
		}
		at, err := record(sent, outcome)
		if !errors.Is(err, engine.ErrNotFound) {
			return at, err
		}
		if sent.Progress != nil {
			for _, r := range sent.Progress.Results {
				s.chunks = append(s.chunks, large.ChunksIn(r.Outcome.Value)...)
			}
		}
		switch lost := s.lost(attempt.Session()); {
		case lost == nil:
			return at, err
		case stores == mostStores || !errors.Is(lost, engine.ErrNotFound):
			return 0, unstored(lost)
		}
		if err := attempt.storeResultsAgain(); err != nil {
			return 0, err
		}
	}
}

// lost tells whether the engine has refused a record for its chunks.
func (s *storing) lost(place large.Place) error {
	if len(s.chunks) == 0 {
		return nil
	}
	return place.KeepChunks(s.ctx, s.chunks)
}

// sendApart is Session.Send for the attempt. The code must not act on an unstoredError, of which a replay would know nothing.
func (attempt *Attempt) sendApart(e *engine.Effects) (engine.Position, error) {
	at, err := attempt.withReferences(e, nil, func(e *engine.Effects, _ *engine.Outcome) (engine.Position, error) {
		return attempt.Session().Send(attempt.ref(), e)
	})
	if isUnstored(err) {
		return 0, attempt.parkForValue(failureOf(err))
	}
	return at, err
}

func isUnstored(err error) bool {
	_, is := errors.AsType[unstoredError](err)
	return is
}

// finishApart is Session.Finish for the attempt.
func (attempt *Attempt) finishApart(o *engine.Outcome) error {
	_, err := attempt.withReferences(&attempt.eff.Effects, o, func(e *engine.Effects, o *engine.Outcome) (engine.Position, error) {
		return attempt.Session().Finish(attempt.ref(), e, o)
	})
	return err
}

// hasLargeValues reports whether finishApart would store something.
func (attempt *Attempt) hasLargeValues(o *engine.Outcome) bool {
	s := attempt.storing()
	s.onlyLooks = true
	s.effects(&attempt.eff.Effects, o)
	return s.hasStored
}

// storeResult returns the outcome of a step as the history and the record have it. A full disk delays it.
func (attempt *Attempt) storeResult(id engine.ID, o *engine.Outcome) (*engine.Outcome, error) {
	c := attempt.c
	if !c.goesApart(o.Value) {
		return o, nil
	}
	var r large.Reference
	err := c.insist(func() (err error) {
		r, err = large.Store(context.Background(), attempt.Session(), o.Value)
		return unstored(err)
	})
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	g := attempt.progress.Load()
	if g.unowned == nil {
		g.unowned = map[engine.ID][]byte{}
	}
	g.unowned[id] = o.Value
	return &engine.Outcome{Value: r.Encode()}, nil
}

// storeNoted is storeResult for a step without an effect. The code must not act on an error, of which a replay would know nothing.
func (attempt *Attempt) storeNoted(id engine.ID, o *engine.Outcome) (*engine.Outcome, error) {
	recorded, err := attempt.storeResult(id, o)
	if isUnstored(err) || errors.Is(err, engine.ErrTooLarge) {
		return nil, attempt.parkForValue(failureOf(err))
	}
	return recorded, err
}

// noteOwned is called when some results are on record.
func (attempt *Attempt) noteOwned(results []engine.Result) {
	for i := range results {
		if large.Is(results[i].Outcome.Value) {
			attempt.c.mu.Lock()
			delete(attempt.progress.Load().unowned, results[i].ID)
			attempt.c.mu.Unlock()
		}
	}
}

func (attempt *Attempt) storeResultsAgain() error {
	var values [][]byte
	attempt.c.mu.Lock()
	if g := attempt.progress.Load(); g != nil {
		for _, id := range slices.SortedFunc(maps.Keys(g.unowned), engine.ID.Compare) {
			values = append(values, g.unowned[id])
		}
	}
	attempt.c.mu.Unlock()
	s := attempt.storing()
	for _, value := range values {
		s.value(value, engine.Actor{}, false)
	}
	return unstored(s.err)
}

// withoutPayload stands for a large argument in the replay of a call that has ended. The engine answers that request by its id, and may
// have dropped the argument long ago. It is no JSON, so no method could take it for an argument.
var withoutPayload = []byte("~the argument of an ended call~")

// asReplayed returns the request of a call for the engine. The run may be nil.
func (r *Run) asReplayed(p *Wait) *engine.Request {
	if r == nil || !r.c.goesApart(p.req.Payload) {
		return &p.req
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if m := r.attempt.e.history.find(p.id); m == nil || m.ID != p.id || !m.hasEnded() || !p.step.HasRecordedEnd() {
		return &p.req
	}
	replayed := new(p.req)
	replayed.Payload = withoutPayload
	return replayed
}

// repeatedKey marks the context of a client's record that has been sent before.
type repeatedKey struct{}

// sendOutside records the effects of a caller outside of methods.
func (c *Worker) sendOutside(ctx context.Context, e *engine.Effects) (engine.Position, error) {
	for stores := 1; ; stores++ {
		s := storing{c: c, ctx: ctx, mayExist: len(e.Offers) > 0 && ctx.Value(repeatedKey{}) != nil}
		sent, _ := s.effects(e, nil)
		if s.err != nil {
			return 0, unsent(ctx, s.err)
		}
		at, err := c.sendWithin(ctx, sent)
		e.Started, e.FoundToken = sent.Started, sent.FoundToken
		if !s.hasStored || stores == mostStores || !errors.Is(err, engine.ErrNotFound) || s.lost(s.place) == nil {
			return at, err
		}
	}
}

// unsent is unstored for a client, whose request has certainly not left.
func unsent(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf("store a large value: %w", context.Cause(ctx))}
	}
	if errors.Is(err, engine.ErrNotFound) { // of a reference that the caller has passed
		return err
	}
	return unstored(err)
}

// storeForRead returns the argument or the result of a read of an actor as it travels.
func (c *Worker) storeForRead(ctx context.Context, of engine.Actor, value []byte) ([]byte, error) {
	if len(value) <= c.inlineUpTo() {
		return value, nil
	}
	s := storing{c: c, ctx: ctx}
	if value, _ = s.value(value, of, false); s.err != nil {
		return nil, unsent(ctx, s.err)
	}
	return value, nil
}
