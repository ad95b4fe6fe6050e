package local

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// stamp ends a record with the op session if it needs one: for the number of its call, the name of
// an operator, or its time. Requests and outcomes have times of their own, so most records need none.
func (e *Engine) stamp(w *encoder) {
	if w.timed && w.call == nil && w.person == "" {
		return
	}
	var x sessionOp
	if w.call != nil {
		x = *w.call
	}
	if w.person != "" {
		x.person = w.person
	}
	if !w.timed {
		x.when = e.set.Now()
	}
	w.session(&x)
}

// as returns the operator that records its acts with the name in ctx.
func (o operator) as(ctx context.Context) operator {
	if name := engine.PersonOf(ctx); name != "" {
		var x sessionOp
		if o.call != nil {
			x = *o.call
		}
		x.person, o.call = name, &x
	}
	return o
}

// stampOf returns the time of a record and the name of its operator. It ignores damage, which the
// reader of the ops reports.
func stampOf(record []byte) (when time.Time, person string) {
	for d := (decoder{b: record}); d.next(); {
		for op := (decoder{b: d.p}); op.next(); {
			switch {
			case d.n == opSession && op.n == 6:
				person = string(op.p)
			case d.n == opRequest && op.n == 15, (d.n == opOutcome || d.n == opEnding || d.n == opSession) && op.n == 5:
				when = op.time()
			}
		}
	}
	return when, person
}
