// Package saga books a flight, a hotel and a car, or none of them. Its test lets the process die at
// every step, and then again at every later one:
//
//	go test -v ./examples/saga
package saga

import (
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl"
)

// ErrSoldOut is the declared (non-retryable) error of an agency. Pawl retries after any other error.
var ErrSoldOut = errors.New("sold out")

func init() { pawl.RegisterError("saga.sold_out", ErrSoldOut) }

// Agency is an external service. It books once for each key, and never after that key was canceled.
type Agency interface {
	Book(ctx context.Context, key, item string) (ticket string, err error)
	Cancel(ctx context.Context, key string) error
}

// Trip is a workflow that books all its items or none. Its code is [Desk.book].
const Trip pawl.Workflow[[]string, []string] = "trip"

// Refund is the undo of a booking.
const Refund pawl.UndoFunc[string, string] = "refund"

// Desk has the code of trips and refunds.
type Desk struct{ agency Agency }

// Register makes an app host trips.
func Register(app *pawl.App, agency Agency) {
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
	desk := &Desk{agency}
	pawl.RegisterWorkflow(app, Trip, desk.book)
	pawl.RegisterUndo(app, Refund, desk.refund)
}

// book books one item after the other, and gives the traveler three days to pay. After an error, or
// without a payment, all bookings are refunded.
func (d *Desk) book(ctx context.Context, items []string) (tickets []string, _ error) {
	for _, item := range items {
		ticket, err := pawl.ActOn(ctx, "book", func(ctx context.Context, item string) (string, error) {
			return d.agency.Book(ctx, pawl.StepID(ctx), item)
		}, item, Refund.Undo())
		if err != nil {
			return nil, err
		}
		tickets = append(tickets, ticket)
	}
	_, err := pawl.Receive[bool](ctx, "paid", pawl.Within(72*time.Hour))
	return tickets, err
}

// refund cancels one booking, by its key.
func (d *Desk) refund(ctx context.Context, _, key string, _ *string) error {
	return d.agency.Cancel(ctx, key)
}
