package local

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// A chunk without an owner stays for the time retain, since the journal answers for ended invocations for so long. As the journal does,
// it goes earlier once such chunks exceed retain_bytes or the shelf lacks room, but never before large.Lease.

// deletedAtOnce bounds the chunks that one record deletes.
const deletedAtOnce = 128

// keepSweepingChunks sweeps at most once in a large.Lease, and sets no timer while nothing is left to do. So a new leader also gives
// the readers and writers of the last leader that time to come back.
func (e *Engine) keepSweepingChunks() {
	ctx, saved := e.lease.patience, engine.Position(0)
	if e.reviewAllPacks() || e.st.HasChunks() {
		signal(e.chunksChanged)
	}
	var due <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-e.chunksChanged:
		case <-due:
		}
		e.mu.read(func() { saved = e.mu.chunks.saved })
		if backoff.Sleep(ctx, large.Lease) != nil {
			return
		}
		next, err := e.sweepChunks(ctx, saved)
		if due = nil; err != nil && ctx.Err() == nil {
			e.again.Warn("local engine: large values that are no longer needed stay for now", "dir", e.set.dir, "error", err)
			next = large.Lease
		}
		if next > 0 {
			due = time.After(next - large.Lease)
		}
	}
}

// sweepChunks returns the time until the next sweep is due, or 0. Saved is the marker of the checkpoint of some time ago.
func (e *Engine) sweepChunks(ctx context.Context, saved engine.Position) (next time.Duration, err error) {
	if err := e.enterRead(); err != nil {
		return 0, err
	}
	defer e.reads.Done()
	var isQuiet bool
	e.mu.read(func() { isQuiet = e.mu.chunks.saved == saved && e.saver.bytes > 0 })
	if isQuiet && e.set.shared == nil { // only a checkpoint finds the end of an owner, and a shared engine makes them by the clock
		err = e.checkpoint()
	}
	e.mu.hold(e.mu.chunks.forgetIdle)
	next, failed := e.deleteUnowned(ctx)
	err = errors.Join(err, failed, e.reviewWornPacks(ctx))
	e.mu.read(func() {
		if x := &e.mu.chunks; len(x.uses) > 0 || len(x.worn) > 0 || e.saver.bytes > 0 && e.set.shared == nil && e.st.HasChunks() {
			next = large.Lease
		}
	})
	return next, err
}

// deleteUnowned deletes the chunks that are due, and returns the time until the next one is, or 0.
func (e *Engine) deleteUnowned(ctx context.Context) (next time.Duration, _ error) {
	excess := -e.set.retainBytes
	if e.lacksRoom.Swap(false) || errors.Is(e.saver.errShelf(), shelf.ErrFull) {
		excess = 0
	}
	for c, err := range e.st.Unowned() {
		if err != nil {
			return 0, err
		}
		excess += c.Size
	}
	var due []store.Unowned
	for c, err := range e.st.Unowned() {
		if err != nil {
			return 0, err
		}
		life := max(e.set.retain, large.Lease)
		if excess > 0 {
			life = large.Lease
		}
		if left := life - e.set.Now().Sub(c.Used); left > 0 {
			next = left
			break
		}
		excess, due = excess-c.Size, append(due, c)
	}
	for part := range slices.Chunk(due, deletedAtOnce) {
		if err := errors.Join(e.deleteChunks(part), context.Cause(ctx)); err != nil {
			return 0, err
		}
	}
	return next, nil
}

// deleteChunks deletes those of some chunks that are not in use. Any change of a chunk is a use, so the entries that it reads stay as they are.
func (e *Engine) deleteChunks(due []store.Unowned) error {
	heads := map[large.ID][]byte{}
	for _, c := range due {
		if e.isDeletionUnsaved(c.ID) {
			continue
		}
		head, err := e.ledger.ChunkHead(c.ID)
		if err != nil && !ledger.IsUnreadable(err) {
			return err
		}
		heads[c.ID] = head
	}
	_, err := operator{e: e}.locked(func(*flow.Flow) (engine.Position, error) {
		x := &ledger.Changes{}
		for _, c := range due {
			if head, isLeft := heads[c.ID]; isLeft && e.mu.chunks.uses[c.ID] == nil {
				x.SetChunk(c.ID, head, nil)
				e.mu.chunks.noteWorn(head)
			}
		}
		if x.Entries == nil {
			return 0, nil
		}
		return e.recordBooked(x)
	})
	return err
}

// isDeletionUnsaved reports whether a chunk is deleted, and only the store still has it.
func (e *Engine) isDeletionUnsaved(id large.ID) bool {
	_, exists, isChanged, err := e.lookupChange(ledger.Actor, &engine.Key{Field: ledger.ChunksMap, Entry: string(id[:]), InMap: true})
	if err == nil && !isChanged {
		e.reads.Done()
	}
	return isChanged && !exists
}

// noteCheckpoint tells the sweep that the store has all records up to a marker.
func (e *Engine) noteCheckpoint(marker engine.Position) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.mu.chunks.saved = marker; !e.mu.flow.Live { // a standby or an import, which does not sweep
		e.mu.chunks.forgetIdle()
	}
	if e.st.HasChunks() && e.set.shared != nil {
		signal(e.chunksChanged)
	}
}
