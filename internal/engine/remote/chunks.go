package remote

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// Each chunk of a large value is a call of its own, so chunks take turns with the other calls of a session. The calls can be repeated
// at the next server, and the reply to OpPutChunk waits for the commit as every reply does.

// chunkWindow bounds the bytes of the chunks that a session has under way, and so the server's memory for them.
const chunkWindow = 4 * large.ChunkBytes

// PutChunk implements large.Place.
func (s *session) PutChunk(ctx context.Context, id large.ID, frame []byte) error {
	_, err := s.askInWindow(ctx, len(frame), &wire.Call{Op: wire.OpPutChunk, Chunks: id[:], Frame: frame})
	return err
}

// Chunk implements large.Place.
func (s *session) Chunk(ctx context.Context, id large.ID) ([]byte, error) {
	const usualFrame = large.ChunkBytes / 2
	r, err := s.askInWindow(ctx, usualFrame, &wire.Call{Op: wire.OpChunk, Chunks: id[:]})
	return r.Value, err
}

// KeepChunks implements large.Place.
func (s *session) KeepChunks(ctx context.Context, ids []large.ID) error {
	_, err := s.ask(ctx, &wire.Call{Op: wire.OpKeepChunks, Chunks: large.Pack(ids)})
	return err
}

func (s *session) askInWindow(ctx context.Context, bytes int, c *wire.Call) (wire.Reply, error) {
	weight := int64(min(bytes, chunkWindow))
	if s.chunks.Acquire(ctx, weight) != nil {
		return wire.Reply{}, context.Cause(ctx)
	}
	defer s.chunks.Release(weight)
	return s.ask(ctx, c)
}

// serveChunks answers a call for chunks, which may wait for a disk or a database.
func (a *agent) serveChunks(c *wire.Call) error {
	ids, ok := large.Unpack(c.Chunks)
	if !ok || c.Op != wire.OpKeepChunks && len(ids) != 1 {
		return wire.ErrMalformed
	}
	a.beside(c, func() {
		r := &wire.Reply{}
		var err error
		switch c.Op {
		case wire.OpPutChunk:
			err = a.session.PutChunk(a.ctx, ids[0], c.Frame)
		case wire.OpChunk:
			r.Value, err = a.session.Chunk(a.ctx, ids[0])
		default:
			err = a.session.KeepChunks(a.ctx, ids)
		}
		a.reply(c, r, err)
	})
	return nil
}
