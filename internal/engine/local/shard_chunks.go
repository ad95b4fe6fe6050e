package local

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// A parcel owns the chunks of its large values in the sender's shard. The line sends copies of them ahead of the parcel, and the receiver
// refuses a parcel whose chunks it lacks, so the next line sends them again.

// Chunk is a chunk on its way to another shard.
type Chunk struct {
	ID    []byte `cbor:"1,keyasint"`
	Frame []byte `cbor:"2,keyasint"`
}

// chunksAhead is the progress of a line with the chunks of its next parcel.
type chunksAhead struct {
	sent     int
	someLost bool
}

// addChunks adds the unsent chunks of the next parcel to a batch, while that has room. It reports whether the parcel may follow.
func (o *Outbound) addChunks(ctx context.Context, x *Batch, parcel []byte, size *int) (bool, error) {
	for _, id := range large.ChunksIn(parcel)[o.ahead.sent:] {
		if *size >= batchBytes {
			return false, nil
		}
		switch frame, err := o.e.Chunk(ctx, id); {
		case errors.Is(err, engine.ErrBadState), errors.Is(err, engine.ErrNotFound): // only the reader of this value has to fail
			o.ahead.someLost = true
		case err != nil:
			return false, err
		default:
			x.Chunks, *size = append(x.Chunks, Chunk{id[:], frame}), *size+len(frame)
		}
		o.ahead.sent++
	}
	x.LacksChunks, o.ahead = x.LacksChunks || o.ahead.someLost, chunksAhead{}
	return true, nil
}

// putChunks stores the chunks of a batch.
func (in *Inbound) putChunks(ctx context.Context, x *Batch) error {
	for _, c := range x.Chunks {
		if len(c.ID) != len(large.ID{}) {
			return errors.New("another shard has sent a chunk without an id")
		}
		if err := in.e.PutChunk(ctx, large.ID(c.ID), c.Frame); err != nil {
			return err
		}
	}
	return nil
}
