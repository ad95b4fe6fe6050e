package local

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/record"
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
	k := append(make([]byte, 0, 18), keys.Flow, rowRequest)
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(k, id.Hi), id.Lo)
}

func reminderRowKey(k reminderKey) []byte {
	return append(keys.AppendPart(keys.AppendPart([]byte{keys.Flow, rowReminder}, k.actor.Type), k.actor.ID), k.name...)
}

func pausedRowKey(a engine.Actor) []byte {
	return append(keys.AppendPart([]byte{keys.Flow, rowPaused}, a.Type), a.ID...)
}

// encodeMarker is the part of the flow that is no row of its own.
func (f *flow) encodeMarker() []byte {
	w := &record.Encoder{}
	w.Bytes(markerWriter, thisWriter.encode())
	w.Uint(1, uint64(f.last))
	w.Uint(2, f.epoch)
	w.Str(3, f.app)
	w.Uint(4, f.places)
	w.Uint(5, f.lastSession)
	w.Str(7, f.history)
	w.Flag(8, f.importing != nil)
	w.Uint(9, f.tokens)
	w.Uint(10, uint64(f.origin))
	writeIndexed(w, 20, f.indexes.declared())
	for _, s := range f.sessions {
		w.Joined(6, &s)
	}
	w.Uint(11, uint64(f.edits.dropped))
	w.Bytes(13, f.questions.encode())
	w.Bytes(record.OpPaged, f.encodeBacklog())
	for _, n := range f.keyedCycles {
		w.Uint(14, uint64(n))
	}
	w.Overrides(f.limits.overrides)
	for _, x := range f.edits.newest {
		at := w.Open(12)
		w.Actor(1, x.actor)
		w.Uint(3, uint64(x.at))
		w.Shut(at)
	}
	return w.Buf
}

func (f *flow) decodeMarker(b []byte) error {
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case markerWriter:
			d.Err = checkWriter(d.Body)
		case 1:
			f.last = engine.Position(d.Num)
		case 2:
			f.epoch = d.Num
		case 3:
			f.app = string(d.Body)
		case 4:
			f.places = d.Num
		case 5:
			f.lastSession = d.Num
		case 6:
			var s record.JoinedOp
			if err := s.Decode(d.Body); err != nil {
				return err
			}
			f.sessions[s.Number] = s
		case 7:
			f.history = string(d.Body)
		case 8:
			f.importing = &importing{}
		case 9:
			f.tokens = d.Num
		case 10:
			f.origin = engine.Origin(d.Num)
		case 20:
			d.Err = f.indexes.replay(d.Body)
		case 11:
			f.edits.dropped = engine.Position(d.Num)
		case 12:
			x, err := record.DecodeActorOp(d.Body)
			if err != nil {
				return err
			}
			f.edits.add(x.Actor, engine.Position(x.Nums[3]))
		case 13:
			d.Err = f.questions.decode(d.Body)
		case record.OpPaged:
			d.Err = f.decodeBacklog(d.Body)
		case 14:
			f.keyedCycles = append(f.keyedCycles, uint32(d.Num))
		case record.OpOverride:
			d.Err = f.limits.replay(d.Body)
		}
	}
	if f.tokens == 0 {
		f.tokens = f.epoch << record.EarlierTokenBits
	}
	return d.Err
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
	w := &record.Encoder{Buf: make([]byte, 0, 128+len(p.req.Payload))}
	at := w.Open(1)
	w.RequestBody(p.req, engine.ID{}, false)
	if !p.called {
		w.Callers(p.req.Caller)
	}
	w.Shut(at)
	w.Uint(2, uint64(p.status))
	w.Uint(3, uint64(p.at))
	w.Uint(4, uint64(p.asked))
	w.Uint(5, p.place)
	w.Uint(6, uint64(p.attempts))
	w.Uint(7, uint64(p.lost))
	w.Flag(8, p.begun)
	w.Uint(9, p.finger)
	for i := range p.keeps {
		p.keeps[i].encode(w)
	}
	if p.ending != nil {
		w.Outcome(11, &record.Ending{ID: p.req.ID, Outcome: p.ending})
	}
	if p.end != nil {
		w.Outcome(12, p.end)
	}
	w.Flag(13, p.holds)
	w.Uint(14, uint64(p.nth-firstListed))
	p.setback.encode(w, 15)
	w.Uint(17, uint64(p.rests))
	w.Uint(18, uint64(p.idle))
	w.Flag(16, p.attempts > 0 && !p.cut) // without it, as in rows of format 37, any attempt may have been cut off
	if p.attempts > 0 {
		w.Uint(19, uint64(p.failures)+1) // without it, as in rows of format 40, they are estimated
	}
	w.Uint(20, uint64(p.namedWaits))
	w.Flag(31, p.retrying)
	w.Uint(32, uint64(p.announced))
	encodeKeys(w, fieldKey, p.ownKeys())
	if p.stop != nil {
		p.stop.encode(w)
	}
	for _, u := range p.undos() {
		w.Progress(record.OpUndo, record.UndoOp(engine.ID{}, u))
	}
	for _, a := range p.asks() {
		w.Progress(record.OpAsk, record.AskOp(&a))
	}
	return w.Buf
}

