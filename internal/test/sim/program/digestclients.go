package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The verbs of the clients of the digests.
const (
	SendNotes Verb = "send notes" // and cancel some runs
	Attend    Verb = "attend"     // as the operator, until all digests have ended
)

// mostWhims bounds the redos and the cancels of runs that need no operator, so that a program ends.
const mostWhims = 3

// sendNotes returns false when the world has ended.
func (a *asking) sendNotes() bool {
	r, x, alive := rand.New(rand.NewPCG(a.w.p.Seed, uint64(a.slot))), a.w.digests, true
	for n := 4 + r.IntN(6); n > 0 && alive; n-- {
		run, waits := engine.Actor{Type: digestType, ID: []string{"a", "b"}[r.IntN(5)/4]}, r.IntN(3) == 0
		if r.IntN(6) == 0 {
			a.w.withdraws(run, func() bool {
				alive = a.insist(func(ctx context.Context, c *dispatch.Worker) error {
					_, err := dispatch.CancelActor(ctx, c, run, "unsubscribed", waits)
					return err
				})
				return alive
			})
		} else {
			alive = a.sendNote(run, strconv.Quote(fmt.Sprint(a.name, ".", n)), r.Uint32())
		}
		alive = alive && (r.IntN(3) == 0 || a.w.delay(someSeconds(r, 8)))
	}
	x.Lock()
	defer x.Unlock()
	x.writers++
	return alive
}

func (a *asking) sendNote(run engine.Actor, value string, seed uint32) bool {
	x, n := a.w.digests, &note{digest: run.ID}
	x.Lock()
	x.notes[value] = n
	x.Unlock()
	alive := a.offer(&ticket{Offer: dispatch.Offer{
		Offer:  engine.Offer{Actor: run, Name: digestNote, Key: value, Value: []byte(value)},
		Starts: true, StartsNext: true, Input: fmt.Append(nil, run.ID, " ", seed),
	}})
	a.w.note("%s has sent the note %s to %v", a.name, value, run)
	x.Lock()
	defer x.Unlock()
	x.acked++
	n.acked = x.acked
	return alive
}

// withdraws notes the cancel of a digest, which reports whether it has succeeded.
func (w *world) withdraws(run engine.Actor, cancel func() bool) {
	x := w.digests
	x.Lock()
	c := withdrawal{digest: run.ID, notesBefore: x.acked, began: time.Now()}
	x.Unlock()
	c.counts, c.returned = cancel(), time.Now()
	w.note("%v is canceled: %v", run, c.counts)
	x.Lock()
	defer x.Unlock()
	x.cancels = append(x.cancels, c)
}

// digestOperator repairs the digests. Any of its acts may be refused, since the run continues meanwhile.
type digestOperator struct {
	*rand.Rand
	w     *world
	whims int
}

// attend returns false when the world has ended.
func (a *asking) attend() bool {
	o := &digestOperator{Rand: rand.New(rand.NewPCG(a.w.p.Seed, 0xa77e)), w: a.w}
	for quiet, began := 0, time.Now(); quiet < 2; { // a run may end, and return a note, between two looks
		if !a.w.delay(attendEvery) || !a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			busy, err := o.lookAround(ctx, c.Session())
			if quiet++; busy || err != nil {
				quiet = 0
			}
			return err
		}) {
			return false
		}
		if time.Since(began) > 2*mostVisitTime {
			a.w.fail("digests: they do not end: %s", a.w.life.pending())
		}
	}
	return a.insist(func(context.Context, *dispatch.Worker) error { return nil }) // a look may have waited for the sweep, and only a point wakes the schedule
}

