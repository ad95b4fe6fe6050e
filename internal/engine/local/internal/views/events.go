package views

import (
	"fmt"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// Teller makes events of the records of the journal. A record names an invocation by its
// id alone where the flow knows the rest; a Teller that begins in the middle asks the
// engine for requests that it has not read itself.
type Teller struct {
	v        *Views
	filter   *engine.EventFilter
	names    record.Names
	sessions map[uint64]string                   // names of workers
	places   map[engine.ID]place                 // the present steps of the invocations read
	wants    func(protowire.Number, []byte) bool // selects the ops to decode; nil: all
	values   map[fieldOf][]byte                  // the last ones read, if the filter asks for values
	size     int                                 // counts the bytes that were put into values

	at  engine.Position
	n   int
	out []engine.Event
}

// fieldOf names a value of the state.
type fieldOf struct {
	actor engine.Actor
	key   engine.Key
}

func makeTeller(v *Views, f *engine.EventFilter) Teller {
	return Teller{v: v, filter: f, sessions: map[uint64]string{}, places: map[engine.ID]place{}, values: map[fieldOf][]byte{}}
}

// NewTeller returns a Teller for a stream of events, which knows the names of the living sessions.
func (v *Views) NewTeller(f *engine.EventFilter, sessions map[uint64]record.JoinedOp) *Teller {
	t := makeTeller(v, f)
	for n, s := range sessions {
		t.sessions[n] = s.Name
	}
	return &t
}

// Tell appends the events of a record of the journal to out, without those that are erased.
func (t *Teller) Tell(out []engine.Event, b []byte, at engine.Position) ([]engine.Event, error) {
	return t.record(out, t.v.erased.Strip(b, at), at)
}

// record appends the events of the record in b, at a position, to out.
func (t *Teller) record(out []engine.Event, b []byte, at engine.Position) ([]engine.Event, error) {
	t.at, t.n, t.out = at, 0, out
	d := record.Decoder{Rest: b}
	for d.NextOp() {
		if t.wants != nil && !t.wants(d.Field, d.Body) {
			continue
		}
		if err := t.op(d.Field, d.Body); err != nil {
			return out, fmt.Errorf("tell record %v: op %d: %w", queue.Index(at), d.Field, err)
		}
	}
	if d.Err != nil {
		return out, fmt.Errorf("tell record %v: %w", queue.Index(at), d.Err)
	}
	if added := t.out[len(out):]; len(added) > 0 {
		when, person := record.StampOf(b)
		for i := range added {
			added[i].Person = person
			if added[i].Time.IsZero() {
				added[i].Time = when
			}
		}
	}
	return t.out, nil
}

func (t *Teller) add(e engine.Event) {
	e.At, e.N = t.at, t.n
	t.n++
	if t.filter.Selects(&e) {
		t.out = append(t.out, e)
	}
}

func (t *Teller) op(op protowire.Number, b []byte) error {
	switch op {
	case record.OpRequest:
		return t.send(b)
	case record.OpOutcome, record.OpEnding:
		return t.outcome(op, b)
	case record.OpWrites:
		if actorIn(b, 3).Type == audit.Type {
			return nil
		}
		return t.writes(b)
	case record.OpLost:
		return t.lost(b)
	case record.OpOpened:
		return t.opened(b)
	case record.OpJoined:
		return t.joined(b)
	case record.OpImported: // these invocations have not ended, so their later records yield events
		return nil
	case record.OpSession, record.OpIndexed, record.OpStored, record.OpPaged, record.OpFormat, record.OpOffer, record.OpBooked,
		record.OpParcel, record.OpShard:
		return nil
	case record.OpOverride:
		name, _, err := record.DecodeOverride(b)
		t.add(engine.Event{Kind: engine.EventLimit, Name: name})
		return err
	case record.OpReminder:
		c, err := record.DecodeReminder(b)
		if err != nil {
			return err
		}
		e := engine.Event{Kind: engine.EventRemind, Actor: c.Actor, Name: c.Name, Method: c.Method, Due: c.Next()}
		if c.Remove {
			e.Kind = engine.EventUnremind
		}
		t.add(e)
		return nil
	case record.OpAdvanced, record.OpPaused, record.OpPurged:
		x, err := record.DecodeActorOp(b)
		if err == nil {
			t.actorOp(op, &x)
		}
		return err
	case record.OpBegin, record.OpParked, record.OpResumed, record.OpSettled, record.OpDue, record.OpPostponed, record.OpRetry:
		x, err := record.DecodeIDOp(b)
		if err == nil {
			t.idOp(op, &x)
		}
		return err
	}
	if record.IsProgress(op) {
		return t.progress(op, b)
	}
	return flow.UnknownOp(op)
}

// remember notes at which step an invocation is. The oldest need not go first: a forgotten
// one can be looked up.
func (t *Teller) remember(id engine.ID, p place) {
	if len(t.places) >= maxPlaces {
		for old := range t.places {
			delete(t.places, old)
			break
		}
	}
	t.places[id] = p
}

// about gives an event of an invocation at a step; 0: its present one.
func (t *Teller) about(kind engine.EventKind, id engine.ID, step uint32) engine.Event {
	e := engine.Event{Kind: kind, ID: id, Step: step}
	p, ok := t.places[id]
	if !ok {
		if p, ok = t.v.placeAt(id, t.at); ok {
			t.remember(id, p)
		}
	}
	if ok && (step == 0 || step == p.step) {
		e.Actor, e.Method, e.Step = p.actor, p.method, p.step
	}
	return e
}

func (t *Teller) send(b []byte) error {
	var x record.RequestOp
	if err := x.Decode(b, &t.names); err != nil {
		return err
	}
	r := x.Request
	t.remember(r.ID, place{r.Actor, r.Method, r.Step})
	e := engine.Event{
		Kind: engine.EventSend, Time: r.Created, ID: r.ID, Step: r.Step, Actor: r.Actor, Method: r.Method, Caller: x.Caller, Form: r.Kind,
	}
	if r.Undo != nil {
		e.Name = engine.NameUndo
	}
	if x.Scheduled {
		e.Due = r.NotBefore
	}
	t.add(e)
	if r.IsReport() && r.After != nil && r.After.Failure != nil { // it has failed from the beginning
		e = t.about(engine.EventFailure, r.ID, r.Step)
		e.Time, e.Kept, e.Failure = r.Created, true, flow.BriefFailure(r.After.Failure)
		t.add(e)
	}
	return nil
}

func (t *Teller) outcome(op protowire.Number, b []byte) error {
	var x record.OutcomeOp
	if err := x.Peek(b); err != nil {
		return err
	}
	if p, known := t.places[x.ID]; x.Asked != 0 && (!known || p.step != x.Step) {
		if r, err := t.v.readRequest(x.ID, x.Asked); err == nil && r != nil {
			t.remember(x.ID, place{r.Actor, r.Method, r.Step})
		}
	}
	e := t.about(engine.EventOutcome, x.ID, x.Step)
	e.Attempt, e.Ran = x.Attempts(), x.Ran
	e.Time, e.Operator, e.Kept = x.Ended, x.Flags&record.FlagOperator != 0, x.Flags&record.FlagKept != 0
	if f := x.Out.Failure; f != nil {
		e.Kind, e.Failure = engine.EventFailure, flow.BriefFailure(f)
		if (e.Operator || x.Flags&record.FlagStopped != 0) && f.Code == string(engine.ErrCanceled) {
			e.Kind = engine.EventCancel
		}
	}
	switch {
	case op == record.OpEnding:
		e.Kind, e.Operator, e.Attempt = engine.EventOverrule, true, 0
	case x.Tail != nil:
		var next record.RequestOp
		if err := next.Decode(x.Tail, &t.names); err != nil {
			return err
		}
		r := next.Request
		t.remember(x.ID, place{r.Actor, r.Method, r.Step})
		e.Kind, e.To, e.ToMethod = engine.EventTail, r.Actor, r.Method
		if r.After != nil {
			e.Name = engine.NameAnswer
		}
		e.Caller = next.Caller
	case !e.Kept:
		delete(t.places, x.ID)
	}
	t.add(e)
	return nil
}

func (t *Teller) writes(b []byte) error {
	var by engine.ID
	var e engine.Event
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&by, d.Field-1)
		case 3:
			e.Actor.Type = t.names.Of(d.Body)
		case 4:
			e.Actor.ID = string(d.Body)
		case 5:
			e.Writes++
		}
	}
	if !by.IsZero() {
		n := e.Writes
		e = t.about("", by, 0)
		e.Writes = n
	}
	e.Kind = engine.EventWrite
	if d.Err == nil && t.filter.Selects(&e) {
		d.Err = t.changes(&e, b)
	}
	t.add(e)
	return d.Err
}

