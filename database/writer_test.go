//go:build packages

package database_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/database"
	"github.com/pawl-go/pawl/outbox"
)

// Job is the input of the actor Writer, which testdata has in the other languages.
type Job struct {
	SQL string `json:"sql"` // returns one row with the number n
	// In the transaction, "tell" puts a tell to Note into the outbox, "commit" commits, and "refuse" returns an error.
	// After it, "fail" returns an error. Only in Go, "hold" waits without end.
	Ending   string  `json:"ending"`
	Attempts int     `json:"attempts"`
	Timeout  float64 `json:"timeout"` // in seconds
	Strict   bool    `json:"strict"`  // the transaction is serializable

	Unheeded string `json:"unheeded,omitempty"` // a second statement, which the code does not await, or whose error it ignores
	Late     string `json:"late,omitempty"`     // a statement on the code's handle, after the transaction
}

type written struct {
	N     int
	Stamp string
}

// stamp has to come back equal. In the other languages it has parts that JSON lacks.
const stamp = "ü\x00'"

// Writer runs the statement of a Job as a transaction.
type Writer[Tx any] struct {
	db    *database.DB[Tx]
	query func(ctx context.Context, tx Tx, query string) database.Row
	tell  func(ctx context.Context, tx Tx, to pawl.Ref[*actor]) error
	end   func(ctx context.Context, tx Tx) error
}

func (w *Writer[Tx]) write(ctx context.Context, self string, job Job) (int, error) {
	db := w.db
	if job.Strict {
		db = db.WithIsolation(sql.LevelSerializable)
	}
	policy := pawl.Backoff{Attempts: job.Attempts, Timeout: time.Duration(job.Timeout * float64(time.Second)), First: 10 * time.Millisecond}
	var kept Tx
	got, err := database.Transact(ctx, db, "write", func(ctx context.Context, tx Tx) (out written, err error) {
		out.Stamp, err = stamp, w.query(ctx, tx, job.SQL).Scan(&out.N)
		if kept = tx; job.Unheeded != "" {
			_ = w.query(ctx, tx, job.Unheeded).Scan(new(int))
		}
		if err == nil && strings.Contains(job.Ending, "tell") {
			err = w.tell(pawl.WithLabel(ctx, "tenant", "a"), tx, pawl.Actor[*actor](self))
		}
		if err == nil && strings.Contains(job.Ending, "commit") {
			err = w.end(ctx, tx)
		}
		if err == nil && strings.Contains(job.Ending, "refuse") {
			err = pawl.Final(errors.New("refused"))
		}
		return out, err
	}, pawl.Undo(pawl.Actor[*actor](self), (*actor).TakeBack, pawl.None{}), policy)
	if job.Late != "" {
		_ = w.query(ctx, kept, job.Late).Scan(new(int))
	}
	switch {
	case err != nil:
		return 0, err
	case got.Stamp != stamp:
		return 0, fmt.Errorf("the result is %v", got)
	case job.Ending == "fail":
		return 0, pawl.Final(errors.New("failed"))
	case job.Ending == "hold":
		<-ctx.Done()
	}
	return got.N, nil
}

// The actor "commits" commits in its revert, and the actor "twice" reverts twice.
func (w *Writer[Tx]) takeBack(ctx context.Context, self string) error {
	code := func(ctx context.Context, tx Tx, got written) error {
		if err := w.query(ctx, tx, fmt.Sprintf("SELECT take_back(%d)", got.N)).Scan(new(int)); err != nil || self != "commits" {
			return err
		}
		return w.end(ctx, tx)
	}
	if err := database.Revert(ctx, w.db, "take back", code); err != nil || self != "twice" {
		return err
	}
	return database.Revert(ctx, w.db, "again", code)
}

func (w *Writer[Tx]) note(ctx context.Context) error {
	_, err := database.Transact(ctx, w.db, "note", func(ctx context.Context, tx Tx) (pawl.None, error) {
		return pawl.None{}, w.query(ctx, tx, "INSERT INTO entries (name) VALUES ('noted') RETURNING n").Scan(new(int))
	})
	return err
}

