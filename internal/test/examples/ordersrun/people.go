package ordersrun

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/orders"
	"github.com/pawl-go/pawl/internal/test/crash"
)

func purchase(luck *rand.Rand) orders.Purchase {
	p := orders.Purchase{Customer: "ann", Items: map[string]int{"tea": 1 + luck.IntN(3)}, Amount: 1 + luck.IntN(orders.NeedsApproval*3/2)}
	p.Items[[]string{"cups", "pots"}[luck.IntN(2)]] = 1 + luck.IntN(2)
	if luck.IntN(10) == 0 {
		p.Customer = "broke"
	}
	return p
}

// order plays a customer, who tries one replica after the other.
func (r *run) order(ctx context.Context, method string, n int, body any) error {
	attempts := n
	return insist(ctx, func() error {
		attempts++
		return request(ctx, method, fmt.Sprintf("http://%s/orders/%s", r.fronts[attempts%len(r.fronts)], r.orderID(n)), body)
	})
}

// inTimeSchema lists the orders that were withdrawn while they could not yet be shipped.
const inTimeSchema = `CREATE TABLE in_time (id text PRIMARY KEY)`

// withdraw plays a customer who cancels an order after some time. The cancel is certainly in time if the
// order is still new after it, or needs a manager who has no mail yet.
func (r *run) withdraw(ctx context.Context, n int, after time.Duration) error {
	crash.Pause(ctx, after)
	if err := r.order(ctx, http.MethodDelete, n, nil); err != nil {
		return err
	}
	return insist(ctx, func() error {
		_, err := r.db.ExecContext(ctx, `INSERT INTO in_time SELECT id FROM `+accounts+`
			WHERE id = $1 AND (status = 'new' OR amount >= $2 AND asked = 0) ON CONFLICT DO NOTHING`, r.orderID(n), orders.NeedsApproval)
		return err
	})
}

// request returns an error if the request is worth another attempt.
func request(ctx context.Context, method, to string, body any) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	b, _ := json.Marshal(body) // plain structs
	req, err := http.NewRequestWithContext(ctx, method, to, bytes.NewReader(b))
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	_ = resp.Body.Close() // only the status counts
	if resp.StatusCode >= 500 {
		return errors.New(resp.Status)
	}
	return nil
}

// readMails calls read for each mail until that succeeds, as long as ctx lasts.
func (r *run) readMails(ctx context.Context, read func(context.Context, orders.Mail) error) {
	for seen := map[orders.Mail]bool{}; crash.Pause(ctx, 300*time.Millisecond); {
		var mails []orders.Mail
		text, _ := r.text(ctx, `SELECT jsonb_agg(body) FROM done WHERE what = 'mails'`)
		_ = json.Unmarshal([]byte(text), &mails) // none while the database is away
		for _, m := range mails {
			seen[m] = seen[m] || read(ctx, m) == nil
		}
	}
}

// decide plays the manager. By the last digit of an order, she approves it (0 to 5), refuses it (6
// and 7), has an operator cancel it (8), or lets it expire (9).
func (r *run) decide(ctx context.Context, m orders.Mail) error {
	switch digit := m.Order[len(m.Order)-1]; {
	case m.To != "manager":
	case r.staying.Load():
		return errors.New("the manager decides after the move")
	case digit < '8':
		return request(ctx, http.MethodPost, m.Text, orders.Decision{OK: digit < '6'})
	case digit == '8':
		return r.operate(ctx, func(ctx context.Context, app *pawl.App) error {
			for q, err := range app.Admin().Questions(ctx, pawl.QuestionQuery{Type: string(orders.Order), ID: m.Order}) {
				if err != nil {
					return err
				}
				return app.Admin().Cancel(ctx, q.Invocation, "by the manager")
			}
			return nil
		})
	}
	return nil
}
