package outbox

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/outboxfeed"
)

// Offer is pawl.Offer as part of your transaction tx: the event is sent if and only if tx commits. The key drops
// duplicates as pawl.Key does, and may be empty.
//
// To start the run together with the event, [Tell] the workflow's Run in the same transaction. To get the run's reply,
// call pawl.Request with the same key after the commit.
func Offer[A, T any, N pawl.EventName[T]](ctx context.Context, tx Tx, to pawl.Ref[A], name N, value T, key string) error {
	return offer(ctx, tx.ExecContext, to, outboxfeed.OfferMethod, value, map[string]string{"name": string(name), "key": key})
}

// OfferPgx is [Offer] for a transaction of pgx.
func OfferPgx[A, Tag, T any, N pawl.EventName[T]](ctx context.Context, tx PgxTx[Tag], to pawl.Ref[A], name N, value T, key string) error {
	return offer(ctx, tx.Exec, to, outboxfeed.OfferMethod, value, map[string]string{"name": string(name), "key": key})
}

func offer[A, Tag any](ctx context.Context, exec func(context.Context, string, ...any) (Tag, error), to pawl.Ref[A], method string, value any, labels map[string]string) error {
	encoded, err := exactjson.Marshal(value, exactjson.PlainJSON)
	if err != nil {
		return fmt.Errorf("encode the event %q: %w", labels["name"], err)
	}
	return add(ctx, exec, to, method, encoded, labels)
}

// OfferOrStartNext is like [Offer], but starts a new run with the input in unless an open run receives the event. It
// corresponds to the options OrStart(in) and pawl.NextRun.
func OfferOrStartNext[In, Out, T any, N pawl.EventName[T]](ctx context.Context, tx Tx, to pawl.Ref[pawl.Workflow[In, Out]], name N, value T, key string, in In) error {
	return offerOrStartNext(ctx, tx.ExecContext, to, string(name), value, key, in)
}

// OfferOrStartNextPgx is [OfferOrStartNext] for a transaction of pgx.
func OfferOrStartNextPgx[In, Out, Tag, T any, N pawl.EventName[T]](ctx context.Context, tx PgxTx[Tag], to pawl.Ref[pawl.Workflow[In, Out]], name N, value T, key string, in In) error {
	return offerOrStartNext(ctx, tx.Exec, to, string(name), value, key, in)
}

func offerOrStartNext[In, Out, Tag any](
	ctx context.Context, exec func(context.Context, string, ...any) (Tag, error), to pawl.Ref[pawl.Workflow[In, Out]], name string, value any, key string, in In,
) error {
	_, input, err := pawl.Raw(pawl.Workflow[In, Out](to.Type).Run, in)
	if err != nil {
		return err
	}
	return offer(ctx, exec, to, outboxfeed.NextRunMethod, value, map[string]string{"name": name, "key": key, "input": string(input)})
}

// Cancel cancels a run if and only if tx commits. If the run has not started by then, the cancellation is buffered
// until it does, as with pawl.OrWait.
func Cancel[In, Out any](ctx context.Context, tx Tx, run pawl.Ref[pawl.Workflow[In, Out]], reason string) error {
	return cancel(ctx, tx.ExecContext, run, reason)
}

// CancelPgx is [Cancel] for a transaction of pgx.
func CancelPgx[In, Out, Tag any](ctx context.Context, tx PgxTx[Tag], run pawl.Ref[pawl.Workflow[In, Out]], reason string) error {
	return cancel(ctx, tx.Exec, run, reason)
}

func cancel[A, Tag any](ctx context.Context, exec func(context.Context, string, ...any) (Tag, error), run pawl.Ref[A], reason string) error {
	if err := engine.CheckSize("the reason of the cancellation", len(reason), engine.ReasonLimit); err != nil {
		return err
	}
	encoded, _ := json.Marshal(reason) // a string always encodes
	return add(ctx, exec, run, outboxfeed.CancelMethod, encoded, map[string]string{})
}
