package dispatch

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file says what a method has left behind: which of its effects stand, and which of its writes are not recorded. hold.go acts on that.

// hasHappened reports whether m is an action or a call that may have had an effect, which no undo has taken back.
func (m *made) hasHappened() bool {
	switch s := m.Facts; {
	case s == nil, s.Residue == engine.LeftNothing, s.IsUndone, s.IsUndo:
		return false
	case s.Callee != engine.Actor{}:
		return true
	}
	return m.Result != nil && !m.Failed || m.mayHaveHappened()
}

// stands reports whether m is an effect that an error would leave behind.
func (m *made) stands() bool {
	return m.hasHappened() && m.Facts.Lasts && !m.Facts.HasUndo && m.Facts.Residue == engine.LeftStanding
}

func (m *made) isCall() bool { return m.Facts.Callee != engine.Actor{} }

// name names an action or a call in a message. It leaves out the callee's id, so that equal stops have one cause.
func (m *made) name() string {
	if m.isCall() {
		return fmt.Sprintf("the call of %s.%s", m.Facts.Callee.Type, m.Facts.Name)
	}
	return fmt.Sprintf("the action %q", m.Facts.Name)
}

// describe says which effect m has had.
func (m *made) describe() string {
	switch {
	case m.isCall() && m.Failed:
		return m.name() + " failed, but may have left an effect"
	case m.isCall(), !m.mayHaveHappened():
		return m.name() + " took effect"
	}
	return m.name() + " may have taken effect"
}

// hasEffect reports whether any step has happened.
func (h history) hasEffect() bool {
	for _, m := range h {
		if m.hasHappened() {
			return true
		}
	}
	return false
}

func (h history) inOrder() []*made {
	return slices.SortedFunc(maps.Values(h), func(x, y *made) int { return cmp.Or(cmp.Compare(x.order, y.order), x.ID.Compare(y.ID)) })
}

// standing returns the effects that stand, in the order of their records.
func (h history) standing() (list []*made) {
	for _, m := range h {
		if m.stands() {
			list = append(list, m)
		}
	}
	slices.SortFunc(list, func(x, y *made) int { return cmp.Or(cmp.Compare(x.order, y.order), x.ID.Compare(y.ID)) })
	return list
}

// isPastReturn reports whether only the code of a method may end its entry. The caller has claimed the entry, or holds mu while the entry is unclaimed.
func (e *entry) isPastReturn() bool { return e.hasStanding.Load() || e.d.IsHandedOver }

// noteStanding brings entry.hasStanding up to date. Worker.mu is held.
func (e *entry) noteStanding() {
	e.hasStanding.Store(e.actor.typ.HasFields && len(e.history) > 0 && e.history.standing() != nil)
}

// learnFacts adds what the code has said of its actions to the history, once that code has returned. Worker.mu is held.
func (attempt *Attempt) learnFacts() {
	if g := attempt.progress.Load(); g != nil {
		for hi, facts := range g.named {
			if m := attempt.e.history[hi]; m != nil && facts != nil {
				m.Facts = facts
			}
		}
	}
}

