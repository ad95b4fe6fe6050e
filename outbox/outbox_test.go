//go:build systems

package outbox_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/postgres"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
	"github.com/pawl-go/pawl/outbox"
)

// Inbox keeps the numbers that it is told.
type Inbox struct{ got pawl.Value[[]int] }

func (b *Inbox) Take(ctx context.Context, n int) (pawl.None, error) {
	if pawl.Label(ctx, "sign") == "minus" {
		n = -n
	}
	b.got.Edit(ctx, func(got *[]int) { *got = append(*got, n) })
	return pawl.None{}, nil
}

func (b *Inbox) All(ctx context.Context, _ pawl.None) ([]int, error) { return b.got.Get(ctx), nil }

// sum adds two offers to its input.
const sum pawl.Workflow[int, int] = "sum"

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{"relay": func(args []string) error {
		_, relay, err := start(context.Background(), args[0], args[1])
		if err == nil {
			go relay.Run(context.Background())
			_, _ = io.Copy(io.Discard, os.Stdin)
		}
		return err
	}})
	m.Run()
}

func start(ctx context.Context, engine, database string) (*pawl.App, *outbox.Relay, error) {
	quiet := slog.New(slog.DiscardHandler)
	db, err := sql.Open("pgx", database)
	if err != nil {
		return nil, nil, err
	}
	app, err := pawl.Open(ctx, engine, pawl.Config{App: "mail", Logger: quiet})
	if err != nil {
		return nil, nil, err
	}
	pawl.Register[Inbox](app)
	pawl.RegisterWorkflow(app, sum, func(ctx context.Context, n int) (int, error) {
		x, err1 := pawl.Receive[int](ctx, "more")
		y, err2 := pawl.Receive[int](ctx, "more")
		return n + x + y, errors.Join(err1, err2)
	})
	relay := outbox.Register(app, db)
	relay.Every, relay.Logger = 5*time.Millisecond, quiet
	return app, relay, app.Start(ctx)
}

// site is a database with an outbox, and a table whose trigger fills that.
type site struct {
	*testing.T
	url string
	db  *sql.DB
}

func newSite(t *testing.T, url string) *site {
	db, err := sql.Open("pgx", url)
	s := &site{t, url, db}
	s.must(err)
	t.Cleanup(func() { _ = db.Close() })
	guide, err := os.ReadFile("../docs/reference/database.md")
	s.must(err)
	var trigger string
	for _, block := range strings.Split(string(guide), "```sql\n")[1:] {
		if code, _, _ := strings.Cut(block, "```"); strings.Contains(code, "TRIGGER") {
			trigger = code
		}
	}
	s.exec(outbox.Schema + ";" + outbox.Owners + "; CREATE TABLE letters (inbox text, number int, PRIMARY KEY (inbox, number));" + trigger)
	return s
}

func (s *site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *site) exec(query string) {
	s.Helper()
	_, err := s.db.ExecContext(s.Context(), query)
	s.must(err)
}

// until waits for a condition in SQL.
func (s *site) until(condition string) {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.Context(), 3*time.Minute)
	defer cancel()
	for holds := false; s.db.QueryRowContext(ctx, "SELECT "+condition).Scan(&holds) != nil || !holds; <-time.After(5 * time.Millisecond) {
		s.must(ctx.Err())
	}
}

// expect runs a relay until the outbox is empty, and compares the inboxes.
func (s *site) expect(engine string, want map[string][]int) {
	s.Helper()
	app, relay, err := start(s.Context(), engine, s.url)
	s.must(err)
	ctx, stop := context.WithCancel(app.Context(s.Context()))
	var wg sync.WaitGroup
	defer func() { stop(); wg.Wait(); s.must(app.Close()) }()
	wg.Go(func() { relay.Run(ctx) })
	s.until("NOT EXISTS (SELECT FROM pawl_outbox WHERE error IS NULL)")
	for id, want := range want {
		if got, err := pawl.Call(ctx, pawl.Actor[*Inbox](id), (*Inbox).All, pawl.None{}); !slices.Equal(got, want) {
			s.Errorf("inbox %s has %v, %v; want %v", id, got, err, want)
		}
	}
}

