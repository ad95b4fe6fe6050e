package pawl

import (
	"reflect"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// callee is the last result of App.callee for a method expression, which saves the next call a
// search.
type callee struct {
	app      *App
	typ      string
	method   *dispatch.Method // nil if this component does not host the type or lacks the method
	members  *engine.Members  // the members that were examined, for a type hosted elsewhere
	readOnly bool
}

// callee returns how to call a method of a type. It uses the component's own types, which never
// change, or the types of the living members. If a method becomes read-only, it runs as an
// ordinary one until this component learns of the change. If a method is no longer read-only,
// request.wait calls it again.
func (a *App) callee(ref *methodRef, typ string, comp *dispatch.Component) *callee {
	before := ref.callee.Load()
	if before != nil && (before.app != a || before.typ != typ) {
		before = nil
	}
	if before != nil && before.method != nil {
		return before
	}
	h := a.findCallee(typ, ref.name, comp, before)
	if h != before {
		ref.callee.Store(h)
	}
	return h
}

func (a *App) findCallee(typ, method string, comp *dispatch.Component, before *callee) *callee {
	if t := comp.Hosts(typ); t != nil && t.Methods[method] != nil {
		m := t.Methods[method]
		return &callee{app: a, typ: typ, method: m, readOnly: m.ReadOnly}
	}
	members := comp.Session().Members()
	if before != nil && before.members == members {
		return before
	}
	known := before != nil && before.readOnly
	return &callee{app: a, typ: typ, members: members, readOnly: readOnlyAt(members.Hosting(typ), method, known)}
}

// readOnlyAt reports whether a method is read-only on one of the hosts of its type. Without any
// host it returns before, since the members return one by one after a restart of the engine's
// server.
func readOnlyAt(hosts []*engine.Type, method string, before bool) bool {
	if len(hosts) == 0 {
		return before
	}
	return slices.ContainsFunc(hosts, func(t *engine.Type) bool {
		return t.Reads(method)
	})
}

// adopt replaces the reflective thunk of a method by a typed one, if this component hosts the
// method with exactly these types.
func adopt[A, In, Out any](h *callee, m typedMethod[A, In, Out]) {
	if h.method == nil {
		return
	}
	host, ok := h.method.Code.(*method)
	if !ok || host.typed.Load() {
		return
	}
	fits := host.in == reflect.TypeFor[In]() && host.out == reflect.TypeFor[Out]() &&
		host.recv.AssignableTo(reflect.TypeFor[A]())
	if fits {
		t := m.thunk()
		host.thunk.Store(&t)
	}
	host.typed.Store(true) // examined; the next calls skip this
}
