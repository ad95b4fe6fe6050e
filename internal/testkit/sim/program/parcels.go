package program

import (
	"context"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// A parcel is a run that a desk starts, and whose result that desk asks for after the parcel's Keep. Its result is its input.

const (
	parcelType = "Parcel"
	parcelKeep = time.Second
)

// isOfDesks reports whether a type is that of the desks or of their parcels.
func isOfDesks(actorType string) bool { return actorType == deskType || actorType == parcelType }

// withParcel calls work. Two of three desks start a parcel first, and check its result at their end. All runs of a desk share two
// ids, so that a start also finds a parcel that is about to lapse.
func (d *desk) withParcel(work func() error) error {
	if d.seed%3 == 0 {
		return work()
	}
	parcel := engine.Actor{Type: parcelType, ID: fmt.Sprint(d.try.Self().ID, d.seed%3)}
	id, err := d.try.Tell(d.try, dispatch.Call{To: parcel, Method: engine.WorkflowMethod, Payload: []byte(parcel.ID), Tracked: true})
	if err == nil {
		err = work()
	}
	if err == nil {
		err = d.sleep("delivery", 2*parcelKeep)
	}
	if err != nil {
		return err
	}
	step, err := d.try.Run().Observe("attach " + id.String())
	if err != nil {
		return err
	}
	o, err := step.Await(func(ctx context.Context) (*engine.Outcome, error) { return d.awaitParcel(ctx, id) }).Outcome(d.try)
	if engine.CodeOf(err) == engine.ErrNotFound || err == nil && string(o.Value) != parcel.ID {
		d.w.fail("events: %v gets %+v, %v for the run %v, which it has started", d.try.Self(), o, err, parcel)
	}
	return err
}

// awaitParcel returns the outcome of a parcel, and counts it if the parcel has lapsed.
func (d *desk) awaitParcel(ctx context.Context, id engine.ID) (*engine.Outcome, error) {
	c := d.try.Component()
	o, err := c.Await(ctx, id)
	if err != nil || d.try.Rehearsed() {
		return o, err
	}
	if _, unlisted := c.Session().Operator().Invocation(ctx, id); engine.CodeOf(unlisted) == engine.ErrNotFound {
		d.w.mu.Lock()
		defer d.w.mu.Unlock()
		d.w.res.HeldResults++
	}
	return o, nil
}
