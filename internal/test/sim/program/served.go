package program

import (
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file has the checks of the desks. Every acknowledged event is served under one idempotency key, or is reported, or its sender
// learns that it was not received. Every request gets one reply, which is that of the run that has served it. Each violation begins with "events:".

// replyOfDesk returns the reply to the events of one answer. It is empty for a fifth of the answers, which get no reply.
func replyOfDesk(events []string) string {
	if reply := "to " + strings.Join(events, " and "); crc32.ChecksumIEEE([]byte(reply))%5 != 0 {
		return reply
	}
	return ""
}

// deskReceives notes events that an attempt has received.
func (w *world) deskReceives(events []string) {
	w.events.Lock()
	defer w.events.Unlock()
	w.events.received = append(w.events.received, events...)
}

// deskServes is the code of the action that serves events. It honours its key.
func (w *world) deskServes(key string, events []string) {
	w.note("a desk serves %v with the key %s", events, key)
	w.events.Lock()
	defer w.events.Unlock()
	if w.events.served == nil {
		w.events.served = map[string][]string{}
	}
	if first, known := w.events.served[key]; known && !slices.Equal(first, events) {
		w.fail("events: the key %s serves %v, and has served %v", key, events, first)
	}
	w.events.served[key] = events
}

// checkDesks compares what the clients have learnt with what the desks have done.
func (c *checker) checkDesks() error {
	if c.events.tickets == nil {
		return nil
	}
	fates, err := c.fatesOfTickets()
	for _, t := range c.events.tickets {
		fate := fates[t.Key]
		c.res.seen = append(c.res.seen, fmt.Sprintf("the sender of %s has got %q, and the event is %q", t.Key, t.outcome, fate))
		want := []string{"served, with the reply " + t.outcome}
		switch engine.Code(t.outcome) {
		case engine.ErrNoReply:
			if want = []string{"served, with the reply "}; len(fate) <= 1 && c.mayHaveLostItsRun(t, fate) {
				want = fate
			}
		case engine.ErrNotFound:
			if want = []string{"reported"}; t.Kind == engine.OfferRequest {
				want = nil
			} else if len(fate) == 1 && fate[0] != want[0] && c.exempt(redoneReport, t.Key, t.knowsOfReport && c.deskRedos > 0) {
				want = fate
			}
		default:
			c.res.Replies++
		}
		if !slices.Equal(fate, want) {
			c.wrong("events: the sender of %s has got %q, and the event is %q", t.Key, t.outcome, fate)
		}
	}
	return err
}

// mayHaveLostItsRun reports whether a run has received an event, and may have ended before its reply. That happens to a canceled run whose
// release has a bug.
func (c *checker) mayHaveLostItsRun(t *ticket, fate []string) bool {
	return c.p.Walk != nil && slices.Contains(c.events.canceled, t.Actor) && slices.Contains(c.events.received, t.Key) && !slices.Contains(fate, "reported")
}

func (c *checker) fatesOfTickets() (map[string][]string, error) {
	fates := map[string][]string{}
	for _, key := range slices.Sorted(maps.Keys(c.events.served)) {
		events := c.events.served[key]
		for _, e := range events {
			if fates[e] = append(fates[e], "served, with the reply "+replyOfDesk(events)); len(events) > 1 {
				c.res.Batched++
			}
		}
	}
	for in, err := range c.life.checker.Operator().Invocations(context.Background(), engine.Query{Type: deskType}) {
		if err != nil {
			return nil, err
		}
		if r := in.Request; reportsEvent(r) {
			fates[string(r.Payload)] = append(fates[string(r.Payload)], "reported")
		} else if r.Generation > 0 {
			c.res.NextRuns++
		}
	}
	return fates, nil
}
