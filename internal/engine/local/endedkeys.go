package local

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
)

// This file reads, expires and erases the idempotency keys of ended requests: see ledger.EndedKeys.

// keyLife is the time for which a key is kept after the end of its request.
func (s *settings) keyLife() time.Duration { return max(s.keys, s.retain) }

// lookBack returns the outcome of an ended request from the journal, or else from its key. The record is zero if neither has it. The
// journal comes first, since it drops a key only after the ledger has got it. mu is not held.
func (e *Engine) lookBack(id engine.ID) (*views.EndedRecord, error) {
	l, err := e.views.LookBack(id)
	if err == nil && l.At != 0 || !id.Derived() {
		return l, err
	}
	k, unread := e.ledger.EndedKey(id) // also if the journal is damaged
	if k == nil {
		return l, cmp.Or(err, unread)
	}
	return &views.EndedRecord{At: engine.Position(e.last.Load()), Ending: k.Ending}, nil
}

// keyChanges are the changes of some keys, for one record.
type keyChanges struct {
	ledger.Changes
	ids []engine.ID // of the keys that were read for them
}

// keyBytesAtOnce is the size of the values at which a record of keyChanges ends.
const keyBytesAtOnce = 16 << 10

func (x *keyChanges) isFull() bool {
	size := 0
	for _, entry := range x.Entries {
		size += len(entry.Value)
	}
	return len(x.Entries) >= 2*bookedAtOnce || size >= keyBytesAtOnce
}

// changeKeys records the changes on which decide has decided. It calls decide again if one of their requests has ended anew meanwhile.
// One call runs at a time, so that no lapse brings back what an erasure has removed. mu is not held.
func (e *Engine) changeKeys(decide func(*keyChanges) error) error {
	e.changingKeys <- struct{}{}
	defer func() { <-e.changingKeys }()
	kept := &e.mu.flow.Ledger.EndedKeys.Kept
	defer e.mu.hold(kept.Stop)
	for {
		e.mu.hold(func() { kept.Take(nil) })
		x := &keyChanges{}
		if err := decide(x); err != nil || x.Entries == nil {
			return err
		}
		_, err := operator{e: e}.locked(func(*flow.Flow) (engine.Position, error) {
			since := kept.Take(nil)
			if since == nil || slices.ContainsFunc(x.ids, func(id engine.ID) bool { _, has := since[id]; return has }) {
				return 0, errOutdated
			}
			return e.recordBooked(&x.Changes)
		})
		if !errors.Is(err, errOutdated) {
			return err
		}
	}
}

// lapseKeys does the work for an entry of ledger.Due of the kind KeysLapse. It leaves the rest of a large slot to a further entry, so that
// other work gets its turns. A key gets a later slot if the engine keeps keys longer now than when the key was stored.
func (s sweeper) lapseKeys(due *ledger.DueEntry) error {
	e, now := s.e, s.e.set.Now()
	return e.changeKeys(func(x *keyChanges) error {
		x.RemoveDue(due)
		from, isBegun := due.KeysFrom()
		if !isBegun { // the entry goes before the slot is read, so a key that still enters the slot adds it again
			x.LapseKeysFrom(now, from)
			return nil
		}
		e.readForLapses(from)
		for k, err := range e.ledger.KeysOfSlot(from) {
			if err != nil {
				return err
			}
			if x.isFull() {
				x.LapseKeysFrom(now, k.Place())
				break
			}
			isNewest, err := e.ledger.IsNewest(k)
			if err != nil {
				return err
			}
			x.ids = append(x.ids, k.ID)
			if x.RemoveKey(k, isNewest); isNewest && k.Ended.Add(e.set.keyLife()).After(now) {
				x.KeepKey(*k, e.set.keyLife())
			}
		}
		return nil
	})
}

// readForLapses reads ahead the pointers of the keys of one record, if the store is distant.
func (e *Engine) readForLapses(from string) {
	if e.set.disk.Misses == nil {
		return
	}
	var list []*ledger.EndedKey
	for k, err := range e.ledger.KeysOfSlot(from) {
		if err != nil || len(list) == bookedAtOnce {
			break
		}
		k.Outcome = nil // it may be large
		list = append(list, k)
	}
	readEach(e, list, func(k *ledger.EndedKey) { _, _ = e.ledger.IsNewest(k) })
}

// keysReadAtOnce is the number of keys that an erasure reads before it lets the sweep continue.
const keysReadAtOnce = 1024

// eraseKeys removes the names of actors and the outcomes from the keys that an erasure covers. The keys stay.
// A lapse moves a key only to a later place, so the erasure misses none.
func (e *Engine) eraseKeys(ctx context.Context, covers func(engine.Actor, engine.ID) bool) error {
	for from := ""; ; {
		var next string
		err := e.changeKeys(func(x *keyChanges) error {
			next = ""
			read := 0
			for k, err := range e.ledger.EndedKeys(ctx, from) {
				if err != nil {
					return err
				}
				if read++; read > keysReadAtOnce || x.isFull() {
					next = k.Place()
					break
				}
				if covers(k.Actor, k.ID) {
					x.ids = append(x.ids, k.ID)
					x.EraseKey(*k, flow.ErasedFailure)
				}
			}
			return nil
		})
		if from = next; err != nil || next == "" {
			return err
		}
	}
}
