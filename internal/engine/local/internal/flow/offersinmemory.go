package flow

import (
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// Most offers are taken within milliseconds, and most questions are answered before the next checkpoint. The engine can
// then read them under its mutex. Memory differs between processes, so these reads may decide what a new record says, but never
// how a record is applied.

// errNotInMemory is the error of a read that would need the store.
var errNotInMemory = errors.New("the entries of the ledger are not in memory")

// LedgerInMemory returns a reader that needs the engine's mutex. It returns an error instead of reading the store.
func (f *Flow) LedgerInMemory() ledger.Reader { return ledger.NewReader(ledgerInMemory{f}) }

// MayHaveOffers returns false if a slot certainly has no unused offer.
func (f *Flow) MayHaveOffers(at ledger.Slot) bool {
	if f.Ledger.Offers.Unused() == 0 {
		return false
	}
	has, err := f.LedgerInMemory().HasOffers(at)
	return has || err != nil
}

// ledgerInMemory implements ledger.State.
type ledgerInMemory struct{ f *Flow }

// newest returns the newest changes of a map of the ledger, or nil.
func (m ledgerInMemory) newest(field string) *overlay.Map {
	a := m.f.Actors.Get(ledger.Actor)
	if a == nil || !m.f.Live {
		return nil
	}
	for c := a.Changes; c != nil && len(c.Late) == 0; c = c.Under {
		if changes := c.Part(&engine.Key{Field: field, InMap: true}); changes != nil || c.Wiped {
			return changes
		}
	}
	return nil
}

func (m ledgerInMemory) Lookup(field, key string) ([]byte, error) {
	value, _, known := m.newest(field).Get(key)
	if !known {
		return nil, errNotInMemory
	}
	return value, nil
}

func (m ledgerInMemory) Head(field, key string) ([]byte, error) { return m.Lookup(field, key) }

func (m ledgerInMemory) Scan(field, from, end string, limit int) (fields []engine.Field, _ error) {
	changes := m.newest(field)
	if changes == nil || !m.f.Ledger.Offers.AreAll(field, changes.Len()) {
		return nil, errNotInMemory
	}
	for key, value := range changes.Puts(from) {
		if len(fields) == limit || end != "" && key >= end {
			break
		}
		fields = append(fields, engine.Field{Key: engine.Key{Field: field, Entry: key, InMap: true}, Value: value})
	}
	return fields, nil
}
