package local

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// ledger is the actor, hidden from users, whose state holds the questions and the invocations
// that wait for them. As state, they leave memory with the next checkpoint, and are in every
// copy. Ops change it without reading it, so they can be applied again to a newer store.
var ledger = engine.Actor{Type: "\x00questions", ID: "all"}

// The maps of the ledger.
const (
	mapOpen     = "o" // question -> its op ask
	mapByActor  = "a" // type, id, name, question -> question
	mapAnswered = "r" // question -> digest of its answer
	mapDue      = "d" // time, question -> the map that it leaves then; time, invocation -> dueStop
	mapStored   = "s" // invocation -> its row
	mapRecent   = "l" // place in a list of invocations, newest first, invocation -> invocation
	mapFailed   = "f" // type, id, stored tell that has failed -> that invocation
	mapRuns     = "g" // invocation with a key -> generation of its next run

	mapChores    = "chores"    // number -> chore
	mapOffers    = "offers"    // type, id, name, number -> its op offer
	mapOfferKeys = "keys"      // type, id, name, key -> number of the first offer with it
	mapTallies   = "tallies"   // join -> joinCount; join and usedMark -> the answers that its step has got
	mapDelegates = "delegates" // join -> ids
	mapResults   = "results"   // join, index -> name and outcome of a delegate
)

// keepAnswersFor is how long a repeated answer is recognised.
const keepAnswersFor = 24 * time.Hour

// questions is the part of the flow that knows of the ledger.
type questions struct {
	open, stored int
	failed       int   // among the stored
	runs         bool  // mapRuns has entries
	due          int64 // nothing in mapDue is earlier, Unix ns; 0: it is empty

	joins        int    // that are open; they do not count as questions
	offers       int    // in mapOffers
	offered      bool   // there has been an offer
	done, chores uint64 // mapChores has the numbers from done to below chores
	// stopped holds the joins whose delegates are cancelled, until the sweep has dropped the join.
	stopped map[engine.ID]*stop

	// The following fields belong to this process.
	sweeping bool
	added    int64                   // the earliest time that was put into mapDue since the sweep began
	moves    map[uint16]uint32       // counts the moves of invocations into and out of the store, by stripe
	watchers map[engine.ID][]*member // the components that wait for a stored invocation
	awaited  map[engine.ID]bool      // the open questions for which a running attempt waits
	nudged   []slot                  // of such questions, for the next sweep
}

func (q *questions) encode() []byte {
	var w record.Encoder
	w.Uint(3, uint64(q.open))
	w.Uint(4, uint64(q.stored))
	w.Uint(5, uint64(q.due))
	w.Uint(6, uint64(q.failed))
	w.Flag(7, q.runs)
	w.Uint(8, uint64(q.joins))
	w.Uint(9, uint64(q.offers))
	w.Flag(10, q.offered)
	w.Uint(11, q.done)
	w.Uint(12, q.chores)
	for _, join := range slices.SortedFunc(maps.Keys(q.stopped), engine.ID.Compare) {
		at := w.Open(fieldStopped)
		w.ID(join)
		q.stopped[join].encode(&w)
		w.Shut(at)
	}
	return w.Buf
}

func (q *questions) decode(b []byte) error {
	var n [13]uint64
	d := record.Decoder{Rest: b}
	for d.Next() {
		if int(d.Field) < len(n) {
			n[d.Field] = d.Num
		} else if d.Field == fieldStopped {
			d.Err = q.decodeStopped(d.Body)
		}
	}
	q.open, q.stored, q.due, q.failed, q.runs = int(n[3]), int(n[4]), int64(n[5]), int(n[6]), n[7] != 0
	q.joins, q.offers, q.offered, q.done, q.chores = int(n[8]), int(n[9]), n[10] != 0, n[11], n[12]
	return d.Err
}

// fieldStopped is the field of questions.encode for an entry of stopped.
const fieldStopped = 13

func (q *questions) decodeStopped(b []byte) error {
	var join engine.ID
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&join, d.Field-1)
		case record.OpStop:
			q.stopped[join], d.Err = decodeStop(d.Body)
		}
	}
	return d.Err
}

// count returns the number that an open question is among.
func (q *questions) count(a *engine.Ask) *int {
	if a.Name == "" {
		return &q.joins
	}
	return &q.open
}

const idKeySize = 16

func idKey(id engine.ID) string { return numberKey(id.Hi) + numberKey(id.Lo) }

func numberKey(n uint64) string { return string(binary.BigEndian.AppendUint64(nil, n)) }

// keyNumber and keyID read the beginning of a key that numberKey or idKey has made.
func keyNumber(key string) uint64 { return binary.BigEndian.Uint64([]byte(key[:8])) }

func keyID(key string) engine.ID { return engine.ID{Hi: keyNumber(key), Lo: keyNumber(key[8:])} }

func dueKey(t time.Time, id engine.ID) string { return numberKey(uint64(record.Nanos(t))) + idKey(id) }

