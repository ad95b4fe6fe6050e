package local

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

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
)

// keepAnswersFor is how long a repeated answer is recognised.
const keepAnswersFor = 24 * time.Hour

// questions is the part of the flow that knows of the ledger.
type questions struct {
	open, stored int
	failed       int   // among the stored
	runs         bool  // mapRuns has entries
	due          int64 // nothing in mapDue is earlier, Unix ns; 0: it is empty

	// The following fields belong to this process.
	sweeping bool
	added    int64                   // the earliest time that was put into mapDue since the sweep began
	moves    map[uint16]uint32       // counts the moves of invocations into and out of the store, by stripe
	watchers map[engine.ID][]*member // the components that wait for a stored invocation
}

func (q *questions) encode() []byte {
	b := record.PutUint(record.PutUint(record.PutUint(nil, 3, uint64(q.open)), 4, uint64(q.stored)), 5, uint64(q.due))
	return record.PutUint(record.PutUint(b, 6, uint64(q.failed)), 7, protowire.EncodeBool(q.runs))
}

func (q *questions) decode(b []byte) error {
	x, err := record.DecodeIDOp(b)
	q.open, q.stored, q.due, q.failed = int(x.Nums[3]), int(x.Nums[4]), int64(x.Nums[5]), int(x.Nums[6])
	q.runs = x.Nums[7] != 0
	return err
}

func idKey(id engine.ID) string { return numberKey(id.Hi) + numberKey(id.Lo) }

func numberKey(n uint64) string { return string(binary.BigEndian.AppendUint64(nil, n)) }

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
	f.questions.open++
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
		f.questions.open--
		f.book(mapOpen, idKey(a.ID), nil)
		f.book(mapByActor, byActorKey(&a), nil)
		if !a.Expires.IsZero() {
			f.book(mapDue, dueKey(a.Expires, a.ID), nil)
		}
	}
	p.owed = &owed{p.undos(), rest}
}

// withdraw closes the questions of a step that ends, but for one that the next step waits for.
func (f *flow) withdraw(p *pending, but *engine.After) {
	if p.owed != nil {
		f.closeQuestions(p, func(id engine.ID) bool { return but == nil || id != but.Question })
	}
}

// reply applies the op reply: the question has an answer, or has expired.
func (f *flow) reply(p *pending, x *record.ProgressOp, at engine.Position) {
	f.closeQuestions(p, func(id engine.ID) bool { return id == x.ID })
	if x.Out.Failure == nil {
		f.book(mapAnswered, idKey(x.ID), digest(x.Out.Value))
		f.bookDue(x.When.Add(keepAnswersFor), x.ID, mapAnswered)
	}
	if p.status == asleep {
		p.req = answered(p.req, x.ID, &x.Out)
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
func answered(r *engine.Request, question engine.ID, o *engine.Outcome) *engine.Request {
	c := *r
	c.Payload, c.After = o.Value, &engine.After{Question: question, Failure: o.Failure}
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