// changes adds the first writes of an op to its event.
func (t *Teller) changes(e *engine.Event, b []byte) error {
	var x record.WritesOp
	if err := x.Decode(b, &t.names); err != nil {
		return err
	}
	for i, w := range x.Writes {
		at := fieldOf{e.Actor, w.Key}
		c := engine.Change{Write: w, Old: t.values[at]}
		t.size += len(w.Value) + 128
		switch {
		case !t.filter.Values:
			c.Value = nil
		case w.Op == engine.Clear || t.size > 8<<20 || t.filter.Method != "" || !t.filter.Invocation.IsZero(): // such a filter skips writes
			clear(t.values)
			t.size = 0
		default:
			t.values[at] = w.Value
		}
		if i < mostListed {
			e.Changes = append(e.Changes, c)
		}
	}
	return nil
}

func (t *Teller) lost(b []byte) error {
	var l record.Losses
	if err := l.Decode(b); err != nil {
		return err
	}
	for _, s := range l.Sessions {
		t.add(engine.Event{Kind: l.Kind(), Time: l.When, Session: s, Worker: t.sessions[s]})
		delete(t.sessions, s)
	}
	for _, c := range l.Counted {
		e := t.about(engine.EventRetry, c.ID, 0)
		e.Time, e.Attempt, e.Failure = l.When, c.Attempts, flow.WorkerLost
		t.add(e)
	}
	for _, id := range l.Orphans {
		e := t.about(engine.EventCancel, id, 0)
		e.Time, e.Failure = l.When, engine.Fail(engine.ErrCanceled, "its caller has failed")
		delete(t.places, id)
		t.add(e)
	}
	return nil
}

