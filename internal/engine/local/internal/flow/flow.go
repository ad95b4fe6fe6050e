package flow

import (
	"cmp"
	"math"
	"time"

	"github.com/pawl-go/pawl/internal/contract/actors"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/board"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
)

// Flow is the result of applying the journal. The package comment has its invariants. It is not safe for concurrent use.
type Flow struct {
	recorded
	volatile
}

// recorded is the part of the flow that the journal determines: a replay makes it again, and a checkpoint saves it.
type recorded struct {
	// App is the name of the application.
	App string
	// Format is the format of the data: the highest that a checkpoint or an op format has stated, or 0 if none has.
	Format int
	// Origin identifies the data. Ids that come from keys are derived from it.
	Origin engine.Origin
	// Shard says which shard these data are, and counts their parcels. It is nil for the only log of an application.
	Shard *Shard
	// Epoch counts the openings of the engine.
	Epoch uint64
	// LostTimes has the times that restores have lost. The slice is replaced and never changed, since deliveries share it.
	LostTimes engine.LostTimes
	// Tokens is the newest fence token that was given out.
	Tokens uint64
	// Last is the newest record that is applied.
	Last engine.Position
	// Saved is the value of Last at the last checkpoint. It is 0 if the journal has no copies.
	Saved engine.Position
	// History is the epoch of the replicated queue in which the record Saved was appended.
	History string
	// Places is the newest place that a request has received. Places order the flow.
	Places uint64

	// LastSession is the number of the newest session.
	LastSession uint64
	// Sessions has the sessions that are on record as living, by number.
	Sessions map[uint64]record.JoinedOp
	// Edits lists the newest changes that operators have made to state.
	Edits Edits

	// Requests has all invocations in memory, by id.
	Requests map[engine.ID]*Pending
	// list has the same invocations as Requests, in the order of an operator's list.
	list recency
	// Count is the number of Requests with each status.
	Count [statuses]int
	// Bytes is the size of their arguments. It is exact only for InFlow and Scheduled.
	Bytes [statuses]int
	// Beside has the newest scheduled, parked or failed request of each actor. Pending.Older leads to the others.
	Beside map[engine.Actor]*Pending
	// unpassed has the parked and failed requests of each actor that no later request has passed, by aside.place.
	unpassed map[engine.Actor][]*Pending
	// Failed lists the failed tells in memory, the oldest first. It may still have tells that an operator has settled.
	Failed []*Pending
	// Actors has an entry for each actor with requests, a worker or unsaved state.
	Actors *actors.Table[*ActorEntry]
	// Paused has the actors that an operator has paused.
	Paused map[engine.Actor]bool
	// Tombs has the invocations that were ended by force, while their code may still run.
	Tombs map[engine.ID]*Pending
	// Due orders the delayed tells and the reminders in memory by their time.
	Due Timers

	// KeyedCycles lists the cycles of the journal in which a request with a brief key has ended, in rising order.
	KeyedCycles []uint32
	// KeyLife is the time for which the engine keeps the other idempotency keys. A replay does not use it.
	KeyLife time.Duration

	// Reminders has the reminders in memory.
	Reminders Reminders
	// Ledger writes and counts the work that waits outside of memory.
	Ledger *ledger.Ledger
	// StoredRuns sums up the suspended runs in the ledger.
	StoredRuns StoredRuns
	// canceledJoins has the cancel of each join whose delegates are canceled, until the sweep has removed the join.
	canceledJoins map[engine.ID]*cancelMark
	// canceledStarts has the ops stop for runs of the same record that have not entered the flow yet: see Effects.CancelStart.
	canceledStarts map[engine.ID]*record.ProgressOp
	// UntoldJoins has the closed joins among these whose running delegates may not have been interrupted yet. It is not stored,
	// since a worker that joins or resumes gets the cancels with its requests.
	UntoldJoins map[engine.ID]struct{}
	// Releases has the versions of the application's code.
	Releases Releases
	// FieldSets has the durable fields that each type has had.
	FieldSets map[string]FieldSets
	// Limits has the changes that operators have made to limits.
	Limits Limits
	// runLimits has the limits on open runs, by workflow.
	runLimits map[string]runLimit
	// Indexes has the declared indexes, and the writes that they do not reflect yet.
	Indexes Indexes
	// Importing is nil unless a backup is being restored.
	Importing *Importing
}

