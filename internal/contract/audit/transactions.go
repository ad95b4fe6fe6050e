package audit

import (
	"context"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// transactingMap has the names of the types that have run a transaction in a database of the application. It is kept beside the
// trail, since no user can see or purge those actors, and any shard can record it.
const transactingMap = "transacting"

// NoteTransacting records that an actor type or a workflow keeps results in a database of the application.
func (w *Writer) NoteTransacting(ctx context.Context, s engine.Session, typ string) error {
	return w.write(ctx, s, []engine.Write{{Op: engine.Put, Key: engine.Key{Field: transactingMap, Entry: typ, InMap: true}, Value: []byte("true")}})
}

// IsTransacting reports whether [Writer.NoteTransacting] was called for a type.
func IsTransacting(ctx context.Context, s engine.Session, typ string) (bool, error) {
	shards := shardsOf(s)
	for i, shard := range shards {
		_, found, err := shard.Lookup(ctx, Actor(i, len(shards)), engine.Key{Field: transactingMap, Entry: typ, InMap: true})
		if err != nil {
			return false, fmt.Errorf("look up whether %s runs transactions: %w", typ, err)
		}
		if found {
			return true, nil
		}
	}
	return false, nil
}
