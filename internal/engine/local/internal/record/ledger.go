package record

import (
	"cmp"
	"encoding/binary"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// OfferAgain is the kind of an event that was reported, and is an offer again. It takes its key over from that first offer.
const OfferAgain engine.OfferKind = 64

// Offer writes the op offer.
func (w *Encoder) Offer(o *engine.Offer) {
	at := w.Open(OpOffer)
	w.OfferBody(o)
	w.Shut(at)
}

// OfferBody writes the fields of an offer.
func (w *Encoder) OfferBody(o *engine.Offer) {
	w.Actor(1, o.Actor)
	w.Str(3, o.Name)
	w.Str(4, o.Key)
	w.Bytes(5, o.Value)
	w.Time(6, o.Made)
	w.Time(7, o.Expires)
	w.Uint(9, uint64(o.Kind))
	if next := o.NextRun; next != nil {
		w.Flag(10, true)
		w.Bytes(11, next.Input)
		w.Str(12, string(next.Labels))
		w.Time(15, next.NotBefore)
		w.Uint(16, uint64(next.Within))
		w.Str(17, next.Release)
		w.Starter(80, next.Starter)
	}
	w.Uint(13, o.Sender.Hi)
	w.Uint(14, o.Sender.Lo)
}

// DecodeOffer reads the op offer.
func DecodeOffer(b []byte) (o engine.Offer, err error) {
	d := Decoder{Rest: b}
	var next engine.NextRun
	for d.Next() {
		switch d.Field {
		case 1:
			o.Actor.Type = string(d.Body)
		case 2:
			o.Actor.ID = string(d.Body)
		case 3:
			o.Name = string(d.Body)
		case 4:
			o.Key = string(d.Body)
		case 5:
			o.Value = d.Bytes()
		case 6:
			o.Made = d.Time()
		case 7:
			o.Expires = d.Time()
		case 9:
			o.Kind = engine.OfferKind(d.Num)
		case 10:
			o.NextRun = &next
		case 11:
			next.Input = d.Bytes()
		case 12:
			next.Labels = engine.Labels(d.Body)
		case 13, 14:
			d.ID(&o.Sender, d.Field-13)
		case 15:
			next.NotBefore = d.Time()
		case 16:
			next.Within = time.Duration(d.Num)
		case 17:
			next.Release = string(d.Body)
		case 80:
			next.Starter = d.Starter()
		}
	}
	return o, d.Err
}

// BookedOp is the op booked: changes of the ledger on which the engine's sweep has decided.
type BookedOp struct {
	Entries []Entry
	Done    uint64 // the number of items that leave the sweep's queue
	Chore   []byte // an item for the end of that queue; nil for none
}

// Entry is a change of an entry of the ledger. A nil value removes it.
type Entry struct {
	Map, Key string
	Value    []byte
}

// Field returns the entry as a durable field of the ledger's actor.
func (e Entry) Field() engine.Field {
	return engine.Field{Key: engine.Key{Field: e.Map, Entry: e.Key, InMap: true}, Value: e.Value}
}

// Set adds a change.
func (x *BookedOp) Set(field, key string, value []byte) {
	x.Entries = append(x.Entries, Entry{field, key, value})
}

// Booked writes the op booked.
func (w *Encoder) Booked(x *BookedOp) {
	at := w.Open(OpBooked)
	for _, e := range x.Entries {
		from := w.Open(1)
		w.Str(1, e.Map)
		w.Str(2, e.Key)
		w.Bytes(3, e.Value)
		w.Shut(from)
	}
	w.Uint(2, x.Done)
	w.Bytes(3, x.Chore)
	w.Shut(at)
}

// Decode reads the body of the op.
func (x *BookedOp) Decode(b []byte) error {
	d := Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			var e Entry
			in := Decoder{Rest: d.Body}
			for in.Next() {
				switch in.Field {
				case 1:
					e.Map = string(in.Body)
				case 2:
					e.Key = string(in.Body)
				case 3:
					e.Value = in.Bytes()
				}
			}
			x.Entries, d.Err = append(x.Entries, e), in.Err
		case 2:
			x.Done = d.Num
		case 3:
			x.Chore = d.Bytes()
		}
	}
	return d.Err
}

// The fields of a request that belong to a wait for many.
const (
	fieldDelegation = 30
	fieldJoin       = 31
	fieldAnswerName = 32
)

