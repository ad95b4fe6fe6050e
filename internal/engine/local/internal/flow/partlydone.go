package flow

import (
	"encoding/binary"
	"hash/fnv"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A method's writes are all or none, but three things outlast its failure: its actions and calls, the writes that a call back has had recorded
// early, and the earlier steps of its chain of tail calls. This file records those facts, so that any ending can report the parts that
// stay (partlydonereports.go), also an ending for which no code runs.

// partial is what the failure of a method would leave behind. A change makes a new value, since a checkpoint may have taken it.
type partial struct {
	// These belong to the present step.
	lastingCalls []uint64 // by ID.Hi: see engine.Progress.LastingCall. An action has that mark in its entry
	wroteNothing bool     // see engine.Progress.WroteNothing; the next attempt clears it
	callBack     string   // the method of the first call back that has had writes recorded early, or empty
	ranAgain     bool     // another attempt has begun on top of those writes

	// These outlast tail calls.
	changed engine.Actor // the actor of the last ended step that has had an effect; zero for none
	visited []uint64     // the last ended steps from the first effect on, by stepDigest, so that a loop is known
}

// mostVisited bounds partial.visited. A longer loop counts as a chain.
const mostVisited = 16

var noPartial partial

func (p *Pending) partial() *partial {
	if p.owed == nil || p.owed.partial == nil {
		return &noPartial
	}
	return p.owed.partial
}

func stepDigest(a engine.Actor, method string) uint64 {
	h := fnv.New64a()
	for _, part := range [...]string{a.Type, a.ID, method} {
		h.Write([]byte(part))
		h.Write([]byte{0})
	}
	return h.Sum64()
}

// isInLoop reports whether p has come back to a method and an actor that an earlier step has had.
func (p *Pending) isInLoop() bool {
	visited := p.partial().visited
	return visited != nil && slices.Contains(visited, stepDigest(p.Request.Actor, p.Request.Method))
}

// notesPartial reports whether the records of p get the ops of this file.
func (p *Pending) notesPartial() bool { return !p.Request.IsRun() && p.isAtTransparentHost() }

func writePartial(w *record.Encoder, p *Pending, x *record.ProgressOp) {
	x.Invocation = p.Request.ID
	w.Progress(record.OpWorkflow, x)
}

// writeLasting adds engine.Progress.LastingCall and WroteNothing to a record.
func (f *Flow) writeLasting(w *record.Encoder, p *Pending, g *engine.Progress) {
	if !p.notesPartial() {
		return
	}
	if id := g.LastingCall; !id.IsZero() && !slices.Contains(p.partial().lastingCalls, id.Hi) {
		writePartial(w, p, &record.ProgressOp{Workflow: record.CallLasts, ID: id})
	}
	if g.WroteNothing {
		writePartial(w, p, &record.ProgressOp{Workflow: record.WroteNothing})
	}
}

// WriteCallBack notes in the record with which a call back begins that this record has the writes of p so far.
func (f *Flow) WriteCallBack(w *record.Encoder, p *Pending, callBack *engine.Request) {
	if p.notesPartial() && p.partial().callBack == "" {
		writePartial(w, p, &record.ProgressOp{Workflow: record.WritesEarly, Method: callBack.Method})
	}
}

// LinkOp returns the op which notes what a step that ends with a tail call has changed, or nil. A loop on one actor needs no op after its
// first round.
func (p *Pending) LinkOp(ef *engine.Effects) *record.ProgressOp {
	if !p.notesPartial() {
		return nil
	}
	r, known, hasEffect := p.Request, p.partial(), p.hasEffect(ef)
	changesActor, isNewStep := hasEffect && known.changed != r.Actor, known.visited != nil && !p.isInLoop()
	if !changesActor && !isNewStep {
		return nil
	}
	return &record.ProgressOp{Invocation: r.ID, Workflow: record.EndsLink, Actor: r.Actor, Method: r.Method, Shielded: hasEffect}
}

// hasEffect reports whether a step that succeeds with some effects has changed anything.
func (p *Pending) hasEffect(ef *engine.Effects) bool {
	hasWrites := len(ef.Writes)+len(ef.Reminders)+len(ef.Requests)+len(ef.Offers) > 0
	if hasWrites || p.partial().callBack != "" {
		return true
	}
	for range p.lastingEffects {
		return true
	}
	return false
}

// lastingEffects yields the actions and then the calls of p's step that may have had an effect which nothing takes back.
func (p *Pending) lastingEffects(yield func(*Kept) bool) {
	stands := func(k *Kept) bool { return k != nil && (k.succeeded() || k.mayHaveHappened()) && p.undoOf(k.ID) == nil }
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.lasts && stands(k) && !yield(k) {
			return
		}
	}
	for _, hi := range p.partial().lastingCalls {
		if k := p.keptAs(engine.ID{Hi: hi}); stands(k) && k.kind == keptCall && !yield(k) {
			return
		}
	}
}

