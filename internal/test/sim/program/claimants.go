package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The verbs of the clients whose runs take turns.
const (
	FileClaims Verb = "file claims" // set the schedules, start claims, and act as their operator
	FillPlaces Verb = "fill places" // start runs that compete with those of the scripts
)

const (
	// claimRounds is the number of rounds in which the client starts claims, after which it only repairs.
	claimRounds = 5
	// mostClaimTime bounds the virtual time within which all claims end after that.
	mostClaimTime = 13 * time.Minute
	// mostFirings is the number of listed firings at which the client removes the schedules early.
	mostFirings = 10
)

// tenants are the values of tenantLabel. The runs of the first have no label.
var tenants = []string{"", "a", "b", childTenant}

// fileClaims returns false when the world has ended. From then on each act of the client returns at once.
func (a *asking) fileClaims() bool {
	o := &claimOperator{asking: a, Rand: rand.New(rand.NewPCG(a.w.p.Seed, 0xc1a1)), declared: map[string]engine.Reminder{}}
	for _, s := range a.w.p.Schedules {
		o.declared[s.Name] = a.setSchedule(s, claimInput{Seed: o.Uint32(), Tenant: "a"})
	}
	stuck := time.AfterFunc(mostClaimTime/2, func() { a.w.fail("turns: an act of the client does not return") })
	var ids []engine.Actor
	for round := 0; round < claimRounds && o.firings < mostFirings; round++ {
		for range o.IntN(4) {
			ids = append(ids, a.fileClaim(o.Rand, ids))
		}
		if o.IntN(6) == 0 {
			o.override([]engine.Override{{Paused: true}, {Each: 1}, {}}[o.IntN(3)])
		}
		a.w.delay(someSeconds(o.Rand, 8))
		o.attendClaims()
		o.tendSchedule(round)
	}
	for _, s := range a.w.p.Schedules {
		a.remind(engine.ReminderChange{Reminder: s, Remove: true})
	}
	stuck.Stop()
	o.override(engine.Override{})
	o.until = time.Now().Add(mostClaimTime)
	for quiet := 0; quiet < 2; { // a next run starts a moment after the last
		if !a.w.delay(2 * sweepDelay) {
			return false
		}
		if quiet++; o.attendClaims() {
			quiet = 0
		}
	}
	return a.insist(func(context.Context, *dispatch.Worker) error { return nil }) // only a point wakes the schedule
}

// fileClaim starts a claim in one of several ways, and returns its id.
func (a *asking) fileClaim(r *rand.Rand, used []engine.Actor) engine.Actor {
	run := engine.Actor{Type: claimType, ID: fmt.Sprintf("g%d:%d", r.IntN(1+r.IntN(4)), len(used))}
	in := claimInput{Name: fmt.Sprint(len(used)), Seed: r.Uint32(), Tenant: tenants[(1+r.IntN(4))/2]}
	evidence := dispatch.Offer{Offer: engine.Offer{Actor: run, Name: stepEvidence, Key: in.Name, Value: []byte(in.Name)}}
	send := func(ctx context.Context, c *dispatch.Worker) error {
		return c.Offer(dispatch.WithLabels(ctx, in.labels()), evidence)
	}
	switch way := r.IntN(8); {
	case way == 0 && used != nil:
		run = used[r.IntN(len(used))]
		a.w.turns.ofClaim(run, in)
		evidence.Actor, evidence.Starts, evidence.StartsNext, evidence.Input = run, true, true, in.encode()
		a.insist(send)
	case way == 7 && used != nil && (a.w.p.Seed%10 == 1 || a.w.p.Seed%10 == 9 || a.w.p.Leaders):
		run = used[r.IntN(len(used))]
		a.w.turns.ofClaim(run, in)
		call := in.start(run)
		call.Tracked, call.NewRun, call.Key = true, true, in.Name
		a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			ctx, cancel := context.WithTimeout(dispatch.WithLabels(ctx, in.labels()), 2*time.Second)
			defer cancel()
			_, err := c.Start(ctx, call)
			a.w.note("%s starts %v anew: %v", a.name, run, err)
			return nil
		})
	case way < 4:
		a.startClaim(run, in, 0)
		a.insist(send)
		a.w.turns.each(run, func(t *turn) { t.hasEvidence = !t.ran })
	case way == 4:
		a.startClaim(run, in, someSeconds(r, 15))
	default:
		a.startClaim(run, in, 0)
	}
	return run
}

// startClaim starts a run with a new id.
func (a *asking) startClaim(run engine.Actor, in claimInput, within time.Duration) {
	call := in.start(run)
	call.Tracked, call.Within = true, within
	a.w.turns.ofClaim(run, in)
	a.w.turns.each(run, func(t *turn) { t.isPaused = a.w.turns.isPaused })
	a.insist(func(ctx context.Context, c *dispatch.Worker) error {
		_, err := c.Tell(dispatch.WithLabels(ctx, in.labels()), call)
		return err
	})
	a.w.note("%s has started %v for the tenant %q%s", a.name, run, in.Tenant, when(within > 0, " within %v", within))
	a.w.turns.each(run, func(t *turn) { t.mustBegin = within == 0 })
}

func (a *asking) setSchedule(s engine.Reminder, in claimInput) engine.Reminder {
	s.Payload, s.Labels, s.Due = in.encode(), in.labels(), time.Now().Add(time.Second+time.Microsecond).Round(0)
	s.Declare(s.Due)
	a.remind(engine.ReminderChange{Reminder: s})
	return s
}

func (a *asking) remind(change engine.ReminderChange) {
	a.insist(func(ctx context.Context, c *dispatch.Worker) error {
		return c.Remind(dispatch.WithLabels(ctx, change.Labels), change)
	})
}

// fillPlaces starts fillers, one after the other. It returns false when the world has ended.
func (a *asking) fillPlaces() bool {
	r, alive := rand.New(rand.NewPCG(a.w.p.Seed, uint64(a.slot))), true
	for n := 0; n < 3 && alive; n++ {
		run := engine.Actor{Type: claimType, ID: a.w.p.inGroupOf(a.w.actorOf(0), fmt.Sprint(a.name, ".", n))}
		call := claimInput{Role: roleFiller, Seed: r.Uint32()}.start(run)
		alive = a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			_, err := c.Call(ctx, call)
			return err
		})
	}
	return alive
}
