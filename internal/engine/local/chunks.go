package local

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/packs"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// The chunks of large values are entries of the ledger (decision 257). An entry is recorded before any record that refers to its chunk, so
// the journal's order makes the chunk as safe as that record. Where the files are as safe as the journal, the frame goes to a pack first,
// and the entry has only its place. Elsewhere the entry is the frame, which a checkpoint moves to the value log.

// PutChunk implements large.Place.
func (s *session) PutChunk(ctx context.Context, id large.ID, frame []byte) error {
	return s.e.PutChunk(ctx, id, frame)
}

// Chunk implements large.Place.
func (s *session) Chunk(ctx context.Context, id large.ID) ([]byte, error) { return s.e.Chunk(ctx, id) }

// KeepChunks implements large.Place.
func (s *session) KeepChunks(ctx context.Context, ids []large.ID) error {
	return s.e.KeepChunks(ctx, ids)
}

// PutChunk implements large.Place.
func (e *Engine) PutChunk(ctx context.Context, id large.ID, frame []byte) error {
	if err := e.raiseFormat(); err != nil {
		return err
	}
	return e.changeChunk(ctx, id, func(old []byte) (isStored bool, _ error) {
		if old != nil {
			if stored, _ := e.readChunk(id); bytes.Equal(stored, frame) { // else the new frame heals a damaged one
				return true, nil
			}
		}
		if e.packs == nil {
			recorded, err := e.admitChunk(ctx, len(frame))
			if err != nil {
				return false, err
			}
			defer recorded()
		}
		return true, e.writeChunk(id, old, frame)
	})
}

// changeChunk calls change with the head of a chunk's entry, or nil. Meanwhile no other call changes that chunk.
func (e *Engine) changeChunk(ctx context.Context, id large.ID, change func(old []byte) (isStored bool, _ error)) error {
	uses, err := e.pin(id)
	if err != nil {
		return err
	}
	defer e.unpin(uses)
	select {
	case uses[0].changing <- struct{}{}:
		defer func() { <-uses[0].changing }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	old, err := e.ledger.ChunkHead(id)
	if err != nil && !ledger.IsUnreadable(err) {
		return err
	}
	isStored, err := change(old)
	if isStored && err == nil {
		uses[0].exists.Store(true)
	}
	return err
}

// admitChunk waits until the journal may take a chunk, as brake.admit does.
func (e *Engine) admitChunk(ctx context.Context, size int) (recorded func(), _ error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	defer context.AfterFunc(e.lease.patience, func() { stop(unavailable(errClosed)) })()
	recorded, err := e.set.brake.admit(ctx, size)
	if err != nil {
		return nil, err
	}
	if err := e.roomForChunk(ctx, size); err != nil {
		recorded()
		return nil, err
	}
	return recorded, nil
}

// roomForChunk refuses a chunk that the journal would take, but that no checkpoint could save soon.
func (e *Engine) roomForChunk(ctx context.Context, size int) error {
	if e.set.shelfRoom == nil {
		return nil
	}
	unsaved := e.set.brake.unsaved.Load() + int64(size)
	if unsaved > e.set.unsavedBytes {
		return unavailable(errUnsaved)
	}
	if err := e.saver.errShelf(); err != nil && !errors.Is(err, shelf.ErrFull) || err == nil && unsaved <= e.set.shelfRoom(ctx) {
		return nil
	}
	e.lacksRoom.Store(true)
	signal(e.chunksChanged)
	return unavailable(errNoRoomForChunk)
}

var errNoRoomForChunk = errors.New("the server that stores the state has no room for this large value: give it more memory, or keep ended runs for a shorter time")

// writeChunk replaces the entry of a chunk, of which old is the head or nil.
func (e *Engine) writeChunk(id large.ID, old, frame []byte) error {
	enter := func(entry []byte) error {
		x, w := &ledger.Changes{}, record.NewEncoder()
		defer w.Free()
		x.SetChunk(id, old, entry)
		w.Booked(&x.BookedOp)
		e.awaitRoom(w.Size())
		_, err := operator{e: e}.locked(func(f *flow.Flow) (engine.Position, error) {
			e.mu.chunks.noteWorn(old)
			return e.recordOp(w, func(at engine.Position) {
				f.ApplyBooked(&x.BookedOp)
				e.mu.chunks.uses[id].recorded = at
			})
		})
		return err
	}
	if e.packs == nil {
		return enter(frame)
	}
	err := e.packs.Append(frame, func(p packs.Place) error { return enter(p.Encode()) })
	if err != nil && engine.CodeOf(err) == "" {
		return unavailable(err)
	}
	return err
}

// Chunk implements large.Place.
func (e *Engine) Chunk(_ context.Context, id large.ID) ([]byte, error) {
	uses, err := e.pin(id)
	if err != nil {
		return nil, err
	}
	defer e.unpin(uses)
	frame, err := e.readChunk(id)
	switch {
	case ledger.IsUnreadable(err):
		return nil, &engine.Error{Code: engine.ErrBadState, Err: fmt.Errorf("read a large value: %w; %s", err, e.repairAdvice())}
	case err != nil && engine.CodeOf(err) == "":
		return nil, unavailable(err)
	case err == nil && frame == nil:
		return nil, errChunkGone(id)
	}
	return frame, err
}

func errChunkGone(id large.ID) error {
	return &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("the large value is no longer kept: chunk %v is gone", id)}
}

