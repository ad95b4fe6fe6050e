package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/actors"
	"github.com/pawl-go/pawl/engine/chain"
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
type flow struct {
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
	sessions    map[uint64]record.JoinedOp // on record as living
	edits       edits

	reqs   map[engine.ID]*pending
	list   recency // the same, in order
	count  [statuses]int
	bytes  [statuses]int             // of the arguments; only those of inFlow and scheduled are exact
	beside map[engine.Actor]*pending // the newest that is scheduled, parked or failed; older lead on
	failed []*pending                // in the order in which they failed; may hold settled ones
	actors *actors.Table[*actor]
	paused map[engine.Actor]bool // by an operator
	tombs  map[engine.ID]*pending

	reminders map[engine.Actor]map[string]*reminder
	due       dueHeap // scheduled tells and reminders, the next one first

	firings map[reminderKey][]*pending // that are in the flow at their first step, the oldest first

	keyedCycles []uint32 // of the journal, in which an invocation with a key has ended; rising

	overrides map[string]engine.Override // of limits, by name
	questions questions
	importing *importing // nil unless a copy is being put in

	indexes indexes

	dirty []*actor // those with changes, for the next checkpoint
	names record.Names
	spare spares // of the replay

	// The following fields belong to this process and are not recorded.
	live  bool               // the journal is applied: requests are delivered
	hosts map[string][]offer // by type: the living that host it
	lateWork
	drafts []*draft
	// missing are the stranded actors, by the type or method that no living component has;
	// freed are those of which the next request has left the line, so that another is next.
	missing map[need]*absence
	freed   []*actor
	// decided have an operator's outcome, and their callees have ended. If they are at no
	// component, the engine ends them (Engine.applied).
	decided []*pending
	// may says whether anything may be delivered; nil: always. Otherwise the actor waits in
	// held, with the place of its first request that was held back.
	may     func() bool
	held    map[*actor]uint64
	purging map[engine.Actor]int // how many purges go on: nothing begins there
	// expiring are the requests for stranded actors that do not wait for ever, the longest
	// first. Of the first told ones the callers know.
	expiring []*vigil
	told     int
	// wake makes the clock check due and expiring; nil: there is none yet.
	wake func()
	now  func() time.Time // only for vigils, which are not recorded
	// seen and copied are the entries that were looked at in this hold of the mutex, and the
	// bytes that went into records, see guarded.
	seen, copied int
	done         *completed.Index // told of every invocation that has ended
	rows         *rowTracker      // tracks the rows that the next checkpoint has to write

	limiter *limiter // nil until the epoch begins
	meter   report.Meter
	builds  []*build        // in the order in which this process has seen them
	comings []report.Change // only appended to
}

// status is where an invocation stands.
type status uint8

const (
	inFlow status = iota
	scheduled
	parked
	failed
	asleep // see flow_asleep.go
	ended
	statuses
)

// pending is an invocation that has not ended, or that is kept for an operator.
type pending struct {
	req       *engine.Request // the present step
	at        engine.Position // the record by which the present step stands in the flow
	asked     engine.Position // the record that holds the present step's request
	place     uint64          // its order in the flow
	actor     *actor
	component *member
	status    status

	// begun: a beginning was recorded since the last failure or presumption.
	begun          bool
	cut            bool // an attempt of the present step has ended without a record
	called         bool // it has had callees: their frames point to its
	attempts, lost uint32
	finger         uint64 // fingerprint of a keyed request

	// Its place in the list: at, and its number among those that this record has changed.
	lanes uint8 // beside the first
	nth   uint32
	near  neighbours
	far   *[lanes - 1]neighbours

	parent             *pending // the invocation that waits for it: its caller, or its Waiter
	child, older, next *pending // newest child; siblings, or neighbours in beside

	setback *setback  // the last attempt of the present step that has failed; nil: none
	keeps   []kept    // outcomes of calls made once, actions and questions of the present step
	owed    *owed     // nil if it has had no undo and no question
	waiter  *member   // the component that waits outside of the flow
	waiters []*member // further ones

	ending *engine.Outcome // an operator's, recorded: takes the place of the outcome
	end    *record.Ending  // how it failed or why it was parked
	gone   chan struct{}   // closed when it leaves the flow; the first waiter creates it
	heap   int             // in due, plus one
	vigil  *vigil          // in expiring: the present one
	row    rowState

	timing  timing
	counted int32 // its index in the census, if it is there
}

