package local

import (
	"encoding/binary"
	"sync"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
)

// The kinds of ops: the field numbers of Record in journal.proto. A number is
// never used for anything else, since old journals hold it.
const (
	opOpened    protowire.Number = 1
	opJoined    protowire.Number = 2
	opLost      protowire.Number = 3
	opRequest   protowire.Number = 4
	opWrites    protowire.Number = 5
	opReminder  protowire.Number = 6
	opOutcome   protowire.Number = 7
	opBegin     protowire.Number = 8
	opEnding    protowire.Number = 9
	opParked    protowire.Number = 10
	opResumed   protowire.Number = 11
	opSettled   protowire.Number = 12
	opDue       protowire.Number = 13
	opAdvanced  protowire.Number = 14
	opPostponed protowire.Number = 15
	opPaused    protowire.Number = 16
	opPurged    protowire.Number = 17
	opImported  protowire.Number = 18
	opRetry     protowire.Number = 19
	opSession   protowire.Number = 20
	opResult    protowire.Number = 21
	opUndo      protowire.Number = 22
	opAsk       protowire.Number = 23
	opReply     protowire.Number = 24
	opLoaded    protowire.Number = 25
	opLapsed    protowire.Number = 26
	opOverride  protowire.Number = 27
	opIndexed   protowire.Number = 37
	opStored    protowire.Number = 38
	opGuard     protowire.Number = 39
)

// Format is the newest kind of op that this version writes. A process does not take over a shared journal from
// a keeper with a higher one.
const Format = int(opGuard)

// encoder builds one record: ops in the order in which they are applied. It
// is used before the engine's lock is taken, as far as possible.
type encoder struct {
	b     []byte
	asked int // offset of the outcome's request position, patched under the lock; 0: none
	maker maker
	call  *sessionOp // numbers the record, if a component may send its call again

	effected int    // length of b after the effects
	timed    bool   // an op has the time of the record
	person   string // see engine.Effects

	refers  bool     // b lacks the large values: see record_parts.go
	inserts []insert // those values, in order
	pieces  [][]byte // the result of parts

	progressed []*progressOp // the ops of progress, to be applied
}

var encoders = sync.Pool{New: func() any { return &encoder{b: make([]byte, 0, 512), refers: true} }}

// newEncoder returns an encoder for a record of the journal.
func newEncoder() *encoder {
	w := encoders.Get().(*encoder)
	w.maker, w.call = maker{}, nil
	return w
}

// free gives the encoder back; one that a large record has blown up is dropped.
func (w *encoder) free() {
	if cap(w.b) <= 64<<10 {
		w.reset()
		encoders.Put(w)
	}
}

func (w *encoder) reset() {
	if len(w.inserts) > 0 { // the pool must not keep the values alive
		clear(w.inserts)
		clear(w.pieces)
		w.inserts = w.inserts[:0]
	}
	w.b, w.asked, w.timed, w.person, w.progressed = w.b[:0], 0, false, "", nil
}

func (w *encoder) empty() bool { return w.size() == 0 }

// The put functions append one field to b, by the rules of protobuf; zero
// values are left out. They take and return the slice, so that it stays in
// registers on the hot path.

func putTag(b []byte, n protowire.Number, t protowire.Type) []byte {
	if n < 16 {
		return append(b, byte(n)<<3|byte(t))
	}
	return protowire.AppendTag(b, n, t)
}

func putUint(b []byte, n protowire.Number, v uint64) []byte {
	if v == 0 {
		return b
	}
	return binary.AppendUvarint(putTag(b, n, protowire.VarintType), v)
}

func putFixed(b []byte, n protowire.Number, v uint64) []byte {
	return binary.LittleEndian.AppendUint64(putTag(b, n, protowire.Fixed64Type), v)
}

func putString(b []byte, n protowire.Number, s string) []byte {
	if s == "" {
		return b
	}
	return append(binary.AppendUvarint(putTag(b, n, protowire.BytesType), uint64(len(s))), s...)
}

// putBytes leaves out nil only: an empty value is a value.
func putBytes(b []byte, n protowire.Number, v []byte) []byte {
	if v == nil {
		return b
	}
	return append(binary.AppendUvarint(putTag(b, n, protowire.BytesType), uint64(len(v))), v...)
}

// putID writes an id as two fields, n and n+1.
func putID(b []byte, n protowire.Number, id engine.ID) []byte {
	return putUint(putUint(b, n, id.Hi), n+1, id.Lo)
}

