package pawltest

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// session is a worker's session: a simulated one, with places to fail before
// and after each record. A dead session records nothing, and blocks the goroutines
// that use it.
type session struct {
	*sim.Session
	c       *Component
	handler engine.Handler
	life    context.Context // ends when the worker dies
	die     context.CancelFunc
	killed  atomic.Bool // the worker has died
	left    atomic.Bool // it has left, or tried to
	polled  sync.Map    // the waits whose answers must not be overtaken by that of their engine.Progress.Poll
	asking  sync.Map    // the permits that the engine has not been asked for yet
}

func (s *session) alive() bool { return !s.killed.Load() && !s.left.Load() }

// isDrained reports whether the worker has left alive. Its Close waits for the branches that are still running.
func (s *session) isDrained() bool { return s.left.Load() && !s.killed.Load() }

// at is called before each step of the worker; see sim.Watch.
func (s *session) at(p sim.Point) error {
	switch p.Kind {
	case sim.Start:
		if !s.c.w.held(s, place{step: BeforeBegin, run: &attempt{p.Request, p.Attempt.N}}) {
			return engine.ErrFenced
		}
	case sim.Gone:
		if s.isDrained() {
			return engine.ErrFenced
		}
		s.c.w.bury()
	case sim.Fenced:
		if !s.left.Load() {
			<-s.c.w.over // a dead worker is told nothing
		}
	}
	return nil
}

// run returns an attempt that runs on the worker, or nil.
func (s *session) run(by engine.Attempt) *attempt {
	if r := s.Request(by); r != nil {
		return &attempt{r, by.N}
	}
	return nil
}

// reach blocks an attempt at a place until the scheduler selects it.
func (s *session) reach(step Step, run *attempt) {
	if run != nil {
		s.c.w.hold(s, place{step: step, run: run})
	}
}

// Send implements engine.Session.
func (s *session) Send(by engine.Attempt, e *engine.Effects) (engine.Position, error) {
	run := s.run(by)
	after := place{step: AfterSend, run: run}
	if g := e.Progress; run != nil && g != nil && slices.ContainsFunc(g.Results, answers) {
		r := g.Results[slices.IndexFunc(g.Results, answers)]
		if r.Note == 0 {
			s.c.w.note(event{kind: acted, by: run, text: r.Name, outcome: &r.Outcome})
		}
		s.c.w.hold(s, place{step: BeforeResult, what: r.Name, run: run})
		after.step, after.what = AfterResult, r.Name
	}
	if len(e.Writes)+len(e.Reminders) > 0 {
		s.reach(beforeChanges, run)
		after = place{step: afterChanges, run: run}
	}
	if g := e.Progress; g != nil && !g.Poll.IsZero() {
		for _, id := range g.Awaits {
			s.polled.Store(id, true)
		}
	}
	at, err := s.Session.Send(by, e)
	if err != nil {
		return at, err
	}
	s.c.w.noteEffects(run, e)
	if run != nil && (after.step != AfterSend || !onlyAnnounces(e) && !s.c.w.onlyRestsForReplay(run, e)) {
		s.c.w.hold(s, after)
	}
	return at, nil
}

// answers reports whether r is the end of an attempt, and not only says that it begins.
func answers(r engine.Result) bool {
	return !r.Withdrawn && (!r.Doubt || r.Outcome.Failure != nil) && !replay.IsPage(r.ID)
}

// onlyAnnounces reports whether effects without results say only that an action is about to begin, or that something
// waits. The place of that action follows.
func onlyAnnounces(e *engine.Effects) bool {
	g := e.Progress
	return g != nil && len(e.Requests) == 0 && g.Ask == nil && g.Idle == 0 && g.Abandoned.IsZero() && (g.Undo == nil || g.Undo.Undo.When != engine.UndoDeferred)
}

// Finish implements engine.Session.
func (s *session) Finish(by engine.Attempt, e *engine.Effects, o *engine.Outcome) (engine.Position, error) {
	run := s.run(by)
	s.reach(BeforeOutcome, run)
	at, err := s.Session.Finish(by, e, o)
	if err != nil || run == nil {
		return at, err
	}
	s.c.w.note(event{kind: ended, by: run, effects: *e, outcome: o})
	if !s.c.w.keepsInstances() {
		s.handler.Forget(run.Actor)
	}
	s.reach(AfterOutcome, run)
	return at, nil
}

// Park implements engine.Session.
func (s *session) Park(by engine.Attempt, f *engine.Failure) (engine.Position, error) {
	run := s.run(by)
	at, err := s.Session.Park(by, f)
	if err == nil && run != nil {
		s.c.w.note(event{kind: parked, by: run, text: f.Message})
		s.c.w.failIfNotDeterministic(run, f)
		s.c.w.failIfHeld(run, f)
	}
	return at, err
}

// Acquire implements engine.Session. The request and the grant are moves of the scheduler, so their
// order does not depend on the timing of goroutines.
func (s *session) Acquire(p *engine.Permit, granted func(engine.Grant)) engine.Grant {
	move := func(do func()) { s.c.w.post(&answer{to: s, resp: engine.Response{ID: p.For}, do: do}) }
	grant := func() { granted(engine.GrantOnce) }
	s.asking.Store(p, true)
	move(func() {
		if _, wanted := s.asking.LoadAndDelete(p); wanted && s.Session.Acquire(p, func(engine.Grant) { move(grant) }) != engine.GrantLater {
			grant()
		}
	})
	return engine.GrantLater
}

// Free implements engine.Session.
func (s *session) Free(p *engine.Permit) {
	s.asking.Delete(p)
	s.Session.Free(p)
}

// Leave implements engine.Session.
func (s *session) Leave(ctx context.Context) error {
	s.left.Store(true)
	defer s.Kill()
	return s.Session.Leave(ctx)
}

// hearer is the handler of a worker as the engine sees it. Answers reach the worker
// one by one, in the order that the scheduler selects.
type hearer struct {
	engine.Handler
	s *session
}

// Respond implements engine.Handler.
func (h hearer) Respond(r engine.Response) {
	if _, polled := h.s.polled.LoadAndDelete(r.ID); polled {
		h.Handler.Respond(r)
		return
	}
	h.s.c.w.post(&answer{to: h.s, resp: r})
}

// post queues an answer. It may be called with the engine's locks held.
func (w *World) post(a *answer) {
	w.mu.Lock()
	w.mu.answers = append(w.mu.answers, a)
	w.mu.Unlock()
	w.tell()
}
