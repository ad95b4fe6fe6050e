package pawltest

import "github.com/pawl-go/pawl/internal/contract/engine"

// Cancels makes [Explore] also test cancellations, with up to n in one run. The default is 0. Each invocation that the
// scenario starts with pawl.Go or Workflow.Start is canceled at every step at which it, a callee or a child can fail.
//
// So your checks must accept both a result and pawl.ErrCanceled from the future. Use pawl.Call for setup and checks,
// because such calls are not canceled.
func Cancels(n int) Option { return optionFunc(func(c *config) { c.cancels = n }) }

// cancellable returns the invocation that a cancellation at a place is for, or nil. w.mu is held.
func (w *World) cancellable(p *place) *engine.Frame {
	if root := p.owner(); w.mu.futures[root.ID] {
		return root
	}
	return nil
}

// noteFutures notes the runs that the scenario starts, and the calls that it does not wait for at once.
func (w *World) noteFutures(e *engine.Effects) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, r := range e.Requests {
		if r.Tracked || r.Kind == engine.KindCall && !e.Awaited {
			if w.mu.futures == nil {
				w.mu.futures = map[engine.ID]bool{}
			}
			w.mu.futures[r.ID] = true
		}
	}
}

// cancel cancels the invocation of a place, while nothing runs.
func (w *World) cancel(p *place) {
	root := p.owner()
	w.mu.Lock()
	delete(w.mu.futures, root.ID)
	w.mu.Unlock()
	w.note(event{kind: started, text: "the client cancels its call, " + p.String()})
	stop := &engine.Effects{Stops: []engine.Stop{{ID: root.ID, Reason: "canceled by pawltest"}}}
	if _, err := w.client.now().Send(engine.Attempt{}, stop); err != nil {
		w.giveUp("the client cannot cancel its call to %v: %v", root.Actor, err)
	}
}

// owner returns the outermost caller of the invocation at a place, or the invocation whose delegate it is.
func (p *place) owner() *engine.Frame {
	if g := p.run.Delegation; g != nil {
		return &engine.Frame{ID: g.For, Actor: p.run.Actor}
	}
	return p.run.Root()
}