func (t *Teller) opened(b []byte) error {
	var x record.OpenedOp
	if err := x.Decode(b); err != nil {
		return err
	}
	t.add(engine.Event{Kind: engine.EventEpoch, Epoch: x.Epoch})
	return nil
}

func (t *Teller) joined(b []byte) error {
	var j record.JoinedOp
	if err := j.Decode(b); err != nil {
		return err
	}
	t.sessions[j.Number] = j.Name
	t.add(engine.Event{Kind: engine.EventJoin, Session: j.Number, Worker: j.Name, Types: j.Types, Version: j.Version})
	return nil
}

func (t *Teller) actorOp(op protowire.Number, x *record.SmallOp) {
	e := engine.Event{Actor: x.Actor}
	switch op {
	case record.OpAdvanced:
		e.Kind, e.Name, e.Due = engine.EventFire, x.Name, x.Time
	case record.OpPurged:
		e.Kind = engine.EventPurge
		clear(t.values)
	case record.OpPaused:
		e.Kind = engine.EventUnpause
		if x.Nums[3] != 0 {
			e.Kind = engine.EventPause
		}
	}
	t.add(e)
}

func (t *Teller) idOp(op protowire.Number, x *record.SmallOp) {
	kind, step := engine.EventKind(""), uint32(0)
	switch op {
	case record.OpBegin:
		kind, step = engine.EventBegin, uint32(x.Nums[3])
	case record.OpParked:
		kind = engine.EventPark
	case record.OpResumed:
		kind = engine.EventResume
	case record.OpSettled:
		kind = engine.EventDrop
	case record.OpDue:
		kind = engine.EventDue
	case record.OpPostponed:
		kind = engine.EventPostpone
	case record.OpRetry:
		kind = engine.EventRetry
	}
	e := t.about(kind, x.ID, step)
	switch op {
	case record.OpBegin, record.OpPostponed:
		e.Attempt = uint32(x.Nums[4])
	case record.OpRetry:
		e.Attempt, e.Due, e.Failure, e.Ran = uint32(x.Nums[5]), x.Time, x.Fail, time.Duration(x.Nums[6])
	case record.OpParked:
		e.Attempt, e.Time = uint32(x.Nums[5]), x.Time
		if x.Fail != nil {
			e.Failure = flow.BriefFailure(x.Fail)
		}
	case record.OpSettled:
		delete(t.places, x.ID)
	}
	t.add(e)
}

