package dispatch

import (
	"cmp"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A retried method remembers its calls (docs/internals/books.md, rule 6). This file names each call, and finds the record of a call or an action.

// recall is what the attempt of a method knows of its own course. Worker.mu guards it.
type recall struct {
	// counts has the number of calls so far for each digest of an actor, a method and an input. Most methods make one call, which needs no map.
	first      uint64
	firstCount uint32
	counts     map[uint64]uint32

	reads  *reads                   // nil before the first read
	trial  *trial                   // nil unless the attempt is one
	rivals map[calledMethod][]*made // see trial.go
	clock  time.Time
	start  time.Time // of clock, to which it returns after Activate
	draws  map[string]int

	takesBack   *made // see takeback.go
	hasHarmless bool  // a call has been made that is safe to repeat, and so is not recorded
}

// remembers reports whether the attempt is that of a method whose calls are recorded.
func (attempt *Attempt) remembers() bool {
	return attempt.run == nil && !attempt.read && !attempt.isOpaque()
}

// isOpaque reports whether the attempt's type is [Type.Opaque].
func (attempt *Attempt) isOpaque() bool { return attempt.e.actor != nil && attempt.e.actor.typ.Opaque }

// digestOfInput returns the digest of a value for an actor, which may be zero. It returns 0 if the codec hides whether two values are equal.
// It may call the application's codec, so no mutex may be held.
func (attempt *Attempt) digestOfInput(to engine.Actor, value []byte) uint64 {
	switch t := attempt.e.actor.typ; {
	case t.SameValue == nil, len(value) == 0:
	case t.Codec == nil:
		return 0
	default:
		if value = t.Codec.Decode(value); value == nil {
			return 0
		}
	}
	return replay.DigestOfValue(value, to.ID)
}

// nameOfCall returns the name of a call that has none. It is the same for the nth call with one actor, method and input in each attempt.
func (attempt *Attempt) nameOfCall(call *Call) string {
	digest := replay.DigestOfTexts(attempt.digestOfInput(call.To, call.Payload), call.To.Type, call.To.ID, call.Method)
	attempt.c.mu.Lock()
	count := attempt.recall.count(digest)
	attempt.c.mu.Unlock()
	var room [32]byte
	name := strconv.AppendUint(append(room[:0], 0), digest, 32) // no name of the application begins with a zero byte
	return string(strconv.AppendUint(append(name, '#'), uint64(count), 10))
}

func (r *recall) count(digest uint64) uint32 {
	if r.firstCount == 0 || r.first == digest {
		r.first, r.firstCount = digest, r.firstCount+1
		return r.firstCount
	}
	if r.counts == nil {
		r.counts = map[uint64]uint32{}
	}
	r.counts[digest]++
	return r.counts[digest]
}

// recallCall is once for a nested call of a method. It settles p if the call needs no request.
func (attempt *Attempt) recallCall(p *Wait, call *Call) error {
	r := &p.req
	p.hasUndo, r.Lasts = call.Undo != nil, !p.isMarked && attempt.e.actor.typ.HasFields
	isRepeatable := call.Undo == nil && (call.Declared == ReadStep || call.Declared == RepeatStep) || mutant.Is(mutant.CallsForgotten)
	switch {
	case r.Keyed: // its key finds its outcome
		attempt.c.mu.Lock()
		attempt.e.history.reach(r.ID)
		attempt.c.mu.Unlock()
	case call.Once != "":
		r.Input = attempt.digestOfInput(call.To, call.Payload)
		return attempt.findCall(p, call)
	case !isRepeatable:
		call.Once, r.Unnamed = attempt.nameOfCall(call), true
		return attempt.findCall(p, call)
	case call.Declared == ReadStep:
		p.readName = attempt.nameOfRead(call)
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	p.isRepeatable = isRepeatable && !r.Keyed
	attempt.recall.hasHarmless = attempt.recall.hasHarmless || call.Declared == RepeatStep
	if !attempt.replaysRead(p) && attempt.recall.trial != nil {
		p.settleWith(&engine.Outcome{}, time.Time{})
		return attempt.continueTrial()
	}
	return nil
}

// findCall gives a call with a name its id, which is that of its record if it has one.
func (attempt *Attempt) findCall(p *Wait, call *Call) error {
	r := attempt.req
	p.req.Once, p.req.ID = true, engine.OnceID(r.Scope(), r.Step, call.Once)
	if r.KeyScope != 0 { // the engine knows the call of an earlier repetition by this half
		p.req.ID.Hi = engine.OnceID(r.Keys(), r.Step, call.Once).Hi
	}
	if p.req.Unnamed { // the engine may have forgotten the call of an earlier attempt, whose id must not come again
		p.readName = p.req.ID.Hi
		p.req.ID.Lo += uint64(attempt.n-1) << 32
	}
	attempt.c.mu.Lock()
	isKnown, err := attempt.meetCall(p, call)
	if p.id = p.req.ID; !p.settled.Load() {
		attempt.way = append(attempt.way, waypoint{id: p.id, call: p, hasUndo: call.Undo != nil})
	}
	attempt.c.mu.Unlock()
	if err != nil {
		return attempt.Check()
	}
	if !isKnown && r.KeyScope != 0 {
		return attempt.meetEarlierCall(p, call)
	}
	return nil
}

// meetCall compares a call with the history, and reports whether that has the call. An error says that the attempt has ended. Worker.mu is held.
func (attempt *Attempt) meetCall(p *Wait, call *Call) (isKnown bool, _ error) {
	if attempt.replaysRead(p) {
		return true, nil
	}
	m := attempt.e.history.reach(p.req.ID)
	if m != nil && (m.isRead() || m.isSpentLookup()) {
		m = nil
	}
	if m == nil && p.req.Unnamed {
		m = attempt.meetRivals(p)
	}
	if m != nil {
		switch attempt.compare(m, p.req.Input, call.Declared) {
		case stepIsNew:
			p.req.ID, m = m.ID.Again(), nil
			isKnown = true
		case stepDiffers:
			return true, errRests
		case stepIsRecorded:
			p.req.ID, isKnown = m.ID, true
		}
	}
	if t := attempt.recall.trial; t != nil {
		if p.isAnswered = m != nil && m.hasEnded(); !p.isAnswered {
			p.settleWith(&engine.Outcome{}, time.Time{})
		}
		return true, attempt.continueTrial()
	}
	return isKnown, nil
}

// isSpentLookup reports whether m is a call without a name that has succeeded without an effect. Only a read can stand for such a call.
func (m *made) isSpentLookup() bool {
	return m.Facts != nil && m.Facts.Unnamed && m.Facts.Residue == engine.LeftNothing && m.hasEnded() && !m.Failed
}

// hasEnded reports whether a call has an outcome that no retry has renewed.
func (m *made) hasEnded() bool { return !m.When.IsZero() }

// settleWith gives a call an outcome that needs no request.
func (p *Wait) settleWith(o *engine.Outcome, when time.Time) {
	p.resp, p.isLocal = engine.Response{ID: p.id, Outcome: o, When: when, Residue: engine.LeftNothing}, true
	p.settled.Store(true)
}

// noteCall adds the answer to a nested call of a method to the history. Worker.mu is held.
func (attempt *Attempt) noteCall(p *Wait) {
	r, resp := &p.req, &p.resp
	old, f := attempt.e.history.find(p.id), resp.Outcome.Failure
	isLookup := r.Unnamed && f == nil && resp.Residue == engine.LeftNothing && (old == nil || !old.hasHappened())
	switch {
	case p.isAnswered:
	case isLookup || p.isRepeatable:
		if last := len(attempt.way) - 1; last >= 0 && attempt.way[last].call == p { // a loop of lookups needs no memory
			attempt.way = attempt.way[:last]
		}
		if old != nil && !old.isRead() {
			attempt.e.history.callEnded(resp, nil)
		}
		attempt.noteRead(p.readName, resp.Outcome, resp.When)
	case r.Once || r.Keyed:
		attempt.e.history.callEnded(resp, &engine.StepFacts{
			Name: r.Method, Callee: r.Actor, Input: r.Input, Residue: engine.LeftNothing, Lasts: !p.isMarked, HasUndo: p.hasUndo, Unnamed: r.Unnamed,
		})
	}
}

// callEnded notes the answer to a call of a method. Facts is nil unless the present attempt has made the call.
func (h *history) callEnded(resp *engine.Response, facts *engine.StepFacts) {
	f, old := resp.Outcome.Failure, h.find(resp.ID)
	var s engine.StepFacts
	switch hasOld := old != nil && old.Facts != nil && !old.isRead() && !old.Facts.IsUndone; {
	case hasOld && facts != nil:
		s, s.Residue = *facts, old.Facts.Residue
		if old.ID == resp.ID && old.hasEnded() { // the record is that of an earlier attempt
			s.Input, s.HasUndo = old.Facts.Input, old.Facts.HasUndo
		}
	case hasOld:
		s = *old.Facts
	case facts != nil:
		s = *facts
	}
	s.Residue, s.HasUndo = min(s.Residue, resp.Residue), s.HasUndo && f == nil
	if f.IsFor(engine.ReasonOrphaned) {
		h.note(engine.Made{ID: resp.ID.Again(), Facts: &s})
		return
	}
	h.note(engine.Made{ID: resp.ID, Failed: f != nil, Temporary: f != nil && f.Temporary(), When: cmp.Or(resp.When, time.Now()), Facts: &s})
}

// recallAction is the part of Begin in which the action of a method meets its record. It may set Kept, or give the action its next key.
func (a *Action) recallAction() error {
	attempt := a.attempt
	facts := &engine.StepFacts{Name: a.name, Lasts: !a.shielded && a.declaredByCode.choice() == Undeclared.choice(), HasUndo: a.undo != nil}
	if a.Declared == ReadStep {
		facts.Residue = engine.LeftNothing
	} else if a.input != nil {
		facts.Input = attempt.digestOfInput(engine.Actor{}, a.input)
	}
	attempt.c.mu.Lock()
	how, m := stepIsRecorded, attempt.e.history.find(a.id)
	if m != nil && a.finding == nil {
		how = attempt.compare(m, facts.Input, a.declaredByCode)
	}
	if how == stepIsRecorded && a.Kept != nil && m != nil && m.Facts != nil {
		facts.Input, facts.HasUndo = m.Facts.Input, m.Facts.HasUndo
		attempt.advanceClock(m.When)
	}
	if how != stepDiffers {
		attempt.progress.Load().named[a.id.Hi] = facts
	}
	if how == stepIsNew {
		a.beginAnew()
	}
	if t := attempt.recall.trial; t != nil && how != stepDiffers {
		if a.Kept == nil {
			a.Kept, a.finding = &engine.Outcome{}, nil
		}
		_ = attempt.continueTrial() // Check says whether it has ended
	} else if a.Kept == nil && a.Declared != ReadStep {
		attempt.saveReads()
	}
	attempt.c.mu.Unlock()
	a.stands = facts.Lasts && attempt.e.actor.typ.HasFields
	return attempt.Check()
}

// beginAnew gives an action the next key, and none of the past of its present one. Worker.mu is held.
func (a *Action) beginAnew() {
	a.id, a.Kept, a.outcome, a.earlier, a.finding = a.id.Again(), nil, nil, nil, nil
	a.doubt, a.announced, a.failed, a.recordedLife = false, false, fate.Counts{}, 0
	a.next, a.since, a.unreplied = time.Time{}, time.Time{}, time.Time{}
}
