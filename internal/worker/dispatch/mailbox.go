package dispatch

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/chain"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// mailbox is the pure part of an actor: the line of its requests and the turn.
//
// Invariants:
//
//	M1 begun entries are in the chain (held), or were forced out by an operator.
//	M2 turn is nil or a begun entry; at most one attempt runs code: that one.
//	M3 above a begun entry that has the turn no entry is begun, and none has
//	   started and waits for its next attempt: the rule return.
//	M4 an entry with await > 0, a delay or another phase than waiting is not claimed to run, nor does one run that skipsCode.
//	M5 while the actor is recalled nobody gets the turn.
type mailbox struct {
	line  chain.Line[*entry]
	turn  *entry
	posts posts
	// state is engine.Delivery.State, until an instance takes it or it is out of date.
	state *engine.State
	// givenBack is true once the engine may have placed the actor elsewhere.
	givenBack bool
	// activationFailsSince is zero unless the last attempts have failed in Activate.
	activationFailsSince time.Time
}

// next selects the entry that gets the turn now, and gives it the turn: the innermost attempt
// that wants it back, or else a request of the chain that may begin. It returns nil if the
// turn is taken or no entry may have it. The caller must wake the attempt if resumed is set,
// and run the entry if not. may reports whether an entry may begin apart from the rules of
// the semantics (pause, drain).
//
// next is the predicate runnable of the semantics, and the rule return: an attempt continues
// only when nothing nested in it has begun on its actor. It keeps three guarantees: OneAtATime
// by the turn, HappenBefore by await, and Ordered by the order of the line.
func (m *mailbox) next(may func(*entry) bool) (e *entry, resumed bool) {
	if m.turn != nil || m.posts.recalled {
		return nil, false
	}
	var begin, innermost *entry
	open := false // something above the innermost has begun, and will continue
	for h := range m.line.Held {
		if h.claimed() {
			// The requests below it wait, even if it was ended by force: its code still runs.
			innermost, open, begin = h, false, nil
			continue
		}
		open = open || h.started()
		h.under = innermost
		if h.await == 0 && !h.delayed() && h.phase != postponing && h.phase != onHold && may(h) {
			begin = h
		}
	}
	if mutant.Is(mutant.ReachableWithoutChain) {
		begin = m.reachable(begin, innermost, may)
	}
	switch {
	case innermost != nil && innermost.phase == returning && !open:
		innermost.phase = running
		m.turn = innermost
		return innermost, true
	case begin != nil:
		begin.phase = running
		m.turn = begin
		return begin, false
	}
	return nil, false
}

// reachable implements a mutant: if no other request may begin, one that is nested in the
// root but not in the chain does.
func (m *mailbox) reachable(begin, innermost *entry, may func(*entry) bool) *entry {
	root, _ := m.line.Root()
	for e := range m.line.All {
		if begin == nil && e.Link().NestedIn(root.Link().ID) && !e.claimed() && e.await == 0 && !e.delayed() && may(e) {
			begin, e.under = e, innermost
		}
	}
	return begin
}

// yield gives e's turn up.
func (m *mailbox) yield(e *entry) {
	if m.turn == e {
		m.turn = nil
	}
}

// retake gives e the turn back at once if that is allowed.
func (m *mailbox) retake(e *entry) bool {
	if m.turn != nil {
		return false
	}
	inside := false
	for h := range m.line.Held {
		if inside && (h.claimed() || h.started()) {
			return false
		}
		inside = inside || h == e
	}
	m.turn = e
	return true
}

// comesBack reports whether e is a step that has kept the actor while it was
// not in the line (parked, and now resumed): it goes ahead of those that waited.
func (m *mailbox) comesBack(e *entry) bool {
	root, ok := m.line.Root()
	return ok && (e.d.Request.InPlace || e.d.WasHeld) && !root.claimed() && !e.Link().Within(root.Link())
}

// quiet reports whether no attempt has anything on the instance.
func (m *mailbox) quiet() bool {
	for h := range m.line.Held {
		if h.claimed() {
			return false
		}
	}
	return true
}

// awaits reports whether all that has begun is halted, or waits for requests of a list.
func (m *mailbox) awaits(list []*engine.Frame, halted func(*entry) bool) bool {
	for h := range m.line.Held {
		if h.claimed() && !halted(h) && !slices.ContainsFunc(list, func(f *engine.Frame) bool { return f.NestedIn(h.d.Request.ID) }) {
			return false
		}
	}
	return m.turn == nil || halted(m.turn)
}

// find returns the newest entry of a step of an invocation; nil if it is not here.
// One that has ended by a tail call may not have left yet, and the step it called
// in place stands behind it, outside of the line.
func (m *mailbox) find(r *engine.Request) (found *entry) {
	if found = m.posts.find(r); found != nil {
		return found
	}
	m.line.WithID(r.ID, func(e *entry) {
		for ; e != nil && e.d.Request.ID == r.ID; e = e.next {
			if e.d.Request.Step == r.Step {
				found = e
			}
		}
	})
	return found
}
