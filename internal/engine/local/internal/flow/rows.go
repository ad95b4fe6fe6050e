package flow

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

// The rows of the flow in the store, as of the newest checkpoint:
//
//	'f' 'a'            -> the newest record of which the state has something
//	'f' 'm'            -> where the journal continues, epoch, counters, sessions
//	'f' 'o' ...        -> the large fields of a request, which only package store sees
//	'f' 'q' id (16 B)  -> a request: pending, scheduled, parked or failed
//	'f' 'r' type id name -> a reminder
//	'f' 'u' type id    -> an actor that is paused
const (
	RowAhead    = 'a'
	RowMarker   = 'm'
	RowRequest  = 'q'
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
	k := append(make([]byte, 0, 18), keys.Flow, RowRequest)
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(k, id.Hi), id.Lo)
}

func reminderRowKey(k ReminderKey) []byte {
	return append(keys.AppendPart(keys.AppendPart([]byte{keys.Flow, rowReminder}, k.Actor.Type), k.Actor.ID), k.Name...)
}

func pausedRowKey(a engine.Actor) []byte {
	return append(keys.AppendPart([]byte{keys.Flow, rowPaused}, a.Type), a.ID...)
}

// EncodeMarker is the part of the flow that is no row of its own.
func (f *Flow) EncodeMarker() []byte {
	w := &record.Encoder{}
	w.Bytes(MarkerWriter, ThisWriter.Encode())
	w.Uint(1, uint64(f.Last))
	w.Uint(2, f.Epoch)
	w.Str(3, f.App)
	w.Uint(4, f.Places)
	w.Uint(5, f.LastSession)
	w.Str(7, f.History)
	w.Flag(8, f.Importing != nil)
	w.Uint(9, f.Tokens)
	w.Uint(10, uint64(f.Origin))
	w.LostTimes(fieldLostTime, f.LostTimes)
	WriteIndexed(w, 20, f.Indexes.Declared())
	for _, s := range f.Sessions {
		w.Joined(6, &s)
	}
	w.Uint(11, uint64(f.Edits.dropped))
	w.Bytes(13, f.EncodeLedger())
	w.Bytes(record.OpPaged, f.Ledger.Backlog.Encode(f.Places))
	for _, n := range f.KeyedCycles {
		w.Uint(14, uint64(n))
	}
	w.Flag(fieldOldKeys, f.HasOldKeys())
	f.Shard.encode(w)
	w.Overrides(f.Limits.Overrides)
	f.encodeReleases(w)
	for _, op := range f.FieldSetOps() {
		w.Progress(fieldFieldSets, op)
	}
	w.Uint(fieldWatchedSince, uint64(f.Reminders.watchedSince)+1)
	for _, x := range f.Edits.newest {
		at := w.Open(12)
		w.Actor(1, x.actor)
		w.Uint(3, uint64(x.at))
		w.Shut(at)
	}
	return w.Buf
}