func putTime(b []byte, n protowire.Number, t time.Time) []byte {
	if t.IsZero() {
		return b
	}
	return putFixed(b, n, uint64(nanos(t)))
}

// open begins a length-delimited field and returns where its body starts.
func (w *encoder) open(n protowire.Number) int {
	w.b = append(putTag(w.b, n, protowire.BytesType), 0)
	return len(w.b)
}

// shut ends the field whose body starts at from: the length takes the byte
// that was left for it, and pushes the body on if it needs more.
func (w *encoder) shut(from int) {
	inside := w.insertsAfter(from)
	own := len(w.b) - from
	n := own + sizeOf(inside)
	if n < 0x80 {
		w.b[from-1] = byte(n)
		return
	}
	more := protowire.SizeVarint(uint64(n)) - 1
	w.b = append(w.b, make([]byte, more)...)
	copy(w.b[from+more:], w.b[from:from+own])
	protowire.AppendVarint(w.b[:from-1], uint64(n))
	for i := range inside {
		inside[i].at += more
	}
	if w.asked >= from {
		w.asked += more
	}
}

func (w *encoder) uint(n protowire.Number, v uint64)    { w.b = putUint(w.b, n, v) }
func (w *encoder) str(n protowire.Number, s string)     { w.b = putString(w.b, n, s) }
func (w *encoder) time(n protowire.Number, t time.Time) { w.b = putTime(w.b, n, t) }
func (w *encoder) id(id engine.ID)                      { w.b = putID(w.b, 1, id) }

func (w *encoder) flag(n protowire.Number, v bool) {
	if v {
		w.uint(n, 1)
	}
}

// nanos is t in nanoseconds since 1970, and the nearest there is for a time
// that does not fit.
func nanos(t time.Time) int64 {
	switch s := t.Unix(); {
	case s > 9_223_372_035:
		return 1<<63 - 1
	case s < -9_223_372_035:
		return -1<<63 + 1
	}
	return t.UnixNano()
}

func (w *encoder) actor(n protowire.Number, a engine.Actor) {
	w.str(n, a.Type)
	w.str(n+1, a.ID)
}

// idOp writes an op that only names an invocation.
func (w *encoder) idOp(op protowire.Number, id engine.ID) {
	at := w.open(op)
	w.id(id)
	w.shut(at)
}

func (w *encoder) opened(x *openedOp) {
	at := w.open(opOpened)
	w.uint(1, x.epoch)
	w.str(2, x.app)
	w.uint(3, x.tokens)
	w.uint(4, uint64(x.origin))
	w.uint(5, uint64(x.continues))
	w.shut(at)
}

// The bits of a request's flags.
const (
	flagOnce = 1 << iota
	flagKeyed
	flagInPlace
	flagScheduled
	flagRelative
	flagTracked
)

// request writes the op by which a request enters the flow (or the schedule).
// Sender is the attempt that made it, kept for tells made once.
func (w *encoder) request(r *engine.Request, sender engine.ID, scheduled bool) {
	if r.Generation > 0 {
		w.shut(w.open(opGuard))
	}
	w.timed = true
	at := w.open(opRequest)
	w.requestBody(r, sender, scheduled)
	w.shut(at)
}

func (w *encoder) requestBody(r *engine.Request, sender engine.ID, scheduled bool) {
	b := putID(w.b, 1, r.ID)
	b = putString(b, 3, r.Actor.Type)
	b = putString(b, 4, r.Actor.ID)
	w.b = putString(b, 5, r.Method)
	w.bytes(6, r.Payload)
	b = w.b
	if r.Caller != nil {
		b = putCallers(b, r)
	}
	b = putUint(b, 9, uint64(r.Step-1))
	b = putUint(b, 10, uint64(r.Kind))
	b = putUint(b, 11, requestFlags(r, scheduled))
	b = putID(b, 12, r.Waiter)
	b = putTime(b, 14, r.NotBefore)
	b = putTime(b, 15, r.Created)
	b = putUint(b, 16, uint64(r.Depth))
	if r.Once && r.Kind == engine.KindTell {
		b = putID(b, 17, sender)
	}
	w.b = b
	w.sequel(r)
}

func requestFlags(r *engine.Request, scheduled bool) (v uint64) {
	if r.Once {
		v |= flagOnce
	}
	if r.Keyed {
		v |= flagKeyed
	}
	if r.InPlace {
		v |= flagInPlace
	}
	if scheduled {
		v |= flagScheduled
	}
	if r.Tracked {
		v |= flagTracked
	}
	if r.Relative {
		v |= flagRelative
	}
	return v
}

