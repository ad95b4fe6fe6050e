package orders

import (
	"context"
	"errors"
	"strings"

	"github.com/pawl-go/pawl"
)

// ErrSoldOut is the error for more pieces than are left.
var ErrSoldOut = errors.New("sold out")

func init() { pawl.RegisterError("orders.sold_out", ErrSoldOut) }

// Stock is the actor of one product.
type Stock struct{ left pawl.Value[int] }

// StockOf returns the stock from which an order takes a product. An order with an id such as acme:17 belongs to a tenant, which has
// its own stock. The common prefix puts both into one group, as shards require.
func StockOf(order, product string) pawl.Ref[*Stock] {
	if tenant, _, ok := strings.Cut(order, ":"); ok {
		product = tenant + ":" + product
	}
	return pawl.Actor[*Stock](product)
}

// Take takes n pieces, and returns how many are left.
func (s *Stock) Take(ctx context.Context, n int) (int, error) {
	if n > s.left.Get(ctx) {
		return 0, ErrSoldOut
	}
	return s.Add(ctx, -n)
}

// Add adds n pieces, and returns how many there are.
func (s *Stock) Add(ctx context.Context, n int) (int, error) {
	return s.left.Update(ctx, func(left int) int { return left + n }), nil
}
