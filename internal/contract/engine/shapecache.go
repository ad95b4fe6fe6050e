package engine

import (
	"hash/maphash"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/shape"
)

// recentShapes holds parsed schemas by their hashes. An application has few schemas, and each answer is checked against one.
var (
	recentShapes [64]atomic.Pointer[parsedShape]
	shapeSeed    = maphash.MakeSeed()
)

type parsedShape struct {
	schema string
	shape  *shape.Shape
}

// parseShape is shape.Parse with a cache.
func parseShape(schema []byte) (*shape.Shape, error) {
	slot := &recentShapes[maphash.Bytes(shapeSeed, schema)%uint64(len(recentShapes))]
	if known := slot.Load(); known != nil && known.schema == string(schema) {
		return known.shape, nil
	}
	s, err := shape.Parse(schema)
	if err == nil {
		slot.Store(&parsedShape{string(schema), s})
	}
	return s, err
}
