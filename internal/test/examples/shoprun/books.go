package shoprun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/shop"
)

// books holds the state of the actors.
type books struct {
	Paid     map[string]int            // by order, from the orders
	Spent    map[string]int            // by customer, from the front
	Accounts map[string]account        // by customer, from the payments
	Sold     map[string]int            // by city, from the stock
	Sent     map[string]map[string]int // by city: number by order
}

// account is the result of Payment.account.
type account struct {
	Sum    int            `json:"sum"`
	Orders map[string]int `json:"orders"`
}

// readBooks reads the state of all actors that took part in the orders.
func readBooks(ctx context.Context, orders []sold) (b books, err error) {
	b = books{Sold: map[string]int{}, Spent: map[string]int{}, Paid: map[string]int{}, Accounts: map[string]account{}, Sent: map[string]map[string]int{}}
	for _, o := range orders {
		if b.Paid[o.order], err = pawl.Call(ctx, pawl.Actor[*shop.Order](o.order), (*shop.Order).Paid, pawl.None{}); err != nil {
			return b, err
		}
		if _, known := b.Accounts[o.due.Customer]; !known {
			var a account
			var spent int
			if err := errors.Join(query(ctx, "Payment", o.due.Customer, "Account", &a), query(ctx, "Customer", o.due.Customer, "Spent", &spent)); err != nil {
				return b, err
			}
			b.Spent[o.due.Customer] = spent
			b.Accounts[o.due.Customer] = a
		}
	}
	for _, city := range cities {
		var sold int
		if err := query(ctx, "Stock", city, "Sold", &sold); err != nil {
			return b, err
		}
		b.Sold[city] = sold
		if b.Sent[city], err = pawl.Call(ctx, pawl.Actor[*shop.Shipment](city), (*shop.Shipment).Sent, pawl.None{}); err != nil {
			return b, err
		}
	}
	return b, nil
}

// query calls a method without input in another language.
func query(ctx context.Context, typ, id, method string, into any) error {
	answer, err := pawl.CallRaw(ctx, typ, id, method, nil)
	if err != nil {
		return err
	}
	return json.Unmarshal(answer, into)
}

// check compares the books with the answers that the customers got, and returns an
// error with all differences.
func (b *books) check(orders []sold) error {
	var wrong []string
	complain := func(format string, args ...any) { wrong = append(wrong, fmt.Sprintf(format, args...)) }
	sums, entries, parcels, worth := map[string]int{}, map[string]int{}, map[string]int{}, map[string]int{}
	for _, o := range orders {
		customer, city, amount := o.due.Customer, o.due.City, o.due.Amount
		sums[customer] += amount
		entries[customer]++
		parcels[city]++
		worth[city] += amount
		if o.told.Order != o.order || o.told.Paid != amount || b.Paid[o.order] != amount {
			complain("%s: %d were due, but the customer got %+v, and the order has %d", o.order, amount, o.told, b.Paid[o.order])
		}
		if got := b.Accounts[customer].Orders[o.order]; got != amount {
			complain("%s: %s has paid %d, not %d", o.order, customer, got, amount)
		}
		if got := b.Sent[city][o.order]; got == 0 || got != o.told.Parcel || o.told.City != city {
			complain("%s: parcel %d goes to %s, but the customer got %+v", o.order, got, city, o.told)
		}
	}
	for customer, a := range b.Accounts {
		if b.Spent[customer] != sums[customer] {
			complain("%s has spent %d by the count of the front, but owed %d", customer, b.Spent[customer], sums[customer])
		}
		if a.Sum != sums[customer] || len(a.Orders) != entries[customer] {
			complain("%s has paid %d for %d orders, but owed %d for %d", customer, a.Sum, len(a.Orders), sums[customer], entries[customer])
		}
	}
	for city, sent := range b.Sent {
		if b.Sold[city] != worth[city] {
			complain("the stock of %s has sold for %d, but its orders were for %d", city, b.Sold[city], worth[city])
		}
		numbers := slices.Sorted(maps.Values(sent))
		if len(sent) != parcels[city] || len(slices.Compact(numbers)) != len(sent) {
			complain("%s gets %d parcels for %d orders, with the numbers %v", city, len(sent), parcels[city], numbers)
		}
	}
	if len(wrong) > 0 {
		slices.Sort(wrong)
		return errors.New(strings.Join(wrong, "\n"))
	}
	return nil
}
