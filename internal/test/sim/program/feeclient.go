package program

import (
	"context"
	"errors"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// ChargeFees is the verb of the client that starts fees, and acts as their operator.
const ChargeFees Verb = "charge fees"

const feesOfProgram = 12

// WithFees adds fees and their client to a program without a bank, and returns the program.
func WithFees(p *Program) *Program {
	p.hostEverywhere(Type{Name: feeType, Workflow: true})
	p.hostEverywhere(Type{Name: feeStarterType, Workflow: true})
	p.hostEverywhere(Type{Name: feeClerkType})
	p.Clients, p.RehearsesLess = append(p.Clients, []Request{{Verb: ChargeFees}}), true
	for i := range p.Failures { // the fees make the schedule longer
		p.Failures[i].Step *= 1 + int(p.Seed%3)
	}
	return p
}

// WithQuickReleases lets a program without a bank meet three releases in its first minute, and returns the program. Each build then comes once more.
func WithQuickReleases(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0xfee5))
	p.Walk, p.Versions, p.SideBySide = []int{0, 1 + r.IntN(builds-1), r.IntN(builds), r.IntN(builds)}, ByBuild, len(p.Workers) > 1
	for range p.Walk[1:] {
		p.Moments = append(p.Moments, Moment{At: someSeconds(r, 60), Trouble: Deploy})
	}
	for i := range builds {
		p.Walk, p.Moments = append(p.Walk, i), append(p.Moments, Moment{At: time.Duration(i+2) * settled, Trouble: Deploy})
	}
	p.ClientsHaveVersion = true
	return WithRollBacks(p)
}

// chargeFees returns false when the world has ended.
func (a *asking) chargeFees() bool {
	r := rand.New(rand.NewPCG(a.w.p.Seed, 0xfee))
	for range feesOfProgram {
		if f := a.w.fees.add(r); !a.chargeFee(f) || !a.w.delay(someSeconds(r, 8)) {
			return false
		}
	}
	for quiet, began := 0, time.Now(); quiet < 2; quiet++ {
		if !a.w.delay(10*time.Second) || !a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			busy, err := a.attendToFees(ctx, c)
			if busy {
				quiet = -1
			}
			return err
		}) {
			return false
		}
		if time.Since(began) > time.Hour {
			a.w.fail("fees: they do not end: %s", a.w.life.pending())
		}
	}
	return a.insist(func(context.Context, *dispatch.Worker) error { return nil }) // only a point wakes the schedule
}

func (a *asking) chargeFee(f *fee) bool {
	var earlier dispatch.Started
	awaitEarlier := func(ctx context.Context, c *dispatch.Worker) error {
		o, err := c.AwaitRun(ctx, earlier.ID, earlier.Handle)
		if err == nil && len(o.Value) > 0 {
			a.w.fail("fees: the handle of the earlier run gives the result of %v", f)
		}
		if errors.Is(err, engine.ErrNotFound) && f.kind.replacesRun() {
			return nil
		}
		return err
	}
	send := func(ctx context.Context, c *dispatch.Worker) error { return a.sendFee(ctx, c, f) }
	if !f.hasEarlierRun {
		return a.insist(send)
	}
	return a.insist(func(ctx context.Context, c *dispatch.Worker) (err error) {
		earlier, err = c.Start(ctx, dispatch.Call{To: f.start().To, Method: engine.WorkflowMethod})
		return err
	}) && a.insist(awaitEarlier) && a.insist(send) && a.w.delay(time.Second) && a.insist(awaitEarlier)
}

// sendFee makes the start of a fee, or starts its starter.
func (a *asking) sendFee(ctx context.Context, c *dispatch.Worker, f *fee) error {
	ctx, call := dispatch.WithLabels(ctx, engine.Labels("").With(feeLabel, string(f.input()))), f.start()
	switch f.kind {
	case byClient, byClientAgain:
		a.w.fees.sends(f, 0)
	case byEvent, byNextRun:
		a.w.fees.sends(f, 0)
		return c.Offer(ctx, dispatch.Offer{Offer: engine.Offer{Actor: call.To, Name: feeEvent, Key: call.Key}, Starts: true, Input: call.Payload, StartsNext: call.NewRun})
	case byMethod:
		call.To, call.Method = engine.Actor{Type: feeClerkType, ID: "of " + call.To.ID}, "run"
	case byParent: // the others mostly cross to another shard
		call.To.Type = feeStarterType
	default:
		call.To, call.NewRun = engine.Actor{Type: feeStarterType, ID: "of " + call.To.ID}, false
	}
	started, err := c.Start(ctx, call)
	if err != nil || f.kind != byClient || !f.isDropped() {
		return err
	}
	o, err := c.AwaitRun(ctx, started.ID, started.Handle)
	return a.w.checkResult(f, o, err)
}

// attendToFees resumes the fees with a bug, and removes the schedules that have fired. It reports whether a fee or a starter is open.
func (a *asking) attendToFees(ctx context.Context, c *dispatch.Worker) (busy bool, _ error) {
	op := c.Session().Operator()
	var open []engine.Info
	for in, err := range op.Invocations(ctx, engine.Query{}) {
		if err != nil {
			return true, err
		}
		if isOfFees(in.Request.Actor.Type) && !in.Request.IsReport() && !in.Status.Over() {
			open = append(open, in)
		}
	}
	for _, in := range open {
		if in.Status == engine.StatusParked && in.Request.Actor.Type == feeType && strings.Contains(in.Why, errBugOfFee.Error()) {
			_ = op.Resume(ctx, in.Request.ID) // the next look shows the result
		}
	}
	if open != nil {
		return true, nil
	}
	for _, f := range a.w.fees.fired() {
		if err := c.Remind(ctx, engine.ReminderChange{Reminder: engine.Reminder{Actor: f.start().To, Name: feeSchedule}, Remove: true}); err != nil {
			return true, err
		}
	}
	return false, nil
}
