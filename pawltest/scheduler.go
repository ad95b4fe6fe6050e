package pawltest

import (
	"cmp"
	"runtime"
	"slices"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// visit is a place of a run at which a failure can be tried.
type visit struct {
	at          string
	alone       bool // the worker could have failed alone
	cancellable bool
	answer      bool // the place is at beforeAnswer
	refusable   bool // an attempt can follow, outside of the undos and deferred methods, which a declared error parks whatever their code does
}

// ready is a goroutine that waits at a place until the scheduler selects it.
type ready struct {
	place place
	on    *session
	alone bool
	wake  chan struct{}
}

// answer is an outcome that has not been delivered to its caller yet.
type answer struct {
	to   *session // nil: the client
	resp engine.Response
	do   func() // in place of an outcome: a move of a permit of that invocation
}

// ask is a function to be called while nothing runs; if idle is true, only when no
// moves are possible.
type ask struct {
	do   func()
	idle bool
	done chan struct{}
}

// Limits of one run. A run that exceeds them is considered endless, and fails.
const (
	maxMoves = 50_000         // steps of all actors together, while the scenario waits
	maxIdle  = 24 * time.Hour // of virtual time without an event, while the client waits for an answer
	maxDays  = 400            // times maxIdle, while it does not, or a wait is open
)

// schedule makes one move at a time until the scenario has ended. It makes a move
// when nothing runs: one waiting goroutine continues, or dies with its process, or
// one answer is delivered. So the order of all events depends only on the seed and
// the failures.
func (w *World) schedule() {
	for {
		synctest.Wait()
		select {
		case <-w.done:
			return
		default:
		}
		if w.tooLong() {
			return
		}
		if !w.move() && !w.rest() {
			return
		}
	}
}

// rest lets virtual time pass until a move is possible.
func (w *World) rest() bool {
	idle := time.NewTimer(maxIdle)
	defer idle.Stop()
	select {
	case <-w.news:
		w.days = 0
		return true
	case <-w.done:
		return true
	case <-idle.C:
		if w.days++; w.days < maxDays && (!w.client.waits() || w.questioned()) {
			return true // it sleeps
		}
		w.giveUp("no events for %v of virtual time, and the scenario has not ended", time.Duration(w.days)*maxIdle)
		return false
	}
}

// questioned reports whether a wait is open, which may expire or be answered much later.
func (w *World) questioned() bool {
	stats, err := w.client.operator().Stats(background)
	return err == nil && stats.Questions > 0
}

func (w *World) tooLong() bool {
	w.mu.Lock()
	w.mu.moves++
	moves := w.mu.moves
	w.mu.Unlock()
	if moves <= maxMoves {
		return false
	}
	w.giveUp("the scenario has waited for %d steps of its actors, and they do not end: does a method call itself, or ask for another attempt, for ever?", maxMoves)
	return true
}

func (w *World) scenarioGoesOn() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.mu.moves = 0
}

// giveUp fails a run that cannot continue, and ends the scenario's calls.
func (w *World) giveUp(format string, args ...any) {
	w.Errorf(format, args...)
	w.client.cancel()
}

// move makes one move; it returns false if none is possible.
func (w *World) move() bool {
	if do, ok := w.takeAsk(false); ok {
		do()
		return true
	}
	w.mu.Lock()
	moves := w.moves()
	if len(moves) > 1 {
		w.mu.choice = true
	}
	w.mu.Unlock()
	if len(moves) == 0 {
		if w.relay() {
			return true
		}
		do, ok := w.takeAsk(true)
		if ok {
			do()
		}
		return ok
	}
	m := moves[0]
	if len(moves) > 1 {
		m = moves[w.rng.IntN(len(moves))]
	}
	m()
	return true
}

func (w *World) takeAsk(idle bool) (do func(), ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := slices.IndexFunc(w.mu.asks, func(a *ask) bool { return a.idle == idle })
	if i < 0 {
		return nil, false
	}
	a := w.mu.asks[i]
	w.mu.moves = 0
	w.mu.asks = slices.Delete(w.mu.asks, i, i+1)
	return func() { a.do(); close(a.done) }, true
}

// ask makes the scheduler call do while nothing runs, and waits for it.
func (w *World) ask(idle bool, do func()) {
	a := &ask{do: do, idle: idle, done: make(chan struct{})}
	w.mu.Lock()
	w.mu.asks = append(w.mu.asks, a)
	w.mu.Unlock()
	w.tell()
	select {
	case <-a.done:
	case <-w.over:
		runtime.Goexit() // the world has given up
	}
}

// tell wakes the scheduler because a move has become possible.
func (w *World) tell() {
	select {
	case w.news <- struct{}{}:
	default:
	}
}

