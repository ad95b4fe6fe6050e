package local

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// The rows of the flow in the store, as of the newest checkpoint:
//
//	'f' 'a'            -> the newest record of which the state has something
//	'f' 'm'            -> where the journal goes on, epoch, counters, sessions
//	'f' 'q' id (16 B)  -> a request: pending, scheduled, parked or failed
//	'f' 'r' type id name -> a reminder
//	'f' 'u' type id    -> an actor that is paused
const (
	rowAhead    = 'a'
	rowMarker   = 'm'
	rowRequest  = 'q'
	rowReminder = 'r'
	rowPaused   = 'u'
)

// row is a key and the function that encodes its value, or, without that, the removal of
// the key.
type row struct {
	key   []byte
	value func() []byte
}

func requestRowKey(id engine.ID) []byte {
	k := append(make([]byte, 0, 18), keyFlow, rowRequest)
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(k, id.Hi), id.Lo)
}

func reminderRowKey(k reminderKey) []byte {
	return append(appendPart(appendPart([]byte{keyFlow, rowReminder}, k.actor.Type), k.actor.ID), k.name...)
}

func pausedRowKey(a engine.Actor) []byte {
	return append(appendPart([]byte{keyFlow, rowPaused}, a.Type), a.ID...)
}

// encodeMarker is the part of the flow that is no row of its own.
func (f *flow) encodeMarker() []byte {
	w := &encoder{}
	w.bytes(markerWriter, thisWriter.encode())
	w.uint(1, uint64(f.last))
	w.uint(2, f.epoch)
	w.str(3, f.app)
	w.uint(4, f.places)
	w.uint(5, f.lastSession)
	w.str(7, f.history)
	w.flag(8, f.importing != nil)
	w.uint(9, f.tokens)
	w.uint(10, uint64(f.origin))
	w.indexed(20, f.indexes.declared())
	for _, s := range f.sessions {
		w.joined(6, &s)
	}
	w.uint(11, uint64(f.edits.dropped))
	w.bytes(13, f.questions.encode())
	for _, n := range f.keyedCycles {
		w.uint(14, uint64(n))
	}
	w.overrides(f.overrides)
	for _, x := range f.edits.newest {
		at := w.open(12)
		w.actor(1, x.actor)
		w.uint(3, uint64(x.at))
		w.shut(at)
	}
	return w.b
}

func (f *flow) decodeMarker(b []byte) error {
	d := decoder{b: b}
	for d.next() {
		switch d.n {
		case markerWriter:
			d.err = checkWriter(d.p)
		case 1:
			f.last = engine.Position(d.v)
		case 2:
			f.epoch = d.v
		case 3:
			f.app = string(d.p)
		case 4:
			f.places = d.v
		case 5:
			f.lastSession = d.v
		case 6:
			var s joinedOp
			if err := s.decode(d.p); err != nil {
				return err
			}
			f.sessions[s.number] = s
		case 7:
			f.history = string(d.p)
		case 8:
			f.importing = &importing{}
		case 9:
			f.tokens = d.v
		case 10:
			f.origin = engine.Origin(d.v)
		case 20:
			d.err = f.indexes.replay(d.p)
		case 11:
			f.edits.dropped = engine.Position(d.v)
		case 12:
			x, err := decodeActorOp(d.p)
			if err != nil {
				return err
			}
			f.edits.add(x.actor, engine.Position(x.n[3]))
		case 13:
			d.err = f.questions.decode(d.p)
		case 14:
			f.keyedCycles = append(f.keyedCycles, uint32(d.v))
		case opOverride:
			d.err = f.replayOverride(d.p)
		}
	}
	if f.tokens == 0 {
		f.tokens = f.epoch << earlierTokenBits
	}
	return d.err
}

// taken is a request as it was at the marker of a checkpoint.
type taken struct {
	pending
	holds  bool // its actor, while it is parked
	called bool // by a request that is in the flow
}

