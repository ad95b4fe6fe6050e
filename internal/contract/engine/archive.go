package engine

import (
	"context"
	"iter"
)

// Archive is implemented by engines whose data can be copied while they run, and
// imported into another engine.
//
// A copy is a list of records of the journal (internal/engine/local/internal/record/journal.proto) that produce
// the same flow and the same state in any empty engine with such a journal. It has no
// positions, and does not depend on how or where the engine stores its data.
type Archive interface {
	Exporter

	// Import fills an engine that has never had a worker. No worker can join
	// until it returns nil, and then the engine must be opened again. An engine whose
	// import was interrupted cannot be opened: delete its data. Shards read the records several times.
	// A restore of a backup passes the context of [WithLostSince].
	Import(ctx context.Context, records iter.Seq2[[]byte, error]) error
}

// Exporter is the part of an Archive that also works while another process keeps the engine.
type Exporter interface {
	// Export calls give for each record of a consistent copy, in order. Give may block:
	// the engine continues meanwhile. It must not keep the record.
	Export(ctx context.Context, give func(record []byte) error) error
}