// DecodeMarker reads the marker of a checkpoint into the empty flow.
func (f *Flow) DecodeMarker(b []byte) error {
	d, isWatched := record.Decoder{Rest: b}, false
	for d.Next() {
		switch d.Field {
		case MarkerWriter:
			d.Err = f.adoptFormat(d.Body)
		case 1:
			f.Last = engine.Position(d.Num)
		case 2:
			f.Epoch = d.Num
		case 3:
			f.App = string(d.Body)
		case 4:
			f.Places = d.Num
		case 5:
			f.LastSession = d.Num
		case 6:
			var s record.JoinedOp
			if err := s.Decode(d.Body); err != nil {
				return err
			}
			f.Sessions[s.Number] = s
		case 7:
			f.History = string(d.Body)
		case 8:
			f.Importing = &Importing{}
		case 9:
			f.Tokens = d.Num
		case 10:
			f.Origin = engine.Origin(d.Num)
		case 20:
			d.Err = f.Indexes.Replay(d.Body)
		case 11:
			f.Edits.dropped = engine.Position(d.Num)
		case 12:
			x, err := record.DecodeActorOp(d.Body)
			if err != nil {
				return err
			}
			f.Edits.Add(x.Actor, engine.Position(x.Nums[3]))
		case 13:
			d.Err = f.decodeLedger(d.Body)
		case record.OpPaged:
			d.Err = f.decodeBacklog(d.Body)
		case 14:
			f.KeyedCycles = append(f.KeyedCycles, uint32(d.Num))
		case fieldOldKeys:
			f.Ledger.EndedKeys.AreInJournal = true
		case record.OpShard:
			f.Shard, d.Err = decodeShard(d.Body)
		case fieldWatchedSince:
			f.Reminders.watchedSince, isWatched = engine.Position(d.Num-1), true
		case fieldLostTime:
			f.LostTimes = append(f.LostTimes, d.LostTime())
		case fieldFieldSets:
			d.Err = f.decodeFieldSets(d.Body)
		case fieldReleases:
			d.Err = f.decodeRelease(d.Body)
		case record.OpOverride:
			d.Err = f.Limits.replay(d.Body)
		}
	}
	if !isWatched {
		f.Reminders.watchedSince = f.Last + 1
	}
	if f.Tokens == 0 {
		f.Tokens = f.Epoch << record.EarlierTokenBits
	}
	return d.Err
}

// Taken is a request as it was at the marker of a checkpoint.
type Taken struct {
	Pending
	holds  bool // the request is parked, and holds its actor
	called bool // its caller is in the flow
}

// Taken returns a copy of p that can be encoded without the engine's mutex.
func (p *Pending) Taken() Taken {
	t := Taken{Pending: *p, holds: p.Actor != nil && p.Actor.holder == p, called: p.Parent != nil && &p.Parent.Request.Frame == p.Request.Caller}
	t.Keeps = slices.Clone(p.Keeps)
	t.unshareJoins()
	return t
}

// Encode is the request with all that is known of it.
func (p *Taken) Encode() []byte {
	w := record.NewValue()
	at := w.Open(1)
	w.RequestBody(p.Request, engine.ID{}, false)
	if !p.called {
		w.Callers(p.Request.Caller)
	}
	w.Shut(at)
	w.Uint(2, uint64(p.Status))
	w.Uint(3, uint64(p.At))
	w.Uint(4, uint64(p.Asked))
	w.Uint(5, p.Place)
	w.Uint(6, uint64(p.Attempts))
	w.Uint(7, uint64(p.Lost))
	w.Flag(8, p.Begun)
	if fingerprint.IsOfBytes(p.Fingerprint) {
		w.Uint(9, p.Fingerprint)
	} else {
		w.Uint(fieldFingerprint, p.Fingerprint)
	}
	for i := range p.Keeps {
		p.Keeps[i].encode(w)
	}
	if p.Ending != nil {
		w.Outcome(11, &record.Ending{ID: p.Request.ID, Outcome: p.Ending})
	}
	if p.End != nil {
		w.Outcome(12, p.End)
	}
	w.Flag(13, p.holds)
	w.Uint(14, uint64(p.nth-firstListed))
	p.Setback.encode(w, 15)
	w.Uint(17, uint64(p.rests))
	w.Uint(18, uint64(p.idle))
	w.Flag(16, p.Attempts > 0 && !p.cut) // without it, as in rows of format 37, any attempt may have been cut off
	if p.Attempts > 0 {
		w.Uint(19, uint64(p.failures)+1) // without it, as in rows of format 40, they are estimated
	}
	w.Uint(20, uint64(p.namedWaits))
	w.Flag(31, p.Retrying)
	w.Uint(32, uint64(p.Announced))
	encodeKeys(w, fieldKey, p.ownKeys())
	p.parkedCall().encode(w)
	p.aside().encode(w)
	p.links().encode(w)
	if p.CancelMark != nil {
		p.CancelMark.encode(w)
	}
	if p.Suspended() {
		p.owed.suspension.encode(w)
	}
	if p.owed != nil && p.owed.stay != nil {
		w.Progress(fieldStay, stayOp(engine.ID{}, p.owed.stay))
	}
	labels, release := p.labelsAndRelease()
	w.Str(fieldLabels, string(labels))
	w.Str(fieldRelease, release)
	w.Uint(fieldSavedAtDeath, uint64(p.savedAtDeath()))
	w.Uint(fieldExcused, uint64(p.excused()))
	for _, name := range p.refusedNames() {
		w.Str(fieldRefused, name)
	}
	for _, t := range p.tickets() {
		w.Bytes(fieldTicket, t.Encode())
	}
	w.Flag(fieldReopened, p.IsReopened())
	w.Flag(fieldLastFiring, p.isLastFiring)
	for _, t := range p.TriedReleases() {
		w.Progress(fieldTriedRelease, t.op(engine.ID{}))
	}
	for _, u := range p.Undos() {
		w.Progress(record.OpUndo, record.UndoOp(engine.ID{}, u))
	}
	for _, a := range p.Asks() {
		w.Progress(record.OpAsk, record.AskOp(&a))
	}
	for _, j := range p.joinsInOrder() {
		w.Progress(record.OpAsk, record.AskOp(&j.Ask))
	}
	return w.Value()
}

