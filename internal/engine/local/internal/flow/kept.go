package flow

import (
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Kept is what a step has on record of one call made once, action or question. It lasts until the
// step ends, so that each attempt finds it.
type Kept struct {
	ID      engine.ID       // the id of the newest attempt, which for an action is its idempotency key
	name    string          // the name of the action, or the method of the call
	Outcome *engine.Outcome // nil for a tell, and for an action that has no outcome
	At      engine.Position
	kind    keptKind
	when    int64 // engine.Made.When, in Unix nanoseconds

	// compressed is the stored form of the value, or nil.
	compressed *record.Compressed

	// envelope is ledger.Offer.Envelope of the answer to a question of a run; else empty. See events.go.
	envelope string

	// again is true if o is an error that was renewed: the next attempt has the id id.Again().
	again bool
	// doubt is true for an action with an attempt that has had no answer: see engine.Result.Doubt.
	doubt bool
	// renewed is true if an earlier attempt has failed, and was renewed. fallback is true if the entry had
	// begun after such an attempt at that time, as a second card does after the first is declined.
	renewed, fallback bool
	// final is true if the code has dropped the undo, which a replay must not add again.
	final bool
	// atMostOnce is true for such an action, and for a call that has begun one: see atmostonce.go.
	atMostOnce bool
	lasts      bool // see engine.Request, as for input
	input      uint64
	callee     *keptCallee // of a method's call; otherwise nil

	failing   *setback      // the last failed attempt of an action that has no other outcome; of a sleep, only its end
	saved     []byte        // see engine.Made.Saved
	since     int64         // see keyages.go
	keyLife   time.Duration // likewise
	unreplied int64         // engine.Result.Unreplied, in Unix nanoseconds

	// The remaining fields only serve the timeline of a run.

	failedAttempts uint32 // of an action, before the attempt that has the outcome
	omitted        uint32 // is the size of a value that the outcome lacks: see omitted.go
	recordedAt     int64  // in Unix nanoseconds. A row has it only for a sleep, since the trail has the ends of actions
}

// keptKind says whether a kept outcome is that of a call, an action or a question.
type keptKind uint8

const (
	keptCall keptKind = iota
	keptAction
	keptAnswer

	// The remaining kinds belong to runs. The first is the answer to a join or a closed question, and the others are notes (engine.Note).

	keptJoin
	keptRead
	keptSent
	keptSleep
	keptDelegates
)

// notes has the note of each kind that is one.
var notes = [...]engine.Note{keptRead: engine.NoteRead, keptSent: engine.NoteSent, keptSleep: engine.NoteSleep, keptDelegates: engine.NoteDelegates}

func (k *Kept) isAnswer() bool { return k.kind == keptAnswer || k.kind == keptJoin }

func (k *Kept) failed() bool { return k.Outcome != nil && k.Outcome.Failure != nil }

func (k *Kept) succeeded() bool { return k.Outcome != nil && k.Outcome.Failure == nil }

// isNotDone reports whether an action waits for another attempt, and has had no effect.
func (k *Kept) isNotDone() bool {
	return k.kind == keptAction && k.Outcome == nil && k.failing != nil && !k.doubt
}

// stands reports whether the entry may have an effect.
func (k *Kept) stands() bool {
	if c := k.callee; c != nil && (c.isUndo || c.unnamed && c.residue == engine.LeftNothing) {
		return false
	}
	return !k.isAnswer() && k.kind != keptRead && k.kind != keptSleep && (k.succeeded() || k.doubt)
}

// temporary reports whether a call has failed for a reason that lies with Pawl, such as a missing host.
func (k *Kept) temporary() bool {
	return k.kind == keptCall && k.failed() && k.Outcome.Failure.Temporary()
}

func (k *Kept) answeredAt() time.Time { return timeOf(k.when) }

// response returns the answer of a question or a join for the worker.
func (k *Kept) response() engine.Response {
	return engine.Response{ID: k.ID, Outcome: k.Outcome, At: k.At, When: k.answeredAt()}
}

// KeptOf returns an entry of p's step by the id of its newest attempt, or nil.
func (p *Pending) KeptOf(id engine.ID) *Kept {
	if k := p.keptAs(id); k != nil && k.ID == id {
		return k
	}
	return nil
}

// keptAs returns an entry of p's step by the id of any of its attempts, or nil.
func (p *Pending) keptAs(id engine.ID) *Kept {
	if i := p.positionOf(id); i >= 0 {
		return &p.Keeps[i]
	}
	return nil
}

// positionOf returns the position of an entry in Keeps by the id of any of its attempts, or -1.
func (p *Pending) positionOf(id engine.ID) int {
	if x := p.indexed(); x != nil {
		if i, ok := x.position[id.Hi]; ok {
			return i
		}
		return -1
	}
	i := len(p.Keeps) - 1 // mostly it is the last
	for i >= 0 && !p.Keeps[i].ID.SameCall(id) {
		i--
	}
	return i
}

// usualKeeps is the number of entries of a short run: four steps, each with a page of the trail.
const usualKeeps = 8

// keep keeps the newest attempt of an entry. The entries stay in the order of their first attempts.
func (f *Flow) keep(p *Pending, k Kept) {
	f.Rows.touch(p)
	f.addToResident(p, &k)
	if p.Lost+p.excused() > 0 && k.isProgress(p.keptAs(k.ID)) {
		p.forgetDeaths()
	}
	i := p.positionOf(k.ID)
	if i >= 0 {
		k.renewed, k.fallback = p.Keeps[i].renewed, p.Keeps[i].fallback
		k.atMostOnce, k.lasts = k.atMostOnce || p.Keeps[i].atMostOnce, k.lasts || p.Keeps[i].lasts
		if p.Keeps[i].ID == k.ID {
			k.input = cmp.Or(k.input, p.Keeps[i].input)
		}
		k.failedAttempts += p.Keeps[i].failedAttempts
		if p.Keeps[i].failed() && p.Keeps[i].ID != k.ID {
			k.failedAttempts++
		}
		if k.saved == nil && p.keepsProgress(&k) && p.Keeps[i].ID == k.ID {
			k.saved = p.Keeps[i].saved
		}
		p.Keeps[i] = k
	} else {
		if k.saved == nil && p.keepsProgress(&k) {
			k.saved = p.earlierProgress(k.ID)
		}
		if p.Keeps == nil && p.Request.IsRun() {
			p.Keeps = make([]Kept, 0, usualKeeps)
		}
		i, p.Keeps = len(p.Keeps), append(p.Keeps, k)
	}
	p.reindex(i)
	if p.owed != nil && k.failed() && !k.doubt {
		p.dropUndo(k.ID)
	}
}

// keepsProgress reports whether an action may run again under its key: it is in doubt, or a repetition of p would send the key again.
func (p *Pending) keepsProgress(k *Kept) bool {
	return k.doubt || k.kind == keptAction && k.succeeded() && p.passesKeysOn()
}

// renew has the next attempt of p make those failed entries anew that which selects. An action in doubt
// keeps its key, and counts its action attempts from the beginning. The row is touched already.
func (p *Pending) renew(which func(*Kept) bool) {
	p.idle = 0
	if p.Setback != nil && p.Setback.action != "" {
		p.Setback = nil
	}
	renewsJoins := p.hasTrail()
	behind := false // an earlier entry is renewed
	for i := range p.Keeps {
		k := &p.Keeps[i]
		k.fallback = k.fallback || behind && k.stands()
		if k.kind == keptJoin && renewsJoins && which(k) {
			k.renewed = true
		}
		if !which(k) || k.kind >= keptJoin || k.isFinal() && !p.Request.IsRun() {
			continue
		}
		if k.failed() {
			k.renewed, k.again, behind = true, !k.doubt, true
		}
		if k.doubt || k.isNotDone() {
			k.Outcome, k.failing = nil, nil
		}
	}
}

// cutOff puts the actions in doubt that an attempt may have begun without announcing them. The row is touched already.
func (p *Pending) cutOff() {
	p.cut = true
	for i := range p.Keeps {
		switch k := &p.Keeps[i]; {
		case k.kind != keptAction, k.atMostOnce:
		case k.again:
			k.ID, k.Outcome, k.again, k.doubt, k.since = k.ID.Again(), nil, false, true, 0
		case k.Outcome == nil:
			k.doubt = true
		}
	}
}

// The delivery of a run with callValuesFrom entries has the values of its calls, up to callValuesLimit bytes. Its replay asks
// for the others one by one.
const callValuesFrom, callValuesLimit = 12, 1 << 20

// made lists what the next attempt of p may find: see engine.Delivery.Made.
func (p *Pending) made() (list []engine.Made) {
	if p.standsIn() {
		list = append(list, engine.Made{ID: engine.StandsIn, Note: engine.NoteRead})
	}
	if link := p.linkAhead(); link != nil {
		list = append(list, engine.Made{ID: engine.LastLink, Note: engine.NoteRead, Result: &engine.Outcome{Tail: link}})
	} else if actors := p.changesToRepeat(); actors != "" {
		list = append(list, engine.Made{ID: engine.EarlierChanges, Note: engine.NoteRead, Result: &engine.Outcome{Value: []byte(actors)}})
	}
	if p.Request.KeyScope != 0 {
		var effects []byte
		for _, x := range p.knownKeys() {
			switch {
			case p.keptAs(x.key) != nil:
			case x.rejoins:
				list = append(list, engine.Made{ID: x.parked})
			case !x.call && x.atMostOnce:
				list = append(list, x.madeAtMostOnce())
			case !x.call:
				m := engine.Made{ID: x.next(), Doubt: x.state == keyStands || x.state != keySpent && p.wasCut(), Saved: x.progress(), Since: p.inheritedUse(&x), KeyLife: x.keyLife}
				if x.state == keyStands && x.input != 0 { // the key is valid for only that input
					m.Facts = engine.ActionFacts(x.name, x.input)
				}
				list = append(list, m)
			case x.state == keyStands && !x.noEffect && x.result == nil: // else the call only takes that result
				effects = binary.LittleEndian.AppendUint64(effects, x.key.Hi)
			}
		}
		if before := p.earlier(); before != nil && before.cut {
			list = append(list, engine.Made{ID: engine.FirstUse, Note: engine.NoteRead, When: p.earliestUse()})
		}
		if effects != nil {
			list = append(list, engine.Made{ID: engine.EarlierEffects, Note: engine.NoteRead, Result: &engine.Outcome{Value: effects}})
		}
	}
	if calls, deferred := p.earlierCalls(); calls != nil {
		list = append(list, engine.Made{ID: engine.EarlierCalls, Note: engine.NoteRead, Result: &engine.Outcome{Value: calls}, Failed: deferred})
	}
	list, room := slices.Grow(list, len(p.Keeps)), 0
	if len(p.Keeps) >= callValuesFrom && p.hasTrail() {
		room = callValuesLimit
	}
	isMethod := !p.Request.IsRun()
	var undos map[engine.ID]bool
	if isMethod {
		undos = p.stepsWithUndo()
	}
	for i := range p.Keeps {
		k := &p.Keeps[i]
		m := k.made(!isMethod)
		if isMethod {
			m.Facts = k.factsOf(undos)
		}
		if k.kind == keptCall && k.succeeded() && len(k.Outcome.Value) < room {
			m.Result, room = k.Outcome, room-len(k.Outcome.Value)
		}
		if k.kind == keptCall && k.again {
			if x := p.callFact(k.ID); x != nil && x.rejoins {
				m.ID = x.parked
			}
		}
		list = append(list, m)
	}
	if p.Request.Once && p.Parent != nil {
		if k := p.Parent.keptAs(p.Request.ID); k != nil && k.failed() && k.Outcome.Failure.InDoubt() {
			list = append(list, engine.Made{ID: p.Request.ID, Result: k.Outcome})
		}
	}
	for c := range p.Children {
		if c.Request.Once {
			open := engine.Made{ID: c.Request.ID}
			if isMethod {
				open.Facts = c.factsOfOpenCall(undos)
			}
			list = append(slices.DeleteFunc(list, func(m engine.Made) bool { return m.ID.SameCall(c.Request.ID) }), open)
		}
	}
	return list
}

func (k *Kept) made(ofRun bool) engine.Made {
	if k.again {
		return engine.Made{ID: k.ID.Again(), AtMostOnce: k.isAtMostOnce()}
	}
	m := engine.Made{ID: k.ID, Failed: k.failed(), Doubt: k.doubt, Temporary: k.temporary(), Note: notes[k.kind], When: k.answeredAt()}
	if k.kind == keptAction || k.kind == keptRead || ofRun && k.kind != keptCall {
		m.Result = k.Outcome
	}
	if m.AtMostOnce = k.isAtMostOnce(); k.doubt {
		m.Saved, m.Since, m.KeyLife, m.Unreplied = k.saved, timeOf(k.since), k.keyLife, timeOf(k.unreplied)
	}
	if k.kind == keptJoin {
		m.Join, m.Renewed, m.Failed = true, k.renewed, false
	}
	if s := k.failing; s != nil {
		m.Attempts, m.NamedWaits, m.Unexpected, m.Streak, m.Expired, m.Next = s.attempts, s.namedWaits, s.unexpected, s.streak, s.expired, s.next
	}
	return m
}

// fieldKept is the field of a row for an entry.
const fieldKept = 10

// encode writes the entry as a field of a row.
func (k *Kept) encode(w *record.Encoder) {
	at := w.Open(fieldKept)
	w.ID(k.ID)
	w.Uint(3, uint64(k.At))
	w.Flag(4, k.Outcome != nil)
	w.Flag(5, k.again)
	w.Flag(10, k.doubt)
	w.Uint(9, uint64(k.kind))
	k.failing.encode(w, 11)
	w.Str(12, k.name)
	w.Flag(41, k.final)
	w.Flag(13, k.renewed)
	w.Flag(14, k.fallback)
	w.Uint(15, uint64(k.when))
	w.Str(16, k.envelope)
	w.Uint(45, uint64(k.failedAttempts))
	if k.kind == keptSleep {
		w.Uint(46, uint64(k.recordedAt))
	}
	w.Bytes(60, k.saved)
	w.Uint(61, uint64(k.since))
	w.Flag(62, k.atMostOnce)
	w.Uint(63, uint64(k.unreplied))
	w.Flag(65, k.lasts)
	w.Uint(66, k.input)
	k.callee.encode(w)
	w.Uint(100, uint64(k.keyLife))
	w.Uint(record.FieldOmitted, uint64(k.omitted))
	if !k.succeeded() || !w.WriteCompressed(k.compressed, k.Outcome.Value) {
		w.OutcomeBody(k.Outcome)
	}
	w.Shut(at)
}

func decodeKept(b []byte) (k Kept, err error) {
	d := record.Decoder{Rest: b}
	o, has := &engine.Outcome{}, false
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&k.ID, d.Field-1)
		case 3:
			k.At = engine.Position(d.Num)
		case 4:
			has = d.Num != 0
		case 5:
			k.again = d.Num != 0
		case 10:
			k.doubt = d.Num != 0
		case 11:
			k.failing, d.Err = decodeSetback(d.Body)
		case 12:
			k.name = string(d.Body)
		case 41:
			k.final = d.Num != 0
		case 13:
			k.renewed = d.Num != 0
		case 14:
			k.fallback = d.Num != 0
		case 15:
			k.when = int64(d.Num)
		case 16:
			k.envelope = string(d.Body)
		case 9:
			if k.kind = keptKind(d.Num); d.Num >= uint64(len(notes)) {
				return k, record.ErrBad
			}
		case 45:
			k.failedAttempts = uint32(d.Num)
		case 46:
			k.recordedAt = int64(d.Num)
		case 60:
			k.saved = d.Bytes()
		case 61:
			k.since = int64(d.Num)
		case 62:
			k.atMostOnce = d.Num != 0
		case 63:
			k.unreplied = int64(d.Num)
		case 64: // format 47 set the field 10 also for an action that has had no effect
			k.doubt = false
		case 65:
			k.lasts = d.Num != 0
		case 66:
			k.input = d.Num
		case fieldCallee:
			k.callee, d.Err = decodeCallee(d.Body)
		case 100:
			k.keyLife = time.Duration(d.Num)
		case record.FieldOmitted:
			k.omitted = uint32(d.Num)
		case 6:
			o.Value = d.Bytes()
		case record.FieldCompressed:
			o.Value, k.compressed = d.Decompress()
		case 7:
			if o.Failure, err = record.DecodeFailure(d.Body, 0); err != nil {
				return k, err
			}
		}
	}
	if has {
		k.Outcome = o
	}
	return k, d.Err
}