// workflowEvents has the kinds of the op workflow that are events.
var workflowEvents = map[record.WorkflowKind]engine.EventKind{
	record.SleepBegins: engine.EventSleep, record.SleepEnds: engine.EventWake, record.Suspends: engine.EventSuspend, record.RunsAgain: engine.EventSuspend,
	record.Redoes: engine.EventRedo,
}

// progress makes the event of an op.
func (t *Teller) progress(op protowire.Number, b []byte) error {
	x, err := record.DecodeBareProgress(b)
	kind := map[protowire.Number]engine.EventKind{record.OpResult: engine.EventAction, record.OpAsk: engine.EventAsk, record.OpReply: engine.EventAnswer, record.OpStop: engine.EventStop}[op]
	if op == record.OpWorkflow && err == nil {
		kind = workflowEvents[x.Workflow]
	}
	if err != nil || kind == "" {
		return err
	}
	if op == record.OpResult {
		switch x.Kind {
		case record.Answered, record.AttemptFailed:
		case record.TriesNow:
			kind, x.Due = engine.EventTryNow, time.Time{}
		case record.FailedInDoubt:
			x.Due = time.Time{} // no attempt follows
		default:
			return nil
		}
	}
	e := t.about(kind, x.Invocation, 0)
	e.Name, e.Time, e.Due, e.Ran = x.Name, x.When, x.Due, x.Ran
	e.Attempt = x.Attempts
	if e.Method == "" { // it was in the store when the tail began
		e.Actor, e.Method = x.Actor, x.Method
	}
	if x.Out.Failure != nil {
		e.Failure = flow.BriefFailure(x.Out.Failure)
	}
	t.add(e)
	return nil
}

// place is where the step of an invocation runs.
type place struct {
	actor  engine.Actor
	method string
	step   uint32
}

// maxPlaces limits the number of invocations that a tail remembers.
const maxPlaces = 1 << 16

// placeAt finds the step at which an invocation was when the record at a
// position was made; false if that is not known any more.
func (v *Views) placeAt(id engine.ID, at engine.Position) (place, bool) {
	r, entered := v.src.PresentStep(id)
	if r == nil {
		end, err := v.done.Find(id)
		if err != nil || end == 0 {
			return place{}, false
		}
		f, err := v.ReadOutcome(id, end)
		if err != nil || f.asked == 0 {
			return place{}, false
		}
		if r, err = v.readRequest(id, f.asked); err != nil || r == nil {
			return place{}, false
		}
		entered = f.asked
	}
	// It may have continued meanwhile, by a tail call.
	return place{r.Actor, r.Method, r.Step}, r.Step == 1 || entered <= at
}