// actor is the type Writer, for either driver.
type actor struct {
	id     string
	onPool func(ctx context.Context, query string) database.Row
	driver interface {
		write(ctx context.Context, self string, job Job) (int, error)
		takeBack(ctx context.Context, self string) error
		note(ctx context.Context) error
		statuses(ctx context.Context, _ pawl.None) (bool, error)
	}
}

func (*actor) ActorType() string { return "Writer" }

func (a *actor) Write(ctx context.Context, job Job) (int, error) {
	return a.driver.write(ctx, a.id, job)
}

func (a *actor) TakeBack(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.None{}, a.driver.takeBack(ctx, a.id)
}

// Plain runs the statement in a plain action.
func (a *actor) Plain(ctx context.Context, job Job) (int, error) {
	return pawl.Act(ctx, "plain", func(ctx context.Context) (n int, err error) {
		err = a.onPool(ctx, job.SQL).Scan(&n)
		return n, err
	}, pawl.Backoff{Attempts: job.Attempts})
}

func (a *actor) Forward(ctx context.Context, job Job) (int, error) {
	n, err := pawl.Call(ctx, pawl.Actor[*actor]("callee"), (*actor).Write, Job{SQL: job.SQL}, pawl.Once("write"))
	if job.Ending == "hold" {
		<-ctx.Done()
	}
	return n, err
}

func (a *actor) Note(ctx context.Context, told string) (pawl.None, error) {
	if told != stamp || pawl.Label(ctx, "tenant") != "a" {
		return pawl.None{}, fmt.Errorf("the input is %q", told)
	}
	return pawl.None{}, a.driver.note(ctx)
}

// hostWriter is the program in Go. Its argument is sql, wrapped or pgx.
func hostWriter(args []string) error {
	ctx, url := context.Background(), os.Getenv("DATABASE")
	var template actor
	if args[0] != "pgx" {
		pool, err := sql.Open(strings.Replace(args[0], "sql", "pgx", 1), url)
		if err != nil {
			return err
		}
		pool.SetMaxOpenConns(8)
		pool.SetMaxIdleConns(8)
		template.onPool = func(ctx context.Context, q string) database.Row { return pool.QueryRowContext(ctx, q) }
		template.driver = &Writer[*sql.Tx]{
			db:    database.New(pool),
			query: func(ctx context.Context, tx *sql.Tx, q string) database.Row { return tx.QueryRowContext(ctx, q) },
			tell: func(ctx context.Context, tx *sql.Tx, to pawl.Ref[*actor]) error {
				return outbox.Tell(ctx, tx, to, (*actor).Note, stamp)
			},
			end: func(_ context.Context, tx *sql.Tx) error { return tx.Commit() },
		}
	} else {
		pool, err := pgxpool.New(ctx, url+"&pool_max_conns=8")
		if err != nil {
			return err
		}
		template.onPool = func(ctx context.Context, q string) database.Row { return pool.QueryRow(ctx, q) }
		template.driver = &Writer[pgx.Tx]{
			db:    database.NewPgx(pool),
			query: func(ctx context.Context, tx pgx.Tx, q string) database.Row { return tx.QueryRow(ctx, q) },
			tell: func(ctx context.Context, tx pgx.Tx, to pawl.Ref[*actor]) error {
				return outbox.TellPgx(ctx, tx, to, (*actor).Note, stamp)
			},
			end: func(ctx context.Context, tx pgx.Tx) error { return tx.Commit(ctx) },
		}
	}
	app, err := pawl.Open(ctx, os.Getenv("ENGINE"), pawl.Config{App: "main"})
	if err != nil {
		return err
	}
	pawl.RegisterFunc(app, func(id string) *actor { return &actor{id, template.onPool, template.driver} })
	pawl.RegisterWorkflow(app, "statuses", template.driver.statuses)
	var relay *outbox.Relay
	if url := os.Getenv("OUTBOX"); url != "" {
		db, err := sql.Open("pgx", url)
		if err != nil {
			return err
		}
		relay = outbox.Register(app, db)
	}
	if err := app.Start(ctx); err != nil {
		return err
	}
	if relay != nil {
		go relay.Run(ctx)
	}
	fmt.Fprintln(os.Stdout, "ready")
	<-app.Fenced() // it has not been able to join again
	return pawl.ErrFenced
}
