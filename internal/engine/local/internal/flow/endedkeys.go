package flow

import (
	"cmp"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// keysInLedgerFrom is the first format whose ledger has the keys of ended requests.
const keysInLedgerFrom = 48

// fieldOldKeys is the field of a marker for HasOldKeys.
const fieldOldKeys = 252

// HasLastingKey reports whether ledger.EndedKeys keeps the outcome of r.
func HasLastingKey(r *engine.Request) bool { return r.Keyed && !r.BriefKey && !r.IsRun() }

// EndedKeyOf returns the entry for a request that has ended with x.
func EndedKeyOf(r *engine.Request, x *record.Ending) ledger.EndedKey {
	return ledger.EndedKey{Ending: *x, Actor: r.Actor, HasMoved: MayHaveMoved(r)}
}

// keepKey stores the outcome of a request with an idempotency key, so that a repetition finds it.
func (f *Flow) keepKey(p *Pending, x *record.Ending) {
	isCopied := f.Importing != nil && x.Keep != 0 // the ledger of its backup has it
	if !HasLastingKey(p.Request) || isCopied || f.Format < keysInLedgerFrom {
		return
	}
	k := EndedKeyOf(p.Request, x)
	k.Finger = cmp.Or(x.Finger, p.Fingerprint)
	f.Ledger.EndedKeys.Keep(&k)
}

// HasOldKeys reports whether the journal may have keys that the ledger lacks, since an earlier release has recorded their ends.
func (f *Flow) HasOldKeys() bool {
	isFirstRecord := f.Last == 0 || f.Epoch == 0 // a replay meets its op format behind its op opened, and the engine before
	return f.Ledger.EndedKeys.AreInJournal || !isFirstRecord && f.Format < keysInLedgerFrom
}

// RaiseFormat applies the op format.
func (f *Flow) RaiseFormat(format int) {
	f.Ledger.EndedKeys.AreInJournal = f.HasOldKeys()
	f.Format = max(f.Format, format)
}