func (p *pending) taken() taken {
	t := taken{pending: *p, holds: p.actor != nil && p.actor.holder == p, called: p.parent != nil && &p.parent.req.Frame == p.req.Caller}
	t.keeps = slices.Clone(p.keeps)
	return t
}

// encode is the request with all that is known of it.
func (p *taken) encode() []byte {
	w := &encoder{b: make([]byte, 0, 128+len(p.req.Payload))}
	at := w.open(1)
	w.requestBody(p.req, engine.ID{}, false)
	if !p.called {
		w.callers(p.req.Caller)
	}
	w.shut(at)
	w.uint(2, uint64(p.status))
	w.uint(3, uint64(p.at))
	w.uint(4, uint64(p.asked))
	w.uint(5, p.place)
	w.uint(6, uint64(p.attempts))
	w.uint(7, uint64(p.lost))
	w.flag(8, p.begun)
	w.uint(9, p.finger)
	for i := range p.keeps {
		k := &p.keeps[i]
		at := w.open(10)
		w.id(k.id)
		w.uint(3, uint64(k.at))
		w.flag(4, k.o != nil)
		w.flag(5, k.again)
		w.flag(10, k.doubt)
		w.uint(9, uint64(k.kind))
		w.outcomeBody(k.o)
		w.shut(at)
	}
	if p.ending != nil {
		w.outcome(11, &ending{id: p.req.ID, o: p.ending})
	}
	if p.end != nil {
		w.outcome(12, p.end)
	}
	w.flag(13, p.holds)
	w.uint(14, uint64(p.nth-firstListed))
	if s := p.setback; s != nil {
		at := w.open(15)
		w.failure(1, s.cause)
		w.time(2, s.next)
		w.shut(at)
	}
	w.flag(16, p.attempts > 0 && !p.cut) // without it, as in rows of format 37, any attempt may have been cut off
	for _, u := range p.undos() {
		w.progress(opUndo, undoOp(engine.ID{}, u))
	}
	for _, a := range p.asks() {
		w.progress(opAsk, askOp(&a))
	}
	return w.b
}

// callers writes the chain of callers of a request whose caller is not in the flow any
// more, as an operator's force leaves it: they still determine which requests it may pass.
func (w *encoder) callers(c *engine.Frame) {
	for ; c != nil; c = c.Caller {
		at := w.open(19)
		w.id(c.ID)
		w.actor(3, c.Actor)
		w.uint(5, uint64(c.Depth))
		w.shut(at)
	}
}

// savedRequest is a decoded row of a request.
type savedRequest struct {
	p     *pending
	op    requestOp
	holds bool
}

func (s *savedRequest) decode(b []byte, names *names) error {
	d, p := decoder{b: b}, &pending{}
	s.p = p
	whole := false
	for d.next() {
		switch d.n {
		case 1:
			if err := s.op.decode(d.p, names); err != nil {
				return err
			}
		case 2:
			p.status = status(d.v)
		case 3:
			p.at = engine.Position(d.v)
		case 4:
			p.asked = engine.Position(d.v)
		case 5:
			p.place = d.v
		case 6:
			p.attempts = uint32(d.v)
		case 7:
			p.lost = uint32(d.v)
		case 8:
			p.begun = d.v != 0
		case 9:
			p.finger = d.v
		case 10:
			k, err := decodeKept(d.p)
			if err != nil {
				return err
			}
			p.keeps = append(p.keeps, k)
		case 11, 12:
			x := &outcomeOp{}
			if err := x.decode(d.p); err != nil {
				return err
			}
			if d.n == 11 {
				p.ending = &x.out
			} else {
				p.end = &x.ending
			}
		case 13:
			s.holds = d.v != 0
		case 14:
			p.nth = uint32(d.v)
		case 15:
			s, err := decodeSetback(d.p)
			if err != nil {
				return err
			}
			p.setback = s
		case 16:
			whole = d.v != 0
		case opUndo, opAsk:
			x, err := decodeProgress(d.p)
			d.err = cmp.Or(err, p.owe(d.n, x, names))
		}
	}
	if s.op.r == nil {
		return errBadRecord
	}
	p.req, p.cut = s.op.r, p.attempts > 0 && !whole
	p.row.saved = true
	p.nth += firstListed
	return d.err
}