// markLasting completes the results of a method's actions, which are about to be sent.
func (attempt *Attempt) markLasting(results []engine.Result) {
	g := attempt.progress.Load()
	if g == nil || attempt.run != nil {
		return
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	for i := range results {
		if facts := g.named[results[i].ID.Hi]; facts != nil {
			results[i].Lasts, results[i].Input = facts.Lasts && attempt.e.actor.typ.HasFields, facts.Input
			if facts.Residue == engine.LeftNothing {
				results[i].Input = engine.InputOfRead
			}
		}
	}
}

// residue returns engine.Effects.Residue for a step that ends with the attempt's effects.
func (attempt *Attempt) residue(v verdict) engine.Residue {
	switch {
	case attempt.run != nil && v.Failure != nil && v.Failure.IsAnswer(): // the run has sent its undos, and reports the rest
		return engine.LeftHarmless
	case attempt.run != nil, attempt.repeats.Load(), !v.discards && attempt.ownPart(attempt.eff.Writes) != nil:
		return engine.LeftStanding
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	attempt.learnFacts()
	left := engine.LeftNothing
	if g := attempt.progress.Load(); attempt.recall.hasHarmless || g != nil && len(g.asked) > 0 {
		left = engine.LeftHarmless
	} else if g != nil && len(g.open) > 0 {
		return engine.LeftStanding
	}
	for _, m := range attempt.e.history {
		switch {
		case m.Facts == nil && m.mayHaveHappened(): // an action of a type that is Opaque, or of an earlier repetition
			return engine.LeftStanding
		case !m.hasHappened(), m.Facts.HasUndo && v.Failure != nil:
		case m.Facts.Lasts:
			left = min(left, m.Facts.Residue)
		default:
			left = min(left, engine.LeftHarmless)
		}
	}
	return left
}

// unrecorded is what an attempt has changed, and has not recorded.
type unrecorded struct {
	writes                            []engine.Write
	tells, reminders, offers, cancels int
}

func (attempt *Attempt) unrecordedWith(writes []engine.Write) unrecorded {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	u := unrecorded{writes: writes, tells: len(attempt.mu.held), reminders: len(attempt.mu.rems), cancels: len(attempt.mu.cancels)}
	if attempt.mu.extras != nil {
		u.offers = len(attempt.mu.extras.offers)
	}
	return u
}

// Activated says that the hook Activate has ended, with the instance's writes so far. Its changes are no effect of the request that has caused it.
// Nor do its steps advance the method's clock, since only some attempts run the hook.
func (attempt *Attempt) Activated(writes []engine.Write) {
	attempt.c.mu.Lock()
	attempt.recall.clock = attempt.recall.start
	attempt.c.mu.Unlock()
	if u := attempt.unrecordedWith(writes); len(u.writes)+u.tells+u.reminders+u.offers+u.cancels > 0 {
		attempt.activation.Store(&u)
	}
}

// ownPart returns the part of the attempt's changes that the method itself has made, or nil. The instance has some writes.
func (attempt *Attempt) ownPart(writes []engine.Write) *unrecorded {
	if attempt.isAboveWrites() { // refuseWrites has found none of its own
		writes = nil
	}
	u := attempt.unrecordedWith(writes)
	var before []engine.Write
	if a := attempt.activation.Load(); a != nil {
		u.tells, u.reminders, u.offers, u.cancels, before = u.tells-a.tells, u.reminders-a.reminders, u.offers-a.offers, u.cancels-a.cancels, a.writes
	}
	if u.writes = writesSince(before, writes); len(u.writes) == 0 && max(u.tells, u.reminders, u.offers, u.cancels) <= 0 {
		return nil
	}
	return &u
}

// writesSince returns the writes of an instance that differ from those which it has had before.
func writesSince(before, now []engine.Write) (changed []engine.Write) {
	if len(before) == 0 {
		return now
	}
	type target struct {
		engine.Key
		clears bool
	}
	last := func(writes []engine.Write) map[target]engine.Write {
		byTarget := make(map[target]engine.Write, len(writes))
		for _, w := range writes {
			byTarget[target{w.Key, w.Op == engine.Clear}] = w
		}
		return byTarget
	}
	was, is := last(before), last(now)
	for t, w := range is {
		if old, had := was[t]; !had || old.Op != w.Op || !bytes.Equal(old.Value, w.Value) {
			changed = append(changed, w)
		}
	}
	for t, w := range was {
		if _, has := is[t]; !has { // the value is the recorded one again
			changed = append(changed, w)
		}
	}
	return changed
}

// describe returns engine.Hold.Writes. The changes may be nil.
func (u *unrecorded) describe() (list []string) {
	if u == nil {
		return nil
	}
	for _, w := range u.writes {
		list = append(list, fmt.Sprintf("the field %q", w.Field))
	}
	slices.Sort(list)
	list = slices.Compact(list)
	for _, x := range []struct {
		n    int
		noun string
	}{{u.tells, "tell"}, {u.reminders, "reminder"}, {u.offers, "event"}, {u.cancels, "cancellation"}} {
		if x.n == 1 {
			list = append(list, "1 "+x.noun)
		} else if x.n > 1 {
			list = append(list, fmt.Sprintf("%d %ss", x.n, x.noun))
		}
	}
	return list
}
