package billing

import (
	"encoding/json"

	"github.com/pawl-go/pawl/service"
)

// Order is a customer's order.
type Order struct {
	ID    int
	Item  string
	Count int
}

// Reserved is sent if the stock has the ordered items, and reserves them.
type Reserved Order

// Refused is sent if the stock does not have them.
type Refused Order

// Stock decides which orders can be fulfilled. It has a fixed number of each item at
// the beginning. Its state, the items left, is in memory, and only stored by snapshots.
type Stock struct{ Left map[string]int }

// PerItem is the initial number of each item.
const PerItem = 2500

// NewStock returns a full stock.
func NewStock() *Stock { return &Stock{Left: map[string]int{}} }

// Order is called for each message of type Order, one at a time and in order.
func (s *Stock) Order(c *service.Context, o Order) error {
	left, known := s.Left[o.Item]
	if !known {
		left = PerItem
	}
	if o.Count > left {
		return c.Send(Refused(o))
	}
	s.Left[o.Item] = left - o.Count
	return c.Send(Reserved(o))
}

// Snapshot returns the state, so that a start need not replay every order.
func (s *Stock) Snapshot() ([]byte, error) { return json.Marshal(s) }

// Restore sets the state.
func (s *Stock) Restore(state []byte) error { return json.Unmarshal(state, s) }