// readChunk returns the frame of a chunk, or nil.
func (e *Engine) readChunk(id large.ID) ([]byte, error) {
	var last []byte
	var damage error
	for {
		entry, err := e.ledger.Chunk(id)
		place, isPacked := packs.PlaceIn(entry)
		switch {
		case !isPacked:
			return entry, err
		case e.packs == nil:
			return nil, record.ErrBad
		case bytes.Equal(entry, last): // the chunk has not moved to another pack meanwhile
			return nil, damage
		}
		frame, err := e.packs.Read(place)
		if _, isDamage := errors.AsType[*storefs.Damage](err); !isDamage {
			return frame, err
		}
		last, damage = entry, err
	}
}

// KeepChunks implements large.Place.
func (e *Engine) KeepChunks(_ context.Context, ids []large.ID) error {
	uses, err := e.pinExisting(ids)
	e.unpin(uses)
	return err
}

// pinExisting is pin, but pins nothing if one of the chunks is gone.
func (e *Engine) pinExisting(ids []large.ID) ([]*chunkUse, error) {
	uses, err := e.pin(ids...)
	for i := 0; i < len(uses) && err == nil; i++ {
		if !uses[i].exists.Load() {
			err = e.checkChunk(ids[i])
			uses[i].exists.Store(err == nil)
		}
	}
	if err != nil {
		e.unpin(uses)
		return nil, err
	}
	return uses, nil
}

// checkChunk returns an error if the ledger lacks a chunk. A damaged chunk exists, and its reader gets the error.
func (e *Engine) checkChunk(id large.ID) error {
	head, err := e.ledger.ChunkHead(id)
	switch {
	case ledger.IsUnreadable(err):
		return nil
	case err == nil && head == nil:
		return errChunkGone(id)
	}
	return err
}

// CheckChunks makes a checkpoint, and returns an error if a chunk with an owner is gone, or if a chunk without one would stay. It reads
// the whole store, and is for tests of an idle engine.
func (e *Engine) CheckChunks() error {
	if err := e.Checkpoint(); err != nil {
		return err
	}
	if err := e.enterRead(); err != nil {
		return err
	}
	defer e.reads.Done()
	defer e.saver.exclude()()
	return e.st.CheckOwners()
}

// StoredChunks counts the chunks, for tests.
func (e *Engine) StoredChunks() (n int, _ error) {
	for _, err := range e.ledger.Chunks(context.Background()) {
		if err != nil {
			return n, err
		}
		n++
	}
	return n, nil
}
