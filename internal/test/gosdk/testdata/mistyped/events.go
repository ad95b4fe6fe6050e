// Package mistyped has an error of the compiler in each line that says so, and in no other.
package mistyped

import (
	"context"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/outbox"
)

const (
	Order  pawl.Workflow[int, int] = "order"
	Packed pawl.Event[bool]        = "packed"
)

func mistakes(ctx context.Context, tx outbox.Tx) {
	order := Order.Ref("17")
	pawl.Offer(ctx, order, Packed, "true")                   // error
	pawl.Offer(ctx, order, Packed.For("1"), "true")          // error
	pawl.Answer(ctx, order, Packed, 1)                       // error
	pawl.Request[string](ctx, order, Packed, "true")         // error
	outbox.Offer(ctx, tx, order, Packed, "true", "")         // error
	pawl.Receive[string](ctx, Packed)                        // error
	pawl.Ask[string](ctx, Packed, nil)                       // error
	pawl.ReceiveBatch[int](ctx, Packed, pawl.Batch{Most: 1}) // error
}

func right(ctx context.Context, tx outbox.Tx, name string) {
	order := Order.Ref("17")
	pawl.Offer(ctx, order, Packed, true)
	pawl.Offer(ctx, order, "packed", "true")
	pawl.Offer(ctx, order, "packed/"+name, any(nil))
	pawl.Answer(ctx, order, Packed, true)
	pawl.Request[string](ctx, order, Packed, true)
	outbox.Offer(ctx, tx, order, Packed, true, "")
	pawl.Receive[bool](ctx, Packed)
	pawl.Receive[string](ctx, name)
	pawl.AskBatch[bool](ctx, Packed, pawl.Batch{Most: 1})
	pawl.RefuseRequests(ctx, Packed)
}
