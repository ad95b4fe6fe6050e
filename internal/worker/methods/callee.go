package methods

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Callee says how to call a method. A [Ref] keeps the last one, which saves the next call a search.
type Callee struct {
	Method   *dispatch.Method // nil if this worker does not host the type or lacks the method
	ReadOnly bool

	app     any // the owner of the worker
	typ     string
	members *engine.Members // the workers that were examined, for a type hosted elsewhere
}

// Callee returns how to call a method of a type. It uses the worker's own types, which never
// change, or the types of the living workers. If a method becomes read-only, it runs as an
// ordinary one until this worker learns of the change. If a method is no longer read-only,
// the SDK calls it again.
func (ref *Ref) Callee(typ string, comp *dispatch.Worker) *Callee {
	before := ref.callee.Load()
	if before != nil && (before.app != comp.Owner() || before.typ != typ) {
		before = nil
	}
	if before != nil && before.Method != nil {
		return before
	}
	h := findCallee(typ, ref.Name, comp, before)
	if h != before {
		ref.callee.Store(h)
	}
	return h
}

func findCallee(typ, method string, comp *dispatch.Worker, before *Callee) *Callee {
	if t := comp.Hosts(typ); t != nil && t.Methods[method] != nil {
		m := t.Methods[method]
		return &Callee{app: comp.Owner(), typ: typ, Method: m, ReadOnly: m.ReadOnly}
	}
	members := comp.Session().Members()
	if before != nil && before.members == members {
		return before
	}
	known := before != nil && before.ReadOnly
	return &Callee{app: comp.Owner(), typ: typ, members: members, ReadOnly: readOnlyAt(members.Hosting(typ), method, known)}
}

// readOnlyAt reports whether a method is read-only on one of the hosts of its type. Without any
// host it returns before, since the workers return one by one after a restart of the engine's
// server.
func readOnlyAt(hosts []*engine.Type, method string, before bool) bool {
	if len(hosts) == 0 {
		return before
	}
	return slices.ContainsFunc(hosts, func(t *engine.Type) bool {
		return t.Reads(method)
	})
}