func decodeKept(b []byte) (k kept, err error) {
	d := decoder{b: b}
	o, has := &engine.Outcome{}, false
	for d.next() {
		switch d.n {
		case 1, 2:
			d.id(&k.id, d.n-1)
		case 3:
			k.at = engine.Position(d.v)
		case 4:
			has = d.v != 0
		case 5:
			k.again = d.v != 0
		case 10:
			k.doubt = d.v != 0
		case 9:
			k.kind = keptKind(d.v)
		case 6:
			o.Value = d.bytes()
		case 7:
			if o.Failure, err = decodeFailure(d.p, 0); err != nil {
				return k, err
			}
		}
	}
	if has {
		k.o = o
	}
	return k, d.err
}

func (r *reminder) encode() []byte {
	w := &encoder{}
	w.reminder(&engine.ReminderChange{Reminder: r.Reminder})
	w.uint(2, uint64(r.generation))
	w.flag(3, r.repeats)
	return w.b
}

func (r *reminder) decodeRow(b []byte) error {
	d := decoder{b: b}
	for d.next() {
		switch d.n {
		case opReminder:
			c, err := decodeReminder(d.p)
			if err != nil {
				return err
			}
			r.Reminder = c.Reminder
		case 2:
			r.generation = engine.Position(d.v)
		case 3:
			r.repeats = d.v != 0
		}
	}
	return d.err
}

// adoptRows puts decoded rows of requests into the empty flow.
func (f *flow) adoptRows(saved []*savedRequest) error {
	slices.SortFunc(saved, func(x, y *savedRequest) int { return byPlace(x.p, y.p) })
	for _, s := range saved {
		if s.p.status >= ended || f.reqs[s.p.req.ID] != nil {
			return fmt.Errorf("read row of %s: status %d: %w", s.p.req.ID, s.p.status, errBadRecord)
		}
		f.reqs[s.p.req.ID] = s.p
	}
	for _, s := range saved {
		p := s.p
		p.req.Caller = f.savedCaller(s)
		if p.status != inFlow && p.status != asleep {
			f.setAside(p, p.status)
		}
		switch p.status {
		case inFlow:
			f.tally(p, inFlow, 1)
			f.noteFiring(p)
			f.adopt(p)
			p.actor = f.entry(p.req.Actor)
			p.actor.line.Add(p)
		case asleep:
			f.count[asleep]++
			f.adopt(p)
		case scheduled:
			f.due.push(p.req.NotBefore, p, nil)
		case failed:
			f.failed = append(f.failed, p)
		case parked:
			if s.holds {
				p.actor = f.entry(p.req.Actor)
				p.actor.line.Add(p)
				p.actor.holder = p
			}
		}
	}
	slices.SortFunc(saved, func(x, y *savedRequest) int {
		return cmp.Or(cmp.Compare(x.p.at, y.p.at), cmp.Compare(x.p.nth, y.p.nth))
	})
	for _, s := range saved {
		f.list.insert(s.p)
	}
	slices.SortFunc(f.failed, func(x, y *pending) int { return cmp.Compare(x.at, y.at) })
	return nil
}

// savedCaller gives the frame of the caller: that of the invocation in the
// flow, or of one that has ended.
func (f *flow) savedCaller(s *savedRequest) *engine.Frame {
	if s.op.caller.IsZero() {
		return nil
	}
	if len(s.op.chain) == 0 {
		return f.frameOf(s.op.caller)
	}
	var c *engine.Frame
	for _, fr := range slices.Backward(s.op.chain) {
		fr.Caller = c
		c = &fr
	}
	return c
}
