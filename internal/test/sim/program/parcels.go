package program

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A parcel is a run that a desk starts, and whose result that desk asks for after the parcel's Keep. Its result is its input.

const (
	parcelType = "Parcel"
	parcelKeep = time.Second
)

// isOfDesks reports whether a type is that of the desks or of their parcels.
func isOfDesks(actorType string) bool { return actorType == deskType || actorType == parcelType }

// parcels has what the world knows of the parcels. Its zero value is ready.
type parcels struct {
	sent map[string]int // counts the times that the code of a parcel has run, by its id
	// promised has that count at the time of a redo whose plan has said that the start of the parcel is repeated.
	promised map[string]int
	redone   []time.Time // when the desks were started that an operator has begun to redo
}

func (w *world) runParcel(attempt *dispatch.Attempt) dispatch.Result {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.parcels.sent == nil {
		w.parcels.sent = map[string]int{}
	}
	if !attempt.Rehearsed() {
		w.parcels.sent[attempt.Self().ID]++
	}
	return dispatch.Result{Value: attempt.Request().Payload}
}

// parcelStartOf returns the name of the step with which a desk has started a parcel, or "".
func (w *world) parcelStartOf(desk engine.ID) string {
	t, err := engine.Inquire[report.Timeline](context.Background(), w.life.checker.Operator(), engine.Inquiry{Subject: engine.SubjectSteps, Invocation: desk})
	for i := 0; err == nil && i < len(t.Steps); i++ {
		if strings.HasPrefix(t.Steps[i].Name, parcelType+"/") {
			return t.Steps[i].Name
		}
	}
	return ""
}

// plannedParcel returns the id of the parcel whose start a plan has, and the fate of that start.
func plannedParcel(plan *engine.RedoPlan) (parcel string, _ engine.RedoFate) {
	for _, s := range plan.Steps {
		if id, is := strings.CutPrefix(s.Name, parcelType+"/"); is {
			return strings.TrimSuffix(id, "."+engine.WorkflowMethod), s.Fate
		}
	}
	return "", ""
}

// promiseParcel is called before a redo, and its result after a redo that was accepted.
func (w *world) promiseParcel(plan *engine.RedoPlan) (accepted func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	parcel, fate := plannedParcel(plan)
	before := w.parcels.sent[parcel]
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.parcels.promised == nil {
			w.parcels.promised = map[string]int{}
		}
		if w.res.Redos++; fate != "" && fate != engine.RedoKeepsResult {
			w.parcels.promised[parcel] = before
			w.res.RepeatedStarts++
		}
	}
}

// checkPromise is called when a desk has the result of its parcel.
func (w *world) checkPromise(parcel string) {
	w.mu.Lock()
	before, isPromised := w.parcels.promised[parcel]
	isBroken := isPromised && w.parcels.sent[parcel] == before
	w.mu.Unlock()
	if isBroken {
		w.fail("going back: a redo has planned to start the parcel %s again, and no parcel has run since", parcel)
	}
}

// withParcel calls work. Two of three desks start a parcel first, and check its result at their end. All runs of a desk share two
// ids, so that a start also finds a parcel that is about to lapse.
func (d *desk) withParcel(work func() error) error {
	if d.seed%3 == 0 {
		return work()
	}
	parcel := engine.Actor{Type: parcelType, ID: fmt.Sprint(d.attempt.Self().ID, d.seed%3)}
	id, err := d.attempt.Tell(d.attempt, dispatch.Call{To: parcel, Method: engine.WorkflowMethod, Payload: []byte(parcel.ID), Tracked: true})
	if err == nil {
		err = work()
	}
	if err == nil {
		err = d.sleep("delivery", 2*parcelKeep)
	}
	if err != nil {
		return err
	}
	step, err := d.attempt.Run().Observe("attach " + id.String())
	if err != nil {
		return err
	}
	o, err := step.Await(func(ctx context.Context) (*engine.Outcome, error) { return d.awaitParcel(ctx, id) }).Outcome(d.attempt)
	if engine.CodeOf(err) == engine.ErrNotFound || err == nil && string(o.Value) != parcel.ID {
		d.w.fail("events: %v gets %+v, %v for the run %v, which it has started", d.attempt.Self(), o, err, parcel)
	}
	if err == nil && !d.attempt.Rehearsed() {
		d.w.checkPromise(parcel.ID)
	}
	return err
}

// awaitParcel returns the outcome of a parcel, and counts it if the parcel has lapsed.
func (d *desk) awaitParcel(ctx context.Context, id engine.ID) (*engine.Outcome, error) {
	c := d.attempt.Worker()
	o, err := c.Await(ctx, id)
	if err != nil || d.attempt.Rehearsed() {
		return o, err
	}
	if _, unlisted := c.Session().Operator().Invocation(ctx, id); engine.CodeOf(unlisted) == engine.ErrNotFound {
		d.w.mu.Lock()
		defer d.w.mu.Unlock()
		d.w.res.HeldResults++
	}
	return o, nil
}
