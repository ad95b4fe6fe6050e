package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file lets the runs of scripts receive batches and reply, under all that happens to those runs.

// WithReplies lets some questions of a program's runs take batches, and the runs reply to each event. It returns the program.
func WithReplies(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x4e91))
	p.Replies = true
	for n := range p.Scripts {
		for i := range p.Scripts[n].Acts {
			if a := &p.Scripts[n].Acts[i]; p.inWorkflow(n) && (a.Verb == Ask || a.Verb == Await) && r.IntN(2) == 0 {
				a.Batch = engine.Batch{Most: 1 + r.IntN(3), Quiet: time.Duration(r.IntN(3)) * 1700 * time.Millisecond, Longest: time.Duration(r.IntN(2)) * 2900 * time.Millisecond}
			}
		}
	}
	for range 3 {
		p.Moments = append(p.Moments, Moment{At: time.Duration(r.IntN(20_000))*time.Millisecond + time.Microsecond, Trouble: Webhook})
	}
	return p
}

// askBatch returns the function that asks the question of an act with a batch.
func (r *run) askBatch(a Act) func(context.Context, string, []byte, []byte, time.Duration) (*dispatch.Question, error) {
	return func(ctx context.Context, name string, subject, example []byte, within time.Duration) (*dispatch.Question, error) {
		return r.attempt.AskBatch(ctx, name, subject, example, within, a.Batch)
	}
}

// unpack returns the answers of a wait with the events of each batch in its place. Parts begins with the part of the first answer.
func unpack(parts []*dispatch.Question, answers []engine.Answered) (list []engine.Answered) {
	for i, a := range answers {
		list = append(list, eventsIn(parts[i], a)...)
	}
	return list
}

// replyTo names the events of an answer.
func replyTo(events []engine.Answered) string {
	reply := []byte("to")
	for _, e := range events {
		reply = fmt.Appendf(reply, " %s;", e.Value)
	}
	return string(reply)
}

// reply replies to the events among the answers of a wait. Parts is as for unpack.
func (r *run) reply(parts []*dispatch.Question, answers []engine.Answered) error {
	for i, a := range answers {
		if r.w.p.Replies && a.Failure == nil && strings.HasPrefix(a.Name, "q") {
			if err := parts[i].Reply([]byte(replyTo(eventsIn(parts[i], a)))); err != nil {
				return err
			}
			r.w.seals(r)
		}
	}
	return nil
}

// fetchReplies lets a client ask for the reply to each acknowledged event of a webhook whose run has ended.
func (w *world) fetchReplies(drain func() error) error {
	if !w.p.Replies {
		return nil
	}
	started := map[engine.Actor]bool{}
	for in, err := range w.life.checker.Operator().Invocations(context.Background(), engine.Query{Type: workflowType}) {
		if err != nil {
			return err
		}
		started[in.Request.Actor] = started[in.Request.Actor] || in.Request.IsRun()
	}
	w.events.Lock()
	for _, e := range w.events.acknowledged {
		if run := (engine.Actor{Type: workflowType, ID: e.Run}); strings.HasPrefix(e.Value, "webhook") && started[run] {
			w.events.hooks = append(w.events.hooks, &ticket{Offer: dispatch.Offer{Offer: engine.Offer{Actor: run, Name: e.Name, Key: e.Value}}})
		}
	}
	w.events.Unlock()
	w.aside(func() {
		client := &asking{w: w, slot: len(w.p.Workers), name: "webhook"}
		for _, t := range w.events.hooks {
			client.request(t)
		}
	})
	return drain()
}

// checkReplies checks that those requests have received the replies of the steps that have received their events.
func (c *checker) checkReplies(fates map[event][]string) {
	for _, t := range c.events.hooks {
		e := event{t.Actor.ID, t.Name, t.Key}
		replied, reported := strings.Contains(t.outcome, " "+t.Key+";"), slices.Contains(fates[e], "reported")
		switch {
		case replied && c.events.seenBy[e] != nil:
			c.res.Replies++
		case t.outcome == string(engine.ErrNotFound) && reported:
		case t.outcome == string(engine.ErrNoReply) && fates[e] == nil: // its step has failed before the reply
		default:
			c.wrong("events: the request for %v gets %q, and the event is %q", e, t.outcome, fates[e])
		}
	}
}
