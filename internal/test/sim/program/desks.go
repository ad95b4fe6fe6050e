package program

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A desk is a workflow whose runs follow each other under one id. Each run receives a few events, alone or in batches, serves them
// in an action, replies to most of them, and ends. This file has its code, visits.go its clients, and served.go its checks.

const (
	deskType  = "Desk"
	deskEvent = "event"
	// withdrawnDesk begins the id of a desk that is canceled before its start.
	withdrawnDesk = "withdrawn"
)

// The names of the steps of a desk, beside its questions.
const (
	stepGreet    = "greet" // a release adds it
	stepPatience = "patience"
	stepServe    = "serve"
	stepWork     = "work"
	stepAudit    = "audit" // it is refused once, which fails the run
)

// desk is an attempt of a desk's run.
type desk struct {
	*rand.Rand // of the present round
	w          *world
	attempt    *dispatch.Attempt
	release    int
	seed       uint64 // is the input of the run, and decides what the run does
}

// runDesk is the code of the desks and of their parcels.
func (w *world) runDesk(attempt *dispatch.Attempt, release int) dispatch.Result {
	if attempt.Self().Type == parcelType {
		return w.runParcel(attempt)
	}
	if strings.HasPrefix(attempt.Self().ID, withdrawnDesk) && !attempt.Rehearsed() {
		w.fail("events: the code of %v has begun, although a cancel has waited for it", attempt.Self())
	}
	seed, _ := strconv.ParseUint(string(attempt.Request().Payload), 10, 64)
	d := &desk{w: w, attempt: attempt, release: release, seed: seed}
	switch err := d.withParcel(d.rounds); {
	case errors.Is(err, errRefused):
		return failed(scriptFails)
	case err != nil && engine.CodeOf(err) != engine.ErrCanceled:
		res := again(-1)
		res.Retry.Unasked = true
		return res
	case err == nil && seed%4 == 3:
		return dispatch.Result{Tail: &dispatch.Tail{To: attempt.Self(), Method: engine.WorkflowMethod, Payload: fmt.Append(nil, seed+1)}}
	}
	return dispatch.Result{}
}

func (d *desk) rounds() (err error) {
	for round := uint64(0); round <= d.seed/4%3 && err == nil; round++ {
		d.Rand = rand.New(rand.NewPCG(d.seed, round))
		greets, hasBug, works, audits := d.IntN(2) == 0, d.IntN(4) == 0, d.IntN(2) == 0, d.IntN(5) == 0
		if hasBug && d.release == 1 {
			panic(scripted("the bug of a desk"))
		}
		if greets && d.hasGreeting() {
			err = d.act(d.attempt, stepGreet, fmt.Sprint(round), dispatch.RepeatStep, func(string) error { return nil })
		}
		if err == nil {
			err = d.serve()
		}
		if works && err == nil {
			err = d.sleep(stepWork, d.seconds(4))
		}
		if audits && d.w.p.DeskRepairs && err == nil {
			err = d.act(d.attempt, stepAudit, fmt.Sprint(round), dispatch.RepeatStep, func(string) error { return d.w.audit(d.seed, round) })
		}
	}
	return err
}

// hasGreeting is true under the releases after the first one.
func (d *desk) hasGreeting() bool {
	return d.release > 0 && d.attempt.Run().Patched(stepGreet, "")
}

// serve waits for events for some time, serves them, and mostly replies to them.
func (d *desk) serve() error {
	q, err := d.ask()
	if err != nil {
		return err
	}
	wait := &dispatch.Join{All: true, Parts: []*dispatch.Question{q}}
	if d.IntN(3) == 0 {
		timer, err := d.attempt.Run().Sleep(d.attempt, stepPatience, time.Now().Add(d.seconds(4)))
		if err != nil {
			return err
		}
		wait = &dispatch.Join{Parts: []*dispatch.Question{q, timer}}
	}
	answers, first, err := d.attempt.Run().Await(d.attempt, wait)
	if err != nil || first != 0 || answers[0].Failure != nil {
		return err
	}
	var events []string
	for _, a := range eventsIn(q, answers[0]) {
		events = append(events, string(a.Value))
	}
	d.w.deskReceives(events)
	err = d.act(dispatch.Shield(d.attempt), stepServe, strings.Join(events, " "), dispatch.CallbackStep, func(key string) error {
		d.w.deskServes(key, events)
		return nil
	})
	if reply := replyOfDesk(events); reply != "" && err == nil {
		return q.Reply([]byte(reply))
	}
	return err
}

// ask asks for an event or for a batch. The releases after the first one always ask for a batch, under a patch.
func (d *desk) ask() (*dispatch.Question, error) {
	single, within := d.IntN(2) == 0, d.seconds(12)
	batch := engine.Batch{Most: 1 + d.IntN(4), Quiet: time.Duration(d.IntN(2)) * d.seconds(3), Longest: time.Duration(d.IntN(2)) * d.seconds(6)}
	if single && (d.release == 0 || !d.attempt.Run().Patched("batches", "")) {
		return d.attempt.Ask(d.attempt, deskEvent, nil, nil, within)
	}
	return d.attempt.AskBatch(d.attempt, deskEvent, nil, nil, within, batch)
}

// act runs an action with one attempt. An error of its code is a refusal, for which act returns errRefused.
func (d *desk) act(ctx context.Context, name, input string, declared dispatch.Declaration, code func(key string) error) error {
	action, err := d.attempt.NewAction(name, []byte(input), nil)
	if err != nil {
		return err
	}
	action.Declared = declared
	if err := action.Begin(ctx); err != nil {
		return err
	}
	o := action.Kept
	if o == nil {
		o = &engine.Outcome{}
		if err := code(action.Key()); err != nil {
			o.Failure = &engine.Failure{Code: refusalCode, Message: err.Error()}
		}
		err = action.End(o)
		action.Close()
	}
	if err == nil && o.Failure != nil {
		return errRefused
	}
	return err
}

func (d *desk) sleep(name string, span time.Duration) error {
	q, err := d.attempt.Run().Sleep(d.attempt, name, time.Now().Add(span))
	if err != nil {
		return err
	}
	_, err = q.Wait(d.attempt)
	return err
}

// seconds returns a positive time of up to about so many seconds.
func (d *desk) seconds(most int) time.Duration { return someSeconds(d.Rand, most) }

func someSeconds(r *rand.Rand, most int) time.Duration {
	return time.Duration(1+r.IntN(most*1_000_000)) * time.Microsecond
}

// eventsIn returns the events of a batch, and any other answer as it is.
func eventsIn(q *dispatch.Question, a engine.Answered) []engine.Answered {
	if !q.TakesBatch() || a.Failure != nil {
		return []engine.Answered{a}
	}
	events, _ := engine.DecodeAnswers(a.Value) // the checks miss the events of a batch that does not decode
	for i := range events {
		events[i].Name = a.Name
	}
	return events
}