// A trigger does not turn synchronous_commit on. A crash must not lose its transaction once the row is sent.
func TestARowIsFlushedBeforeItIsSent(t *testing.T) {
	s := newSite(t, rig.Postgres(t, "", "synchronous_commit=off", "wal_writer_delay=10s").URL())
	s.exec(`INSERT INTO letters VALUES ('a', 1)`)
	var written string
	s.must(s.db.QueryRowContext(t.Context(), `SELECT pg_current_wal_insert_lsn()::text`).Scan(&written))
	s.expect("local:"+t.TempDir(), map[string][]int{"a": {1}})
	var isFlushed bool
	s.must(s.db.QueryRowContext(t.Context(), `SELECT pg_current_wal_flush_lsn() >= $1::text::pg_lsn`, written).Scan(&isFlushed))
	if !isFlushed {
		t.Error("the row was sent, and a crash would lose its transaction")
	}
}

// The check moves rows too. A later attempt of it may find none, since any relay may have moved the rest.
func TestTheCheckEndsWhenOthersHaveMovedTheRows(t *testing.T) {
	s := newSite(t, rig.Postgres(t, "").URL())
	s.exec(`INSERT INTO pawl_outbox (type, id, method, labels) VALUES ('Inbox', 'a', 'Take', '1')`)
	app, _, err := start(t.Context(), "local:"+t.TempDir(), s.url)
	s.must(err)
	defer func() { s.must(app.Close()) }()
	ended := make(chan error)
	go func() {
		_, err := pawl.CallRaw(app.Context(t.Context()), "PawlOutbox", "watch", "Check", nil)
		ended <- err
	}()
	for hasFailed := false; !hasFailed; <-time.After(5 * time.Millisecond) {
		for in, err := range app.Admin().Invocations(t.Context(), pawl.Query{}) {
			s.must(err)
			hasFailed = hasFailed || strings.Contains(in.LastError, "a row cannot be sent")
		}
	}
	s.exec(`DELETE FROM pawl_outbox`)
	s.must(<-ended)
}

func TestStartAndOffers(t *testing.T) {
	s, ctx, engine := newSite(t, rig.Postgres(t, "").URL()), t.Context(), "local:"+t.TempDir()
	s.exec(`INSERT INTO pawl_outbox (type, id, method, input) VALUES ('sum', 'a', '@offer', '7')`)
	for _, more := range []int{10, 10, 200} { // a webhook that comes twice, and another one
		tx, err := s.db.BeginTx(ctx, nil)
		s.must(err)
		s.must(outbox.Tell(ctx, tx, sum.Ref("a"), sum.Run, 1))
		s.must(outbox.Offer(ctx, tx, sum.Ref("a"), "more", more, fmt.Sprint(more)))
		s.must(tx.Commit())
	}
	s.expect(engine, nil)
	s.until("(SELECT count(*) = 1 FROM pawl_outbox WHERE error LIKE '%name%')")
	app, _, err := start(ctx, engine, s.url)
	s.must(err)
	defer func() { s.must(app.Close()) }()
	if got, err := sum.Attach(app.Context(ctx), "a").Wait(ctx); got != 211 {
		t.Errorf("the run gives %d, %v", got, err)
	}
}