// partsKey returns the key of the parts before the first empty one.
func partsKey(parts ...string) string {
	var k []byte
	for _, p := range parts {
		if p == "" {
			break
		}
		k = keys.AppendPart(k, p)
	}
	return string(k)
}

func byActorKey(a *engine.Ask) string {
	return partsKey(a.Actor.Type, a.Actor.ID, a.Name) + idKey(a.ID)
}

func digest(answer []byte) []byte {
	sum := sha256.Sum256(answer)
	return sum[:16]
}

// book sets an entry of the ledger; a nil value removes it.
func (f *flow) book(cell, entry string, value []byte) {
	if m := f.change(f.entry(ledger)).mapOf(cell); value == nil {
		m.Delete(entry)
	} else {
		m.Set(entry, value)
	}
	f.seen++
}

// bookDue notes when a question leaves a map.
func (f *flow) bookDue(t time.Time, id engine.ID, cell string) {
	f.book(mapDue, dueKey(t, id), []byte(cell))
	f.sweepAt(t)
}

// sweepAt makes the sweep look at the entries of mapDue from a time on.
func (f *flow) sweepAt(t time.Time) {
	q := &f.questions
	q.added = sooner(q.added, record.Nanos(t))
	if due := sooner(q.due, record.Nanos(t)); due != q.due {
		q.due = due
		f.alarm()
	}
}

// sooner returns the earlier of two times, of which 0 is never.
func sooner(x, y int64) int64 { return min(cmp.Or(x, y), cmp.Or(y, x)) }

// openQuestion puts the question of an op ask into the ledger.
func (f *flow) openQuestion(x *record.ProgressOp) {
	var w record.Encoder
	w.ProgressBody(x)
	a := x.Ask()
	*f.questions.count(&a)++
	f.book(mapOpen, idKey(a.ID), w.Buf)
	f.book(mapByActor, byActorKey(&a), []byte(idKey(a.ID)))
	if !a.Expires.IsZero() {
		f.bookDue(a.Expires, a.ID, mapOpen)
	}
}

// closeQuestions closes those open questions of p that which selects. The row is touched already.
func (f *flow) closeQuestions(p *pending, which func(engine.ID) bool) {
	var rest []engine.Ask
	for _, a := range p.asks() {
		if !which(a.ID) {
			rest = append(rest, a)
			continue
		}
		*f.questions.count(&a)--
		if delete(f.questions.awaited, a.ID); a.Name == "" {
			f.addChore(chore{kind: joinClosed, join: a.ID})
		}
		f.book(mapOpen, idKey(a.ID), nil)
		f.book(mapByActor, byActorKey(&a), nil)
		if !a.Expires.IsZero() {
			f.book(mapDue, dueKey(a.Expires, a.ID), nil)
		}
	}
	p.owing().asks = rest
}

// withdraw closes the questions of a step that ends, but for those that the next step waits for.
func (f *flow) withdraw(p *pending, but *engine.After) {
	if p.owed != nil {
		f.closeQuestions(p, func(id engine.ID) bool { return !waitsFor(but, id) })
	}
}

// reply applies the op reply: the question has an answer, or has expired.
func (f *flow) reply(p *pending, x *record.ProgressOp, at engine.Position) {
	joined := p.join() != nil && x.ID == p.req.After.Question
	f.closeQuestions(p, func(id engine.ID) bool { return id == x.ID || joined })
	if x.Out.Failure == nil && !joined {
		f.book(mapAnswered, idKey(x.ID), digest(x.Out.Value))
		f.bookDue(x.When.Add(keepAnswersFor), x.ID, mapAnswered)
	}
	if p.join() != nil && !joined {
		f.answerPart(p, x, at)
		return
	}
	if p.status == asleep {
		if p.req, p.keeps = answered(p.req, &x.Out), nil; joined {
			p.req.After.Name = x.Name
		}
		if x.Kind.InDoubt() {
			p.learn(doubtBelow)
		}
		p.timing.entered = record.Nanos(x.When)
		f.rouse(p, at)
		f.deliver(p)
		return
	}
	f.keep(p, kept{id: x.ID, o: &x.Out, at: at, kind: keptAnswer})
	if p.component != nil {
		p.component.respond(engine.Response{ID: x.ID, Outcome: &x.Out, At: at})
	}
}

// answered returns a step that waits for a question, with the question's outcome.
func answered(r *engine.Request, o *engine.Outcome) *engine.Request {
	c, after := *r, *cmp.Or(r.After, &engine.After{})
	c.Payload, c.After, after.Failure = o.Value, &after, o.Failure
	return &c
}

// lapse applies the op lapsed: an answer is forgotten.
func (f *flow) lapse(id engine.ID, due time.Time) {
	f.book(mapAnswered, idKey(id), nil)
	f.book(mapDue, dueKey(due, id), nil)
}

// repeatAnswers tells a component that has resumed the answers of p's step.
func (p *pending) repeatAnswers() {
	for _, k := range p.keeps {
		if k.kind == keptAnswer {
			p.component.respond(engine.Response{ID: k.id, Outcome: k.o, At: k.at})
		}
	}
}
