package shoprun

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/examples/shop"
)

func TestDayRefusesWhatItCannotDo(t *testing.T) {
	for _, d := range []Day{
		{Orders: 1, Customers: 1},
		{Orders: 2, Customers: 0},
		{Orders: 2, Customers: 2, Kills: 2},
		{Orders: 2, Customers: 1, Kills: -1},
	} {
		if _, err := d.Run(t.Context()); err == nil {
			t.Errorf("%+v: no error", d)
		}
	}
}

// TestBooks checks correct books, and books with each kind of error.
func TestBooks(t *testing.T) {
	orders := []sold{
		{"1", shop.Purchase{Customer: "ann", City: "Oslo", Amount: 5}, shop.Receipt{Order: "1", Paid: 5, City: "Oslo", Parcel: 1}},
		{"2", shop.Purchase{Customer: "ann", City: "Oslo", Amount: 3}, shop.Receipt{Order: "2", Paid: 3, City: "Oslo", Parcel: 2}},
		{"3", shop.Purchase{Customer: "bob", City: "Lima", Amount: 7}, shop.Receipt{Order: "3", Paid: 7, City: "Lima", Parcel: 1}},
	}
	right := func() *books {
		return &books{
			Paid:     map[string]int{"1": 5, "2": 3, "3": 7},
			Spent:    map[string]int{"ann": 8, "bob": 7},
			Accounts: map[string]account{"ann": {8, map[string]int{"1": 5, "2": 3}}, "bob": {7, map[string]int{"3": 7}}},
			Sold:     map[string]int{"Oslo": 8, "Lima": 7},
			Sent:     map[string]map[string]int{"Oslo": {"1": 1, "2": 2}, "Lima": {"3": 1}, "Accra": {}},
		}
	}
	if err := right().check(orders); err != nil {
		t.Error(err)
	}
	for name, c := range map[string]struct {
		change func(*books)
		want   string
	}{
		"charged twice":         {func(b *books) { b.Accounts["bob"] = account{14, map[string]int{"3": 7}} }, "bob has paid 14"},
		"counted twice":         {func(b *books) { b.Spent["bob"] = 14 }, "bob has spent 14"},
		"sold twice":            {func(b *books) { b.Sold["Lima"] = 14 }, "Lima has sold for 14"},
		"not charged":           {func(b *books) { delete(b.Accounts["ann"].Orders, "2") }, "2: ann has paid 0, not 3"},
		"charged for nothing":   {func(b *books) { b.Accounts["ann"].Orders["9"] = 0 }, "ann has paid 8 for 3 orders"},
		"not paid in the order": {func(b *books) { b.Paid["1"] = 0 }, "the order has 0"},
		"not shipped":           {func(b *books) { delete(b.Sent["Lima"], "3") }, "parcel 0 goes to Lima"},
		"shipped for nothing":   {func(b *books) { b.Sent["Accra"]["9"] = 1 }, "Accra gets 1 parcels for 0 orders"},
		"one number twice":      {func(b *books) { b.Sent["Oslo"]["2"] = 1 }, "with the numbers"},
	} {
		b := right()
		c.change(b)
		if err := b.check(orders); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}