// moves returns the possible moves, in an order that does not depend on the timing
// of goroutines. mu is held.
func (w *World) moves() []func() {
	slices.SortStableFunc(w.mu.answers, func(a, b *answer) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), a.resp.ID.Compare(b.resp.ID))
	})
	slices.SortStableFunc(w.mu.ready, func(a, b *ready) int {
		return cmp.Or(cmp.Compare(a.on.c.rank, b.on.c.rank), a.place.compare(&b.place))
	})
	for _, r := range w.mu.ready {
		if r.place.step == AfterOutcome && !r.on.c.paused {
			return []func(){func() { w.goOn(r) }} // no user code follows, so the order does not matter
		}
	}
	var moves []func()
	for _, a := range w.mu.answers {
		if a.to == nil || !a.to.c.paused {
			moves = append(moves, func() { w.arrive(a) })
		}
	}
	for _, r := range w.mu.ready {
		if !r.on.c.paused {
			moves = append(moves, func() { w.goOn(r) })
		}
	}
	return moves
}

// rank orders answers by their receivers, the client first.
func (a *answer) rank() int {
	if a.to == nil {
		return -1
	}
	return a.to.c.rank
}

// arrive delivers an answer.
func (w *World) arrive(a *answer) {
	w.mu.Lock()
	i := slices.Index(w.mu.answers, a)
	w.mu.answers = slices.Delete(w.mu.answers, i, i+1)
	w.mu.Unlock()
	if a.do != nil {
		if a.to.alive() {
			a.do()
		}
		return
	}
	if a.to == nil {
		w.scenarioGoesOn()
		w.client.respond(a.resp)
		return
	}
	a.to.handler.Respond(a.resp)
}

// goOn resumes a waiting goroutine, or kills its process if the plan has a failure here.
func (w *World) goOn(r *ready) {
	w.mu.Lock()
	p := &r.place
	name := p.name()
	w.mu.ordinals[name]++
	if p.ordinal = w.mu.ordinals[name]; p.ordinal > 1 {
		name = p.name()
	}
	w.mu.visited = append(w.mu.visited, visit{name, r.alone, w.cancellable(p) != nil, p.step == beforeAnswer, p.run.Undo == nil && !p.atMostOnce})
	f, fails := w.failsAt(p, name)
	if !fails || f.fault.loses() {
		w.mu.ready = slices.DeleteFunc(w.mu.ready, func(x *ready) bool { return x == r })
	}
	w.mu.Unlock()
	switch {
	case f.fault.loses():
		*p.fault = f.fault
		close(r.wake)
	case f.fault == cancel: // the goroutine stays at its place
		w.cancel(p)
	case f.fault == deathAlone:
		w.killWorker(r.on.c, p)
		w.restart(restartTime, r.on.c)
	case f.at != "":
		w.crash(p, restartTime)
	case fails: // by FailNext
		w.crash(p, 0)
	default:
		close(r.wake)
	}
}

// failsAt reports whether a failure is planned at a place. mu is held.
func (w *World) failsAt(p *place, name string) (f failure, fails bool) {
	if w.mu.next < len(w.plan.failures) && w.plan.failures[w.mu.next].at == name {
		f = w.plan.failures[w.mu.next]
		w.mu.next++
		w.mu.behind = len(w.mu.visited)
		return f, true
	}
	i := slices.IndexFunc(w.mu.once, func(f nextFailure) bool { return f.fits(p) })
	if i < 0 {
		return f, false
	}
	w.mu.once = slices.Delete(w.mu.once, i, i+1)
	return f, true
}

// hold blocks the calling goroutine at a place until the scheduler selects it. If
// its worker dies meanwhile, it never returns: the goroutine ends at the end of
// the world.
func (w *World) hold(on *session, p place) {
	if !w.held(on, p) {
		runtime.Goexit()
	}
}

// held is like hold, but returns false if the worker has died, so that the
// goroutine can end itself.
func (w *World) held(on *session, p place) bool {
	if on.isDrained() {
		return true
	}
	r := &ready{place: p, on: on, wake: make(chan struct{})}
	w.mu.Lock()
	dead := !on.alive() || w.mu.ending
	if !dead {
		r.alone = len(w.mu.workers) > 1
		w.mu.ready = append(w.mu.ready, r)
	}
	w.mu.Unlock()
	w.tell()
	select {
	case <-r.wake:
		return true
	case <-w.over:
		return false
	}
}

// bury blocks the calling goroutine, which belongs to a dead worker, until the end of
// the world, and ends it.
func (w *World) bury() {
	<-w.over
	runtime.Goexit()
}
