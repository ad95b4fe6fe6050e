package flow

import "github.com/pawl-go/pawl/engine/local/internal/ledger"

// ledgerEntry names an entry of a map of the ledger.
type ledgerEntry struct{ cell, key string }

// book writes an entry of the ledger as a change of the ledger's actor. A nil value removes the entry.
func (f *Flow) book(cell, key string, value []byte) {
	c := f.change(f.Entry(ledger.Actor))
	f.Seen++
	if value != nil {
		c.mapOf(cell).Set(key, value)
	} else if _, created := c.created[ledgerEntry{cell, key}]; created {
		delete(c.created, ledgerEntry{cell, key})
		c.mapOf(cell).Unset(key)
	} else {
		c.mapOf(cell).Delete(key)
	}
}

// bookNew is book for an entry that the ledger does not have. Most questions, offers and chores are gone again before the next
// checkpoint, which then need not delete them from the store. That does not hold while the journal is applied, since
// the store may be newer than the record.
func (f *Flow) bookNew(cell, key string, value []byte) {
	c := f.change(f.Entry(ledger.Actor))
	f.Seen++
	m := c.mapOf(cell)
	if _, _, hidesOlder := m.Get(key); f.Live && !hidesOlder {
		if c.created == nil {
			c.created = map[ledgerEntry]struct{}{}
		}
		c.created[ledgerEntry{cell, key}] = struct{}{}
	}
	m.Set(key, value)
}
