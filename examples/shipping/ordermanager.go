package shipping

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/pawl-go/pawl"
)

// Timeout is the time after which a booking without a result is late. The booking still continues.
const Timeout = 2 * time.Second

// Late counts the late bookings in the totals.
const Late Stage = "late"

// OrderManager numbers the orders, watches their time-outs, and keeps the totals.
type OrderManager struct {
	hosted
	totals pawl.Value[map[Stage]int]
	// The ids of the orders without a result, and of the late ones among them. They are no
	// pawl.Map, whose reads would make this busy actor wait for its last outcome each time.
	open, late pawl.Value[[]string]
}

func (m *OrderManager) add(ctx context.Context, s Stage) int {
	return m.totals.Update(ctx, func(t map[Stage]int) map[Stage]int {
		if t == nil {
			t = map[Stage]int{}
		}
		t[s]++
		return t
	})[s]
}

// Book begins a booking. Its caller receives the result of Answer.
func (m *OrderManager) Book(ctx context.Context, b Booking) (Booking, error) {
	b.Order = strconv.Itoa(m.add(ctx, Placed))
	m.open.Set(ctx, append(m.open.Get(ctx), b.Order))
	if err := pawl.Schedule(ctx, Orders, b.Order, (*OrderManager).Expire, b.Order, pawl.After(Timeout)); err != nil {
		return b, err
	}
	return pawl.TailCall(ctx, pawl.Actor[*Order](b.Order), (*Order).Book, b)
}

// Expire marks a booking as late, unless it has just ended.
func (m *OrderManager) Expire(ctx context.Context, order string) (pawl.None, error) {
	if slices.Contains(m.open.Get(ctx), order) {
		m.late.Set(ctx, append(m.late.Get(ctx), order))
		m.add(ctx, Late)
	}
	return pawl.None{}, nil
}

// Answer ends a booking.
func (m *OrderManager) Answer(ctx context.Context, b Booking) (Booking, error) {
	remove := func(ids []string) []string {
		return slices.DeleteFunc(ids, func(id string) bool { return id == b.Order })
	}
	m.open.Update(ctx, remove)
	if b.Late = slices.Contains(m.late.Get(ctx), b.Order); b.Late {
		m.late.Update(ctx, remove)
	}
	m.add(ctx, b.stage())
	return b, pawl.Unschedule(ctx, Orders, b.Order)
}

// Count counts an order that has arrived, as Delivered or Spoilt.
func (m *OrderManager) Count(ctx context.Context, s Stage) (pawl.None, error) {
	m.add(ctx, s)
	return pawl.None{}, nil
}

// Totals returns the numbers of orders by stage.
func (m *OrderManager) Totals(ctx context.Context, _ pawl.None) (map[Stage]int, error) {
	return m.totals.Get(ctx), nil
}
