package ledger

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// entries is a State in memory, by map and key.
type entries map[[2]string][]byte

func (m entries) set(field, key string, value []byte) {
	if m[[2]string{field, key}] = value; value == nil {
		delete(m, [2]string{field, key})
	}
}

func (m entries) Head(field, key string) ([]byte, error) { return m.Lookup(field, key) }

func (m entries) Lookup(field, key string) ([]byte, error) { return m[[2]string{field, key}], nil }

func (m entries) Scan(field, from, end string, limit int) (page []engine.Field, _ error) {
	for _, k := range slices.SortedFunc(maps.Keys(m), func(x, y [2]string) int { return slices.Compare(x[:], y[:]) }) {
		if k[0] == field && k[1] >= from && (end == "" || k[1] < end) && len(page) < limit {
			page = append(page, engine.Field{Key: engine.Key{Entry: k[1]}, Value: m[k]})
		}
	}
	return page, nil
}

func TestRemovedOfferKeyLeavesNoEntry(t *testing.T) {
	t.Parallel()
	for _, format43 := range []bool{false, true} {
		state, x := entries{}, &Changes{}
		l, r := New(state.set, state.set, func() {}), NewReader(state)
		o := &Offer{Offer: engine.Offer{Actor: engine.Actor{Type: "A", ID: "ann"}, Name: "paid", Key: "secret", Expires: time.Unix(9, 0)}}
		l.Offers.Add(&o.Offer)
		if duplicate, err := r.ClaimKey(o, x); duplicate || err != nil {
			t.Fatal(duplicate, err)
		}
		if !format43 { // the value had no expiry
			x.Set(mapOfferKeys, o.key().entry, []byte(numberKey(o.Number)))
		}
		x.RemoveOffer(o)
		l.Apply(&x.TakeEntries().BookedOp, nil)
		for key := range r.OfferKeys(Slot{Actor: o.Actor}) {
			if x.RemoveOfferKey(key) != format43 {
				t.Errorf("format 43: %v, and the key expires at %v", format43, key.expires)
			}
		}
		for due := range r.Due(0) {
			if !format43 {
				x.RemoveKeyAt(due, Slot{Actor: o.Actor}, 1)
			}
		}
		if l.Apply(&x.BookedOp, nil); len(state) > 0 {
			t.Errorf("format 43: %v, and %q is left", format43, state)
		}
	}
}
