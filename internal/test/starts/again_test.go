package starts

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl"
)

const order pawl.Workflow[string, string] = "order"

// placeOrder starts a fee in another group. How says what it does about an id that may be taken.
func placeOrder(ctx context.Context, how string) (string, error) {
	id := pawl.Self(ctx, order).ID
	if how == "unique id" {
		id = pawl.UniqueID(ctx)
	}
	fee := anyFee.Start(ctx, "for "+id, map[string]string{"Account": how})
	if result, err := fee.Wait(ctx); how != "ask" || err != nil {
		return result, err
	}
	began, err := fee.Began()
	return fmt.Sprint(began), err
}

// placeAgain places each order twice under one id.
func (s *site) placeAgain() {
	ctx := s.clientOf("v1", "shop")
	orders := []struct {
		how, results, booked string
		reports              int
	}{{"unique id", "USDUSD", "USDUSD", 0}, {"ask", "truefalse", "USD", 0}, {"careless", "USDUSD", "USD", 1}}
	for _, o := range orders {
		results := ""
		for _, key := range []string{"first", "second"} {
			result, err := order.Start(ctx, o.how, o.how, pawl.NewRun(key)).Wait(ctx)
			s.must(err)
			results += result
		}
		if s.must(s.hasBooked(o.how, o.booked)); results != o.results {
			s.Errorf("%s: the orders give %q, want %q", o.how, results, o.results)
		}
	}
	s.await(func() (err error) {
		for _, o := range orders {
			err = errors.Join(err, s.hasReports("for "+o.how, "dropped_start", o.reports))
		}
		return err
	})
	found := order.Start(ctx, "ask", "ask")
	s.must(order.Start(ctx, "ask", "ask", pawl.NewRun("third")).Err())
	for _, stale := range []*pawl.Future[string]{found, order.Start(ctx, "ask", "ask", pawl.NewRun("first"))} {
		if result, err := stale.Wait(ctx); !errors.Is(err, pawl.ErrNotFound) {
			s.Errorf("the handle of a replaced run gives %q, %v", result, err)
		}
	}
	if err := order.Start(ctx, "ask", "careless", pawl.NewRun("third")).Err(); !errors.Is(err, pawl.ErrKeyReused) {
		s.Errorf("a key with another input gives %v", err)
	}
}