// joinFields writes the fields of a delegate, and those that a step has beside its After.
func (w *Encoder) joinFields(r *engine.Request) {
	if g := r.Delegation; g != nil {
		at := w.Open(fieldDelegation)
		w.part(engine.Part{ID: g.For, Name: g.Name, Index: g.Index})
		w.Buf = putID(w.Buf, 5, g.Join)
		w.Flag(7, g.Any)
		if g.Undo != nil {
			undo := w.Open(8)
			w.RequestBody(g.Undo, engine.ID{}, false)
			w.Shut(undo)
		}
		w.Bytes(9, PackIDs(g.Above))
		w.Time(10, g.Deadline)
		w.Flag(11, g.OfRun)
		w.Shut(at)
	}
	if r.After == nil {
		return
	}
	w.Str(fieldAnswerName, r.After.Name)
	if j := r.After.Join; j != nil {
		at := w.Open(fieldJoin)
		w.Flag(1, j.All)
		w.Uint(2, uint64(j.Total))
		for _, q := range j.Questions {
			from := w.Open(3)
			w.part(q)
			w.Shut(from)
		}
		w.Bytes(4, PackIDs(j.Delegates))
		w.Shut(at)
	}
}

func (w *Encoder) part(p engine.Part) {
	w.ID(p.ID)
	w.Str(3, p.Name)
	w.Uint(4, uint64(p.Index))
}

// joinField reads the current field, which Encoder.joinFields has written.
func (d *Decoder) joinField(r *engine.Request) {
	switch {
	case d.Field == fieldDelegation:
		r.Delegation, d.Err = decodeDelegation(d.Body)
	case r.After == nil:
		d.Err = ErrBad
	case d.Field == fieldAnswerName:
		r.After.Name = string(d.Body)
	default:
		r.After.Join, d.Err = decodeJoin(d.Body)
	}
}

// part reads the current field if it is one of a part.
func (d *Decoder) part(p *engine.Part) {
	switch d.Field {
	case 1, 2:
		d.ID(&p.ID, d.Field-1)
	case 3:
		p.Name = string(d.Body)
	case 4:
		p.Index = int(uint32(d.Num))
	}
}

func decodeDelegation(b []byte) (*engine.Delegation, error) {
	d, g := Decoder{Rest: b}, &engine.Delegation{}
	var p engine.Part
	for d.Next() {
		switch d.Field {
		case 5, 6:
			d.ID(&g.Join, d.Field-5)
		case 7:
			g.Any = d.Num != 0
		case 8:
			g.Undo, d.Err = DecodeUndo(d.Body)
		case 9:
			g.Above = UnpackIDs(d.Body)
		case 10:
			g.Deadline = d.Time()
		case 11:
			g.OfRun = d.Num != 0
		default:
			d.part(&p)
		}
	}
	g.For, g.Name, g.Index = p.ID, p.Name, p.Index
	return g, d.Err
}

// DecodeUndo reads the body of a request that is an undo or a report.
func DecodeUndo(b []byte) (*engine.Request, error) {
	for d := (Decoder{Rest: b}); d.Next(); {
		if d.Field == fieldDelegation { // it could nest without end
			return nil, ErrBad
		}
	}
	var op RequestOp
	if err := op.Decode(b, nil); err != nil || op.Request.Undo == nil {
		return nil, cmp.Or(err, ErrBad)
	}
	return op.Request, nil
}

func decodeJoin(b []byte) (*engine.Join, error) {
	d, j := Decoder{Rest: b}, &engine.Join{}
	for d.Next() {
		switch d.Field {
		case 1:
			j.All = d.Num != 0
		case 2:
			j.Total = int(uint32(d.Num))
		case 3:
			var p engine.Part
			in := Decoder{Rest: d.Body}
			for in.Next() {
				in.part(&p)
			}
			j.Questions, d.Err = append(j.Questions, p), in.Err
		case 4:
			j.Delegates = UnpackIDs(d.Body)
		}
	}
	return j, d.Err
}

// PackIDs returns 16 bytes for each id; nil for none.
func PackIDs(ids []engine.ID) (b []byte) {
	for _, id := range ids {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, id.Hi), id.Lo)
	}
	return b
}

// UnpackIDs is the inverse of PackIDs.
func UnpackIDs(b []byte) (ids []engine.ID) {
	for ; len(b) >= 16; b = b[16:] {
		ids = append(ids, engine.ID{Hi: binary.BigEndian.Uint64(b), Lo: binary.BigEndian.Uint64(b[8:])})
	}
	return ids
}
