package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/chain"
)

// actor is the entry of an actor. There may be a million: it is kept small, in 80
// bytes.
type actor struct {
	typ       *string // of names
	id        string
	line      chain.Line[*pending]
	component *member
	token     uint64
	holder    *pending // a parked step that was entered in place: nothing else begins
	changes   *changes // that the store does not have
	behind    *actor   // the table's
}

// Actor is its name.
func (a *actor) Actor() engine.Actor { return engine.Actor{Type: *a.typ, ID: a.id} }

// Behind makes an actor an entry of an actors.Table.
func (a *actor) Behind() **actor { return &a.behind }

func (a *actor) stranded() bool { return a.component == nil && a.holder == nil && a.line.Len() > 0 }

// next is the request that has the next turn on an actor on which nothing runs.
func (a *actor) next() *pending {
	p, _ := a.line.Top()
	return p
}

// forget drops the actor's instance, wherever it is. Engine.mu is held.
func (a *actor) forget() {
	if a.component != nil && !a.component.gone {
		a.component.handler.Forget(a.Actor())
	}
}

// known reports whether the actor has requests, or may have unsaved state.
func (a *actor) known() bool { return a.line.Len() > 0 || a.changes != nil }

// entry finds or makes the entry of an actor, with its late tells in line.
func (f *flow) entry(id engine.Actor) *actor {
	if f.lateTells != nil {
		f.enterLateOf(id)
	}
	a := f.actors.Get(id)
	if a == nil {
		a = &actor{typ: f.names.Same(id.Type), id: id.ID}
		f.actors.Put(a)
	}
	return a
}

// tidy drops the entry of an actor of which nothing is known (F6).
func (f *flow) tidy(a *actor) {
	f.tendLine(a)
	if a.component == nil && a.line.Len() == 0 && a.changes == nil {
		f.actors.Remove(a)
	}
}
