package local

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/packs"
)

// A pack is removed when it has no chunk left. If fewer than half of its bytes are in use, its chunks first move to the open pack,
// which writes less than it frees. No record says which packs have lost chunks, so each leader looks at all packs once.

// reviewedAtOnce bounds the packs that one sweep looks at, beside those that have just lost chunks.
const reviewedAtOnce = 1024

// drawPack returns a number that begins with the time, so a backup lists the chunks in the order of their age.
func (s *settings) drawPack() packs.Pack {
	return packs.Pack(uint64(s.Now().Unix())<<32 | s.Random()>>32 | 1)
}

// reviewAllPacks lists the packs of earlier leaders for the sweep, and reports whether there are any.
func (e *Engine) reviewAllPacks() bool {
	if e.packs != nil {
		e.unreviewed, _ = e.packs.List() // the names are in memory
	}
	return e.unreviewed != nil
}

// reviewWornPacks is the part of a sweep for packs.
func (e *Engine) reviewWornPacks(ctx context.Context) (err error) {
	var worn []packs.Pack
	n := min(len(e.unreviewed), reviewedAtOnce)
	e.mu.hold(func() { worn, e.mu.chunks.worn = slices.Sorted(maps.Keys(e.mu.chunks.worn)), nil })
	worn, e.unreviewed = append(worn, e.unreviewed[:n]...), e.unreviewed[n:]
	for _, p := range worn {
		isDone, failed := e.reviewPack(ctx, p, false)
		if err = errors.Join(err, failed); !isDone && !ledger.IsUnreadable(failed) {
			e.mu.hold(func() { e.mu.chunks.review(p) })
		}
	}
	if len(e.unreviewed) > 0 {
		signal(e.chunksChanged)
	}
	return err
}

// purgePacks leaves no deleted chunk in any pack.
func (e *Engine) purgePacks(ctx context.Context) error {
	if e.packs == nil {
		return nil
	}
	all, err := e.packs.List()
	for _, p := range all {
		isDone, failed := e.reviewPack(ctx, p, true)
		if !isDone && failed == nil {
			failed = errors.New("a backup or a reader needs " + p.Path())
		}
		err = errors.Join(err, failed)
	}
	return err
}

// reviewPack removes a pack if that is worth it, or with purge if it has any unused byte. It reports false if it has to be called again.
func (e *Engine) reviewPack(ctx context.Context, p packs.Pack, purge bool) (isDone bool, _ error) {
	select {
	case e.reviewing <- struct{}{}:
		defer func() { <-e.reviewing }()
	case <-ctx.Done():
		return false, context.Cause(ctx)
	}
	size := e.packs.Size(p)
	_, used, err := e.chunksIn(ctx, p)
	if isWorthIt := 2*used < size || purge && used < size || used == 0; err != nil || !isWorthIt {
		return err == nil, err
	}
	if !e.packs.Seal(p) {
		return false, nil
	}
	chunks, _, err := e.chunksIn(ctx, p) // the last writers have ended
	if err != nil {
		return false, err
	}
	for _, c := range chunks {
		if err := e.moveChunk(ctx, c); err != nil {
			return false, err
		}
	}
	if err := e.commitWithin(ctx, engine.Position(e.last.Load())); err != nil {
		return false, err
	}
	return e.packs.Remove(p)
}

// chunksIn returns the chunks of a pack, and the size of their frames.
func (e *Engine) chunksIn(ctx context.Context, p packs.Pack) (chunks []ledger.Packed, used int64, _ error) {
	for c, err := range e.ledger.InPack(ctx, p) {
		if err != nil {
			return nil, 0, err
		}
		chunks, used = append(chunks, c), used+int64(c.Size)
	}
	return chunks, used, nil
}

// moveChunk writes a chunk to the open pack, unless it has left its place.
func (e *Engine) moveChunk(ctx context.Context, c ledger.Packed) error {
	return e.changeChunk(ctx, c.ID, func(old []byte) (isStored bool, _ error) {
		if place, _ := packs.PlaceIn(old); place != c.Place {
			return false, nil
		}
		frame, err := e.packs.Read(c.Place)
		if err != nil {
			return false, err
		}
		return true, e.writeChunk(c.ID, old, frame)
	})
}
