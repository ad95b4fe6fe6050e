package local

import (
	"cmp"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/places"
)

// This file finds out whether a run that holds up a firing rests. internal/flow/resting.go has the rule, and internal/places/rests.go the bookkeeping.

// calmTurns is the number of turns for which a rest must last while chores wait. A chore may be about to wake the run, as with the
// result of a child, and may leave that to a chore of the next turn.
const calmTurns = 3

// lookAtHolders lets the runs that rest give their places to the next firings.
func (u usher) lookAtHolders() (err error) {
	for n := min(u.table.Looks(), changedTickets); n > 0 && err == nil && u.isCurrent(); n-- {
		x := u.table.NextLook()
		if x == nil {
			continue
		}
		if err = u.lookAt(x); err != nil {
			u.table.Forget(x)
		}
		if ledger.IsUnreadable(err) { // the run keeps its place
			u.e.postpone(err, x.Run, func(*flow.Flow) { u.table.LookAgain(x) })
			err = nil
		} else if err != nil {
			u.table.LookAgain(x)
		}
		u.e.shareMutex()
	}
	return err
}

func (u usher) lookAt(x *places.Entry) error {
	if x.Calm == 0 { // otherwise nothing has changed since the last look
		u.table.Forget(x)
		x.Stirred = false
		w := restWalk{u, x, map[engine.ID]bool{x.Run: true}}
		rests, err := w.run()
		if err != nil {
			return err
		}
		if x.Stirred || !rests {
			u.awaitChange(x)
			return nil
		}
	}
	if x.Calm++; x.Calm < calmTurns && u.f.HasChores() {
		u.table.LookAgain(x)
	} else {
		u.table.Rest(x)
	}
	return nil
}

// awaitChange follows a look that has not found a rest. Only the invocation at work can end that state.
func (u usher) awaitChange(x *places.Entry) {
	if u.table.Forget(x); x.Stirred {
		u.table.LookAgain(x)
	} else {
		u.table.Observe(x.AtWork, x)
	}
}

// restWalk is one look at the tree of a run. Its methods report whether all that they have visited rests.
type restWalk struct {
	usher
	of   *places.Entry
	seen map[engine.ID]bool
}

// run asks the invocation that was at work first, since the tree may have thousands of children.
func (w restWalk) run() (bool, error) {
	x := w.of
	if last := x.AtWork; !last.IsZero() && last != x.Run {
		p, err := w.e.find(last)
		if err != nil || p != nil && !w.restsItself(p) {
			return false, err
		}
	}
	x.AtWork = engine.ID{}
	if w.table.Observe(x.Run, x); x.State == ledger.TicketEnded {
		return w.all(x.Aftermath, x.Run)
	}
	p, err := w.e.find(x.Run)
	if p == nil {
		return true, err
	}
	return w.tree(p)
}

func (w restWalk) restsItself(p *flow.Pending) bool {
	until, rests := p.IsResting(w.f.Now())
	if x := w.of; !rests {
		x.AtWork = p.Request.ID
	} else if x.Until.IsZero() || !until.IsZero() && until.Before(x.Until) {
		x.Until = until
	}
	return rests
}

func (w restWalk) tree(p *flow.Pending) (bool, error) {
	id := p.Request.ID
	if w.table.Observe(id, w.of); !w.restsItself(p) {
		return false, nil
	}
	callees, below := slices.Collect(p.Children), w.f.Offspring(p)
	if p.Join() != nil {
		join := p.Request.After.Question
		if err := w.e.unlocked(func() error {
			delegates, err := w.e.ledger.Delegates(join)
			below = append(below, delegates...)
			return err
		}); err != nil {
			return false, err
		}
	}
	for _, c := range callees {
		if w.of.Stirred || w.seen[c.Request.ID] { // after a change c may have ended
			continue
		}
		w.seen[c.Request.ID] = true
		if rests, err := w.tree(c); !rests || err != nil {
			return false, err
		}
	}
	return w.all(below, id)
}

// all visits the open ones among the children and undos of an invocation. The last child mostly ends last, so it comes first.
func (w restWalk) all(ids []engine.ID, parent engine.ID) (bool, error) {
	for _, id := range slices.Backward(ids) {
		var failed error
		rests, err := w.e.visitOpen(id, parent, w.seen, func(p *flow.Pending) (rests bool) {
			rests, failed = w.tree(p)
			return rests && failed == nil
		})
		if !rests || w.of.Stirred {
			return false, cmp.Or(err, failed)
		}
		w.e.shareMutex()
	}
	return true, nil
}
