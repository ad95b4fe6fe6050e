package orders

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/outbox"
)

// Schema creates the shop's own table, and the outbox.
const Schema = `CREATE TABLE orders (id text PRIMARY KEY, purchase jsonb NOT NULL,
	status text NOT NULL DEFAULT 'new', withdrawn boolean NOT NULL DEFAULT false);` + outbox.Schema

// books are the shop's rows in PostgreSQL.
type books struct{ db *sql.DB }

// enter inserts an order and starts its run: both or neither. It ignores an id that it knows.
func (b books) enter(ctx context.Context, id string, p Purchase) error {
	tx, err := b.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }()
	res, err := tx.ExecContext(ctx, `INSERT INTO orders (id, purchase) VALUES ($1, $2) ON CONFLICT DO NOTHING`, id, p)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); n == 0 {
		return err
	}
	if err := outbox.Tell(ctx, tx, Order.Ref(id), Order.Run, p); err != nil {
		return err
	}
	return tx.Commit()
}

// withdraw cancels an order. The run of a new order may still be in the outbox: it finds the flag in
// its row when it begins.
func (b books) withdraw(ctx context.Context, id string) error {
	var status string
	err := b.db.QueryRowContext(ctx, `UPDATE orders SET withdrawn = true WHERE id = $1 RETURNING status`, id).Scan(&status)
	if err != nil || status != "accepted" {
		return err
	}
	return pawl.Cancel(ctx, Order.Ref(id), "withdrawn by the customer")
}

// Mark implements Shop.Books.
func (b books) Mark(ctx context.Context, id, status string) (customer string, err error) {
	var withdrawn bool
	err = b.db.QueryRowContext(ctx, `UPDATE orders SET status = CASE WHEN status IN ('new', 'accepted') THEN $2 ELSE status END
		WHERE id = $1 RETURNING purchase->>'customer', withdrawn`, id, status).Scan(&customer, &withdrawn)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return "", pawl.Final(fmt.Errorf("order %s has no row", id))
	case withdrawn && status == "accepted":
		return "", fmt.Errorf("order %s is withdrawn: %w", id, pawl.ErrCanceled)
	}
	return customer, err
}

func (b books) status(ctx context.Context, id string) (status string, err error) {
	err = b.db.QueryRowContext(ctx, `SELECT status FROM orders WHERE id = $1`, id).Scan(&status)
	return status, err
}
