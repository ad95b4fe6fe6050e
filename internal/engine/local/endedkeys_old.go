package local

import (
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// Before format 48 only the journal had the keys of ended requests. After the upgrade the leader copies them into the ledger, by
// records, so that its standbys get them too. Until then the journal keeps them (oldCycles).

// keepCopyingOldKeys calls copyOldKeys until that succeeds, or the engine is closed.
func (e *Engine) keepCopyingOldKeys() {
	for {
		err := e.copyOldKeys(e.lease.patience)
		if err == nil || e.hurried() {
			return
		}
		e.again.Warn("local engine: the journal is kept until the idempotency keys of the earlier release are copied", "dir", e.set.dir, "error", err)
		select {
		case <-e.quit:
			return
		case <-time.After(time.Minute):
		}
	}
}

// copyOldKeys returns when the ledger has all keys of the journal. mu is not held.
func (e *Engine) copyOldKeys(ctx context.Context) error {
	e.copyingKeys <- struct{}{} // an erasure must not overtake a copy
	defer func() { <-e.copyingKeys }()
	if !e.hasOldKeys() {
		return nil
	}
	var page []completed.Entry
	err := forEach(e.done.OldestFirst(), func(c completed.Entry) (err error) {
		if c.ID.Derived() {
			page = append(page, c)
		}
		if len(page) == bookedAtOnce {
			page, err = page[:0], e.copyKeys(page)
		}
		return errors.Join(err, ctx.Err())
	})
	if err == nil {
		err = e.copyKeys(page)
	}
	if err != nil {
		return err
	}
	x := &ledger.Changes{}
	x.EndOldKeys()
	return sweeper{operator{e: e}}.book(x)
}

func (e *Engine) hasOldKeys() (has bool) {
	e.mu.read(func() { has = e.mu.flow.HasOldKeys() })
	return has
}

// copyKeys copies the keys of those outcomes that are the last of a request with a key.
func (e *Engine) copyKeys(page []completed.Entry) error {
	for len(page) > 0 {
		var copied int
		err := e.changeKeys(func(x *keyChanges) (err error) {
			for copied = 0; copied < len(page) && !x.isFull() && err == nil; copied++ {
				err = e.copyKey(x, page[copied])
			}
			return err
		})
		if err != nil {
			return err
		}
		page = page[copied:]
	}
	return nil
}

func (e *Engine) copyKey(x *keyChanges, c completed.Entry) error {
	end, err := e.views.LookBack(c.ID)
	if err != nil || end.At != c.At || end.Keep != 0 { // the ledger has the ends with a Keep: those of runs, and of this format
		return err
	}
	r, err := e.views.RequestOf(c.ID, end)
	if err == nil && flow.HasLastingKey(r) {
		x.ids = append(x.ids, c.ID)
		x.KeepKey(flow.EndedKeyOf(r, &end.Ending), e.set.keyLife())
	}
	return err
}