func TestSenders(t *testing.T) {
	s, ctx, inbox := newSite(t, rig.Postgres(t, "").URL()), t.Context(), pawl.Actor[*Inbox]("a")
	engine := "local:" + t.TempDir()
	begin := func(n int) *sql.Tx {
		tx, err := s.db.BeginTx(ctx, nil)
		s.must(err)
		s.must(outbox.Tell(ctx, tx, inbox, (*Inbox).Take, n))
		return tx
	}
	slow := begin(4) // has the lowest number, and commits last
	s.must(begin(0).Rollback())
	s.must(begin(1).Commit())
	s.exec(`INSERT INTO pawl_outbox (type, id, method, input) VALUES ('Inbox', 'a', 'Take', to_json(repeat('x', 5000000)))`)
	conn, err := pgx.Connect(ctx, s.url)
	s.must(err)
	defer conn.Close(ctx)
	s.must(pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		return outbox.TellPgx(pawl.WithLabel(ctx, "sign", "minus"), tx, inbox, (*Inbox).Take, 2)
	}))
	s.exec(`INSERT INTO letters VALUES ('a', 3); CREATE TABLE behind AS TABLE pawl_outbox`)
	s.expect(engine, map[string][]int{"a": {1, -2, 3}})
	s.until(`(SELECT error LIKE '%too_large%' FROM pawl_outbox)`)

	// The rows come back, as after a fail-over to a replica that has missed their deletion.
	s.must(slow.Commit())
	s.expect(engine, map[string][]int{"a": {1, -2, 3, 4}})
	s.exec(`INSERT INTO pawl_outbox OVERRIDING SYSTEM VALUE TABLE behind ON CONFLICT DO NOTHING`)
	s.expect(engine, map[string][]int{"a": {1, -2, 3, 4}})
}

// Three senders continue while the relay's process is killed, PostgreSQL restarts, and a replica
// takes over.
func TestRestartAndFailOver(t *testing.T) {
	for _, name := range []string{"local", "postgres"} {
		t.Run(name, func(t *testing.T) {
			primary := rig.Postgres(t, "")
			replica, err := servers.StartReplica(t.Context(), primary.Addr())
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(replica.Close)
			both := "postgres://postgres@" + primary.Addr() + "," + replica.Addr() + "/postgres"
			s := newSite(t, both+"?target_session_attrs=read-write")
			s.exec(`ALTER SYSTEM SET synchronous_standby_names = '*'`)
			s.until(`pg_reload_conf() AND EXISTS (SELECT FROM pg_stat_replication WHERE sync_state = 'sync')`)
			engine := map[string]string{"local": "local:" + t.TempDir(), "postgres": both + "?schema=pawl"}[name]
			relay := rig.Again(t, "relay", engine, s.url)
			kill := func() { relay.Kill(); relay = rig.Again(t, "relay", engine, s.url) }
			stop := s.send("a", "b", "c")
			for _, fail := range []func(){
				kill, func() { primary.Kill(); s.must(primary.Start(t.Context())) }, kill,
				func() { primary.Kill(); s.must(replica.Promote(t.Context())) }, func() { relay.Kill() },
			} {
				s.relays()
				fail()
			}
			s.expect(engine, stop())
		})
	}
}

// relays waits until more rows have been sent and told.
func (s *site) relays() {
	const sent = "(SELECT count(*) FROM letters)"
	var before int
	for s.db.QueryRowContext(s.Context(), sent).Scan(&before) != nil {
		s.until("true")
	}
	s.until(fmt.Sprint(sent, " - (SELECT count(*) FROM pawl_outbox) > ", before+30))
}

// send sends 0, 1, 2 and so on to each inbox. Its result ends that, and returns the numbers.
func (s *site) send(inboxes ...string) (stop func() map[string][]int) {
	var wg sync.WaitGroup
	var stopped atomic.Bool
	sent := make([][]int, len(inboxes))
	for i, inbox := range inboxes {
		wg.Go(func() {
			for err := error(nil); (err != nil || !stopped.Load()) && s.Context().Err() == nil; <-time.After(20 * time.Millisecond) {
				if _, err = s.db.ExecContext(s.Context(), `INSERT INTO letters VALUES ($1, $2) ON CONFLICT DO NOTHING`, inbox, len(sent[i])); err == nil {
					sent[i] = append(sent[i], len(sent[i]))
				}
			}
		})
	}
	return func() map[string][]int {
		stopped.Store(true)
		wg.Wait()
		all := map[string][]int{}
		for i, inbox := range inboxes {
			all[inbox] = sent[i]
		}
		return all
	}
}
