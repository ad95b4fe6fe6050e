package shards

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// A reference does not name its shard. So a writer uses the session of a shard (engine.SessionOf), and a reader may ask all shards.

var errChunkWithoutShard = errors.New("a large value has not gone to the session of its shard")

// PutChunk implements large.Place.
func (*session) PutChunk(context.Context, large.ID, []byte) error { return errChunkWithoutShard }

// Chunk implements large.Place.
func (s *session) Chunk(ctx context.Context, id large.ID) ([]byte, error) {
	holder, err := s.holderOf(ctx, []large.ID{id})
	if err != nil {
		return nil, err
	}
	return holder.Chunk(ctx, id)
}

// KeepChunks implements large.Place.
func (s *session) KeepChunks(ctx context.Context, ids []large.ID) error {
	_, err := s.holderOf(ctx, ids)
	return err
}

// holderOf returns the first shard to answer that has all the chunks, so a shard that is away delays only its own values.
func (s *session) holderOf(ctx context.Context, ids []large.ID) (_ engine.Session, err error) {
	type answer struct {
		from engine.Session
		err  error
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan answer, len(s.all))
	for _, shard := range s.all {
		go func() { answers <- answer{shard, shard.KeepChunks(ctx, ids)} }() // ends with ctx
	}
	for range s.all {
		a := <-answers
		if a.err == nil {
			return a.from, nil
		}
		if err == nil || errors.Is(err, engine.ErrNotFound) { // a shard with another error may have the chunks
			err = a.err
		}
	}
	return nil, err
}
