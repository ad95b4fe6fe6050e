package dispatch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// Canceler is a Worker outside of methods, and an Attempt in one.
type Canceler interface {
	Holders(ctx context.Context, a engine.Actor) ([]engine.ID, error)
	Stop(ctx context.Context, ids []engine.ID, reason string) error
	Offer(ctx context.Context, o Offer) error
}

// CancelOffer returns the cancel that waits for the run of an actor. The key may be empty.
func CancelOffer(run engine.Actor, reason, key string) (Offer, error) {
	value, _ := json.Marshal(cmp.Or(reason, defaultReason)) // a string always encodes
	o := engine.Offer{Actor: run, Name: engine.CancelName, Key: key, Value: value, Kind: engine.OfferCancel}
	return Offer{Offer: o}, engine.CheckSize("the reason for the cancellation", len(reason), engine.ReasonLimit)
}

// CancelActor cancels the holders of an actor, and returns them. If there are none and waits is true, the cancel waits for the run.
func CancelActor(ctx context.Context, by Canceler, a engine.Actor, reason string, waits bool) ([]engine.ID, error) {
	ids, err := by.Holders(ctx, a)
	if err != nil {
		return nil, err
	}
	if len(ids) > 0 || !waits {
		return ids, by.Stop(ctx, ids, reason)
	}
	o, err := CancelOffer(a, reason, "")
	if err != nil {
		return nil, err
	}
	return nil, by.Offer(ctx, o)
}

// Timeline returns the report engine.SubjectSteps for the run of a workflow's actor, once the records that it shows are committed.
func Timeline[T any](ctx context.Context, c *Worker, a engine.Actor) (T, error) {
	s := c.Session()
	t, err := engine.Inquire[T](ctx, engine.Answering(s), engine.Inquiry{Subject: engine.SubjectSteps, Invocation: s.Origin().RunID(a)})
	if errors.Is(err, engine.ErrNotFound) {
		err = &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("there is no run %v, or it ended too long ago", a)}
	}
	if err != nil {
		return t, err
	}
	return t, s.Wait(ctx, s.Last())
}

// WaitUndos returns when the run of a workflow has ended, and so have its undos and those of its children. It returns ErrParked
// if the run is parked, and if nothing is left but parked undos.
func (c *Worker) WaitUndos(ctx context.Context, run engine.Actor) error {
	id := c.Session().Origin().RunID(run)
	for awaited := id; ; {
		if _, err := c.Await(large.WithReferences(ctx), awaited); err != nil && !errors.Is(err, engine.ErrNotFound) {
			return err
		}
		in, err := c.Session().Operator().Invocation(ctx, id)
		switch {
		case err != nil:
		case in.Status == engine.StatusParked && in.GivenUp:
			err = parkedError("the run "+run.String(), &in)
		case in.Status.Over() || in.Status == engine.StatusParked:
			awaited, err = c.nextUndo(ctx, in.OpenUndos)
		default:
			awaited = id
		}
		if err != nil || awaited.IsZero() {
			return err
		}
	}
}

// nextUndo returns the first of some undos that is not parked, or zero if there are none.
func (c *Worker) nextUndo(ctx context.Context, open []engine.ID) (none engine.ID, parked error) {
	for _, id := range open {
		in, err := c.Session().Operator().Invocation(ctx, id)
		if err != nil && !errors.Is(err, engine.ErrNotFound) {
			return none, err
		}
		if in.Status != engine.StatusParked {
			return id, nil
		}
		parked = parkedError(fmt.Sprintf("the undo %v", in.Request.Actor), &in)
	}
	return none, parked
}

func parkedError(what string, in *engine.Info) error {
	err := fmt.Errorf("%s waits for an operator: %s. Fix the cause, and then retry it with `pawl invocations resume ID`", what, in.Why)
	return &engine.Error{Code: engine.ErrParked, Invocation: in.Request.ID.String(), Err: err}
}
