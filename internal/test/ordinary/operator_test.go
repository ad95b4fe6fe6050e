//go:build packages

package ordinary_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// operator leads lives through their releases, over /v1, and does what Pawl's messages and the manual advise.
type operator struct {
	*site
	ids      map[string]string // of the runs' invocations, by the names of the lives
	release  int
	repairs  map[string]int // under this release, by invocation
	resumed  map[string]bool
	accepted int                 // counts the plans that the operator has accepted
	fitted   map[string][]string // by life: the codes that were up when its run was last seen to continue
}

func runOf(l *lives.Life) engine.Actor { return engine.Actor{Type: "life", ID: l.Name} }

// live deploys a release, and plays until all runs have come to rest under it.
func (o *operator) live(release int) {
	o.release, o.repairs, o.resumed = release, map[string]int{}, map[string]bool{}
	o.deploy(release)
	o.forEach(o.advance)
	o.findRuns()
	if o.kills && release > 0 {
		o.cutAfter(len(o.lives) / 4)
	}
	o.settle(func(context.Context) bool { return true })
	o.cutAfter(-1)
	o.forEach(func(ctx context.Context, l *lives.Life) error {
		if l.CancelLate && l.CancelUnder == release {
			return o.cancel(ctx, l)
		}
		return nil
	})
	o.checkStops()
}

// findRuns looks the runs up, since a list also has reports with the actor and the method of a run.
func (o *operator) findRuns() {
	if o.ids != nil {
		return
	}
	o.ids = map[string]string{}
	for _, l := range o.lives {
		inv, err := o.api.Invocation(o.t.Context(), runOf(l).String())
		succeeds(o.t, err)
		o.ids[l.Name] = inv.ID
	}
}

// forEach makes a request for each life, side by side.
func (o *operator) forEach(request func(context.Context, *lives.Life) error) {
	ctx, cancel := patient(o.t)
	defer cancel()
	errs := make([]error, len(o.lives))
	var clients sync.WaitGroup
	for i, l := range o.lives {
		clients.Go(func() { errs[i] = request(ctx, l) })
	}
	clients.Wait()
	succeeds(o.t, errors.Join(errs...))
}

// advance starts a run, gives it the events of this release, or cancels it.
func (o *operator) advance(ctx context.Context, l *lives.Life) error {
	run := runOf(l)
	offer := func(name string) error {
		return o.api.Offer(ctx, run, name, fmt.Sprint(name, o.release), []byte("true"))
	}
	if o.release == lives.Releases-1 && l.Awaits(lives.Hold) {
		if err := offer(lives.Hold); err != nil {
			return err
		}
	}
	switch {
	case o.release == 0:
		input := fmt.Appendf(nil, `{"id": %q, "number": 0, "books": []}`, l.Name)
		_, err := o.api.Tell(ctx, client.Target{Type: run.Type, ID: run.ID, Method: engine.WorkflowMethod}, input, "", time.Time{})
		if err == nil && l.Awaits(lives.Deposited) {
			err = o.api.Offer(ctx, run, lives.Deposited, lives.Deposited, fmt.Appendf(nil, `{"cents": %d, "note": "rent", "unread": 1}`, lives.Price))
		}
		return err
	case o.release >= lives.Releases:
	case l.CancelUnder == 0 || o.release < l.CancelUnder || o.release == l.CancelUnder && l.CancelLate:
		return offer(lives.Gate)
	case o.release == l.CancelUnder:
		return o.cancel(ctx, l)
	}
	return nil
}

func (o *operator) cancel(ctx context.Context, l *lives.Life) error {
	o.note(l.Name, "OPERATOR cancels")
	_, err := o.api.Cancel(ctx, runOf(l).String(), v1.Cancel{Soft: true})
	return unlessOver(err)
}

// settle attends to the runs until nothing moves and a condition holds, or until the world has had no request for the
// time of patience.
func (o *operator) settle(condition func(context.Context) bool) {
	stalled := time.NewTimer(*patience)
	defer stalled.Stop()
	for quiet, seen := 0, o.requestCount(); ; {
		o.tend()
		ctx, cancel := patient(o.t)
		moving, err := o.attend(ctx)
		requests := o.requestCount()
		if quiet++; err != nil || moving != "" || requests != seen {
			quiet = 0
		}
		holds := quiet >= 3 && condition(ctx) // a list is no snapshot: it may miss both a run that ends and its undo
		if cancel(); holds {
			return
		}
		if requests != seen {
			seen = requests
			stalled.Reset(*patience)
		}
		select {
		case <-stalled.C:
			succeeds(o.t, err)
			if moving != "" {
				o.t.Errorf("under release %d, this does not come to rest: %s", o.release, moving)
			}
			return
		case <-time.After(tick):
		}
	}
}

// attend looks at all open and failed work once, and acts on it. It describes something that still moves, if there is any.
func (o *operator) attend(ctx context.Context) (moving string, err error) {
	for q, err := range o.api.Questions(ctx, engine.Actor{}, "approval", 0) {
		var subject lives.Order
		if err := errors.Join(err, json.Unmarshal(q.Subject, &subject)); err != nil {
			return "", err
		}
		o.with(q.Actor, func(w *lives.World) { w.Approved = append(w.Approved, subject) })
		if err := unlessOver(o.api.Reply(ctx, q.ID, []byte("true"))); err != nil {
			return "", err
		}
		moving = "the approval of " + q.Actor
	}
	for note, err := range o.api.Offers(ctx, engine.Actor{}, "note", 1) { // the next run of its digest may not have started yet
		if err != nil {
			return "", err
		}
		moving = "a note for the digest of " + note.Actor
	}
	for inv, err := range o.api.Invocations(ctx, client.Filter{Status: strings.Join(openStatuses, ",") + ",parked,failed"}, 0) {
		if err != nil {
			return "", err
		}
		repaired, err := o.repair(ctx, inv)
		if err != nil {
			return "", err
		}
		if repaired || moves(inv) {
			moving = fmt.Sprintf("%s/%s is %s: %s", inv.Type, inv.Actor, inv.Status, inv.Why)
		}
	}
	return moving, nil
}

// moves reports whether an invocation will continue within a minute, without an event, a release or an operator.
func moves(inv v1.Invocation) bool {
	soon := time.Now().Add(time.Minute) //nolint:forbidigo // the engine is another process, on real time
	switch inv.Status {
	case engine.StatusParked, engine.StatusFailed:
		return false
	case engine.StatusQueued:
		return !strings.Contains(inv.Why, "slots are taken") // it moves only after the run that has the place
	case engine.StatusRetrying:
		return inv.NextAttempt.Before(soon)
	case engine.StatusWaiting:
		return !inv.SleepsUntil.IsZero() && inv.SleepsUntil.Before(soon)
	}
	return true
}