// savedRequest is a decoded row of a request.
type savedRequest struct {
	p     *pending
	op    record.RequestOp
	holds bool
}

func (s *savedRequest) decode(b []byte, names *record.Names) error {
	d, p := record.Decoder{Rest: b}, &pending{}
	s.p = p
	whole, counted := false, false
	for d.Next() {
		switch d.Field {
		case 1:
			if err := s.op.Decode(d.Body, names); err != nil {
				return err
			}
		case 2:
			p.status = status(d.Num)
		case 3:
			p.at = engine.Position(d.Num)
		case 4:
			p.asked = engine.Position(d.Num)
		case 5:
			p.place = d.Num
		case 6:
			p.attempts = uint32(d.Num)
		case 7:
			p.lost = uint32(d.Num)
		case 8:
			p.begun = d.Num != 0
		case 9:
			p.finger = d.Num
		case 10:
			k, err := decodeKept(d.Body)
			if err != nil {
				return err
			}
			p.keeps = append(p.keeps, k)
		case 11, 12:
			x := &record.OutcomeOp{}
			if err := x.Decode(d.Body); err != nil {
				return err
			}
			if d.Field == 11 {
				p.ending = &x.Out
			} else {
				p.end = &x.Ending
			}
		case 13:
			s.holds = d.Num != 0
		case 14:
			p.nth = uint32(d.Num)
		case 15:
			s, err := decodeSetback(d.Body)
			if err != nil {
				return err
			}
			p.setback = s
		case 16:
			whole = d.Num != 0
		case 17:
			p.rests = uint32(d.Num)
		case 18:
			p.idle = engine.Idle(d.Num)
		case 19:
			p.failures, counted = uint32(d.Num-1), true
		case 20:
			p.namedWaits = uint16(d.Num)
		case 31:
			p.retrying = d.Num != 0
		case 32:
			p.announced = announced(d.Num)
		case fieldKey:
			x, err := decodeKey(d.Body, 0)
			keys := append(p.ownKeys(), x)
			p.owing().keys, d.Err = keys, err
		case record.OpStop:
			p.stop, d.Err = decodeStop(d.Body)
		case record.OpUndo, record.OpAsk:
			x, err := record.DecodeProgress(d.Body)
			d.Err = cmp.Or(err, p.owe(d.Field, x, names))
		}
	}
	if s.op.Request == nil {
		return record.ErrBad
	}
	p.req, p.cut = s.op.Request, p.attempts > 0 && !whole
	if b := p.setback; !counted && b != nil && b.action == "" && !b.next.IsZero() && b.cause != nil && p.attempts > 0 {
		p.failures, p.retrying = p.attempts-min(p.attempts-1, p.lost+p.rests), !p.begun && !b.cause.Temporary()
	}
	p.row.saved = true
	p.nth += firstListed
	return d.Err
}

func (r *reminder) encode() []byte {
	w := &record.Encoder{}
	w.Reminder(&engine.ReminderChange{Reminder: r.Reminder})
	w.Uint(2, uint64(r.generation))
	w.Flag(3, r.repeats)
	return w.Buf
}

func (r *reminder) decodeRow(b []byte) error {
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case record.OpReminder:
			c, err := record.DecodeReminder(d.Body)
			if err != nil {
				return err
			}
			r.Reminder = c.Reminder
		case 2:
			r.generation = engine.Position(d.Num)
		case 3:
			r.repeats = d.Num != 0
		}
	}
	return d.Err
}

// adoptRows puts decoded rows of requests into the empty flow.
func (f *flow) adoptRows(saved []*savedRequest) error {
	slices.SortFunc(saved, func(x, y *savedRequest) int { return byPlace(x.p, y.p) })
	for _, s := range saved {
		if s.p.status >= ended || f.reqs[s.p.req.ID] != nil {
			return fmt.Errorf("read row of %s: status %d: %w", s.p.req.ID, s.p.status, record.ErrBad)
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
			f.reminders.noteFiring(p)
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
	if s.op.Caller.IsZero() {
		return nil
	}
	if len(s.op.Chain) == 0 {
		return f.frameOf(s.op.Caller)
	}
	var c *engine.Frame
	for _, fr := range slices.Backward(s.op.Chain) {
		fr.Caller = c
		c = &fr
	}
	return c
}
