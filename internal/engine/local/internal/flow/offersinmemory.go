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
func (m ledgerInMemory) newest(cell string) *overlay.Map {
	a := m.f.Actors.Get(ledger.Actor)
	if a == nil || !m.f.Live {
		return nil
	}
	for c := a.Changes; c != nil && len(c.Late) == 0; c = c.Under {
		if changes := c.Part(&engine.Key{Cell: cell, InMap: true}); changes != nil || c.Wiped {
			return changes
		}
	}
	return nil
}

func (m ledgerInMemory) Lookup(cell, key string) ([]byte, error) {
	value, _, known := m.newest(cell).Get(key)
	if !known {
		return nil, errNotInMemory
	}
	return value, nil
}

func (m ledgerInMemory) Head(cell, key string) ([]byte, error) { return m.Lookup(cell, key) }

func (m ledgerInMemory) Scan(cell, from, end string, limit int) (cells []engine.Cell, _ error) {
	changes := m.newest(cell)
	if changes == nil || !m.f.Ledger.Offers.AreAll(cell, changes.Len()) {
		return nil, errNotInMemory
	}
	for key, value := range changes.Puts(from) {
		if len(cells) == limit || end != "" && key >= end {
			break
		}
		cells = append(cells, engine.Cell{Key: engine.Key{Cell: cell, Entry: key, InMap: true}, Value: value})
	}
	return cells, nil
}
