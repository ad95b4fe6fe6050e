package ordersrun

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/orders"
)

// accounts has a row for each order, with all that the partners have done for it.
const accounts = `(SELECT id, status, withdrawn, purchase, (purchase->'amount')::int AS amount, d.* FROM orders o, LATERAL (SELECT
	count(*) FILTER (WHERE what = 'charges') AS charges,
	count(*) FILTER (WHERE what = 'refunds') AS refunds,
	count(*) FILTER (WHERE what = 'screenings') AS screenings,
	count(*) FILTER (WHERE body->>'To' = 'manager') AS asked,
	string_agg(body->>'Text', ' ') FILTER (WHERE body->>'To' = purchase->>'customer') AS told,
	COALESCE(sum((body->'Amount')::int) FILTER (WHERE what = 'charges'
		AND NOT EXISTS (SELECT FROM done r WHERE r.what = 'refunds' AND r.key = d.key)), 0) AS paid
	FROM done d WHERE d.id = o.id) d) accounts`

// mistakes are the conditions that no row of accounts may meet.
var mistakes = map[string]string{
	"money: paid another amount than was shipped": `paid <> CASE status WHEN 'shipped' THEN amount ELSE 0 END`,
	"money: charged or refunded twice":            `charges > 1 OR refunds > 1`,
	"mails: not one mail with the final status":   `told IS DISTINCT FROM status`,
	"mails: the manager was asked twice":          `asked > 1`,
	"shipped without approval":                    fmt.Sprintf(`status = 'shipped' AND amount >= %d AND (asked = 0 OR right(id, 1) > '5')`, orders.NeedsApproval),
	"refused without a reason":                    `status = 'refused' AND asked = 0 AND purchase->>'customer' <> 'broke' AND NOT purchase->'items' ? 'pots'`,
	"cancels: shipped after a cancel in time":     `status = 'shipped' AND id IN (SELECT id FROM in_time)`,
	"cancels: canceled without a cancel":          `status = 'canceled' AND NOT withdrawn AND right(id, 1) <> '8'`,
}

// text returns the one value of a query; "" for NULL.
func (r *run) text(ctx context.Context, query string, args ...any) (string, error) {
	var s sql.NullString
	err := r.db.QueryRowContext(ctx, query, args...).Scan(&s)
	return s.String, err
}

// verdict waits until all is done, checks the books, and prints a summary.
func (r *run) verdict(ctx context.Context) error {
	var left map[string]int
	if err := insist(ctx, func() (err error) { left, err = r.settled(ctx); return err }); err != nil {
		return err
	}
	if err := r.audit(ctx, left); err != nil {
		return err
	}
	summary, err := r.text(ctx, `SELECT format(E'%s orders: %s shipped, %s refused, %s canceled, %s refunded; %s of %s approved; %s screened by release 2\ncustomers withdrew %s orders, %s of them too late\nthe partners %s',
		count(*), count(*) FILTER (WHERE paid > 0), count(*) FILTER (WHERE status = 'refused'), count(*) FILTER (WHERE status = 'canceled'),
		sum(refunds), sum(asked) FILTER (WHERE paid > 0), sum(asked), sum(screenings),
		count(*) FILTER (WHERE withdrawn), count(*) FILTER (WHERE withdrawn AND status <> 'canceled'),
		(SELECT string_agg(what || ' ' || n || ' times', ', ') FROM (SELECT what, count(*) AS n FROM mishaps GROUP BY what ORDER BY n DESC) m)) FROM `+accounts)
	fmt.Fprintf(r.Out, "%s\ncorrect: stock, money and mails agree with the orders\n", summary)
	if r.audited != nil {
		r.audited(r, left)
	}
	return err
}

// cutOffWithoutHarm matches the reports that the shop's operator skips. A withdrawal can cut off the two actions that have no undo,
// and Pawl cannot know that they need none: Tracker.Close overwrites the status, and the link in the mail finds no question.
// A refund may also follow a charge that has received no reply. The audit then does what that report asks for: it compares the bank's books.
var cutOffWithoutHarm = regexp.MustCompile(`the action "(accept|mail)" may have taken effect .*a cancellation interrupted it|runs the undo of the action "charge"`)

// settled returns the stock that is left, or an error while an order or an invocation is open.
func (r *run) settled(ctx context.Context) (map[string]int, error) {
	closed, err := r.text(ctx, `SELECT count(*) FROM orders WHERE status IN ('shipped', 'refused', 'canceled')`)
	if closed != strconv.Itoa(r.Orders) {
		return nil, cmp.Or(err, fmt.Errorf("%s of %d orders are closed", closed, r.Orders))
	}
	left := map[string]int{}
	return left, r.operate(ctx, func(ctx context.Context, app *pawl.App) (err error) {
		for in, err := range app.Admin().Invocations(ctx, pawl.Query{}) {
			if err == nil && cutOffWithoutHarm.MatchString(in.Why) {
				return cmp.Or(app.Admin().Skip(ctx, in.ID), errors.New("a report was open"))
			}
			if err != nil || !in.Status.Over() {
				return cmp.Or(err, fmt.Errorf("%s/%s.%s is %s: %s", in.Type, in.Actor, in.Method, in.Status, in.Why))
			}
		}
		for product := range r.supply() {
			if left[product], err = pawl.Call(ctx, pawl.Actor[*orders.Stock](product), (*orders.Stock).Add, 0); err != nil {
				return err
			}
		}
		return r.indexed(ctx)
	})
}

// indexed returns an error unless the index of the status has the same orders as the books.
func (r *run) indexed(ctx context.Context) error {
	var found strings.Builder
	for order, err := range pawl.Find[*orders.Tracker](ctx, "status", pawl.Range{}) {
		if err != nil {
			return err
		}
		fmt.Fprintf(&found, "%s%s ", order.Value, order.Ref.ID)
	}
	rows, err := r.text(ctx, `SELECT string_agg(format('"%s"%s ', status, id), '' ORDER BY status, id COLLATE "C") FROM orders`)
	if err == nil && rows != found.String() {
		err = fmt.Errorf("the index has the orders %s, and the books %s", &found, rows)
	}
	return err
}

// audit returns all that is wrong with the books.
func (r *run) audit(ctx context.Context, left map[string]int) (wrong error) {
	for mistake, condition := range mistakes {
		if ids, err := r.text(ctx, `SELECT string_agg(id, ', ') FROM `+accounts+` WHERE `+condition); err != nil || ids != "" {
			wrong = errors.Join(wrong, cmp.Or(err, fmt.Errorf("%s: orders %s", mistake, ids)))
		}
	}
	for product, n := range r.supply() {
		shipped, err := r.text(ctx, `SELECT COALESCE(sum(pieces::int), 0) FROM orders, jsonb_each_text(purchase->'items') AS items(name, pieces)
			WHERE status = 'shipped' AND COALESCE(substring(id FROM '^.*:'), '') || name = $1`, product)
		if shipped != strconv.Itoa(n-left[product]) || left[product] < 0 {
			wrong = errors.Join(wrong, cmp.Or(err, fmt.Errorf("stock: of %d %s, %s were shipped and %d are left", n, product, shipped, left[product])))
		}
	}
	return wrong
}
