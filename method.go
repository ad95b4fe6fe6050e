package pawl

import (
	"context"
	"reflect"

	"github.com/pawl-go/pawl/internal/worker/methods"
)

// methodOf returns the name of a method expression.
func methodOf[A, In, Out any](m func(A, context.Context, In) (Out, error)) *methods.Ref {
	return methods.Of(m, workflowType)
}

// adopt replaces the reflective thunk of a method by a typed one, if this worker hosts the
// method with exactly these types.
func adopt[A, In, Out any](h *methods.Callee, m typedMethod[A, In, Out]) {
	if h.Method == nil {
		return
	}
	host, ok := h.Method.Code.(*method)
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
