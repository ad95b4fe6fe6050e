package dispatch

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Resuming is an optional interface of a session that outlives its server. While it looks
// for the next server its calls wait, and methods run on. Callers outside of methods use
// this interface, so that they wait no longer than their context allows.
type Resuming interface {
	// SendWithin is Session.Send from outside of methods. If ctx ends and no server
	// answers, it returns ErrUnavailable if e was not sent, and else ErrOutcomeUnknown.
	SendWithin(ctx context.Context, e *engine.Effects) (engine.Position, error)
	// AttachWithin is Session.Attach. If ctx ends and no server answers, it returns
	// ErrOutcomeUnknown.
	AttachWithin(ctx context.Context, id engine.ID) error
}

// sendWithin is sendOutside for effects without large values.
func (c *Worker) sendWithin(ctx context.Context, e *engine.Effects) (engine.Position, error) {
	if c.resuming != nil {
		return c.resuming.SendWithin(ctx, e)
	}
	return c.session.Send(engine.Attempt{}, e)
}

// attachOutside makes the session wait for p. If there is no server until ctx ends, that is
// left to p.await.
func (c *Worker) attachOutside(ctx context.Context, p *Wait) error {
	if c.resuming == nil {
		return c.session.Attach(p.id)
	}
	err := c.resuming.AttachWithin(ctx, p.id)
	if p.unattached = errors.Is(err, engine.ErrOutcomeUnknown); p.unattached {
		return nil
	}
	return err
}

var _ engine.Lister = handler{}

// List implements engine.Lister.
func (h handler) List(take func([]engine.ListedActor, []engine.ListedWait)) {
	h.ListShard(func(engine.Actor) bool { return true }, take)
}

// ListShard is List for the actors of one shard. The waits of methods and clients are listed for each shard.
func (h handler) ListShard(here func(engine.Actor) bool, take func([]engine.ListedActor, []engine.ListedWait)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	actors := make([]engine.ListedActor, 0, h.mu.actors.Len())
	for a := range h.mu.actors.All {
		switch {
		case !here(a.Actor()):
		case a.box == nil && a.inst == nil:
			a.paused = false // it may be placed elsewhere; the next delivery says whether it is paused
		case a.box == nil || !a.box.givenBack:
			actors = append(actors, a.listed())
		}
	}
	for _, a := range h.mu.retiring { // they stay here until their hooks have returned
		if a.inst != nil && here(a.Actor()) && h.mu.actors.Get(a.Actor()) == nil {
			actors = append(actors, a.listed())
		}
	}
	waits := make([]engine.ListedWait, 0, len(h.mu.waits))
	for id, p := range h.mu.waits {
		if p.ofRun != nil { // a listing has neither its rivals nor its poll, so the wait begins again
			for ; p != nil && p.ofRun != nil && here(p.ofRun.of.run.attempt.req.Actor); p = p.also {
				p.ofRun.forgotten.Store(true)
				p.ofRun.end()
			}
			continue
		}
		w := engine.ListedWait{ID: id}
		for ; p != nil; p = p.also {
			w.Nested = w.Nested || p.nested || p.retry != nil
		}
		waits = append(waits, w)
	}
	take(actors, waits)
}

// listed describes the actor for the next server. Worker.mu is held.
func (a *actor) listed() engine.ListedActor {
	l := engine.ListedActor{Actor: a.Actor(), Token: a.token, Paused: a.paused}
	if a.box == nil {
		return l
	}
	add := func(e *entry) bool {
		for ; e != nil; e = e.next {
			l.Requests = append(l.Requests, engine.ListedRequest{
				ID: e.d.Request.ID, Step: e.d.Request.Step, At: e.d.At,
				Running: e.claimed() && e.phase != refusing || e.post == posted, Postponing: e.phase == postponing,
			})
		}
		return true
	}
	for _, posted := range [][]*entry{a.box.posts.rejected, a.box.posts.unanswered} {
		for _, e := range posted {
			add(e)
		}
	}
	a.box.line.All(add)
	return l
}