// kept is the outcome of a call made once, kept while its caller is at the
// step that made it. A tell made once has no outcome.
type kept struct {
	id engine.ID
	o  *engine.Outcome
	at engine.Position
	// again: o is an error, and the step is tried again on purpose. The next call of the
	// name is another try, with an id of its own.
	again bool
	doubt bool // of an action: see engine.Result.Doubt
	kind  keptKind
}

// keptKind says what has a kept outcome.
type keptKind uint8

const (
	_ keptKind = iota // a call made once
	keptAction
	keptAnswer
)

// Link makes a pending an item of a chain.Line.
func (p *pending) Link() *engine.Frame { return &p.req.Frame }

func (p *pending) nested() bool { return p.req.Caller != nil }

// actor is the entry of an actor. There may be a million: it is kept small, in 80
// bytes.
type actor struct {
	typ       *string // of names
	id        string
	line      chain.Line[*pending]
	component *member
	token     uint64
	holder    *pending // a parked step that was entered in place: nothing else begins
	changes   *changes // that the store does not have
	behind    *actor   // the table's
}

// Actor is its name.
func (a *actor) Actor() engine.Actor { return engine.Actor{Type: *a.typ, ID: a.id} }

// Behind makes an actor an entry of an actors.Table.
func (a *actor) Behind() **actor { return &a.behind }

func newFlow(done *completed.Index) *flow {
	return &flow{
		sessions:  map[uint64]record.JoinedOp{},
		reqs:      map[engine.ID]*pending{},
		beside:    map[engine.Actor]*pending{},
		actors:    actors.NewTable[*actor](),
		paused:    map[engine.Actor]bool{},
		overrides: map[string]engine.Override{},
		purging:   map[engine.Actor]int{},
		tombs:     map[engine.ID]*pending{},
		reminders: map[engine.Actor]map[string]*reminder{},
		firings:   map[reminderKey][]*pending{},
		hosts:     map[string][]offer{},
		held:      map[*actor]uint64{},
		missing:   map[need]*absence{},
		done:      done,
		questions: questions{moves: map[uint16]uint32{}, watchers: map[engine.ID][]*member{}},
		rows:      &rowTracker{},
	}
}

// entry finds or makes the entry of an actor, with its late tells in line.
func (f *flow) entry(id engine.Actor) *actor {
	if f.lateTells != nil {
		f.enterLateOf(id)
	}
	a := f.actors.Get(id)
	if a == nil {
		a = &actor{typ: f.names.Same(id.Type), id: id.ID}
		f.actors.Put(a)
	}
	return a
}

// tidy drops the entry of an actor of which nothing is known (F6).
func (f *flow) tidy(a *actor) {
	if a.component == nil && a.line.Len() == 0 && a.changes == nil {
		f.actors.Remove(a)
	}
}

// request applies the op request: r enters the flow at its end (the rules call
// and tell), or the schedule. Sender is the invocation that made a tell once.
// Finger is the fingerprint of a keyed r, else 0. It returns nil if the id is known already.
func (f *flow) request(r *engine.Request, finger uint64, sender engine.ID, later bool, at engine.Position) *pending {
	if f.reqs[r.ID] != nil {
		return nil
	}
	if r.Once && r.Kind == engine.KindTell {
		if s := f.reqs[sender]; s != nil && s.status == inFlow {
			f.keep(s, kept{id: r.ID})
		}
	}
	f.places++
	f.seen++
	return f.admit(r, finger, later, f.places, f.list.reserve(at, 1))
}

