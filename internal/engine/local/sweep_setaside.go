package local

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// This file has the chores that wait for undos (internal/flow/undowatches.go).

// setAsideIfEarly sets a chore aside, and returns true, if one of the undos that it awaits is open.
func (s sweeper) setAsideIfEarly(c *ledger.Chore, last *ledger.Changes) (bool, error) {
	if c.Awaits == nil && c.Kind != ledger.DelegateEnded {
		return false, nil
	}
	early, err := s.watchOpenUndo(c, 0)
	if early {
		last.SetAside(c)
	}
	return early, err
}

// watchOpenUndo lets a chore watch the first of its undos that is open, and reports whether there is one. It passes over
// some first undos. The result for a canceled run waits for nothing, since such a run repeats no effect.
func (s sweeper) watchOpenUndo(c *ledger.Chore, passed int) (bool, error) {
	e := s.e
	e.mu.Lock()
	defer e.mu.Unlock()
	for f := e.mu.flow; passed < len(c.Awaits); passed++ {
		id := c.Awaits[passed]
		p, err := e.find(id)
		if err != nil || f.JoinIsCanceled(c.Join) && !f.JoinIsLost(c.Join) {
			return false, err
		}
		if p != nil && (p.Request.Undo != nil || c.Kind == ledger.RunIsOver && p.Request.Delegation != nil) { // another run may have the id of the undo's run
			f.WatchUndo(id, flow.Watch{Chore: c.Key(), Passed: passed})
			return true, nil
		}
		e.shareMutex()
	}
	return e.watchBelowLoser(c)
}

// requeueChores puts the chores back into the queue whose undos have ended.
func (s sweeper) requeueChores() error {
	due, err := s.takeDueWatches()
	for len(due) > 0 && err == nil {
		x := due[0]
		if err = s.requeueIfDue(x); ledger.IsUnreadable(err) {
			s.e.postpone(err, x.Chore.Join, func(f *flow.Flow) { f.Watches.Due = append(f.Watches.Due, x) })
			err = nil
		}
		if err == nil {
			due = due[1:]
		}
	}
	if len(due) > 0 {
		s.e.mu.Lock()
		defer s.e.mu.Unlock()
		w := &s.e.mu.flow.Watches
		w.Due = append(w.Due, due...)
	}
	return err
}

// takeDueWatches empties flow.Watches.Due. The first call after an opening also returns all chores that are set aside.
func (s sweeper) takeDueWatches() ([]flow.Watch, error) {
	e := s.e
	var due []flow.Watch
	var lists bool
	e.mu.hold(func() {
		w := &e.mu.flow.Watches
		due, lists = w.Due, !w.Listed && e.mu.flow.Ledger.SetAside.Any()
		w.Due = nil
	})
	if !lists {
		return due, nil
	}
	for key, err := range e.ledger.KeysSetAside(context.Background()) {
		if err != nil {
			return due, err
		}
		due = append(due, flow.Watch{Chore: key})
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.mu.flow.Watches.Listed = true
	return due, nil
}

// requeueIfDue looks at one chore that may still be set aside.
func (s sweeper) requeueIfDue(x flow.Watch) error {
	c, err := s.e.ledger.ChoreSetAside(x.Chore)
	if c == nil || err != nil {
		return err
	}
	changes := &ledger.Changes{}
	if c.Kind == ledger.DelegateEnded {
		if t, err := s.e.ledger.JoinCount(c.Join); err != nil {
			return err
		} else if t == nil { // dropJoin has found the result
			changes.DropSetAside(c)
			return s.book(changes)
		}
	}
	if early, err := s.watchOpenUndo(c, x.Passed); early || err != nil {
		return err
	}
	if c.Kind == ledger.RunIsOver { // it goes behind all chores that the run has caused so far
		c.Index = int(s.movesOf(c.Slot.Actor))
	}
	changes.Requeue(*c)
	return s.book(changes)
}

// wakeAfterUndo does the chore UndoAwaited.
func (s sweeper) wakeAfterUndo(c *ledger.Chore, last *ledger.Changes) error {
	if early, err := s.setAsideIfEarly(c, last); early || err != nil {
		return err
	}
	return s.wakeIfSuspended(c.Join)
}

func (s sweeper) wakeIfSuspended(run engine.ID) error {
	_, err := s.locked(func(*flow.Flow) (engine.Position, error) {
		p, err := s.e.find(run)
		if p == nil || !p.Suspended() || err != nil {
			return 0, err
		}
		if p, err = s.e.takeIn(p); err != nil {
			return 0, err
		}
		return 0, s.e.wake(p)
	})
	return err
}
