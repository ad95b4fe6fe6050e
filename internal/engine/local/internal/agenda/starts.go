package agenda

import (
	"cmp"

	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// Held starts do not begin in the order of ledger.Due, but in that of flow.HeldOrder. Their lane lags for as long as it has an entry.

const (
	// leastStarts is the number of held starts that a turn wakes while chores wait for the next turn.
	leastStarts = 4
	// listedPerTurn bounds the held starts that a turn adds to their order.
	listedPerTurn = 4 * TurnShare
)

// beginStarts wakes a share of the held starts of a lane.
func (a *Agenda) beginStarts(x *lag, share int) error {
	if err := a.listStarts(x); err != nil {
		return err
	}
	oldest, err := a.findOldest(x)
	woke := false
	for left := share; oldest != nil && left > 0 && err == nil && a.mayDo(x.Lane, oldest.Key); left-- {
		var next *ledger.DueEntry
		var isListed bool
		a.sweep.Hold(func(f *flow.Flow) {
			order := f.HeldOrderOf(x.typ)
			next, isListed = order.Next(x.typ), order.IsListed
			if f.HasChores() {
				left -= TurnShare/leastStarts - 1
			}
		})
		if next == nil && (!isListed || woke) {
			break
		}
		var isPostponed bool
		isPostponed, err = a.do(cmp.Or(next, oldest)) // the order lacks an entry that is outdated, or whose wake has failed
		if woke = true; isPostponed && next == nil {
			x.first = oldest.Key + "\x00"
		}
	}
	if woke && err == nil {
		_, err = a.findOldest(x)
	}
	return err
}

// findOldest moves a lane to its first entry, and returns that entry. It returns nil if there is none, or many other entries come first.
func (a *Agenda) findOldest(x *lag) (*ledger.DueEntry, error) {
	left := TurnShare * skippedPerShare
	for due, err := range a.sweep.Ledger().DueFrom(x.first) {
		if err != nil {
			return nil, err
		}
		if x.first, left = due.Key, left-1; x.first > x.last || left == 0 {
			return nil, nil
		}
		if LaneOf(due) == x.Lane {
			return due, nil
		}
	}
	x.last = ""
	return nil, nil
}

// listStarts adds the next held starts of a lane to their order, unless the order has all.
func (a *Agenda) listStarts(x *lag) error {
	var order *flow.HeldOrder
	a.sweep.Hold(func(f *flow.Flow) { order = f.HeldOrderOf(x.typ) })
	if order.IsListed {
		return nil
	}
	left := listedPerTurn * skippedPerShare
	for due, err := range a.sweep.Ledger().DueFrom(max(x.first, order.ListFrom)) {
		if err != nil {
			return err
		}
		if order.ListFrom, left = due.Key, left-1; left <= 0 {
			return nil
		}
		if due.Key > x.last && due.When.After(order.Made) {
			break
		}
		if LaneOf(due) == x.Lane {
			if err := a.listStart(order, due); err != nil {
				return err
			}
			left -= skippedPerShare
		}
	}
	order.IsListed = true
	return nil
}

func (a *Agenda) listStart(order *flow.HeldOrder, due *ledger.DueEntry) error {
	p, err := a.sweep.Read(due)
	if ledger.IsUnreadable(err) { // beginStarts comes to the entry when it is the oldest
		return nil
	}
	if p != nil && p.IsHeld() {
		a.sweep.Hold(func(*flow.Flow) { order.Add(p) })
	}
	return err
}