// writes names the actor by the invocation that writes, or, for an operator's
// writes, by itself.
func (w *encoder) writes(by engine.ID, a engine.Actor, ws []engine.Write) {
	if len(ws) == 0 {
		return
	}
	at := w.open(opWrites)
	w.b = putID(w.b, 1, by)
	w.actor(3, a)
	for i := range ws {
		x := &ws[i]
		from := w.open(5)
		b := putUint(w.b, 1, uint64(x.Op))
		b = putString(b, 2, x.Cell)
		b = putString(b, 3, x.Entry)
		if x.InMap {
			b = putUint(b, 4, 1)
		}
		w.b = b
		if x.Op == engine.Put {
			w.bytes(5, x.Value)
		}
		w.shut(from)
	}
	w.shut(at)
}

func (w *encoder) reminder(c *engine.ReminderChange) {
	at := w.open(opReminder)
	w.actor(1, c.Actor)
	w.str(3, c.Name)
	if c.Remove {
		w.flag(4, true)
	} else {
		w.str(5, c.Method)
		w.bytes(6, c.Payload)
		w.time(7, c.Due)
		w.uint(8, uint64(c.Every))
		w.uint(9, uint64(c.Misfire))
		w.str(10, string(c.Labels))
		w.str(11, c.Cron)
		w.str(12, c.Zone)
		w.uint(13, c.Declared)
		w.flag(14, c.Edited)
		w.flag(15, c.Paused)
		w.time(16, c.Last)
	}
	w.shut(at)
}

// effects writes the writes, reminders and requests of e.
func (w *encoder) effects(by engine.ID, e *effects) {
	w.person = e.Person
	if e.written != nil {
		w.insert(e.written)
	} else {
		w.writes(by, engine.Actor{}, e.Writes)
	}
	for i := range e.Reminders {
		w.reminder(&e.Reminders[i])
	}
	for _, r := range e.Requests {
		w.request(r, by, isScheduled(r, e.now))
	}
	w.effected = len(w.b)
}

// dropOutcome removes the ops that follow the effects.
func (w *encoder) dropOutcome() {
	w.cut(w.effected)
	w.asked = 0
}

// isScheduled reports whether r stays out of the flow for now.
func isScheduled(r *engine.Request, now time.Time) bool {
	return !r.NotBefore.IsZero() && r.NotBefore.After(now)
}

// The bits of an outcome's flags.
const (
	flagForced   = 1 << iota // the code of the attempt may still run
	flagOperator             // ended by an operator, or as an orphan
	flagKept                 // a tell that failed, and is kept for an operator
	flagUnbegun              // no attempt of the step has begun
)

// ending is an outcome as it is recorded.
type ending struct {
	id     engine.ID
	step   uint32
	o      *engine.Outcome
	ended  time.Time
	flags  uint64
	finger uint64 // fingerprint of a keyed request; 0 for others
	// undos are recorded as requests before the outcome; nil once they are applied, and in a replay.
	undos []*engine.Request

	earlier uint32        // attempts of the step before the one that it ends
	lost    uint32        // those of them that ended by the death of their component
	ran     time.Duration // how long the last attempt took; 0: not known
}

// unbegun is the flag of an outcome after so many attempts.
func unbegun(attempts uint32) uint64 {
	if attempts == 0 {
		return flagUnbegun
	}
	return 0
}

// began is when the last attempt began; zero if that is not known.
func (x *ending) began() time.Time {
	if x.ran == 0 {
		return time.Time{}
	}
	return x.ended.Add(-x.ran)
}

// attempts is how many attempts of the step have begun.
func (x *ending) attempts() uint32 {
	if x.flags&flagUnbegun != 0 {
		return 0
	}
	return x.earlier + 1
}

// outcome writes how a step ends. The position of its request is not known
// before the lock is taken: see patch.
func (w *encoder) outcome(op protowire.Number, x *ending) {
	for _, u := range x.undos {
		w.request(u, engine.ID{}, false)
	}
	w.timed = true
	at := w.open(op)
	b := putFixed(putID(w.b, 1, x.id), 4, 0)
	w.asked = len(b) - 8
	b = append(b, 10<<3|byte(protowire.VarintType), byte(x.flags)) // one byte, see patch
	b = putUint(b, 3, uint64(x.step))
	w.b = putTime(b, 5, x.ended)
	w.outcomeBody(x.o)
	if x.finger != 0 {
		w.b = putFixed(w.b, 9, x.finger)
	}
	w.b = putUint(putUint(putUint(w.b, 11, uint64(x.earlier)), 12, uint64(x.lost)), 13, uint64(x.ran))
	w.shut(at)
}

