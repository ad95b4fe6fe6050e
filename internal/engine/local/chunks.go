package local

import (
	"context"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// PutChunk implements large.Place.
func (s *session) PutChunk(_ context.Context, id large.ID, frame []byte) error {
	e := s.e
	if err := e.raiseFormat(); err != nil {
		return err
	}
	if entry, _ := e.ledger.Chunk(id); entry != nil {
		return nil
	}
	x := &ledger.Changes{}
	x.SetChunk(id, frame)
	e.awaitRoom(len(frame))
	return sweeper{operator{e: e}}.book(x)
}

// Chunk implements large.Place.
func (s *session) Chunk(_ context.Context, id large.ID) ([]byte, error) {
	entry, err := s.e.ledger.Chunk(id)
	if entry == nil && err == nil {
		err = &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("the large value is no longer kept: chunk %v is gone", id)}
	}
	return entry, err
}

// KeepChunks implements large.Place.
func (s *session) KeepChunks(ctx context.Context, ids []large.ID) error {
	for _, id := range ids {
		if _, err := s.Chunk(ctx, id); err != nil {
			return err
		}
	}
	return nil
}
