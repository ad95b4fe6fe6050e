package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file checks that every acknowledged offer or answer to a run is received once, still waits, or is reported.
// Each violation begins with "events:".

// sharedName is a name that the questions of all steps of a run may have.
const sharedName = "q.shared"

// WithEvents lets the runs of a program leave answers behind, and returns it. Questions lose against a timer, are answered
// late, closed, and asked again in later rounds and steps. Some clients start their runs by an offer.
func WithEvents(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0xe7e2))
	for n := range p.Scripts {
		s := &p.Scripts[n]
		if !p.inWorkflow(n) {
			continue
		}
		if r.IntN(3) == 0 {
			s.Acts = slices.Insert(s.Acts, 0, Act{Verb: Await, Shared: true, Within: 13 * time.Second})
		}
		if r.IntN(2) == 0 {
			s.Acts = slices.Insert(s.Acts, 0, Act{Verb: Ask, Shared: true}, Act{Verb: Timer, After: 7 * time.Second}, Act{Verb: AwaitAny})
		}
		for i := range s.Acts {
			if a := &s.Acts[i]; a.Verb == AwaitAny {
				a.Late, a.Closes = r.IntN(2) == 0, r.IntN(3) == 0
			}
		}
	}
	for _, requests := range p.Clients {
		for i := range requests {
			x := &requests[i]
			x.Offers = x.Verb == Tell && p.inWorkflow(x.Script) && x.Within == 0 && r.IntN(2) == 0
		}
	}
	return p
}

// event is an offer or an answer to a run. No two are equal.
type event struct{ Run, Name, Value string }

// events is what the world has seen of them.
type events struct {
	sync.Mutex
	any          bool
	acknowledged []event
	tickets      []*ticket           // of the desks
	canceled     []engine.Actor      // the desks that a client has canceled
	received     []string            // the events that attempts of desks have received
	served       map[string][]string // the events that desks have served, by idempotency key
	hooks        []*ticket           // see fetchReplies
	seenBy       map[event][]string  // the keys of the steps whose attempts have received the event
}

// sent notes offers, which are acknowledged unless there is an error.
func (w *world) sent(err error, offers ...engine.Offer) {
	w.events.Lock()
	defer w.events.Unlock()
	for _, o := range offers {
		if o.Actor.Type != workflowType {
			continue
		}
		if w.events.any = true; err == nil {
			w.events.acknowledged = append(w.events.acknowledged, event{o.Actor.ID, o.Name, string(o.Value)})
		}
	}
}

// answer answers a question of a run.
func (w *world) answer(op engine.Operator, q *engine.Ask, value string) error {
	err := op.Reply(context.Background(), q.ID, []byte(value))
	w.sent(err, engine.Offer{Actor: q.Actor, Name: q.Name, Value: []byte(value)})
	return err
}

// tell makes the tell of a client.
func (a *asking) tell(ctx context.Context, c *dispatch.Worker, call dispatch.Call) (engine.ID, error) {
	if !a.Offers {
		return c.Tell(ctx, call)
	}
	o := engine.Offer{Actor: call.To, Name: sharedName, Key: "start", Value: []byte("start")}
	err := c.Offer(ctx, dispatch.Offer{Offer: o, Starts: true, Input: call.Payload})
	a.w.sent(err, o)
	return c.Session().Origin().RunID(call.To), err
}

// receives notes an answer that the code of a run has received.
func (r *run) receives(a engine.Answered) {
	e, all := event{r.inst.id.ID, a.Name, string(a.Value)}, &r.w.events
	r.stamp.Events = append(r.stamp.Events, e)
	all.Lock()
	defer all.Unlock()
	if all.seenBy == nil {
		all.seenBy = map[event][]string{}
	}
	all.seenBy[e] = append(all.seenBy[e], r.stamp.Key)
}

// leaveLosers does Act.Late and Act.Closes.
func (r *run) leaveLosers(a Act, parts []*dispatch.Question, winner int) error {
	for i, q := range parts {
		if i == winner || !strings.HasPrefix(q.Name(), "q") {
			continue
		}
		if value := r.counted(fmt.Sprint("late", r.stamp.Script)); a.Late && r.happens(value+q.Name(), 1) && r.counts() {
			_ = r.w.answer(r.inst.c.Session().Operator(), &engine.Ask{ID: q.ID(), Actor: r.inst.id, Name: q.Name()}, value) // it may have another answer
		}
		if a.Closes {
			if err := q.Close(); err != nil {
				return err
			}
		}
	}
	return nil
}

// awaitReports lets the sweep that is under way, and the next one, end.
func (w *world) awaitReports() {
	w.events.Lock()
	some := w.events.any
	w.events.Unlock()
	if some {
		time.Sleep(3 * sweepDelay)
	}
}

// checkEvents checks the rule when all runs have ended. A step that has failed leaves no stamp, so for its events the attempts count.
func (c *checker) checkEvents() error {
	fates, err := c.fates()
	c.checkReplies(fates)
	for e, list := range fates {
		if len(list) > 1 {
			c.wrong("events: %v is %s", e, strings.Join(list, " and "))
		}
	}
	for _, e := range c.events.acknowledged {
		if fates[e] == nil && !slices.ContainsFunc(c.events.seenBy[e], func(step string) bool { return c.stamps[step] == nil }) {
			c.wrong("events: %v is acknowledged, and is neither received, waiting nor reported", e)
		}
	}
	return err
}

// fates returns what the record says of each event.
func (c *checker) fates() (map[event][]string, error) {
	ctx, op := context.Background(), c.life.checker.Operator()
	fates, started := map[event][]string{}, map[engine.Actor]bool{}
	for _, s := range c.stamps {
		for _, e := range s.Events {
			fates[e] = append(fates[e], "received by "+s.Key)
		}
	}
	for in, err := range op.Invocations(ctx, engine.Query{Type: workflowType, Since: c.since}) {
		if err != nil {
			return nil, err
		}
		r := in.Request
		if started[r.Actor] = started[r.Actor] || r.IsRun(); reportsEvent(r) {
			e := event{r.Actor.ID, strings.Split(r.After.Failure.Message, `"`)[1], string(r.Payload)}
			fates[e] = append(fates[e], "reported")
		}
	}
	waiting, _, err := engine.Offers(ctx, op, engine.AskQuery{Type: workflowType, Limit: 1 << 20})
	for _, o := range waiting {
		e := event{o.Actor.ID, o.Name, string(o.Value)}
		if fates[e] = append(fates[e], "waiting"); started[o.Actor] {
			c.wrong("events: %v waits, although its run has ended", e)
		}
	}
	return fates, err
}

func reportsEvent(r *engine.Request) bool {
	return r.IsReport() && r.After != nil && r.After.Failure.Code == engine.CodeUnusedEvent
}
