package ledger

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/packs"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The entry of a chunk of a large value is its frame, or else the place of that frame in a pack. Each pack has a list of its chunks.
const (
	ChunksMap = "chunks"
	PackedMap = "packed"
)

// ChunkHead is the size of the beginning of an entry that Reader.ChunkHead returns at least. It has room for a place.
const ChunkHead = 32

func packedKey(p packs.Pack, id large.ID) string { return numberKey(uint64(p)) + string(id[:]) }

// SetChunk replaces the entry of a chunk, of which old is the head or nil. A nil entry removes the chunk.
func (x *Changes) SetChunk(id large.ID, old, entry []byte) {
	if place, isPacked := packs.PlaceIn(old); isPacked {
		x.Set(PackedMap, packedKey(place.Pack, id), nil)
	}
	if place, isPacked := packs.PlaceIn(entry); isPacked {
		x.Set(PackedMap, packedKey(place.Pack, id), entry)
	}
	x.Set(ChunksMap, string(id[:]), entry)
}

// Chunk returns the entry of a chunk, or nil.
func (r Reader) Chunk(id large.ID) ([]byte, error) { return r.state.Lookup(ChunksMap, string(id[:])) }

// ChunkHead is Chunk, but may return only the beginning of a frame.
func (r Reader) ChunkHead(id large.ID) ([]byte, error) { return r.state.Head(ChunksMap, string(id[:])) }

// Chunks yields the ids of all chunks.
func (r Reader) Chunks(ctx context.Context) iter.Seq2[large.ID, error] {
	return each(ctx, r, ChunksMap, "", "", largePage, func(c engine.Field) (large.ID, error) { return ChunkIn(c.Entry) })
}

// ChunkIn returns the chunk in a key of ChunksMap or PackedMap.
func ChunkIn(key string) (id large.ID, _ error) {
	if len(key) < len(id) {
		return id, record.ErrBad
	}
	return large.ID([]byte(key[len(key)-len(id):])), nil
}

// Packed is a chunk in a pack.
type Packed struct {
	ID large.ID
	packs.Place
}

// DecodePacked decodes an entry of PackedMap.
func DecodePacked(c engine.Field) (Packed, error) {
	id, err := ChunkIn(c.Entry)
	place, isPlace := packs.PlaceIn(c.Value)
	if !isPlace {
		err = record.ErrBad
	}
	return Packed{id, place}, err
}

// InPack yields the chunks of a pack.
func (r Reader) InPack(ctx context.Context, p packs.Pack) iter.Seq2[Packed, error] {
	return each(ctx, r, PackedMap, numberKey(uint64(p)), "", largePage, DecodePacked)
}

// IsOfChunks reports whether a map is one of those two.
func IsOfChunks(field string) bool { return field == ChunksMap || field == PackedMap }