// admit adds a new request, with its places in the flow and in the list.
func (f *flow) admit(r *engine.Request, finger uint64, later bool, place uint64, listed engine.Cursor) *pending {
	p := f.spare.pending()
	p.req, p.asked, p.place, p.at, p.nth = r, listed.At, place, listed.At, listed.N
	f.rows.add(p)
	f.list.insert(p)
	f.reqs[r.ID] = p
	f.outdateKey(r.ID)
	p.finger = finger
	if later {
		f.setAside(p, scheduled)
		f.due.push(r.NotBefore, p, nil)
		f.alarm()
		return p
	}
	f.enter(p)
	return p
}

// enter puts p at the end of the flow. Its row is touched already.
func (f *flow) enter(p *pending) {
	p.status = inFlow
	f.tally(p, inFlow, 1)
	f.noteFiring(p)
	f.adopt(p)
	p.actor = f.entry(p.req.Actor)
	f.line(p)
	f.deliver(p)
}

// keep keeps the outcome of a call made once: that of its newest try.
func (f *flow) keep(p *pending, k kept) {
	f.rows.touch(p)
	p.keeps = slices.DeleteFunc(p.keeps, func(old kept) bool { return old.id.SameCall(k.id) })
	p.keeps = append(p.keeps, k)
	if p.owed != nil && k.failed() && !k.doubt {
		p.dropUndo(k.id)
	}
}

// giveUpErrors has the next attempt of p make those calls anew that have failed. An action in
// doubt keeps its key. The row is touched already.
func (p *pending) giveUpErrors() {
	for i := range p.keeps {
		switch k := &p.keeps[i]; {
		case k.doubt:
			k.o = nil
		case k.failed():
			k.again = true
		}
	}
}

// cutOff puts the actions in doubt that an attempt may have begun. The row is touched already.
func (p *pending) cutOff() {
	p.cut = true
	for i, k := range p.keeps {
		if k.again && k.kind == keptAction {
			p.keeps[i] = kept{id: k.id.Again(), at: k.at, doubt: true, kind: keptAction}
		}
	}
}

func (k *kept) failed() bool { return k.o != nil && k.o.Failure != nil }

// made lists the calls made once that the next attempt of p may find.
func (p *pending) made() (list []engine.Made) {
	for i := range p.keeps {
		m := engine.Made{ID: p.keeps[i].id, Failed: p.keeps[i].failed(), Doubt: p.keeps[i].doubt}
		if p.keeps[i].kind == keptAction {
			m.Result = p.keeps[i].o
		}
		if p.keeps[i].again {
			m = engine.Made{ID: m.ID.Again()}
		}
		list = append(list, m)
	}
	for c := range p.children {
		if !c.req.Once {
			continue
		}
		list = slices.DeleteFunc(list, func(m engine.Made) bool { return m.ID.SameCall(c.req.ID) })
		list = append(list, engine.Made{ID: c.req.ID})
	}
	return list
}

// begin applies the op begin: an attempt after the first, or one that
// re-enters, begins.
func (f *flow) begin(id engine.ID, n uint32) {
	if p := f.reqs[id]; p != nil && p.status == inFlow {
		f.rows.touch(p)
		p.attempts, p.begun, p.timing.waited = n, true, 0
		f.release(p, true)
	}
}

// outcome applies the op outcome: the rules end, tail-other and tail-self.
func (f *flow) outcome(p *pending, x *record.Ending, at engine.Position) {
	f.measure(p, x)
	if x.Outcome.Tail != nil {
		f.tail(p, x.Outcome.Tail, at)
		return
	}
	f.sendUndos(x, at)
	f.finish(p, x, at)
}

