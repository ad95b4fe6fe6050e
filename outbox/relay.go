package outbox

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/backoff"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/outboxfeed"
)

const (
	batchRows  = 100              // is also the most offers that a step may make
	batchBytes = 1 << 20          // a batch ends with the row that reaches it
	patience   = 30 * time.Second // with the database
)

// Relay sends the committed rows of the outbox to Pawl. Get it from [Register], and set its fields before you call
// [Relay.Run].
type Relay struct {
	Every  time.Duration // how often to poll an empty table; default 100 ms
	Logger *slog.Logger  // default slog.Default()

	app *pawl.App
	db  *sql.DB

	failing atomic.Bool // the last look of Run has failed
}

// Register prepares the app to relay the outbox in db, by registering the actor type "PawlOutbox". Call it before
// app.Start, and [Relay.Run] afterwards. For a pool of pgx, pass stdlib.OpenDBFromPool(pool).
//
// An application has one outbox, so all its workers must use the same table, on the primary server.
func Register(app *pawl.App, db *sql.DB) *Relay {
	r := &Relay{Every: 100 * time.Millisecond, Logger: slog.Default(), app: app, db: db}
	pawl.RegisterFunc(app, func(string) *mover { return &mover{relay: r} })
	return r
}

// Run sends rows until ctx ends. After an error it logs the error, lists it in `pawl problems`, and retries. Any number
// of processes may call Run. Polling an empty table writes nothing to the engine.
func (r *Relay) Run(ctx context.Context) {
	ctx = r.app.Context(ctx)
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() { r.watch(ctx) })
	for failures := 0; ctx.Err() == nil; {
		moved, err := r.look(ctx)
		r.failing.Store(err != nil)
		if failures++; err == nil {
			failures = 0
		} else if failures&(failures-1) == 0 && ctx.Err() == nil { // the 1st, 2nd, 4th and so on
			r.Logger.Warn("outbox: rows wait because the relay cannot send them; it keeps retrying", "failures", failures, "error", err)
		}
		if moved == 0 {
			_ = backoff.Sleep(ctx, r.Every) // the loop checks ctx
		}
	}
}

// look has the actor move rows if there are any.
func (r *Relay) look(ctx context.Context) (moved int, err error) {
	query, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if some, err := r.hasRows(query, share{}); !some { // an empty table costs one query
		return 0, err
	}
	s, err := r.share(query)
	if err != nil {
		return 0, err
	}
	if some, err := r.hasRows(query, s); !some {
		return 0, err
	}
	return pawl.Call(ctx, pawl.Actor[*mover]("pawl_outbox"), (*mover).Move, pawl.None{}, pawl.RepeatStep) // a retry of Check may find no rows
}

func (r *Relay) hasRows(ctx context.Context, s share) (some bool, err error) {
	own, args := s.rows()
	err = r.db.QueryRowContext(ctx, `SELECT EXISTS (SELECT `+own+` AND error IS NULL)`, args...).Scan(&some)
	return some, err
}

// mover is the actor of the relay.
type mover struct {
	relay *Relay
	told  pawl.Value[[]string] // the keys of the rows that the last run has told
}

// ActorType names the type.
func (*mover) ActorType() string { return "PawlOutbox" }

// Move deletes the rows of the last run, and tells the next ones. It returns their number.
func (m *mover) Move(ctx context.Context, _ pawl.None) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	// As an action, the deletion waits until the tells of the last run are committed.
	told := strings.Join(m.told.Get(ctx), ",")
	if _, err := pawl.Act(ctx, "delete", func(ctx context.Context) (pawl.None, error) {
		_, err := m.relay.db.ExecContext(ctx, `DELETE FROM pawl_outbox WHERE key = ANY (string_to_array($1, ',')::uuid[])`, told)
		return pawl.None{}, pawl.Final(err) // Run tries again
	}); err != nil {
		return 0, fmt.Errorf("delete the rows that were told: %w", err)
	}
	rows, err := m.relay.next(ctx)
	if err != nil {
		return 0, fmt.Errorf("read the outbox: %w", err)
	}
	var keys []string
	for _, row := range rows {
		if err := row.tell(ctx); err == nil {
			keys = append(keys, row.key)
		} else if err := m.relay.reject(ctx, &row, err); err != nil {
			return 0, err
		}
	}
	m.told.Set(ctx, keys)
	return len(rows), nil
}

type row struct {
	key, typ, id, method string
	input, labels        []byte
}

// areFlushed is a condition that holds. Where synchronous_commit is off, a row that plain SQL has inserted is visible before it is
// durable. The lock gives the read a commit that is flushed, and with it all earlier commits.
const areFlushed = `CASE WHEN current_setting('synchronous_commit') <> 'off' THEN true
ELSE (SELECT count(set_config('synchronous_commit', 'on', true)) FROM (SELECT FROM pawl_outbox AS o WHERE o.n = pawl_outbox.n FOR KEY SHARE) AS locked) >= 0 END`

// next reads the oldest rows of the application.
func (r *Relay) next(ctx context.Context) (batch []row, err error) {
	s, err := r.share(ctx)
	if err != nil {
		return nil, err
	}
	own, args := s.rows()
	rows, err := r.db.QueryContext(ctx,
		fmt.Sprint(`SELECT key::text, type, id, method, input::text, COALESCE(labels::text, '{}') `, own, ` AND error IS NULL AND `, areFlushed, ` ORDER BY n LIMIT `, batchRows), args...)
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, rows.Close()) }()
	for size := 0; size < batchBytes && rows.Next(); {
		var x row
		if err := rows.Scan(&x.key, &x.typ, &x.id, &x.method, &x.input, &x.labels); err != nil {
			return nil, err
		}
		batch, size = append(batch, x), size+len(x.input)
	}
	return batch, rows.Err()
}

// tell sends the row, with its own labels instead of the relay's.
func (x *row) tell(ctx context.Context) error {
	labels := map[string]string{}
	for k := range pawl.Labels(ctx) {
		labels[k] = ""
	}
	if err := json.Unmarshal(x.labels, &labels); err != nil {
		return fmt.Errorf("its labels are no object of strings: %w", err)
	}
	if outboxfeed.IsOffer(x.method) {
		o, err := outboxfeed.OfferOf(engine.Actor{Type: x.typ, ID: x.id}, x.method, x.key, x.input, labels)
		if err != nil {
			return err
		}
		return dispatch.From(ctx).Offer(dispatch.WithLabels(ctx, ""), o)
	}
	for _, k := range slices.Sorted(maps.Keys(labels)) {
		ctx = pawl.WithLabel(ctx, k, labels[k])
	}
	key := fmt.Sprintf("%s %s %x", x.key, x.method, sha256.Sum256(x.input)) // a key must not return with other content
	return pawl.TellRaw(ctx, x.typ, x.id, x.method, x.input, pawl.Key(key))
}

// reject marks a row that can never be sent, so that it does not hold up the others.
func (r *Relay) reject(ctx context.Context, x *row, cause error) error {
	if errors.Is(cause, pawl.ErrEnded) { // that is not the row's fault
		return cause
	}
	r.Logger.Error("outbox: a row cannot be sent, and stays in the table with its error", "key", x.key, "error", cause)
	_, err := r.db.ExecContext(ctx, `UPDATE pawl_outbox SET error = $1 WHERE key = $2::text::uuid`, cause.Error(), x.key)
	return err
}
