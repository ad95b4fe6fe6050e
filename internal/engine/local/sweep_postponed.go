package local

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// One entry never stops the sweep (decision 237). Work that needs unreadable data is postponed, and tried again each minute. A chore cannot
// stay in its queue meanwhile, so it moves to the ledger as a stuck chore, and the later chores of its actor or join follow it there.

// postponeFor is the time after which the sweep tries postponed work again.
const postponeFor = time.Minute

// postponeFor is shorter in a simulation, whose damage passes at once.
func (d *Disk) postponeFor() time.Duration {
	if d.IsUnreadable != nil {
		return d.SweepDelay / 4
	}
	return postponeFor
}

// readable returns an error if a simulation lets the next work of the sweep meet damage.
func (d *Disk) readable() error {
	if d.IsUnreadable != nil && d.IsUnreadable() {
		return ledger.Unreadable("the simulation has damaged an entry")
	}
	return nil
}

// postponedWork is safe for concurrent use. Its mutex may be taken with that of the engine.
type postponedWork struct {
	isAny atomic.Bool // spares a sound engine the mutex

	mu      sync.Mutex
	again   []func(*flow.Flow)       // put the work back, with the engine's mutex
	retryAt time.Time                // zero if nothing was postponed in the last two rounds
	why     map[engine.ID]error      // of the present round, by the run, the join or the question
	whyWas  map[engine.ID]error      // of the last round, whose attempts may still be under way
	stuck   map[ledger.Subject]error // the subjects with stuck chores
	isDue   bool                     // the stuck chores are to be tried
}

// postpone keeps the work for an id until the next round, whose start calls again. mu may be held.
func (e *Engine) postpone(why error, id engine.ID, again func(*flow.Flow)) {
	w := &e.postponed
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.isAny.Store(true); w.why == nil {
		w.why = map[engine.ID]error{}
	}
	if w.retryAt.IsZero() {
		w.retryAt = e.set.Now().Add(e.set.disk.postponeFor())
	}
	if again != nil {
		w.again = append(w.again, again)
	}
	if w.why[id] == nil && w.whyWas[id] == nil {
		signal(e.damage.found)
	}
	w.why[id] = why
}

// resumeIfDue begins the next round if its time has come, and returns the time until the sweep has to run for postponed work. mu is held.
func (e *Engine) resumeIfDue(now time.Time) time.Duration {
	w := &e.postponed
	if !w.isAny.Load() {
		return never
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.retryAt.After(now) {
		for _, again := range w.again {
			again(e.mu.flow)
		}
		w.again, w.why, w.whyWas, w.isDue, w.retryAt = nil, nil, w.why, len(w.stuck) > 0, now.Add(e.set.disk.postponeFor())
		if w.whyWas == nil && !w.isDue {
			w.retryAt = time.Time{}
			w.isAny.Store(false)
			signal(e.damage.found)
			return never
		}
	}
	if w.isDue {
		return 0
	}
	return w.retryAt.Sub(now)
}

// reasons returns the errors of the postponed work.
func (w *postponedWork) reasons() map[engine.ID]error {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := map[engine.ID]error{}
	maps.Copy(all, w.whyWas)
	maps.Copy(all, w.why)
	return all
}

var errStuckBefore = ledger.Unreadable("earlier work for it could not be read")

// loadStuckChores has the first sweep try the stuck chores, since the restart may have followed a repair.
func (e *Engine) loadStuckChores() error {
	w := &e.postponed
	w.stuck = map[ledger.Subject]error{}
	for c, err := range e.ledger.StuckChores("") {
		if err != nil {
			return err
		}
		w.stuck[c.Subject()] = errStuckBefore
		w.isAny.Store(true)
	}
	return nil
}

// whyStuck returns an error if an actor has stuck chores. mu may be held.
func (e *Engine) whyStuck(a engine.Actor) error {
	if !e.postponed.isAny.Load() {
		return nil
	}
	return e.postponed.stuckError(ledger.SubjectOf(a))
}

// whyUndecided returns an error if a stuck chore may have an answer that has come in time for a question.
func (e *Engine) whyUndecided(a *engine.Ask) error {
	if !e.postponed.isAny.Load() {
		return nil
	}
	return cmp.Or(e.whyStuck(a.Actor), e.postponed.stuckError(ledger.SubjectOfJoin(a.ID)))
}

func (w *postponedWork) stuckError(of ledger.Subject) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.stuck[of]
}

// setStuck notes why a subject has stuck chores, or for nil that it has none.
func (w *postponedWork) setStuck(of ledger.Subject, why error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stuck[of] = why; why == nil {
		delete(w.stuck, of)
	}
}

// doUnlessStuck is do, but moves the first chore to the stuck chores if it has to wait.
func (s sweeper) doUnlessStuck(n uint64, chores []ledger.Chore, last *ledger.Changes) (err error) {
	c, w := &chores[0], &s.e.postponed
	if w.isAny.Load() {
		if err = w.stuckError(c.Subject()); err != nil && c.Kind == ledger.ActorPurged { // the purge may have removed the unreadable entry
			err = s.retryStuck(c.Subject())
		}
	}
	if err == nil {
		err = s.e.set.disk.readable()
	}
	if err == nil {
		err = s.do(n, chores, last)
	}
	if !ledger.IsUnreadable(err) {
		return err
	}
	s.noteStuck(c, err)
	*last = ledger.Changes{} // as after a crash, the chore begins anew
	last.Done = 1
	last.AddStuck(&ledger.StuckChore{Chore: *c, Number: n})
	return nil
}

func (s sweeper) noteStuck(c *ledger.Chore, why error) {
	id := c.Join
	if c.Slot.Actor != (engine.Actor{}) {
		id = s.e.origin.RunID(c.Slot.Actor)
	}
	s.e.postpone(why, id, nil)
	s.e.postponed.setStuck(c.Subject(), why)
	s.e.offerBytes.known = false // a removal may be counted, and not recorded
}

// retryStuckChores tries all stuck chores, once in each round.
func (s sweeper) retryStuckChores() error {
	w := &s.e.postponed
	if !w.isAny.Load() {
		return nil
	}
	for _, subject := range w.takeDueSubjects() {
		if err := s.retryStuck(subject); err != nil && !ledger.IsUnreadable(err) {
			return err
		}
	}
	return nil
}

func (w *postponedWork) takeDueSubjects() []ledger.Subject {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.isDue {
		return nil
	}
	w.isDue = false
	return slices.Sorted(maps.Keys(w.stuck))
}

// retryStuck does the stuck chores of a subject in their order, and returns the error of the first that fails.
func (s sweeper) retryStuck(of ledger.Subject) error {
	for c, err := range s.e.ledger.StuckChores(of) {
		if err != nil {
			return err
		}
		last := &ledger.Changes{}
		if err := s.do(c.Number, []ledger.Chore{c.Chore}, last); err != nil {
			if s.e.offerBytes.known = false; ledger.IsUnreadable(err) {
				s.noteStuck(&c.Chore, err)
			}
			return err
		}
		last.Done = 0 // the chore has left the queue already
		last.RemoveStuck(c)
		if err := s.book(last); err != nil {
			return err
		}
	}
	s.e.postponed.setStuck(of, nil)
	return nil
}