// tail makes t the present step of p: in place, at the end of the flow, or asleep.
func (f *flow) tail(p *pending, t *engine.Request, at engine.Position) {
	f.rows.touch(p)
	f.release(p, false)
	f.forgetFiring(p)
	f.countRun(p, false)
	if t.Generation != p.req.Generation { // a component of format 37 has made it
		t.Generation = p.req.Generation
	}
	f.withdraw(p, t.After)
	sleeps := t.After != nil
	if sleeps {
		if k := p.keptOf(t.After.Question); k != nil && k.o != nil {
			t, sleeps = answered(t, k.id, k.o), false
		}
	}
	p.keeps, p.setback, p.begun, p.cut, p.attempts, p.lost, p.asked = nil, nil, false, false, 0, 0, at
	f.list.stand(p, at)
	f.bytes[inFlow] += len(t.Payload) - len(p.req.Payload)
	if t.InPlace {
		p.req = t
		f.deliver(p)
		return
	}
	old := p.actor
	old.line.Remove(p)
	f.tidy(old)
	f.places++
	p.req, p.place, p.component = t, f.places, nil
	if sleeps {
		f.sleep(p)
		return
	}
	if l := f.lateTells; l == nil || !l.precede(p, at) {
		f.moveIn(p)
	}
}

// moveIn adds p to the line of the actor of its new step.
func (f *flow) moveIn(p *pending) {
	p.actor = f.entry(p.req.Actor)
	p.actor.line.Add(p)
	f.deliver(p)
}

// finish removes p from the flow, so that it never runs again (the guarantee
// NoRetryAfterSuccess), and delivers its outcome to all that wait for it.
func (f *flow) finish(p *pending, x *record.Ending, at engine.Position) {
	parent := p.parent
	f.rows.gone(p)
	f.release(p, false)
	f.forgetFiring(p)
	f.countRun(p, x.Flags&record.FlagForced != 0)
	f.withdraw(p, nil)
	if x.Flags&record.FlagForced != 0 && p.component != nil && !p.component.gone {
		p.status = ended
		f.tally(p, inFlow, -1)
		p.disown()
		f.tombs[p.req.ID] = p
	} else {
		f.leave(p)
		p.status = ended
	}
	delete(f.reqs, p.req.ID)
	f.list.remove(p)
	f.calleeLeft(parent)
	if parent != nil && p.nested() && p.req.Once {
		f.keep(parent, kept{id: p.req.ID, o: x.Outcome, at: at})
	}
	f.answer(p, parent, engine.Response{ID: p.req.ID, Outcome: x.Outcome, At: at})
	f.complete(p.req, at)
	if x.Flags&record.FlagKept != 0 {
		f.keepFailed(p, x, at)
	} else if !f.live {
		f.spare.give(p)
	}
}

// calleeLeft notes an invocation that has an operator's outcome, and now waits for nothing.
func (f *flow) calleeLeft(parent *pending) {
	if f.live && parent != nil && parent.child == nil && parent.ending != nil {
		f.decided = append(f.decided, parent)
	}
}

// leave takes p out of its line, and from its caller's callees.
func (f *flow) leave(p *pending) {
	if p.status == inFlow {
		f.tally(p, inFlow, -1)
		p.disown()
	}
	a := p.actor
	if f.live && a.stranded() && a.next() == p {
		f.freed = append(f.freed, a)
	}
	a.line.Remove(p)
	p.component = nil
	f.tidy(a)
	if p.gone != nil {
		close(p.gone)
		p.gone = nil
	}
}

// postpone applies the op postponed: p goes to the end of the flow.
func (f *flow) postpone(p *pending, attempt uint32, at engine.Position) {
	f.rows.touch(p)
	p.attempts, p.begun = max(p.attempts, attempt, 1), false
	p.giveUpErrors()
	p.actor.line.Remove(p)
	f.places++
	p.place = f.places
	f.list.stand(p, at)
	p.actor.line.Add(p)
	f.deliver(p)
}

// overrule applies the op ending: o takes the place of whatever outcome the
// invocation's code comes to.
func (f *flow) overrule(p *pending, o *engine.Outcome) {
	f.rows.touch(p)
	p.ending = o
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
