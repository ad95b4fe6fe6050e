package dispatch

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// The delegates of a run leave at its next wait, in the order in which the code has made them. Those for which that wait is
// share a join. Each of the others has a join of its own, so that any later wait can have it.

// departing has the fields of a Question that only the delegates of runs use. Worker.mu guards them.
type departing struct {
	join    engine.ID       // zero until the delegate has left
	number  int             // its position in delegations.made
	group   *Awaiting       // the wait with whose other delegates it leaves, or nil
	renewal *engine.Renewal // nil unless it has failed before
	awaited bool
	quiet   bool // its unused success needs no report; set before the delegate is shared
	held    bool // it leaves only for a wait that needs it

	placeholder *engine.Outcome // nil unless it is new in a dry pass or passed over, so that it never leaves
}

// groupDelegates decides, in the turn of the code, how the delegates leave that were made before a wait.
func (r *Run) groupDelegates(w *Awaiting) {
	if w.known {
		return
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	for _, q := range w.join.Parts {
		q.awaited = true
		switch {
		case q.renewal != nil: // it may have lost this wait
			q.held = true
		case q.IsDelegate() && (q.number >= r.grouped || q.held) && q.ask.Shielded == w.shielded:
			q.group = w
		}
	}
	r.closeGroups()
	w.due = r.grouped
}

// closeGroups holds the new delegates back if the engine has no room for so many joins. Worker.mu is held, as for owesDelegates.
func (r *Run) closeGroups() {
	if fresh := r.made[r.grouped:]; len(fresh) > engine.DelegateLimit {
		for _, q := range fresh {
			q.held = true
		}
	}
	r.grouped = len(r.made)
}

// owesDelegates reports whether a branch has made a delegate since the open waits have begun.
func (r *Run) owesDelegates() bool { return len(r.blocked) > 0 && r.handled < len(r.made) }

// sendForOpenWaits sends such delegates once the code is idle.
func (r *Run) sendForOpenWaits() {
	r.c.mu.Lock()
	owes := r.owesDelegates() && r.code() != replay.Busy && r.check() == nil
	if owes {
		r.closeGroups()
	}
	due := r.grouped
	r.c.mu.Unlock()
	if owes {
		_ = r.depart(due, nil) // only a needed delegate has an error
	}
}

// sendDelegates sends the delegates that a wait needs. Unless the wait has a recorded end, it also sends those made before it.
func (w *Awaiting) sendDelegates() error {
	if w.due == 0 {
		return nil
	}
	due, needed := w.due, w.join.Parts
	if !w.join.All && w.decision != nil && w.decision.Result != nil {
		needed = needed[w.recordedWinner():][:1]
	}
	w.run.c.mu.Lock()
	if w.wait.Recorded() != nil {
		due = 0
	}
	if _, rank := readiest(needed); !w.join.All && rank <= answered { // a renewed delegate would only lose again
		needed = slices.DeleteFunc(slices.Clone(needed), func(q *Question) bool { return q.renewal != nil })
	}
	w.run.c.mu.Unlock()
	return w.run.depart(due, needed)
}

// depart sends the first delegates of the attempt that are not held, and then the needed ones.
func (r *Run) depart(due int, needed []*Question) error {
	r.sending <- struct{}{}
	defer func() { <-r.sending }()
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	for ; r.handled < due; r.handled++ {
		if q := r.made[r.handled]; !q.held {
			_ = r.send(q) // the wait for the delegate tries again, and gets the error
		}
	}
	for _, q := range needed {
		if err := r.send(q); err != nil {
			return err
		}
	}
	return nil
}

func (q *Question) mayLeave() bool {
	return q.IsDelegate() && q.join.IsZero() && q.placeholder == nil && !q.cancelHolds()
}

// send lets a delegate leave with its group, unless it has left. Worker.mu is held, and is released meanwhile.
func (r *Run) send(q *Question) error {
	if !q.mayLeave() {
		return nil
	}
	parts, all := []*Question{q}, true
	if w := q.group; w != nil {
		parts, all = nil, w.join.All
		for _, x := range w.join.Parts {
			if x.group == w && x.join.IsZero() && x.placeholder == nil {
				parts = append(parts, x)
			}
		}
	}
	join, err := r.openJoin(parts, all)
	for _, x := range parts {
		x.join, x.held = join, true
	}
	return err
}

// openJoin records a join with its delegates. After an error the id is zero. Worker.mu is held, and is released meanwhile.
func (r *Run) openJoin(parts []*Question, all bool) (none engine.ID, _ error) {
	r.c.mu.Unlock()
	defer r.c.mu.Lock() // also if package pawltest ends the goroutine in the record
	if len(parts) > engine.DelegateLimit {
		return none, r.attempt.errorf(engine.ErrTooLarge, "the wait has %d children, and the limit is %d: wait for them page by page", len(parts), engine.DelegateLimit)
	}
	first := parts[0]
	id := r.idOf("delegates", first.step.Unique)
	if n := first.renewal; n != nil {
		id = engine.Derive("renewal", id.String(), n.Joins[len(n.Joins)-1].String())
	}
	opened := &engine.Delegated{Question: joinOf(id), Join: engine.Join{All: all, Total: len(parts)}, Shielded: first.ask.Shielded, Renews: first.renewal}
	var names []string
	var effects engine.Effects
	size := 0
	for i, q := range parts {
		g := q.delegate.Delegation
		g.Join, g.Index, g.Any = opened.Question, i, (!all || len(parts) == 1) && !q.quiet // the code may race a single delegate
		names, effects.Requests = append(names, q.step.Unique), append(effects.Requests, q.delegate)
		opened.Delegates, size = append(opened.Delegates, q.ID()), size+weight(q.delegate.Payload)
	}
	if err := cmp.Or(engine.CheckSize("the list of the children", size, r.c.cfg.OutcomeLimit), r.attempt.checkRuns(effects.Requests)); err != nil {
		return none, err
	}
	list, _ := json.Marshal(names) // they are UTF-8
	err := r.sendNoted(effects, engine.Progress{Join: opened, Results: []engine.Result{
		{ID: id, Name: names[0], Note: engine.NoteDelegates, Outcome: engine.Outcome{Value: list}},
	}})
	if err != nil {
		return none, err
	}
	return opened.Question, nil
}

// checkRuns returns an error if two delegates of one record would start the same run.
func (attempt *Attempt) checkRuns(requests []*engine.Request) error {
	var seen map[engine.ID]bool
	for _, r := range requests {
		if r.Delegation == nil || !r.Keyed {
			continue
		}
		if seen[r.ID] {
			return attempt.errorf(engine.ErrKeyReused, "two children would start the workflow %v: give each run its own id", r.Actor)
		}
		if seen == nil {
			seen = map[engine.ID]bool{}
		}
		seen[r.ID] = true
	}
	return nil
}
