package dispatch

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A nested call is blocked if no worker hosts its type, if it waits for an operator, or if it is queued behind a request that a
// draining worker will not begin. A drain does not wait for the callers of such a call. Workers
// that drain at the same time may block each other, so each asks the others for their blocked calls.

const (
	questionBlocked = "blocked" // its answer is the ids of the invocations that wait for a blocked call
	blockedEvery    = 200 * time.Millisecond
)

// watchBlocked keeps mu.blocked up to date until ctx ends. It asks, since a worker does not know
// which others drain.
func (c *Worker) watchBlocked(ctx context.Context) {
	for tick := time.Tick(blockedEvery); ; {
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
		elsewhere := append(c.askForBlocked(ctx), c.callsOfHeld(ctx)...)
		members := c.session.Members()
		c.mu.Lock()
		c.mu.blocked = c.findBlocked(members, elsewhere)
		c.wakeDrain()
		c.mu.Unlock()
	}
}

// askForBlocked returns a nested call for each invocation that waits for a blocked call of another worker.
func (c *Worker) askForBlocked(ctx context.Context) (calls []*engine.Frame) {
	for _, m := range c.session.Members().All() {
		if len(m.Types) == 0 || m.Session == c.session.Number() {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		answer, err := c.session.Ask(ctx, &engine.Question{Worker: m.Name, Name: questionBlocked})
		cancel()
		var callers []engine.ID
		if err != nil || json.Unmarshal(answer, &callers) != nil {
			continue // it has left, or is of an earlier release
		}
		for _, id := range callers {
			calls = append(calls, &engine.Frame{Caller: &engine.Frame{ID: id}})
		}
	}
	return calls
}

// mostAskedAbout bounds the calls about which callsOfHeld asks the engine at one time.
const mostAskedAbout = 256

// callsOfHeld returns the nested calls of methods that are held, or wait for a method that is.
func (c *Worker) callsOfHeld(ctx context.Context) (held []*engine.Frame) {
	var calls []*engine.Frame
	c.mu.Lock()
	for _, p := range c.mu.waits {
		if p.nested && p.req.Nested() && p.attempt.remembers() && time.Since(p.req.Created) > blockedEvery {
			calls = append(calls, &p.req.Frame)
		}
	}
	c.mu.Unlock()
	slices.SortFunc(calls, func(x, y *engine.Frame) int { return x.ID.Compare(y.ID) })
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	for _, call := range calls[:min(len(calls), mostAskedAbout)] {
		in, err := c.session.Operator().Invocation(ctx, call.ID)
		if err == nil && (in.Status == engine.StatusParked || in.HeldBy != nil && in.HeldBy.Status == engine.StatusParked) {
			held = append(held, call)
		}
	}
	return held
}

// answerBlocked answers questionBlocked.
func (c *Worker) answerBlocked() ([]byte, error) {
	c.mu.Lock()
	var callers []engine.ID
	for _, call := range c.mu.blocked {
		for f := call.Caller; f != nil && !call.ID.IsZero(); f = f.Caller { // those without an id were heard from others
			callers = append(callers, f.ID)
		}
	}
	c.mu.Unlock()
	return json.Marshal(callers)
}

// findBlocked adds the blocked calls of this worker to those of others. mu is held.
func (c *Worker) findBlocked(members *engine.Members, calls []*engine.Frame) []*engine.Frame {
	for _, p := range c.mu.waits {
		if p.nested && p.req.Nested() && len(members.Hosting(p.req.Actor.Type)) == 0 {
			calls = append(calls, &p.req.Frame)
		}
	}
	var open []*mailbox // those that may still move
	for a := range c.mu.actors.All {
		if a.box != nil {
			open = append(open, a.box)
		}
	}
	for known := -1; known < len(calls); { // a blocked call keeps its caller, which blocks the calls behind it
		known = len(calls)
		open = slices.DeleteFunc(open, func(box *mailbox) bool {
			root, ok := box.line.Root()
			if !ok || box.quiet() && root.d.Request.Nested() || !box.awaits(calls, c.halted) {
				return !ok
			}
			for e := range box.line.All {
				if e != root && e.d.Request.Nested() && !e.Link().NestedIn(root.Link().ID) {
					calls = append(calls, e.Link())
				}
			}
			return true
		})
	}
	return calls
}
