package local

import (
	"context"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// stamp ends a record with the op session if it needs one: for the number of its call, the name of
// an operator, or its time. Requests and outcomes have times of their own, so most records need none.
func (e *Engine) stamp(w *record.Encoder) {
	if w.Timed && w.Call == nil && w.Person == "" {
		return
	}
	var x record.SessionOp
	if w.Call != nil {
		x = *w.Call
	}
	if w.Person != "" {
		x.Person = w.Person
	}
	if !w.Timed {
		x.When = e.set.Now()
	}
	w.Session(&x)
}

// as returns the operator that records its acts with the name in ctx.
func (o operator) as(ctx context.Context) operator {
	if name := engine.PersonOf(ctx); name != "" {
		var x record.SessionOp
		if o.call != nil {
			x = *o.call
		}
		x.Person, o.call = name, &x
	}
	return o
}