// notePartial applies the ops of this file. The row is touched already.
func (p *Pending) notePartial(x *record.ProgressOp) {
	next := *p.partial()
	switch x.Workflow {
	case record.CallLasts:
		next.lastingCalls = append(next.lastingCalls, x.ID.Hi)
	case record.WroteNothing:
		next.wroteNothing = true
	case record.WritesEarly:
		next.callBack = x.Method
	case record.EndsLink:
		if x.Shielded {
			next.changed = x.Actor
		}
		if step := stepDigest(x.Actor, x.Method); !slices.Contains(next.visited, step) {
			next.visited = append(slices.Clone(next.visited[max(0, len(next.visited)+1-mostVisited):]), step)
		}
	}
	p.owing().partial = &next
}

// beginPartialAgain is called when a further attempt of p begins. The row is touched already.
func (p *Pending) beginPartialAgain() {
	if next := *p.partial(); next.wroteNothing || next.callBack != "" {
		next.wroteNothing, next.ranAgain = false, next.callBack != ""
		p.owing().partial = &next
	}
}

// closePartialStep is called at a tail call. The row is touched already.
func (p *Pending) closePartialStep() {
	if old := p.partial(); old.lastingCalls != nil || old.wroteNothing || old.callBack != "" {
		p.owing().partial = &partial{changed: old.changed, visited: old.visited}
	}
}

// fieldPartial is the field of a row for it. Its field 1 is reserved: format 47 stored an edition there.
const fieldPartial = 90

func (x *partial) encode(w *record.Encoder) {
	if x == &noPartial {
		return
	}
	at := w.Open(fieldPartial)
	w.Bytes(2, packNumbers(x.lastingCalls))
	w.Flag(3, x.wroteNothing)
	w.Str(4, x.callBack)
	w.Flag(5, x.ranAgain)
	w.Actor(6, x.changed)
	w.Bytes(8, packNumbers(x.visited))
	w.Shut(at)
}

func decodePartial(b []byte) (*partial, error) {
	d, x := record.Decoder{Rest: b}, &partial{}
	for d.Next() {
		switch d.Field {
		case 2:
			x.lastingCalls = unpackNumbers(d.Body)
		case 3:
			x.wroteNothing = d.Num != 0
		case 4:
			x.callBack = string(d.Body)
		case 5:
			x.ranAgain = d.Num != 0
		case 6:
			x.changed.Type = string(d.Body)
		case 7:
			x.changed.ID = string(d.Body)
		case 8:
			x.visited = unpackNumbers(d.Body)
		}
	}
	return x, d.Err
}

func packNumbers(numbers []uint64) (b []byte) {
	for _, n := range numbers {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	return b
}

func unpackNumbers(b []byte) (numbers []uint64) {
	for ; len(b) >= 8; b = b[8:] {
		numbers = append(numbers, binary.BigEndian.Uint64(b))
	}
	return numbers
}

// reportsParts reports whether the parts that the method p leaves behind get reports. That is false for a type that is engine.Type.Opaque. Only
// the other types record facts. Without a fact, it is also false if this process has seen no host of the type, which may be opaque.
func (f *Flow) reportsParts(p *Pending) bool {
	if mutant.Is(mutant.PartlyDoneUnreported) {
		return false
	}
	for range p.lastingEffects {
		return true
	}
	return p.partial() != &noPartial || p.isAtTransparentHost() || f.Placement.transparent[p.Request.Actor.Type]
}
