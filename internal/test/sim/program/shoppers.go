package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file has the programs with orders, and their client, which is also their operator.

// Shop is the verb of the client that starts, cancels and repairs the orders and the stocks.
const Shop Verb = "shop"

const (
	// shoppingRounds is the number of that client's random acts, after which it only repairs.
	shoppingRounds = 14
	// mostShoppingTime bounds the virtual time within which all orders end.
	mostShoppingTime = 10 * time.Minute
)

// WithOrders adds orders, stocks and their client to a program without a bank, and returns it.
func WithOrders(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x02d5))
	p.Types = append(p.Types, Type{Name: orderType, Workflow: true}, Type{Name: stockType, Workflow: true}, Type{Name: clerkType})
	for i := range p.Workers {
		p.Workers[i] = append(p.Workers[i], len(p.Types)-3, len(p.Types)-2, len(p.Types)-1)
	}
	p.Clients, p.RehearsesLess = append(p.Clients, []Request{{Verb: Shop}}), true
	for i := range p.Failures { // the orders make the schedule longer
		p.Failures[i].Step *= 1 + r.IntN(8)
	}
	slices.SortStableFunc(p.Failures, func(x, y Failure) int { return x.Step - y.Step })
	p.Linger, p.LateSweeps = []time.Duration{time.Second, time.Second, never}[r.IntN(3)], r.IntN(2) == 0
	return p
}

// shop makes random acts, repairs until all orders and their undos have ended, and then ends the stocks. It returns false when the world has ended.
func (a *asking) shop() bool {
	r := rand.New(rand.NewPCG(a.w.p.Seed, 0x5409))
	var orders []engine.Actor
	alive := true
	for n := 0; n < shoppingRounds && alive; n++ {
		switch act := r.IntN(10); {
		case act < 4 || orders == nil:
			orders = append(orders, engine.Actor{Type: orderType, ID: fmt.Sprintf("g%d:o%d", r.IntN(2), n)})
			alive = a.startOrder(orders[len(orders)-1], r.Uint32())
		case act < 7:
			alive = a.cancelRun(orders[max(0, len(orders)-1-r.IntN(2))])
		case act < 9:
			alive = a.redoRun(orders[r.IntN(len(orders))], []string{stepPay, stepPack, ""}[r.IntN(3)])
		case r.IntN(3) == 0:
			alive = a.cancelRun(stockOf(0))
		default:
			alive = a.redoRun(stockOf(0), []string{stepWork, ""}[r.IntN(2)])
		}
		if alive = alive && a.pause(r); alive && r.IntN(4) == 0 {
			_, alive = a.repairRuns(orders)
		}
	}
	return alive && a.awaitRuns(orders, nil) && a.awaitRuns([]engine.Actor{stockOf(0), stockOf(1)}, a.cancelRun)
}

func (a *asking) startOrder(order engine.Actor, seed uint32) bool {
	return a.insist(func(ctx context.Context, c *dispatch.Worker) error {
		_, err := c.Tell(ctx, dispatch.Call{To: order, Method: engine.WorkflowMethod, Payload: fmt.Append(nil, seed), Tracked: true})
		return err
	})
}

func (a *asking) cancelRun(run engine.Actor) bool {
	return a.insist(func(ctx context.Context, c *dispatch.Worker) error {
		_, err := dispatch.CancelActor(ctx, c, run, "withdrawn", false)
		return err
	})
}

// redoRun tries to redo a run from a step. The run may lack the step, or may have changed since the plan.
func (a *asking) redoRun(run engine.Actor, from string) bool {
	return a.insist(func(ctx context.Context, c *dispatch.Worker) error {
		if run.Type == stockType {
			ctx = engine.WithRedoOptions(ctx, engine.RedoOptions{RedoChoices: engine.RedoChoices{Keep: []string{"*"}}})
		}
		op, id := c.Session().Operator(), c.Session().Origin().RunID(run)
		plan, err := op.PlanRedo(ctx, id, from)
		if err == nil {
			err = op.Redo(ctx, id, from, plan.Digest)
		}
		if a.w.note("an operator redoes %v from %q: %v", run, from, err); err == nil {
			a.w.mu.Lock()
			defer a.w.mu.Unlock()
			a.w.res.Redos++
		}
		return nil
	})
}

// repairRuns corrects and resumes the parked stocks and the parked ones among some runs. It reports whether one of those runs, or of
// their undos, is open.
func (a *asking) repairRuns(runs []engine.Actor) (open, alive bool) {
	alive = a.insist(func(ctx context.Context, c *dispatch.Worker) error {
		open = false
		for _, run := range append([]engine.Actor{stockOf(0), stockOf(1)}, runs...) {
			in, err := whole{c.Session(), a.w}.Operator().Invocation(ctx, c.Session().Origin().RunID(run))
			if engine.CodeOf(err) == engine.ErrNotFound {
				continue
			} else if err != nil {
				return err
			}
			if in.Status == engine.StatusParked {
				a.w.correct(run, string(in.Request.Payload))
				a.w.note("an operator resumes %v: %v", run, c.Session().Operator().Resume(ctx, in.Request.ID))
			}
			open = open || slices.Contains(runs, run) && (!in.Status.Over() || in.OpenUndos != nil)
		}
		return nil
	})
	return open, alive
}

// awaitRuns repairs until some runs have ended. It calls end, if that is set, for each of them before each look.
func (a *asking) awaitRuns(runs []engine.Actor, end func(engine.Actor) bool) bool {
	for began, quiet := time.Now(), 0; quiet < 2; { // the next run of a stock starts a moment after the last
		if !a.w.delay(max(2*sweepDelay, time.Since(began)/4)) {
			return false
		}
		for _, run := range runs {
			if end != nil && !end(run) {
				return false
			}
		}
		open, alive := a.repairRuns(runs)
		if quiet++; open {
			quiet = 0
		}
		if time.Since(began) > mostShoppingTime {
			a.w.fail("orders: a request has had no end after %v: %s", mostShoppingTime, a.w.life.pending())
		}
		if !alive {
			return false
		}
	}
	return true
}
