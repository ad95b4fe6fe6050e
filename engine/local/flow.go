package local

import (
	"math"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/actors"
	"github.com/pawl-go/pawl/engine/local/internal/board"
	"github.com/pawl-go/pawl/engine/local/internal/completed"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
)

// flow is the result of applying the journal: the flow F of the semantics, the entries
// beside it (parked, failed, scheduled, reminders, paused), and the changes of each actor
// since the last checkpoint. It has no clock, no goroutine and no I/O. The same methods run
// when a record has just been appended and when it is read back at opening; then no
// component has joined, so that nothing is placed and nobody is told.
//
// A method that applies an op never fails and never decides: decisions are made before the
// record, and stored in it.
//
// Invariants (valid checks them):
//
//	F1 An id is in reqs once. Its status says where it stands; count agrees.
//	F2 The line of an actor holds its requests that are in the flow, in the
//	   order of their places, a parked one that holds the actor, and tombs of
//	   requests that an operator ended by force; and nothing else.
//	F3 parent is set if and only if the caller (or waiter) is in the flow; then
//	   the request is among its children.
//	F4 host is the component to which the present step was delivered: it is the
//	   host of the actor, or nil.
//	F5 Positions and places only rise. A caller's place is below its callees',
//	   but for tells that were told to go to the end.
//	F6 An actor has an entry if it has a line, a host or changes; entries of other
//	   actors are dropped.
//	F7 What is in reqs and not in the flow is asleep, or listed in beside under its actor.
//	F8 An actor with requests and without a host is in missing, under what the next
//	   of them needs.
//	F9 No request is delivered while a tell of its actor with a lower place is in the backlog.
type flow struct {
	recorded
	volatile
}

// recorded is the part of the flow that the journal determines: a replay makes it again, and a checkpoint saves it.
type recorded struct {
	app    string
	origin engine.Origin // of the data
	epoch  uint64
	tokens uint64 // the newest fence token given
	last   engine.Position
	// saved is last as of the last checkpoint, and history the epoch of the source in which
	// that was appended; empty where the journal has no copies.
	saved   engine.Position
	history string
	places  uint64 // the newest place given

	lastSession uint64
	sessions    map[uint64]record.JoinedOp // those that are on record as living
	edits       edits

	reqs   map[engine.ID]*pending
	list   recency // has the same requests as reqs, in order
	count  [statuses]int
	bytes  [statuses]int             // of the arguments; only those of inFlow and scheduled are exact
	beside map[engine.Actor]*pending // the newest that is scheduled, parked or failed; older lead on
	failed []*pending                // in the order in which they failed; may hold settled ones
	actors *actors.Table[*actor]
	paused map[engine.Actor]bool // the actors that an operator has paused
	tombs  map[engine.ID]*pending
	due    dueHeap // scheduled tells and reminders, the next one first

	keyedCycles []uint32 // the cycles of the journal in which an invocation with a key has ended, rising

	reminders reminders
	questions questions
	backlog   backlog
	limits    limits
	indexes   indexes
	importing *importing // nil unless a copy is being put in
}

// volatile is the part of the flow that belongs to this process.
type volatile struct {
	live      bool // the journal is applied: requests are delivered
	placement placement
	pages     pages
	lateWork
	drafts    []*draft
	lastCause *engine.Failure // see sharedCause
	// decided have an operator's outcome, and their callees have ended. If they are at no
	// component, the engine ends them (Engine.applied).
	decided []*pending
	// may says whether anything may be delivered; nil: always. Otherwise the actor waits in
	// held, with the place of its first request that was held back.
	may     func() bool
	held    map[*actor]uint64
	purging map[engine.Actor]int // how many purges go on: nothing begins there

	wake func()           // makes the clock check for due work; nil while there is no clock
	now  func() time.Time // is used only for vigils and deliveries, which are not recorded
	// seen and copied are the entries that were looked at in this hold of the mutex, and the
	// bytes that went into records, see guarded.
	seen, copied int

	dirty []*actor         // have changes for the next checkpoint
	rows  *rowTracker      // tracks the rows that the next checkpoint has to write
	done  *completed.Index // is told of every invocation that has ended
	names record.Names
	spare spares // saves allocations during the replay

	board   board.Board // tells readers of writes
	meter   report.Meter
	comings []report.Change // lists the components that have come and gone; it is only appended to
}

func newFlow(done *completed.Index) *flow {
	return &flow{
		recorded: recorded{
			sessions:  map[uint64]record.JoinedOp{},
			reqs:      map[engine.ID]*pending{},
			beside:    map[engine.Actor]*pending{},
			actors:    actors.NewTable[*actor](),
			paused:    map[engine.Actor]bool{},
			tombs:     map[engine.ID]*pending{},
			reminders: reminders{of: map[engine.Actor]map[string]*reminder{}, firings: map[reminderKey][]*pending{}},
			questions: questions{moves: map[uint16]uint32{}, watchers: map[engine.ID][]*member{}, awaited: map[engine.ID]bool{}, stopped: map[engine.ID]*stop{}},
			limits:    limits{overrides: map[string]engine.Override{}},
		},
		volatile: volatile{
			placement: placement{hosts: map[string][]hosting{}, missing: map[need]*absence{}},
			pages:     pages{limit: math.MaxInt32, gates: map[engine.Actor]*gate{}, open: map[string]int{}, unswept: map[string]*sweep{}},
			held:      map[*actor]uint64{},
			purging:   map[engine.Actor]int{},
			rows:      &rowTracker{},
			done:      done,
		},
	}
}

// strand ends the replay: from here on requests are delivered. Those in the
// flow wait until a component joins that has their methods.
func (f *flow) strand() {
	f.live, f.spare = true, spares{}
	var waiting []*pending
	for _, p := range f.reqs {
		if p.status == inFlow {
			waiting = append(waiting, p)
		}
	}
	inOrder(waiting)
	for _, p := range waiting {
		if p.actor.stranded() && p.actor.next() == p {
			f.miss(p.actor)
		}
		f.expire(p)
		if p.ending != nil {
			f.decided = append(f.decided, p)
		}
	}
}
