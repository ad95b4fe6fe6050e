package flow

import (
	"github.com/pawl-go/pawl/internal/contract/chain"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// ActorEntry is the entry of an actor. There may be a million: it is kept small, in 80
// bytes.
type ActorEntry struct {
	// Type points to the one copy of the type's name.
	Type *string
	// ID is the actor's id.
	ID string
	// Line has the actor's requests in the flow, in their order.
	Line chain.Line[*Pending]
	// Worker is the worker on which the actor is placed, or nil.
	Worker *Member
	// Token is the fence token of that placement.
	Token uint64
	// holder is a held method, or a parked step that was entered in place. Nothing else begins while there is one.
	holder *Pending
	// Changes are the writes that the store does not have yet, or nil.
	Changes *Changes
	// behind links the entries of one bucket of Flow.Actors.
	behind *ActorEntry
}

// Actor is its name.
func (a *ActorEntry) Actor() engine.Actor { return engine.Actor{Type: *a.Type, ID: a.ID} }

// Behind makes an actor an entry of an actors.Table.
func (a *ActorEntry) Behind() **ActorEntry { return &a.behind }

// Held returns the held method of the actor, or nil.
func (a *ActorEntry) Held() *Pending {
	if a.holder != nil && a.holder.HoldsActor() {
		return a.holder
	}
	return nil
}

// Stranded reports whether the actor has requests, and no worker.
func (a *ActorEntry) Stranded() bool {
	return a.Worker == nil && a.holder == nil && a.Line.Len() > 0
}

// Next is the request that has the next turn on an actor on which nothing runs.
func (a *ActorEntry) Next() *Pending {
	p, _ := a.Line.Top()
	return p
}

// Forget drops the actor's instance, wherever it is. The engine's mutex is held.
func (a *ActorEntry) Forget() {
	if a.Worker != nil && !a.Worker.Gone {
		a.Worker.Handler.Forget(a.Actor())
	}
}

// Known reports whether the actor has requests, or may have unsaved state.
func (a *ActorEntry) Known() bool { return a.Line.Len() > 0 || a.Changes != nil }

// Entry finds or makes the entry of an actor, with its late tells in line.
func (f *Flow) Entry(id engine.Actor) *ActorEntry {
	if f.lateTells != nil {
		f.enterLateOf(id)
	}
	a := f.Actors.Get(id)
	if a == nil {
		a = &ActorEntry{Type: f.Names.Same(id.Type), ID: id.ID}
		f.Actors.Put(a)
	}
	return a
}

// Tidy drops the entry of an actor of which nothing is known (F6).
func (f *Flow) Tidy(a *ActorEntry) {
	f.tendLine(a)
	f.AskToMove(a) // the request that has needed its release may have left
	if a.Worker == nil && a.Line.Len() == 0 && a.Changes == nil {
		f.Actors.Remove(a)
	}
}
