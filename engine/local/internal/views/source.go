package views

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/chronicle"
	"github.com/pawl-go/pawl/engine/local/internal/completed"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/queue"
)

// Source is the engine as the views see it. No method changes anything. Each method takes the engine's mutex itself, and only
// in short holds. Results are copies, or values that never change, such as requests.
type Source interface {
	Journal
	Unended
	Directory

	// Origin returns the origin of the data, from which the ids of keys are derived.
	Origin() engine.Origin
	// Acts returns the number of the operators' acts so far. Each act makes a census outdated.
	Acts() uint64
}

// Journal reads the journal, as a queue.Queue does.
type Journal interface {
	Read(i queue.Index) ([]byte, error)
	NewTailer(from queue.Index) Tailer
	First() queue.Index
	Cycles() []queue.CycleInfo
	// Applied returns the newest record that is applied to the flow.
	Applied() engine.Position
}

// Tailer reads records in order, as a queue.Tailer does.
type Tailer interface {
	TryNext() (queue.Index, []byte, bool, error)
	Close()
}

// Unended describes the invocations that have not ended, or that are kept for an operator.
type Unended interface {
	// Describe describes one such invocation, whether it is in memory or in the ledger.
	Describe(id engine.ID) (in engine.Info, ok bool, err error)
	// AddWaits adds the delegates and the passed-over offers to a description. With links it names open delegates.
	AddWaits(in *engine.Info, links bool) error
	// EndedRun returns the ended run of a workflow that still has an id, or nil.
	EndedRun(id engine.ID) (*ledger.EndedRun, error)
	// OpenStep returns the present step of an invocation and the record that has the step's request, or nil.
	OpenStep(id engine.ID) (*engine.Request, engine.Position, error)
	// PresentStep returns the present step of an invocation in memory and the last record that has moved it, or nil.
	PresentStep(id engine.ID) (*engine.Request, engine.Position)

	// Len returns the number of the invocations in memory.
	Len() int
	// InMemory lists the invocations in memory that a query selects.
	InMemory(q *engine.Query) Pages
	// TakeCensus fills an empty census.
	TakeCensus(c *report.Census)
	// ExplainHolders adds estimates, and the reasons of limits, to a picture of the waits.
	ExplainHolders(w *report.Waits)

	// MayBeStored reports whether a query may select invocations of the ledger.
	MayBeStored(q *engine.Query) bool
	// Stored yields the invocations of the ledger behind a place in a list, the newest first.
	Stored(ctx context.Context, behind engine.Cursor) iter.Seq2[*engine.Info, error]
	// StoredCalls returns the invocations of the ledger that a query selects, and whether it has stopped at report.MostStored.
	StoredCalls(ctx context.Context, q *engine.Query) (calls []report.Call, more bool, err error)

	// Line returns the invocations in the line of an actor.
	Line(a engine.Actor) []engine.ID
	// DescribeLine adds the line of an actor to its history, and reports whether the actor has parked or scheduled requests.
	DescribeLine(a engine.Actor, h *report.ActorHistory) (beside bool)
	// HolderAndParked returns the invocation that holds an actor, and the parked ones among its newest requests beside the flow.
	HolderAndParked(a engine.Actor, newest int) []engine.ID
}

// Pages returns the next page of a list, the newest invocation first. A page is valid until the next call.
type Pages func() (page []engine.Info, last bool, err error)

// Directory finds actors and questions, as engine.Operator does.
type Directory interface {
	Types(ctx context.Context) ([]string, error)
	Actors(ctx context.Context, typ, from string, limit int) ([]engine.Actor, error)
	Find(ctx context.Context, s engine.Search) (engine.Hits, error)
	Indexes(ctx context.Context) (*report.Indexes, error)
	Questions(ctx context.Context, q engine.AskQuery) (page []engine.Ask, next string, err error)
}

// Ended is the reading side of a completed.Index.
type Ended interface {
	Find(id engine.ID) (engine.Position, error)
	NewestFirst(behind engine.Cursor) iter.Seq2[completed.Listed, error]
	Sizes() iter.Seq2[uint32, int]
}

// History is the reading side of a chronicle.Chronicle.
type History interface {
	Blocks(ctx context.Context, scan chronicle.Scan) iter.Seq2[[]chronicle.Record, error]
	Segments() []chronicle.Segment
	Reaches(cycle uint32) bool
}
