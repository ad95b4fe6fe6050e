package views

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/queue"
)

// Source is the engine as the views see it. No method changes anything but a cache. Each method takes the engine's mutex itself, and only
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
	// DescribeRun is Describe without the steps of a run. It returns a copy of the run instead.
	DescribeRun(id engine.ID) (in engine.Info, run *flow.Pending, err error)
	// AddWaits adds the delegates and the passed-over offers to a description. With links it names open delegates.
	AddWaits(in *engine.Info, links bool) error
	// EndedRun returns the ended run of a workflow that still has an id, or nil.
	EndedRun(id engine.ID) (*ledger.EndedRun, error)
	// EndedRunHead is EndedRun without the result, and EndedRuns yields that for each ended run.
	EndedRunHead(id engine.ID) (*ledger.EndedRun, error)
	EndedRuns(ctx context.Context) iter.Seq2[*ledger.EndedRun, error]
	// RowsSavedIn returns some of the ended runs whose steps a checkpoint between two records has saved, and no later one has changed.
	// Each has the newest record of that checkpoint.
	RowsSavedIn(first, last engine.Position) (map[engine.ID]engine.Position, error)
	// EndedRow returns an ended run with its steps, if the ledger has these, or nil.
	EndedRow(id engine.ID) (*flow.Pending, error)
	// ResultsOf returns the results of the delegates of an open join that have ended.
	ResultsOf(join engine.ID) iter.Seq2[ledger.Result, error]
	// OpenStep returns the present step of an invocation and the record that has the step's request, or nil.
	OpenStep(id engine.ID) (*engine.Request, engine.Position, error)
	// PresentStep returns the present step of an invocation in memory and the last record that has moved it, or nil.
	PresentStep(id engine.ID) (*engine.Request, engine.Position)

	// Len returns the number of the calls that a census would have.
	Len() int
	// Snapshot returns the invocations that exist now, for a query. Without details their descriptions have only what
	// the query reads. The caller must close the snapshot.
	Snapshot(q *engine.Query, details bool) (Snapshot, error)
	// FollowedSnapshot is Snapshot, and also returns the changes since its last call. If closely, the engine also follows the runs
	// in memory, and calls Views.RefreshIndex when it has many changes.
	FollowedSnapshot(q *engine.Query, details, closely bool) (Snapshot, Moves, error)
	StopFollowing()
	// IndexEndedRuns builds the index of the ended runs if the store lacks it, as after an upgrade. It outlasts an impatient client.
	IndexEndedRuns() error
	// KeepsRuns reports whether the ledger may have waiting or ended runs of a type, or of any type if that is empty.
	KeepsRuns(typ string) (bool, error)
	// Workflows returns the workflows that workers host, in no order.
	Workflows() []string
	// TakeCensus fills an empty census.
	TakeCensus(c *report.Census)
	// ExplainHolders adds estimates, and the reasons of limits, to a picture of the waits.
	ExplainHolders(w *report.Waits)

	// Line returns the invocations in the line of an actor.
	Line(a engine.Actor) []engine.ID
	// DescribeLine adds the line of an actor to its history, and reports whether the actor has parked or scheduled requests.
	DescribeLine(a engine.Actor, h *report.ActorHistory) (beside bool)
	// HolderAndParked returns the invocation that holds an actor, and the parked ones among its newest requests beside the flow.
	HolderAndParked(a engine.Actor, newest int) []engine.ID
}

// Moves has the invocations that have changed between two snapshots. A map is nil if the engine has not followed those changes
// all the time, as after StopFollowing.
type Moves struct {
	Stored, Ended map[engine.ID]struct{} // in the ledger
	InMemory      map[engine.ID]flow.LabeledRun
	AllInMemory   bool // InMemory has the unchanged runs too
}

// Snapshot has each invocation that was in memory or in the ledger at one moment, once. It may leave out those that its
// query does not select. An invocation of the ledger is described as it was then, and one in memory as it is when it is read.
type Snapshot interface {
	// At returns the newest record of that moment.
	At() engine.Position
	// InMemory returns the next page, the newest invocation first. A page is valid until the next call. An invocation
	// that has ended since has only its request and its place.
	InMemory() (page []engine.Info, last bool, err error)
	// DescribeInMemory is InMemory for up to flow.LeastPerHold runs that were in memory.
	DescribeInMemory(runs []*runindex.Entry[*flow.Pending]) ([]engine.Info, error)
	// HasStored reports whether the query may select invocations of the ledger.
	HasStored() bool
	// Stored yields the invocations of the ledger behind a place in a list, the newest first.
	Stored(ctx context.Context, behind engine.Cursor) iter.Seq2[*engine.Info, error]
	// StoredInAnyOrder is quicker than Stored.
	StoredInAnyOrder(ctx context.Context) iter.Seq2[*engine.Info, error]
	// Describe is Stored for some invocations of the ledger.
	Describe(stored iter.Seq2[ledger.Listed, error]) iter.Seq2[*engine.Info, error]
	// Ledger returns the ledger.ListedMaps of a followed snapshot, and the number of the stored invocations.
	Ledger() (r ledger.Reader, rows int)
	// EndedRuns returns the ended runs of a followed snapshot.
	EndedRuns() *runindex.View
	Close()
}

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
	Holes() []chronicle.Hole
	Reaches(cycle uint32) bool
}
