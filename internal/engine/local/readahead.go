package local

import (
	"slices"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/agenda"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// A connection and the sweep each decide in one goroutine, so their reads of a distant store would follow each other.
// Reading ahead makes the reads of their next decisions side by side, and drops the results and the errors. It only
// fills the caches: each decision still reads for itself.

const (
	readersPerPage = 32  // bounds the goroutines that read for one page of work
	mostReaders    = 256 // bounds those of the engine
)

// readAhead is the state of reading ahead.
type readAhead struct {
	readers atomic.Int32

	// Only the sweep uses these.
	misses uint64                        // is Disk.Misses at the last item
	need   uint64                        // see needPerMiss
	chores uint64                        // the chores with lower numbers were read for
	due    map[agenda.Lane]ledger.DueKey // the last entry of each lane that was read for
}

// readEach calls read for the items in other goroutines, and does not wait. It does nothing while too many read.
func readEach[T any](e *Engine, items []T, read func(T)) {
	var next atomic.Int64
	for range min(len(items), readersPerPage, mostReaders-int(e.ahead.readers.Load())) {
		e.beside(func() {
			e.ahead.readers.Add(1)
			defer e.ahead.readers.Add(-1)
			for i := next.Add(1); i <= int64(len(items)) && e.enterRead() == nil; i = next.Add(1) {
				_, _ = query(e, "that reads ahead", func() (any, error) { // the request itself reads again
					read(items[i-1])
					return nil, nil
				})
				e.reads.Done()
			}
		})
	}
}

// Misses counts the look-ups that have read the shelf or the log.
func (s *Shared) Misses() uint64 { return s.files.Misses() + s.set.shared.Misses() }

// ReadAhead begins to fill the caches for effects that a session is about to send, and for its calls of Attach. The
// engine owns the arguments afterwards.
func (s *Shared) ReadAhead(sent []*engine.Effects, attached []engine.ID) {
	var keyed []*engine.Request
	var offeredTo []engine.Actor
	for _, ef := range sent {
		keyed = append(keyed, slices.DeleteFunc(ef.Requests, func(r *engine.Request) bool { return !r.Keyed })...)
		for i := range ef.Offers {
			if o := &ef.Offers[i]; o.UnlessEnded {
				offeredTo = append(offeredTo, o.Actor)
			}
		}
	}
	e := s.Engine
	readEach(e, keyed, func(r *engine.Request) { _, _ = e.lookKeyed(r) })
	readEach(e, offeredTo, func(a engine.Actor) { _, _ = e.ledger.EndedRunHead(e.origin.RunID(a)) })
	readEach(e, attached, func(id engine.ID) {
		if !e.readInvocation(id) {
			_, _ = e.outcomeOf(id)
		}
	})
}

// readInvocation reads the row of an invocation that is not in memory. It reports whether the invocation is open.
func (e *Engine) readInvocation(id engine.ID) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	p, _ := e.find(id)
	return p != nil
}

// questionsAhead bounds the questions that are read ahead for one slot.
const questionsAhead = 4

// Reading ahead doubles the processor time of a read, so it pays only while misses are frequent. Each miss raises
// readAhead.need, and each item of the sweep lowers it by one.
const (
	needPerMiss = 8
	enoughNeed  = 32
	mostNeed    = 128
)

// sweepReadsAhead counts an item of the sweep, and reports whether more than one in needPerMiss have missed the caches lately.
func (e *Engine) sweepReadsAhead() bool {
	if e.set.disk.Misses == nil {
		return false
	}
	a, misses := &e.ahead, e.set.disk.Misses()
	a.need, a.misses = min(max(a.need, 1)-1+needPerMiss*(misses-a.misses), mostNeed), misses
	return a.need > enoughNeed
}

// readForChores reads ahead for chores, of which the first has the number n.
func (e *Engine) readForChores(n uint64, chores []ledger.Chore) {
	if !e.sweepReadsAhead() || n < e.ahead.chores {
		return
	}
	e.ahead.chores = n + uint64(len(chores))
	var later []uint64
	for i := 1; i < len(chores); i++ {
		if c, before := &chores[i], &chores[i-1]; c.Slot != before.Slot || c.Join != before.Join {
			later = append(later, uint64(i))
		}
	}
	readEach(e, later, func(i uint64) { e.readForChore(n+i, &chores[i]) })
}

func (e *Engine) readForChore(n uint64, c *ledger.Chore) {
	switch c.Kind {
	case ledger.OfferMade:
		if o, _ := e.ledger.Offer(c.Slot, n); o != nil {
			_, _ = e.ledger.ClaimKey(o, &ledger.Changes{})
			_, _ = sweeper{operator{e: e}}.runOf(o.Actor)
		}
		e.readSlot(c.Slot)
	case ledger.QuestionWaits, ledger.OfferReturned:
		e.readSlot(c.Slot)
	case ledger.RunEnded, ledger.RunIsOver, ledger.ActorPurged:
		e.ledger.Offers(c.Slot)(func(*ledger.Offer, error) bool { return false }) // reads the first page
	default:
		if t, _ := e.ledger.JoinCount(c.Join); t != nil {
			e.readQuestion(c.Join)
		}
	}
}

// readSlot reads the first offer of a slot, and the first questions that could take it.
func (e *Engine) readSlot(at ledger.Slot) {
	var inMemory bool
	e.mu.read(func() { _, inMemory = e.mu.flow.QuestionsOfRun(at) })
	if inMemory { // the sweep does not list the questions of such a run
		return
	}
	if o, _ := e.ledger.NextOffer(at, 0); o == nil {
		return
	}
	n := 0
	for a, err := range e.ledger.QuestionsIn(at) {
		if a != nil {
			e.readInvocation(a.Invocation)
		}
		if n++; n == questionsAhead || err != nil {
			return
		}
	}
}

func (e *Engine) readQuestion(id engine.ID) {
	if a, _ := e.ledger.Question(id); a != nil {
		_, _ = e.ledger.NextOffer(ledger.SlotOf(a), 0)
		e.readInvocation(a.Invocation)
	}
}

// readForDue reads ahead for the due entries that follow an entry in its lane, as many as one turn does.
func (e *Engine) readForDue(first *ledger.DueEntry) {
	l := agenda.LaneOf(first)
	if !e.sweepReadsAhead() || first.Key <= e.ahead.due[l] {
		return
	}
	if e.ahead.due == nil {
		e.ahead.due = map[agenda.Lane]ledger.DueKey{}
	}
	var later []*ledger.DueEntry
	now, left := e.set.Now(), 4*agenda.TurnShare // entries of all lanes
	for due, err := range e.ledger.DueFrom(first.Key) {
		if left--; err != nil || due.When.After(now) || len(later) == agenda.TurnShare-1 || left == 0 {
			break
		}
		if e.ahead.due[l] = due.Key; due.Key != first.Key && agenda.LaneOf(due) == l {
			later = append(later, due)
		}
	}
	readEach(e, later, e.readForEntry)
}

func (e *Engine) readForEntry(due *ledger.DueEntry) {
	switch due.Kind {
	case ledger.QuestionExpires, ledger.BatchIsDue:
		e.readQuestion(due.ID)
	case ledger.RunWakes, ledger.CancelIsDue:
		e.readInvocation(due.ID)
	case ledger.RunLapses:
		_, _ = e.ledger.EndedRunHead(due.ID)
	case ledger.IDLapses:
		_, _ = e.ledger.Generation(due.ID)
	case ledger.OfferLapses:
		_, _ = e.ledger.Lapse(due, &ledger.Changes{})
	}
}
