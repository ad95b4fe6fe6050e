// Package outbox starts work in Pawl if, and only if, your own PostgreSQL transaction commits. Without it, a crash
// between your commit and your call to Pawl would leave an order that nothing processes.
//
// [Tell] inserts a row into the table of [Schema] as part of your transaction, and a [Relay] sends the committed rows
// to Pawl:
//
//	relay := outbox.Register(app, db) // before app.Start
//	go relay.Run(ctx)                 // after it
//
//	err := outbox.Tell(ctx, tx, order, (*Order).Place, purchase)
//
// Each row is sent exactly once, on any engine. Two rows are sent in order if one transaction inserted both, or if the
// first was committed before the second was inserted. The application must use the default codec.
//
// The relay is an actor. It stores the keys of the rows that it sends atomically with the tells, and deletes those rows
// in its next round. Each tell also has an idempotency key, in case a database failover brings deleted rows back.
package outbox

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"os"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

// Schema is the SQL that creates the outbox table, unless it exists. Run it and [Owners] with your migrations. Other
// programs and triggers can insert rows too: they set type, id, method and input, and optionally labels.
const Schema = `CREATE TABLE IF NOT EXISTS pawl_outbox (
	n      bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	key    uuid NOT NULL UNIQUE DEFAULT gen_random_uuid(), -- n may be given out again after a fail-over
	type   text NOT NULL CHECK (octet_length(type) BETWEEN 1 AND 128),
	id     text NOT NULL CHECK (octet_length(id) BETWEEN 1 AND 1024),
	method text NOT NULL CHECK (octet_length(method) BETWEEN 1 AND 128),
	input  json, -- NULL for a method without an argument
	labels json, -- an object of strings, such as {"traceparent": "..."}
	error  text  -- why the row cannot be sent; set it to NULL to retry
)`

// The owner is a setting, which the default of the column app reads. So the statement also fits a table without [Owners].
// The commit must be flushed, since a crash could otherwise lose a transaction whose work has begun.
const insert = `INSERT INTO pawl_outbox (type, id, method, input, labels)
SELECT $1::text, $2::text, $3::text, NULLIF($4::text, '')::json, $5::text::json FROM set_config('pawl.sender', $6, true),
set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true) AS flushes`

// Tx is a transaction of package database/sql: a *sql.Tx.
type Tx interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// Tell is pawl.Tell as part of your transaction tx: the request is sent if and only if tx commits. It carries the
// labels of ctx. Tell needs no running app. The row belongs to the app of ctx, or else to the application that PAWL_APP
// names.
func Tell[A, In, Out any](ctx context.Context, tx Tx, to pawl.Ref[A], m func(A, context.Context, In) (Out, error), in In) error {
	return tell(ctx, tx.ExecContext, to, m, in)
}

// PgxTx is a transaction of pgx: a pgx.Tx. The compiler infers Tag.
type PgxTx[Tag any] interface {
	Exec(ctx context.Context, query string, args ...any) (Tag, error)
}

// TellPgx is [Tell] for a transaction of pgx.
func TellPgx[A, In, Out, Tag any](ctx context.Context, tx PgxTx[Tag], to pawl.Ref[A], m func(A, context.Context, In) (Out, error), in In) error {
	return tell(ctx, tx.Exec, to, m, in)
}

func tell[A, In, Out, Tag any](
	ctx context.Context, exec func(context.Context, string, ...any) (Tag, error), to pawl.Ref[A], m func(A, context.Context, In) (Out, error), in In,
) error {
	method, input, err := pawl.Raw(m, in)
	if err != nil {
		return err
	}
	return add(ctx, exec, to, method, input, maps.Collect(pawl.Labels(ctx)))
}

func add[A, Tag any](
	ctx context.Context, exec func(context.Context, string, ...any) (Tag, error), to pawl.Ref[A], method string, input []byte, labels map[string]string,
) error {
	object, _ := json.Marshal(labels) // strings always encode
	if _, err := exec(ctx, insert, to.Type, to.ID, method, string(input), string(object), cmp.Or(probe.AppName(ctx), os.Getenv("PAWL_APP"))); err != nil {
		return fmt.Errorf("put the tell to %v.%s into the outbox: %w", to, method, err)
	}
	warnIfUnrelayed(ctx)
	return nil
}

// warnIfUnrelayed tells a test that nothing will send its row. A transaction of Go does not show its database, so the test has to name it.
func warnIfUnrelayed(ctx context.Context) {
	if probe.LacksRelay(ctx, (*mover)(nil).ActorType()) {
		slog.Warn("outbox: nothing sends this row, since the test has no relay: call w.Outbox(db) in the scenario, or else outbox.Register and Relay.Run")
	}
}