const fieldFingerprint = 131

// fieldsOfNewRequest are the fields that the row of a request has before any op changes the request.
var fieldsOfNewRequest = []protowire.Number{1, 2, 3, 4, 5, 9, 14, fieldFingerprint}

// SavedRequest is a decoded row of a request.
type SavedRequest struct {
	p     *Pending
	op    record.RequestOp
	holds bool
}

// Decode reads the row of a request.
func (s *SavedRequest) Decode(b []byte, names *record.Names) error {
	b, parts, err := expand(b)
	if err != nil {
		return err
	}
	d, p := record.Decoder{Rest: b}, &Pending{}
	if s.p = p; parts != nil {
		p.owing().parts = parts
	}
	whole, counted, changed := false, false, false
	for d.Next() {
		changed = changed || !slices.Contains(fieldsOfNewRequest, d.Field)
		switch d.Field {
		case 1:
			if err := s.op.Decode(d.Body, names); err != nil {
				return err
			}
		case 2:
			p.Status = Status(d.Num)
		case 3:
			p.At = engine.Position(d.Num)
		case 4:
			p.Asked = engine.Position(d.Num)
		case 5:
			p.Place = d.Num
		case 6:
			p.Attempts = uint32(d.Num)
		case 7:
			p.Lost = uint32(d.Num)
		case 8:
			p.Begun = d.Num != 0
		case 9:
			p.Fingerprint = fingerprint.FromFormat47(d.Num)
		case fieldFingerprint:
			p.Fingerprint = d.Num
		case fieldPayload:
			cmp.Or(s.op.Request, &engine.Request{}).Payload = d.Bytes()
		case fieldKept:
			k, err := decodeKept(d.Body)
			if err != nil {
				return err
			}
			p.Keeps = append(p.Keeps, k)
		case 11, 12:
			x := &record.OutcomeOp{}
			if err := x.Decode(d.Body); err != nil {
				return err
			}
			if d.Field == 11 {
				p.Ending = &x.Out
			} else {
				p.End = &x.Ending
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
			p.Setback = s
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
			p.Retrying = d.Num != 0
		case 32:
			p.Announced = announced(d.Num)
		case fieldKey:
			x, err := decodeKey(d.Body, 0)
			keys := append(p.ownKeys(), x)
			p.owing().keys, d.Err = keys, err
		case fieldParkedCall:
			p.owing().parked, d.Err = decodeParkedCall(d.Body)
		case fieldAside:
			p.owing().aside, d.Err = decodeAside(d.Body)
		case fieldLinks:
			p.owing().links, d.Err = decodeLinks(d.Body, cmp.Or(s.op.Request, &engine.Request{}).Actor)
		case fieldStay:
			x, err := record.DecodeProgress(d.Body)
			p.setStay(x)
			d.Err = err
		case fieldLabels:
			p.owing().labels = engine.Labels(d.Body)
		case fieldRelease:
			p.owing().release = string(d.Body)
		case fieldExcused:
			p.owing().excused = uint32(d.Num)
		case fieldSavedAtDeath:
			p.owing().savedAtDeath = uint32(d.Num)
		case fieldRefused:
			p.addRefused(string(d.Body))
		case fieldTicket:
			t, err := ledger.DecodeTicket(d.Body, names)
			tickets := append(p.tickets(), t)
			p.owing().tickets, d.Err = tickets, err
		case fieldReopened:
			p.owing().reopened = true
		case fieldLastFiring:
			p.isLastFiring = true
		case fieldTriedRelease:
			x, err := record.DecodeProgress(d.Body)
			p.noteTried(x)
			d.Err = err
		case fieldSuspension:
			p.owing().suspension, d.Err = decodeSuspension(d.Body)
		case record.OpStop:
			p.CancelMark, d.Err = decodeCancelMark(d.Body)
		case record.OpUndo, record.OpAsk:
			x, err := record.DecodeProgress(d.Body)
			d.Err = cmp.Or(err, p.owe(d.Field, x, names))
		}
	}
	if s.op.Request == nil {
		return record.ErrBad
	}
	p.Request, p.cut = s.op.Request, p.Attempts > 0 && !whole
	if b := p.Setback; !counted && b != nil && b.action == "" && !b.next.IsZero() && b.cause != nil && p.Attempts > 0 {
		p.failures, p.Retrying = p.Attempts-min(p.Attempts-1, p.Lost+p.rests), !p.Begun && !b.cause.Temporary()
	}
	p.row.saved, p.plain = true, !changed && standsAlone(p.Request)
	p.nth += firstListed
	return d.Err
}

// Encode returns the row of the reminder.
func (r *Reminder) Encode() []byte {
	w := &record.Encoder{}
	w.Reminder(&engine.ReminderChange{Reminder: r.Reminder})
	w.Uint(2, uint64(r.generation))
	w.Flag(3, r.repeats)
	return w.Buf
}

func (r *Reminder) decodeRow(b []byte) error {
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

// AdoptRows puts decoded rows of requests into the empty flow.
func (f *Flow) AdoptRows(saved []*SavedRequest) error {
	slices.SortFunc(saved, func(x, y *SavedRequest) int { return ByPlace(x.p, y.p) })
	for _, s := range saved {
		if s.p.Status >= Ended || f.Requests[s.p.Request.ID] != nil {
			return fmt.Errorf("read row of %s: status %d: %w", s.p.Request.ID, s.p.Status, record.ErrBad)
		}
		f.Requests[s.p.Request.ID] = s.p
	}
	for _, s := range saved {
		p := s.p
		p.Request.Caller = f.savedCaller(s)
		f.Reminders.adoptLast(p)
		if p.Status != InFlow && p.Status != Asleep {
			f.setAside(p, p.Status)
		}
		switch p.Status {
		case InFlow:
			f.tally(p, InFlow, 1)
			f.Reminders.noteFiring(p)
			f.adopt(p)
			p.Actor = f.Entry(p.Request.Actor)
			p.Actor.Line.Add(p)
		case Asleep:
			f.Count[Asleep]++
			f.adopt(p)
		case Scheduled:
			f.Due.push(p.Request.NotBefore, p, nil)
		case Failed:
			f.Failed = append(f.Failed, p)
		case Parked:
			if p.HoldsActor() {
				f.adopt(p)
			}
			if s.holds {
				p.Actor = f.Entry(p.Request.Actor)
				p.Actor.Line.Add(p)
				p.Actor.holder = p
			}
		}
	}
	slices.SortFunc(saved, func(x, y *SavedRequest) int {
		return cmp.Or(cmp.Compare(x.p.At, y.p.At), cmp.Compare(x.p.nth, y.p.nth))
	})
	for _, s := range saved {
		f.list.insert(s.p)
	}
	slices.SortFunc(f.Failed, func(x, y *Pending) int { return cmp.Compare(x.At, y.At) })
	return nil
}

// savedCaller gives the frame of the caller: that of the invocation in the
// flow, or of one that has ended.
func (f *Flow) savedCaller(s *SavedRequest) *engine.Frame {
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
