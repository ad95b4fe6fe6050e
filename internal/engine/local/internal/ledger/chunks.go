package ledger

import (
	"github.com/pawl-go/pawl/internal/contract/large"
)

// ChunksMap has the chunks of the large values, by their ids.
const ChunksMap = "chunks"

// SetChunk stores the entry of a chunk. A nil entry removes the chunk.
func (x *Changes) SetChunk(id large.ID, entry []byte) { x.Set(ChunksMap, string(id[:]), entry) }

// Chunk returns the entry of a chunk, or nil.
func (r Reader) Chunk(id large.ID) ([]byte, error) { return r.state.Lookup(ChunksMap, string(id[:])) }
