package program

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// A desk is a workflow whose runs follow each other under one id. Each run receives a few events, alone or in batches, replies
// to most of them, and ends. This file has its code, and visits.go its clients and its checks.

const (
	deskType  = "Desk"
	deskEvent = "event"
	// cellServed has a line for each event that a completed step has received: the event, a tab, and the reply if there is one.
	cellServed = "served"
	// withdrawnDesk begins the id of a desk that is canceled before its start.
	withdrawnDesk = "withdrawn"
)

// Visit is the verb of a client that sends a series of events to the desks.
const Visit Verb = "visit"

// WithDesks adds desks and their clients to a program without a bank, and returns it.
func WithDesks(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0xde5c))
	p.Types = append(p.Types, Type{Name: deskType, Workflow: true, Checked: r.IntN(2) == 0})
	for i := range p.Components {
		p.Components[i] = append(p.Components[i], len(p.Types)-1)
	}
	for range 1 + r.IntN(3) {
		p.Clients = append(p.Clients, []Request{{Verb: Visit}})
	}
	for i := range p.Failures { // the visits make the schedule longer
		p.Failures[i].Step *= 1 + r.IntN(4)
	}
	p.Linger, p.LateSweeps = []time.Duration{time.Second, never}[r.IntN(2)], r.IntN(2) == 0
	return p
}

// desk is an attempt of a desk's run.
type desk struct {
	*rand.Rand
	try *dispatch.Attempt
}

// serveDesk is the code of a desk. Its argument is the seed of what it does.
func (i *instance) serveDesk(w *world, try *dispatch.Attempt) dispatch.Result {
	if strings.HasPrefix(i.id.ID, withdrawnDesk) && !try.Rehearsed() {
		w.fail("events: the code of %v has begun, although a cancel has waited for it", i.id)
	}
	seed, _ := strconv.ParseUint(string(try.Request().Payload), 10, 64)
	d := desk{rand.New(rand.NewPCG(seed, 0)), try}
	var err error
	for rounds := 1 + d.IntN(3); rounds > 0 && err == nil; rounds-- {
		var events []string
		var reply string
		events, reply, err = d.serve()
		for _, e := range events {
			i.add(cellServed, e+"\t"+reply)
		}
		if err == nil && d.IntN(2) == 0 {
			err = d.work()
		}
	}
	switch {
	case err != nil && engine.CodeOf(err) != engine.ErrCanceled:
		res := again(-1)
		res.Retry.Unasked = true
		return res
	case err == nil && seed%4 == 3:
		return dispatch.Result{Tail: &dispatch.Tail{To: i.id, Method: engine.WorkflowMethod, Payload: fmt.Append(nil, seed+1)}}
	}
	return dispatch.Result{}
}

// serve waits for events for some time, and mostly replies to them.
func (d desk) serve() (events []string, reply string, _ error) {
	q, err := d.ask()
	if err != nil {
		return nil, "", err
	}
	wait := &dispatch.Join{All: true, Parts: []*dispatch.Question{q}}
	if d.IntN(3) == 0 {
		timer, err := d.try.Run().Sleep(d.try, "patience", time.Now().Add(d.seconds(4)))
		if err != nil {
			return nil, "", err
		}
		wait = &dispatch.Join{Parts: []*dispatch.Question{q, timer}}
	}
	answers, first, err := d.try.Run().Await(d.try, wait)
	if err != nil || first != 0 || answers[0].Failure != nil {
		return nil, "", err
	}
	for _, a := range eventsIn(q, answers[0]) {
		events = append(events, string(a.Value))
	}
	if d.IntN(5) == 0 {
		return events, "", nil
	}
	reply = "to " + strings.Join(events, " and ")
	return events, reply, q.Reply([]byte(reply))
}

func (d desk) ask() (*dispatch.Question, error) {
	if d.IntN(2) == 0 {
		return d.try.Ask(d.try, deskEvent, nil, nil, d.seconds(12))
	}
	batch := engine.Batch{Most: 1 + d.IntN(4), Quiet: time.Duration(d.IntN(2)) * d.seconds(3), Longest: time.Duration(d.IntN(2)) * d.seconds(6)}
	return d.try.AskBatch(d.try, deskEvent, nil, nil, d.seconds(12), batch)
}

// work lets some time pass in which the run takes no event.
func (d desk) work() error {
	q, err := d.try.Run().Sleep(d.try, "work", time.Now().Add(d.seconds(4)))
	if err == nil {
		_, err = q.Wait(d.try)
	}
	return err
}

// seconds returns a positive time of up to about so many seconds.
func (d desk) seconds(most int) time.Duration {
	return time.Duration(1+d.IntN(most*1_000_000)) * time.Microsecond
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