// lookAround acts on the invocations that need it, and reports whether a digest has work, or may get some.
func (o *digestOperator) lookAround(ctx context.Context, s engine.Session) (busy bool, _ error) {
	o.w.digests.Lock()
	busy = o.w.digests.writers < o.w.p.noteSenders()
	o.w.digests.Unlock()
	waiting, _, err := engine.Offers(ctx, s.Operator(), engine.AskQuery{Type: digestType, Name: digestNote})
	if err != nil {
		return true, err
	}
	starts, _, err := engine.Offers(ctx, s.Operator(), engine.AskQuery{Type: digestType, Name: engine.StartName})
	if err != nil {
		return true, err
	}
	var all []engine.Info
	for _, typ := range []string{digestType, digestChildType, digestUndoType} {
		for in, err := range s.Operator().Invocations(ctx, engine.Query{Type: typ}) {
			if err != nil {
				return true, err
			}
			if !in.Request.IsReport() {
				all = append(all, in)
			}
		}
	}
	for i := range all {
		acted := o.repair(engine.WithCondition(ctx, &engine.Condition{Shown: all[i].Identity()}), s.Operator(), &all[i])
		busy = busy || acted || !all[i].Status.Over()
	}
	return busy || len(waiting)+len(starts) > 0, nil
}

func (p *Program) noteSenders() (n int) {
	for _, requests := range p.Clients {
		if requests[0].Verb == SendNotes || requests[0].Verb == Subscribe {
			n++
		}
	}
	return n
}

// repair reports whether it has acted on an invocation.
func (o *digestOperator) repair(ctx context.Context, op engine.Operator, in *engine.Info) bool {
	r, isDigest := in.Request, in.Request.Actor.Type == digestType
	if o.IntN(2) == 0 || in.Status.Over() && (in.Status != engine.StatusFailed || !isDigest) {
		return false
	}
	lost := !in.Status.Over() && o.pollsLostJob(ctx, op, in)
	if lost {
		ctx = engine.WithClearProgress(ctx, []string{stepExport})
	}
	switch whim := isDigest && o.whims < mostWhims && o.IntN(4) == 0; {
	case lost && o.IntN(3) == 0:
		o.redo(ctx, op, r, "")
	case in.Status == engine.StatusParked:
		o.w.meddles(r.Actor)
		o.w.note("an operator resumes %v, and clears %v: %v", r.Actor, lost, op.Resume(ctx, r.ID))
	case lost:
		o.w.note("an operator retries %v, and clears its progress: %v", r.Actor, op.TryNow(ctx, r.ID))
	case !whim:
		return false
	case !in.Status.Over() && o.IntN(3) == 0:
		o.whims++
		o.w.meddles(r.Actor)
		o.w.withdraws(r.Actor, func() bool { return op.Cancel(ctx, r.ID, "", false) == nil })
	default:
		o.whims++
		o.redo(ctx, op, r, []string{stepLock, stepWork, stepExport, ""}[o.IntN(4)])
	}
	return true
}

// pollsLostJob asks the provider about the job that the timeline of a run shows.
func (o *digestOperator) pollsLostJob(ctx context.Context, op engine.Operator, in *engine.Info) bool {
	if !in.Request.IsRun() {
		return false
	}
	t, err := engine.Inquire[report.Timeline](ctx, op, engine.Inquiry{Subject: engine.SubjectSteps, Invocation: in.Request.ID})
	return err == nil && slices.ContainsFunc(t.Steps, func(s report.RunStep) bool {
		id, _ := strconv.Unquote(string(s.Progress))
		return o.w.hasLostJob(id)
	})
}

func (o *digestOperator) redo(ctx context.Context, op engine.Operator, r *engine.Request, from string) {
	ctx = engine.WithRedoOptions(ctx, engine.RedoOptions{RedoChoices: engine.RedoChoices{Keep: []string{digestNote + "*", stepChild}}})
	o.w.meddles(r.Actor)
	plan, err := op.PlanRedo(ctx, r.ID, from)
	if err == nil {
		err = op.Redo(ctx, r.ID, from, plan.Digest)
	}
	if o.w.note("an operator redoes %v by the plan %+v: %v", r.Actor, plan, err); err == nil {
		o.w.mu.Lock()
		defer o.w.mu.Unlock()
		o.w.res.Redos++
	}
}
