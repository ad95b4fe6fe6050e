package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file has the clients of the desks.

var desks = []engine.Actor{{Type: deskType, ID: "a"}, {Type: deskType, ID: "b"}}

// ticket is an event that a client has sent to a desk. Its key is its value.
type ticket struct {
	dispatch.Offer
	outcome       string // of its first request: the reply, or the code of the error
	knowsOfReport bool   // its error has said that operators have a report of the event
}

// visit sends some events, cancels some runs, and then asks for the reply to each event. It returns false when the world has ended.
func (a *asking) visit() bool {
	r := rand.New(rand.NewPCG(a.w.p.Seed, uint64(a.slot)))
	var tickets []*ticket
	alive := a.pause(r)
	for n := 3 + r.IntN(6); n > 0 && alive; n-- {
		key := fmt.Sprintf("%s.%d", a.name, n)
		t := &ticket{Offer: dispatch.Offer{
			Offer:  engine.Offer{Actor: desks[r.IntN(4)/3], Name: deskEvent, Key: key, Value: []byte(key)},
			Starts: true, Input: fmt.Append(nil, r.Uint32()), StartsNext: r.IntN(4) > 0,
		}}
		switch r.IntN(10) {
		case 0:
			alive = a.cancelDesk(t.Actor, r.IntN(2) == 0)
		case 1:
			t.Actor.ID, t.StartsNext = withdrawnDesk+key, false
			alive, tickets = a.cancelDesk(t.Actor, true) && a.offer(t), append(tickets, t)
		case 2, 3, 4:
			t.Kind = engine.OfferRequest
			alive, tickets = a.request(t), append(tickets, t)
		default:
			alive, tickets = a.offer(t), append(tickets, t)
		}
		alive = alive && a.pause(r)
	}
	for _, t := range tickets {
		t.Starts, t.StartsNext = false, false
		alive = alive && a.request(t)
	}
	a.w.events.Lock()
	a.w.events.tickets, a.w.events.any = append(a.w.events.tickets, tickets...), true
	a.w.events.Unlock()
	return alive && a.awaitDesks()
}

// pause waits for some seconds in half of its calls. In twins it always waits, since the order of simultaneous events is open.
func (a *asking) pause(r *rand.Rand) bool {
	return r.IntN(2) == 0 && !a.w.p.Calm || a.w.delay(someSeconds(r, 5))
}

// insist repeats an act of a client on each of its workers, until the act succeeds. It returns false when the world has ended.
func (a *asking) insist(act func(context.Context, *dispatch.Worker) error) bool {
	for {
		c := a.w.living(a.slot)
		if c == nil {
			return false
		}
		if c.life.at(sim.Point{Kind: acts, Worker: c.name, Session: c.Session().Number(), Client: a.name}) == nil {
			switch err := act(sim.AsClient(context.Background(), a.name), c.Worker); {
			case err == nil:
				return true
			case a.refused(err) && a.w.room():
				continue
			case !c.gone.Load():
				a.w.fail("events: %s gets %w from a component that has not failed", a.name, err)
			}
		}
		if !a.w.lost(c) {
			return false
		}
	}
}

func (a *asking) offer(t *ticket) bool {
	return a.insist(func(ctx context.Context, c *dispatch.Worker) error { return c.Offer(ctx, t.Offer) })
}

func (a *asking) cancelDesk(run engine.Actor, waits bool) bool {
	a.w.events.Lock()
	a.w.events.canceled = append(a.w.events.canceled, run)
	a.w.events.Unlock()
	return a.insist(func(ctx context.Context, c *dispatch.Worker) error {
		_, err := dispatch.CancelActor(ctx, c, run, "withdrawn", waits)
		return err
	})
}

// request waits for the outcome of a request. It repeats the request while the run waits for an operator or for a release.
func (a *asking) request(t *ticket) bool {
	got, began := "", time.Now()
	for got == "" || got == string(engine.ErrParked) {
		if got != "" && !a.w.delay(time.Second) || !a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			o, err := c.Request(ctx, t.Offer)
			if err == nil {
				got = outcomeText(o)
				t.knowsOfReport = o.Failure != nil && strings.Contains(o.Failure.Message, "operators have a report")
			}
			return err
		}) {
			return false
		}
		if got == string(engine.ErrParked) && time.Since(began) > mostVisitTime {
			a.w.fail("events: the request %s gets %q after %v: %s", t.Key, got, mostVisitTime, a.w.life.pending())
		}
	}
	if t.outcome != "" && t.outcome != got {
		a.w.fail("events: the request %s gets %q, and has got %q before", t.Key, got, t.outcome)
	}
	t.outcome = got
	return true
}

// mostVisitTime bounds the virtual time for which a client repeats a request.
const mostVisitTime = 5 * time.Minute

func outcomeText(o *engine.Outcome) string {
	if o.Failure != nil {
		return o.Failure.Code
	}
	return string(o.Value)
}

// awaitDesks returns when no desk has an open run, or an event that may start one.
func (a *asking) awaitDesks() bool {
	for quiet := 0; quiet < 2; { // a run may end, and return an event, between the two looks
		if !a.w.delay(2*sweepDelay) || !a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			waiting, _, err := engine.Offers(ctx, c.Session().Operator(), engine.AskQuery{Type: deskType, Name: deskEvent})
			busy := len(waiting) > 0
			for i := 0; i < len(desks) && err == nil; i++ {
				var in engine.Info
				if in, err = c.Session().Operator().Invocation(ctx, c.Session().Origin().RunID(desks[i])); engine.CodeOf(err) == engine.ErrNotFound {
					err = nil
				} else {
					busy = busy || in.Status != engine.StatusDone && in.Status != engine.StatusCanceled
				}
			}
			if quiet++; busy || err != nil {
				quiet = 0
			}
			return err
		}) {
			return false
		}
	}
	return true
}
