// Package outboxfeed takes the place of the outbox's relay in the runs of a test. The relay is an actor that looks at its table ten
// times a second, which would multiply the points of an exploration, and never let virtual time skip. So the test kit takes the
// committed rows itself whenever all code waits, and sends them as a client. A [Feed] takes all new rows of a table that the test has named,
// and a [Watch] only the rows that the test has announced.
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
	listKeys    = `SELECT COALESCE(string_agg(key::text, ','), '') FROM pawl_outbox`
	takeRows    = `WITH taken AS (DELETE FROM pawl_outbox WHERE key <> ALL (string_to_array($1, ',')::uuid[]) RETURNING *)` + selectTaken
	selectTaken = ` SELECT key::text, type, id, method, input::text, COALESCE(labels::text, '{}') FROM taken ORDER BY n`
)

// The methods of the rows that are no tells.
const (
	// OfferMethod is that of an event. The input is its value, and the labels are "name" and perhaps "key".
	OfferMethod = "@offer"
	// NextRunMethod is that of an event that may start the next run. It has one more label, "input", with the JSON of the start.
	NextRunMethod = "@offer_next_run"
	// CancelMethod is that of a cancellation that waits for its run. The input is its reason, as a JSON string.
	CancelMethod = "@cancel"
)

// IsOffer reports whether a row with a method is sent as an offer.
func IsOffer(method string) bool {
	return method == OfferMethod || method == NextRunMethod || method == CancelMethod
}

// OfferOf returns the offer for such a row. The real relay uses it too.
func OfferOf(to engine.Actor, method, key string, input []byte, labels map[string]string) (dispatch.Offer, error) {
	if method == CancelMethod {
		var reason string
		if input != nil {
			if err := json.Unmarshal(input, &reason); err != nil {
				return dispatch.Offer{}, fmt.Errorf("the input of a row with the method @cancel must be the reason, as a JSON string: %w", err)
			}
		}
		return dispatch.CancelOffer(to, reason, key)
	}
	o := dispatch.Offer{Offer: engine.Offer{Actor: to, Name: labels["name"], Key: cmp.Or(labels["key"], key), Value: input}}
	if o.Starts, o.StartsNext = method == NextRunMethod, method == NextRunMethod; o.Starts && labels["input"] != "" {
		o.Input = []byte(labels["input"])
	}
	return o, nil
}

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
func (f *Feed) Take(ctx context.Context) ([]Row, error) { return take(ctx, f.db, takeRows, f.older) }

func take(ctx context.Context, db *sql.DB, statement, keys string) (taken []Row, err error) {
	rows, err := db.QueryContext(ctx, statement, keys)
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
	if IsOffer(r.Method) {
		o, err := OfferOf(r.To, r.Method, r.key, r.input, members)
		if err != nil {
			return err
		}
		return client.Offer(ctx, o)
	}
	var labels engine.Labels
	for _, name := range slices.Sorted(maps.Keys(members)) {
		labels = labels.With(name, members[name])
	}
	_, err := client.Tell(dispatch.WithLabels(ctx, labels), dispatch.Call{To: r.To, Method: r.Method, Payload: r.input})
	return err
}
