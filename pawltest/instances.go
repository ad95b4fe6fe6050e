package pawltest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unsafe"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A plain field goes wrong in two ways: it is lost when its actor leaves memory, and it keeps the change of a method that has failed.
// So Explore has schedules that drop each instance, and schedules that keep them. This file records the changes, for the hints.

// keepsMark follows the seed in the text of a schedule that keeps instances.
const keepsMark = "+kept"

func (w *World) keepsInstances() bool { return w.cfg.keep || w.plan.keeps }

// memory records the changes that the methods of a run make to plain fields. World.mu guards it.
type memory struct {
	uses    []*use // in the order of their beginnings
	running map[*dispatch.Attempt]*use
	served  map[string]bool        // the actors on which a method has started
	reuses  bool                   // a further method has started on one of them
	maps    map[unsafe.Pointer]any // actor that had the map when a method began
	lent    map[string]bool        // fields whose map is shared by several actors
}

// use is one attempt of a method on an instance.
type use struct {
	by         *attempt
	actor      any
	isCallBack bool
	before     fields   // nil once the method has ended
	changed    []string // the plain fields that the method has changed
}

func newMemory() memory {
	return memory{running: map[*dispatch.Attempt]*use{}, served: map[string]bool{}, maps: map[unsafe.Pointer]any{}, lent: map[string]bool{}}
}

// begins records the plain fields of an actor when a method begins.
func (m *memory) begins(actionAttempt *dispatch.Attempt, by *attempt, actor any, f fields) {
	if actionAttempt.Run() == nil {
		m.reuses, m.served[by.Actor.String()] = m.reuses || m.served[by.Actor.String()], true
	}
	u := &use{by: by, actor: actor, before: f}
	for above := by.Caller; above != nil; above = above.Caller {
		u.isCallBack = u.isCallBack || above.Actor == by.Actor
	}
	m.uses, m.running[actionAttempt] = append(m.uses, u), u
	for name, p := range f {
		if p.at == nil {
			continue
		}
		if other, known := m.maps[p.at]; known && other != actor {
			m.lent[name] = true
		}
		m.maps[p.at] = actor
	}
}

// ended records the fields that a method has changed.
func (m *memory) ended(attempt *dispatch.Attempt, after fields) {
	if u := m.running[attempt]; u != nil {
		u.changed, u.before = after.changed(u.before), nil
		delete(m.running, attempt)
	}
}

// ownChanges returns the changed fields of a use, without the maps that belong to the test.
func (m *memory) ownChanges(u *use) []string {
	return slices.Sorted(slices.Values(slices.DeleteFunc(slices.Clone(u.changed), func(field string) bool { return m.lent[field] })))
}

// memoryHints returns the hints about plain fields. w.mu is held.
func (w *World) memoryHints(events []event) []string {
	hints := w.outlastingFields(events)
	if hasDied := slices.ContainsFunc(events, func(e event) bool { return e.kind == died }); hints == nil && (hasDied || !w.keepsInstances()) {
		return w.lostFields()
	}
	return hints
}

// outlastingFields returns hints for the failed methods whose instances later code has used.
func (w *World) outlastingFields(events []event) (hints []string) {
	m, failed := &w.mu.memory, map[attemptID]bool{}
	for _, e := range events {
		if e.kind == ended && e.outcome.Failure != nil {
			failed[e.by.id()] = true
		}
	}
	for i, u := range m.uses {
		if !failed[u.by.id()] {
			continue
		}
		changes, hint := strings.Join(m.ownChanges(u), ", "), ""
		stays := slices.ContainsFunc(m.uses[i+1:], func(later *use) bool { return later.actor == u.actor && !later.isCallBack })
		switch {
		case u.isCallBack && changes != "":
			hint = fmt.Sprintf("the call back %s failed, but the waiting method still sees its change of %s.", nameOf(u.by.Request), changes)
		case stays && (changes != "" || w.plan.keeps):
			hint = fmt.Sprintf("%s failed without a write, so its actor stays in memory, with its change of %s.", nameOf(u.by.Request), cmp.Or(changes, "any ordinary field"))
		default:
			continue
		}
		if hint += " Pawl discards only the writes to durable fields. Change an ordinary field only after all checks pass, or make it a pawl.Value."; !slices.Contains(hints, hint) {
			hints = append(hints, hint)
		}
	}
	return hints
}

// attemptID identifies an attempt.
type attemptID struct {
	stepOf
	n uint32
}

func (a *attempt) id() attemptID { return attemptID{a.step(), a.n} }

// lostFields returns hints for the changes that are lost when an actor leaves memory.
func (w *World) lostFields() (hints []string) {
	when := "after each call"
	if w.keepsInstances() {
		when = "when the process dies"
	}
	for _, u := range w.mu.memory.uses {
		for _, field := range w.mu.memory.ownChanges(u) {
			hints = append(hints, fmt.Sprintf("%s is an ordinary (in-memory) field: what %s.%s wrote into it is gone when the actor leaves memory, "+
				"which in this test happens %s. To keep the value, make the field a pawl.Value.", field, u.by.Actor.Type, u.by.Method, when))
		}
	}
	slices.Sort(hints)
	return slices.Compact(hints)
}