func (w *encoder) outcomeBody(o *engine.Outcome) {
	switch {
	case o == nil:
	case o.Failure != nil:
		w.failure(7, o.Failure)
	case o.Tail != nil:
		at := w.open(8)
		w.tail(o.Tail)
		w.shut(at)
	default:
		w.bytes(6, o.Value)
	}
}

// tail writes the request of the next step. A replay takes the fields that the chain keeps
// from the step before; it is written for looking back.
func (w *encoder) tail(r *engine.Request) {
	w.actor(3, r.Actor)
	w.str(5, r.Method)
	w.bytes(6, r.Payload)
	if r.Caller != nil {
		w.b = putCallers(w.b, r)
	}
	w.uint(9, uint64(r.Step-1))
	w.uint(10, uint64(r.Kind))
	w.uint(11, requestFlags(r, false))
	w.time(15, r.Created)
	w.sequel(r)
}

// putCallers names the caller, and the outermost one for looking back.
func putCallers(b []byte, r *engine.Request) []byte {
	b = putID(b, 7, r.Caller.ID)
	if r.Caller.Caller != nil {
		b = putID(b, 20, r.Root().ID)
	}
	return b
}

// patch fills in the fields that are known under the lock only: the record by which the
// ending request stands in the flow, and the flags.
func (w *encoder) patch(asked engine.Position, flags uint64) {
	if w.asked != 0 {
		binary.LittleEndian.PutUint64(w.b[w.asked:], uint64(asked))
		w.b[w.asked+9] = byte(flags)
	}
}

func (w *encoder) failure(n protowire.Number, f *engine.Failure) {
	if f == nil {
		return
	}
	at := w.open(n)
	w.uint(1, uint64(f.Kind))
	w.str(2, f.Code)
	w.str(3, f.Message)
	w.bytes(4, f.Detail)
	w.str(5, f.Invocation)
	w.str(6, f.Actor)
	w.str(7, f.Method)
	for _, c := range f.Causes {
		w.failure(8, c)
	}
	w.shut(at)
}

func (w *encoder) begin(by engine.Attempt) {
	at := w.open(opBegin)
	w.id(by.ID)
	w.uint(3, uint64(by.Step))
	w.uint(4, uint64(by.N))
	w.shut(at)
}

func (w *encoder) postponed(by engine.Attempt) {
	at := w.open(opPostponed)
	w.id(by.ID)
	w.uint(4, uint64(by.N))
	w.shut(at)
}

func (w *encoder) parked(id engine.ID, attempts uint32, f *engine.Failure, when time.Time) {
	at := w.open(opParked)
	w.id(id)
	w.failure(3, f)
	w.time(4, when)
	w.uint(5, uint64(attempts))
	w.shut(at)
}

// retry writes why an attempt has failed, and when the next one is due.
func (w *encoder) retry(by engine.Attempt, f *engine.Failure, next time.Time, ran time.Duration) {
	at := w.open(opRetry)
	w.id(by.ID)
	w.failure(3, f)
	w.time(4, next)
	w.uint(5, uint64(by.N))
	w.uint(6, uint64(ran))
	w.shut(at)
}

func (w *encoder) advanced(a engine.Actor, name string, due, fired time.Time) {
	at := w.open(opAdvanced)
	w.actor(1, a)
	w.str(3, name)
	w.time(4, due)
	w.time(5, fired)
	w.shut(at)
}

func (w *encoder) paused(a engine.Actor, on bool) {
	at := w.open(opPaused)
	w.actor(1, a)
	w.flag(3, on)
	w.shut(at)
}

func (w *encoder) purged(a engine.Actor) {
	at := w.open(opPurged)
	w.actor(1, a)
	w.shut(at)
}

// lost writes the effect of the end of sessions on the flow.
func (w *encoder) lost(l *losses) {
	at := w.open(opLost)
	for _, s := range l.sessions {
		w.uint(1, s)
	}
	w.flag(2, l.left)
	for _, c := range l.counted {
		from := w.open(3)
		w.id(c.id)
		w.uint(3, uint64(c.attempts))
		w.uint(4, uint64(c.lost))
		w.shut(from)
	}
	for _, id := range l.orphans {
		from := w.open(4)
		w.id(id)
		w.shut(from)
	}
	w.time(5, l.when)
	for _, s := range l.failing {
		w.uint(6, s)
	}
	w.shut(at)
}
