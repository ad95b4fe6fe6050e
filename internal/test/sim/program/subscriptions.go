package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A subscription is a digest whose runs come from starts. Its clients start, repeat old starts, cancel, and start again. This file has its
// code and its clients, and subscriptionworld.go the checks.

// Subscribe is the verb of such a client.
const Subscribe Verb = "subscribe"

const (
	subscriptionPrefix = "sub"
	stepEnrol          = "enrol"
	eventPaid          = "paid"
)

// serve has the steps of the type digestType.
func (d *digest) serve() error {
	if !strings.HasPrefix(d.name, subscriptionPrefix) {
		return d.mailNotes()
	}
	if d.attempt.Request().Step > 1 {
		return d.sleep(stepWork, d.seconds(4))
	}
	if d.w.p.Streams {
		if err := d.stream(); err != nil {
			return err
		}
	}
	err := d.act(d.attempt, stepEnrol, "", dispatch.KeepStep, func(key string) error {
		d.w.enrols(d, key)
		return nil
	})
	if err == nil {
		err = d.underLock()
	}
	if err != nil {
		return err
	}
	q, err := d.attempt.AskBatch(d.attempt, eventPaid, nil, nil, d.seconds(8), engine.Batch{Most: 1})
	if err != nil {
		return err
	}
	o, err := q.Wait(d.attempt)
	if err == nil && o.Failure == nil && !d.attempt.Rehearsed() {
		payer, _ := strconv.ParseUint(string(eventsIn(q, engine.Answered{Outcome: *o})[0].Value), 10, 64)
		d.w.receivesPayment(d.seed, payer)
	}
	return err
}

func startOfSubscription(id string, seed uint64, newRun bool) dispatch.Call {
	return dispatch.Call{
		To: engine.Actor{Type: digestType, ID: id}, Method: engine.WorkflowMethod, Payload: fmt.Append(nil, id, " ", seed),
		Key: strconv.FormatUint(seed, 10), NewRun: newRun, Tracked: true,
	}
}

// startForClient is the code of an agent, which mostly is in another shard than the subscription. Its sleep leads to a replay.
func (d *digest) startForClient() error {
	if _, err := d.attempt.Tell(d.attempt, startOfSubscription(d.name, d.seed, true)); err != nil {
		return err
	}
	return d.sleep(stepWork, 2*time.Second)
}

// subscribe returns false when the world has ended. All clients share one id in the programs with odd seeds.
func (a *asking) subscribe() bool {
	r, alive, alone := rand.New(rand.NewPCG(a.w.p.Seed, uint64(a.slot))), true, a.w.p.Seed%2 == 0
	run := engine.Actor{Type: digestType, ID: subscriptionPrefix + when(alone, "%s", a.name)}
	var made []*signup
	for n := 4 + r.IntN(5); n > 0 && alive; n-- {
		s := &signup{id: run.ID, seed: uint64(r.Uint32()), newRun: r.IntN(4) > 0 || a.w.p.BriefKeep, mustBegin: alone && made == nil}
		if made != nil && r.IntN(2) == 0 {
			s.mustBegin, alive = alone && s.newRun, a.unsubscribe(run)
		}
		alive = alive && a.w.delay(time.Microsecond) // the checks order a cancel and a start by their times
		a.w.signsUp(s)
		if s.newRun && r.IntN(3) == 0 {
			alive = alive && a.startByAgent(s)
		}
		alive = alive && a.start(s) && a.pay(s) && a.w.delay(someSeconds(r, 10))
		if made = append(made, s); r.IntN(2) == 0 {
			alive = alive && a.start(made[r.IntN(len(made))])
		}
	}
	x := a.w.digests
	x.Lock()
	defer x.Unlock()
	x.writers++
	return alive
}

func (a *asking) unsubscribe(run engine.Actor) (alive bool) {
	a.w.withdraws(run, func() bool {
		alive = a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			_, err := dispatch.CancelActor(ctx, c, run, "unsubscribed", false)
			return err
		})
		return alive
	})
	return alive
}

func (a *asking) startByAgent(s *signup) bool {
	call := startOfSubscription(s.id, s.seed, false)
	call.To = engine.Actor{Type: digestAgentType, ID: call.Key}
	return a.insist(func(ctx context.Context, c *dispatch.Worker) error {
		_, err := c.Tell(ctx, call)
		return err
	}) && a.w.delay(time.Second)
}

// start repeats a start until it has an answer.
func (a *asking) start(s *signup) bool {
	for answered := false; ; {
		alive := a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			started, err := c.Start(ctx, startOfSubscription(s.id, s.seed, s.newRun))
			if answered = err == nil || engine.CodeOf(err) == engine.ErrCanceled; answered {
				a.w.answersStart(s, started.Answer, err != nil)
			} else if !strings.Contains(err.Error(), "waits for an operator") {
				return err
			}
			return nil
		})
		if !alive || answered {
			return alive
		}
		if !a.w.delay(time.Second) {
			return false
		}
	}
}

// pay sends two events, of which a run receives at most the first.
func (a *asking) pay(s *signup) bool {
	for i := range 2 {
		o := engine.Offer{Actor: engine.Actor{Type: digestType, ID: s.id}, Name: eventPaid, Key: fmt.Sprint(s.seed, i), Value: fmt.Append(nil, s.seed)}
		if !a.offer(&ticket{Offer: dispatch.Offer{Offer: o}}) {
			return false
		}
	}
	a.w.digests.Lock()
	defer a.w.digests.Unlock()
	s.paid = time.Now()
	return true
}
