// Package outboxfeed takes the place of the outbox's relay in the runs of a test. The relay is an actor that looks at its table ten
// times a second, which would multiply the points of an exploration, and never let virtual time skip. So the test kit takes the
// committed rows itself whenever all code waits, and sends them as a client.
package outboxfeed

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

const (
	listKeys = `SELECT COALESCE(string_agg(key::text, ','), '') FROM pawl_outbox`
	takeRows = `WITH taken AS (DELETE FROM pawl_outbox WHERE key <> ALL (string_to_array($1, ',')::uuid[]) RETURNING *)
SELECT key::text, type, id, method, input::text, COALESCE(labels::text, '{}') FROM taken ORDER BY n`
)

// offerMethod is the method of a row that is an offer.
const offerMethod = "@offer"

// Feed is the outbox of one run of a test.
type Feed struct {
	db    *sql.DB
	older string // the keys of the rows that are not the run's, with commas between
}

// Open begins a feed. The rows that the table has by now stay there.
func Open(ctx context.Context, db *sql.DB) (*Feed, error) {
	f := &Feed{db: db}
	if err := db.QueryRowContext(ctx, listKeys).Scan(&f.older); err != nil {
		return nil, fmt.Errorf("read the outbox table (`pawl database create` creates it): %w", err)
	}
	return f, nil
}

// Row is a tell or an offer.
type Row struct {
	To     engine.Actor
	Method string

	key           string
	input, labels []byte
}

// Take deletes the committed rows of the run, and returns them in their order.
func (f *Feed) Take(ctx context.Context) (taken []Row, err error) {
	rows, err := f.db.QueryContext(ctx, takeRows, f.older)
	if err != nil {
		return nil, fmt.Errorf("take the rows of the outbox: %w", err)
	}
	defer func() { err = cmp.Or(err, rows.Close()) }()
	for rows.Next() {
		var r Row
		if err := rows.Scan(&r.key, &r.To.Type, &r.To.ID, &r.Method, &r.input, &r.labels); err != nil {
			return nil, err
		}
		taken = append(taken, r)
	}
	return taken, rows.Err()
}

// Send returns when the engine has recorded the row.
func (r *Row) Send(ctx context.Context, client *dispatch.Worker) error {
	if err := r.send(ctx, client); err != nil {
		return fmt.Errorf("send the row of the outbox for %v.%s: %w", r.To, r.Method, err)
	}
	return nil
}

func (r *Row) send(ctx context.Context, client *dispatch.Worker) error {
	var members map[string]string
	if err := json.Unmarshal(r.labels, &members); err != nil {
		return fmt.Errorf("its labels are not a JSON object of strings: %w", err)
	}
	if r.Method == offerMethod {
		return client.Offer(ctx, dispatch.Offer{Offer: engine.Offer{Actor: r.To, Name: members["name"], Key: cmp.Or(members["key"], r.key), Value: r.input}})
	}
	var labels engine.Labels
	for _, name := range slices.Sorted(maps.Keys(members)) {
		labels = labels.With(name, members[name])
	}
	_, err := client.Tell(dispatch.WithLabels(ctx, labels), dispatch.Call{To: r.To, Method: r.Method, Payload: r.input})
	return err
}
