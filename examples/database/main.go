// Command database inserts an order into PostgreSQL exactly once, and deletes it if a later step fails. The files
// beside it are the same program in Python, JavaScript and Java. docs/guides/database.md explains them.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/database"
	"github.com/pawl-go/pawl/outbox"
)

// snippet: transact

// Order is an actor whose data are in the table orders.
type Order struct {
	id   string
	pool *pgxpool.Pool
	db   *database.DB[pgx.Tx]
}

// Place inserts the order.
func (o *Order) Place(ctx context.Context, item string) (string, error) {
	_, err := database.Transact(ctx, o.db, "insert", func(ctx context.Context, tx pgx.Tx) (pawl.None, error) {
		_, err := tx.Exec(ctx, `INSERT INTO orders (id, item) VALUES ($1, $2)`, o.id, item)
		return pawl.None{}, err
	}, pawl.Undo(pawl.Actor[*Order](o.id), (*Order).Remove, pawl.None{}))
	if err != nil {
		return "", err
	}
	if item == "yacht" { // stands for a later step that fails
		return "", errors.New("the card is declined")
	}
	return "placed", nil
}

// Remove undoes the insertion.
func (o *Order) Remove(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.None{}, database.Revert(ctx, o.db, "delete", func(ctx context.Context, tx pgx.Tx, _ pawl.None) error {
		_, err := tx.Exec(ctx, `DELETE FROM orders WHERE id = $1`, o.id)
		return err
	})
}

// snippet: outbox

func submit(ctx context.Context, pool *pgxpool.Pool, id, item string) error {
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `INSERT INTO orders (id, item) VALUES ($1, $2)`, id, item); err != nil {
			return err
		}
		return outbox.TellPgx(ctx, tx, Checkout.Ref(id), Checkout.Run, item)
	})
}

// end of snippet

// Checkout is a workflow of another process.
const Checkout pawl.Workflow[string, pawl.None] = "checkout"

// Rows counts the rows of the order.
func (o *Order) Rows(ctx context.Context, _ pawl.None) (n int, err error) {
	err = o.pool.QueryRow(ctx, `SELECT count(*) FROM orders WHERE id = $1`, o.id).Scan(&n)
	return n, err
}

func main() {
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) (err error) {
	pool, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer pool.Close()
	db := database.NewPgx(pool)

	app, err := pawl.Open(ctx, "local:./data", pawl.Config{App: "shop"})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, app.Close()) }()
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
	pawl.RegisterFunc(app, func(id string) *Order { return &Order{id, pool, db} })
	if err := app.Start(ctx); err != nil {
		return err
	}
	ctx = app.Context(ctx)
	for i, item := range []string{"book", "yacht"} {
		order := pawl.Actor[*Order](strconv.Itoa(i + 1))
		outcome, err := pawl.Call(ctx, order, (*Order).Place, item)
		if err != nil {
			outcome = err.Error()
		}
		rows, err := pawl.Call(ctx, order, (*Order).Rows, pawl.None{})
		if err != nil {
			return err
		}
		fmt.Printf("%s: %s, rows: %d\n", item, outcome, rows)
	}
	return submit(ctx, pool, "3", "pen")
}