// volatile is the part of the flow that belongs to this process.
type volatile struct {
	// Live is true once the journal is applied. Only then are requests delivered.
	Live bool
	// Placement knows the living workers, and the actors that wait for one.
	Placement Placement
	// Pages decides which requests leave for the backlog, and which pages have to come back.
	Pages Pages
	lateWork
	// Drafts are the large records that sessions are checking in several holds.
	Drafts []*Draft
	// Sweeping is true while a sweep runs. A new chore then need not wake the clock.
	Sweeping bool
	// Watchers has the workers that wait for the outcome of a stored invocation, or for a reply.
	Watchers map[engine.ID][]*Member
	// Turns knows what the scheduled undos wait for.
	Turns Turns
	// Watches knows what the chores wait for that are set aside.
	Watches Watches
	// Woken decides how many suspended runs enter the flow.
	Woken Woken
	// Residents decides how many runs fit into memory.
	Residents Residents
	// Intake decides how many new runs do so.
	Intake Intake
	// Applicants has the runs that wait for a ticket.
	Applicants Applicants
	// Recount is nil unless a limit on open runs is new.
	Recount *Recount
	// Awaited has the open questions for which a running attempt waits, each with its rivals.
	Awaited map[engine.ID][]engine.ID
	// Nudged lists the slots of such questions, in which the next sweep has to look for offers. A slot without a name
	// stands for a parked run, of which the senders of requests have to hear.
	Nudged []ledger.Slot
	Polls  []Poll // that wait for this
	// lastCause is the cause of the newest failed attempt. Equal causes share its memory.
	lastCause *engine.Failure
	// Decided lists the invocations that have an operator's outcome, and whose callees have ended. The engine ends those
	// that are at no worker.
	Decided []*Pending
	// Abandoned has the parked calls that their canceled runs have not come to again. The engine skips them.
	Abandoned []*Pending
	// MayDeliver reports whether anything may be delivered now. Nil means always.
	MayDeliver func() bool
	// Held has the actors that wait for MayDeliver, each with the place of its first request that was held back.
	Held map[*ActorEntry]uint64
	// Purging counts the purges that are under way on each actor. Nothing begins on such an actor.
	Purging map[engine.Actor]int

	// Wake makes the engine's clock look for due work. It is nil while there is no clock.
	Wake func()
	// Now tells the time for deliveries and for the ops that the flow prepares. The effect of an op never depends on it.
	Now func() time.Time
	// Seen counts the entries at which this hold of the engine's mutex has looked, and Copied the bytes that it has put into
	// records.
	Seen, Copied int

	// Dirty lists the actors that have changes for the next checkpoint.
	Dirty []*ActorEntry
	// Rows tracks the rows that the next checkpoint has to write.
	Rows *rowTracker
	// Parts serves the rows of long runs.
	Parts Parts
	// CommitTime returns the time that a commit takes at present. It is nil if the journal does not know that time.
	CommitTime func() time.Duration
	// done is told of every invocation that ends.
	done *completed.Index
	// Names keeps one copy of each name of a type or method.
	Names record.Names
	// spare saves allocations during a replay.
	spare spares

	// Board tells the readers of logs and previews about writes.
	Board board.Board
	// Meter measures the steps that end, for reports.
	Meter report.Meter
	// Comings lists the workers that have recently come and gone. Its elements never change.
	Comings []report.Change
}

// New returns an empty flow, which tells done of every invocation that ends.
func New(done *completed.Index) *Flow {
	f := &Flow{
		recorded: recorded{
			Sessions:       map[uint64]record.JoinedOp{},
			Requests:       map[engine.ID]*Pending{},
			Beside:         map[engine.Actor]*Pending{},
			unpassed:       map[engine.Actor][]*Pending{},
			Actors:         actors.NewTable[*ActorEntry](),
			Paused:         map[engine.Actor]bool{},
			Tombs:          map[engine.ID]*Pending{},
			Reminders:      Reminders{ByActor: map[engine.Actor]map[string]*Reminder{}, firings: map[ReminderKey][]*Pending{}, last: map[ReminderKey]*Pending{}},
			canceledJoins:  map[engine.ID]*cancelMark{},
			canceledStarts: map[engine.ID]*record.ProgressOp{},
			UntoldJoins:    map[engine.ID]struct{}{},
			runLimits:      map[string]runLimit{},
			Limits:         Limits{Overrides: map[string]engine.Override{}},
		},
		volatile: volatile{
			Placement: Placement{Hosts: map[string][]Hosting{}, Missing: map[Need]*Absence{}},
			Pages:     Pages{Limit: math.MaxInt32, Gates: map[engine.Actor]*Gate{}, Open: map[string]int{}, Passes: map[string]*TypePass{}},
			Held:      map[*ActorEntry]uint64{},
			Intake:    Intake{OldestHeld: map[string]int64{}},
			Purging:   map[engine.Actor]int{},
			Rows:      &rowTracker{},
			done:      done,
			Watchers:  map[engine.ID][]*Member{},
			Awaited:   map[engine.ID][]engine.ID{},
		},
	}
	f.Placement.releases = &f.Releases
	f.Ledger = ledger.New(f.book, f.bookNew, f.Alarm)
	return f
}

// GoLive ends the replay: from here on requests are delivered. Those in the
// flow wait until a worker joins that has their methods.
func (f *Flow) GoLive() {
	f.Live, f.spare = true, spares{}
	var waiting []*Pending
	for _, p := range f.Requests {
		if p.Status == InFlow {
			waiting = append(waiting, p)
		}
	}
	InOrder(waiting)
	for _, p := range waiting {
		if p.Actor.Stranded() && p.Actor.Next() == p && !f.mustAwaitTicket(p) {
			f.miss(p.Actor)
		}
		f.expire(p)
		if p.Ending != nil {
			f.Decided = append(f.Decided, p)
		}
	}
}

// CompareActors orders actors by type and id.
func CompareActors(x, y engine.Actor) int {
	return cmp.Or(cmp.Compare(x.Type, y.Type), cmp.Compare(x.ID, y.ID))
}
