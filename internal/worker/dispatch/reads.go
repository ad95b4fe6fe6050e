package dispatch

import (
	"context"
	"encoding/binary"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A read is a call of a method that has had no effect. The input of an effect may depend on its result, so that result is recorded with the next
// step that may be an effect, while there is room. A later attempt gets the recorded result, unless the read has been forgotten.

// The room for the reads of one attempt.
const (
	mostReads     = 1000
	mostReadBytes = 256 << 10
)

// reads has those of an attempt.
type reads struct {
	unsaved []engine.Result
	course  []readPoint
	bytes   int
}

// readPoint is a read whose result the code has received.
type readPoint struct {
	name uint64
	at   int // the number of waypoints before it
}

// forgottenReads is the first half of the id of the note that lists the forgotten reads.
var forgottenReads = engine.Derive("forgotten reads").Hi

func (m *made) isRead() bool { return m.Facts != nil && m.Facts.Name == engine.ReadName }

// nameOfRead returns the first half of the id under which a read is recorded.
func (attempt *Attempt) nameOfRead(call *Call) uint64 {
	return engine.OnceID(attempt.req.Keys(), attempt.req.Step, attempt.nameOfCall(call)).Hi
}

// Read is Worker.Read for the code of a method.
func (attempt *Attempt) Read(ctx context.Context, call Call) (*engine.Outcome, error) {
	if !attempt.remembers() || call.Detached {
		return attempt.c.Read(ctx, call)
	}
	c, p := attempt.c, &Wait{readName: attempt.nameOfRead(&call)}
	c.mu.Lock()
	isRecorded := attempt.replaysRead(p)
	attempt.advanceClock(p.resp.When)
	c.mu.Unlock()
	if isRecorded {
		return attempt.forCode(p.resp.Outcome, nil)
	}
	o, err := c.Read(ctx, call)
	if err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		now := time.Now()
		attempt.noteRead(p.readName, o, now)
		attempt.advanceClock(now)
	}
	return o, err
}

// replaysRead settles p, and returns true, if its result is on record as a read. Worker.mu is held, as for the two functions that follow.
func (attempt *Attempt) replaysRead(p *Wait) bool {
	m := attempt.e.history[p.readName]
	if p.readName == 0 || m == nil || !m.isRead() || m.isForgotten {
		return false
	}
	m.unreached = false
	p.settleWith(m.Result, m.When)
	attempt.passRead(p.readName, m.Result)
	return true
}

// passRead adds a read to the course of the attempt, and reports whether there is room for it.
func (attempt *Attempt) passRead(name uint64, o *engine.Outcome) bool {
	if attempt.recall.reads == nil {
		attempt.recall.reads = &reads{}
	}
	r, size := attempt.recall.reads, large.Size(o.Value)
	if o.Failure != nil {
		size = o.Failure.Size()
	}
	if len(r.course) == mostReads || r.bytes+size > mostReadBytes {
		return false
	}
	r.course, r.bytes = append(r.course, readPoint{name, len(attempt.way)}), r.bytes+size
	return true
}

// noteRead keeps a new result for saveReads. The name is 0 for a call that is not remembered.
func (attempt *Attempt) noteRead(name uint64, o *engine.Outcome, when time.Time) {
	isTemporary := o.Failure != nil && o.Failure.Temporary()
	if name != 0 && !isTemporary && !mutant.Is(mutant.ReadsForgotten) && attempt.passRead(name, o) {
		r := attempt.recall.reads
		r.unsaved = append(r.unsaved, engine.Result{ID: engine.ID{Hi: name, Lo: uint64(attempt.n)}, Name: engine.ReadName, Note: engine.NoteRead, Outcome: *o, Ended: when})
	}
}

var factsOfRead = &engine.StepFacts{Name: engine.ReadName, Residue: engine.LeftNothing}

// saveReads lets the attempt's next record have the reads so far. Worker.mu is held.
func (attempt *Attempt) saveReads() {
	r := attempt.recall.reads
	if r == nil || len(r.unsaved) == 0 {
		return
	}
	g := attempt.progressing()
	for _, x := range r.unsaved {
		attempt.e.history.note(engine.Made{ID: x.ID, Note: engine.NoteRead, Result: new(x.Outcome), When: x.Ended, Facts: factsOfRead})
	}
	g.unsure, r.unsaved = append(g.unsure, r.unsaved...), r.unsaved[:0]
}

// forgetReads lets the next attempt read again what no effect has followed. If the code has asked for that attempt, and its last step is an
// effect that has succeeded, it waits for a change of an earlier result, so all reads are forgotten.
func (attempt *Attempt) forgetReads(isAsked bool) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	r, h := attempt.recall.reads, attempt.e.history
	if r == nil {
		return
	}
	for _, m := range h {
		if m.unreached && m.hasHappened() { // its input may come from any read
			return
		}
	}
	last, isMadeAgain := -1, false
	for i, point := range attempt.way {
		if m := h.find(point.id); m != nil && m.hasHappened() {
			last, isMadeAgain = i, m.Failed || m.mayHaveHappened()
		}
	}
	isBehind := func(x readPoint) bool { return x.at > last }
	forgetsAll, hasChanged := isAsked && !isMadeAgain && last == len(attempt.way)-1 && !slices.ContainsFunc(r.course, isBehind), false
	for _, x := range r.course {
		if m := h[x.name]; m != nil && m.isRead() && (forgetsAll || isBehind(x)) {
			m.isForgotten, hasChanged = true, true
		}
	}
	if hasChanged && last >= 0 { // without an effect, the next attempt uses no read anyway
		g := attempt.progressing()
		g.unsure = append(g.unsure, engine.Result{ID: engine.ID{Hi: forgottenReads, Lo: uint64(attempt.n)}, Note: engine.NoteRead, Outcome: engine.Outcome{Value: h.listForgotten()}})
	}
}

func (h history) listForgotten() (list []byte) {
	var ids []engine.ID
	for _, m := range h {
		if m.isForgotten {
			ids = append(ids, m.ID)
		}
	}
	slices.SortFunc(ids, engine.ID.Compare)
	for _, id := range ids {
		list = binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(list, id.Hi), id.Lo)
	}
	return list
}

// markForgotten is called when an attempt of a method begins.
func (h history) markForgotten() {
	if note := h[forgottenReads]; note != nil {
		for b := range slices.Chunk(note.Result.Value, 16) {
			if m := h[binary.LittleEndian.Uint64(b)]; m != nil && m.ID.Lo == binary.LittleEndian.Uint64(b[8:]) {
				m.isForgotten = true
			}
		}
	}
	if !h.hasEffect() {
		for _, m := range h {
			m.isForgotten = m.isRead()
		}
	}
}
