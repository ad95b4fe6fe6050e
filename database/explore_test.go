//go:build packages

package database_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/database"
	"github.com/pawl-go/pawl/outbox"
	"github.com/pawl-go/pawl/pawltest"
)

const checkout = pawl.Workflow[string, int]("checkout")

// shop has the workflow checkout, which inserts an entry, and takes it back unless it is paid.
type shop[Tx any] struct {
	db    *database.DB[Tx]
	query func(ctx context.Context, tx Tx, query string, args ...any) database.Row
}

func (s *shop[Tx]) checkout(ctx context.Context, name string) (int, error) {
	n, err := database.TransactOn(ctx, s.db, "insert", func(ctx context.Context, tx Tx, name string) (n int, _ error) {
		err := s.query(ctx, tx, "INSERT INTO entries (name) VALUES ($1) RETURNING n", name).Scan(&n)
		return n, err
	}, name, pawl.Undo(pawl.Actor[*clerk]("a"), (*clerk).Remove, pawl.None{}))
	if err != nil {
		return 0, err
	}
	paid, err := pawl.Ask[bool](ctx, "paid", nil).Wait(ctx)
	if err == nil && !paid {
		err = pawl.Final(errors.New("declined"))
	}
	return n, err
}

func (s *shop[Tx]) remove(ctx context.Context) error {
	return database.Revert(ctx, s.db, "remove", func(ctx context.Context, tx Tx, n int) error {
		return s.query(ctx, tx, "SELECT take_back($1)", n).Scan(&n)
	})
}

type clerk struct{ remove func(context.Context) error }

func (c *clerk) Remove(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.None{}, c.remove(ctx)
}

func (s *shop[Tx]) host(w *pawltest.World) {
	w.Host(func(app *pawl.App) {
		pawl.RegisterWorkflow(app, checkout, s.checkout)
		pawl.RegisterFunc(app, func(string) *clerk { return &clerk{s.remove} })
	})
}

// sell begins a paid and a declined checkout through the outbox, and rolls a third one back.
func (s *shop[Tx]) sell(w *pawltest.World, pool *sql.DB) {
	ctx := w.Context()
	must := func(err error) {
		w.Helper()
		if err != nil {
			w.Fatal(err)
		}
	}
	_, err := pool.ExecContext(ctx, "DELETE FROM entries; DELETE FROM taken_back")
	must(err)
	w.Outbox(pool)
	s.host(w)
	for _, name := range []string{"paid", "declined", "rolled back"} {
		tx, err := pool.BeginTx(ctx, nil)
		must(err)
		must(outbox.Tell(ctx, tx, checkout.Ref(name), checkout.Run, name))
		must(outbox.Offer(ctx, tx, checkout.Ref(name), "paid", name == "paid", ""))
		if name == "rolled back" {
			must(tx.Rollback())
		} else {
			must(tx.Commit())
		}
		w.Settle()
	}
	var got string
	must(pool.QueryRowContext(ctx, "SELECT concat((SELECT string_agg(name, ', ') FROM entries), '; ', (SELECT count(*) FROM taken_back))").Scan(&got))
	if got != "paid; 1" {
		w.Errorf("the entries and the number of undos are %q", got)
	}
}

// A run is on disk while its key is deleted, from a table without the trigger.
func TestRevertAfterASleepAndAPrune(t *testing.T) {
	t.Parallel()
	s := newDatabase(t, startPostgres(t))
	s.exec(tables + "; DROP TRIGGER note_pruned ON pawl_transactions; DROP TABLE pawl_transactions_pruned")
	pawltest.Run(t, func(w *pawltest.World) {
		shop, _ := openShop(w, s.url)
		shop.host(w)
		checkout.Start(w.Context(), "a", "book")
		w.Advance(30 * 24 * time.Hour)
		s.exec("DELETE FROM pawl_transactions")
		if err := pawl.Offer(w.Context(), checkout.Ref("a"), "paid", false); err != nil {
			w.Fatal(err)
		}
		w.Settle()
		if got := fmt.Sprint(w.Pending()); !strings.Contains(got, mayBePruned) {
			w.Errorf("pending: %s", got)
		}
	})
}

func openShop(w *pawltest.World, url string) (*shop[*sql.Tx], *sql.DB) {
	pool, err := sql.Open("pgx", url)
	if err != nil {
		w.Fatal(err)
	}
	w.Cleanup(func() { _ = pool.Close() })
	query := func(ctx context.Context, tx *sql.Tx, q string, args ...any) database.Row {
		return tx.QueryRowContext(ctx, q, args...)
	}
	return &shop[*sql.Tx]{database.New(pool), query}, pool
}

func TestExplore(t *testing.T) {
	t.Parallel()
	s := newDatabase(t, startPostgres(t))
	s.exec(tables)
	s.exec("INSERT INTO pawl_outbox (type, id, method) VALUES ('Other', 'older', 'take')")
	for name, scenario := range map[string]func(*pawltest.World){
		"sql": func(w *pawltest.World) {
			shop, pool := openShop(w, s.url)
			shop.sell(w, pool)
		},
		"pgx": func(w *pawltest.World) {
			pool, err := pgxpool.New(w.Context(), strings.Replace(s.url, "127.0.0.1", "localhost", 1)) // the resolver outlives a run
			if err != nil {
				w.Fatal(err)
			}
			db := stdlib.OpenDBFromPool(pool)
			w.Cleanup(func() { _ = db.Close(); pool.Close() })
			query := func(ctx context.Context, tx pgx.Tx, q string, args ...any) database.Row {
				return tx.QueryRow(ctx, q, args...)
			}
			(&shop[pgx.Tx]{database.NewPgx(pool), query}).sell(w, db)
		},
	} {
		t.Run(name, func(t *testing.T) { pawltest.Explore(t, scenario, pawltest.Failures(1), pawltest.Schedules(40)) })
	}
	s.expect("SELECT string_agg(id, ', ') FROM pawl_outbox", "older")
}
