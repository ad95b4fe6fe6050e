package record

import (
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The bits of a request's flags.
const (
	flagOnce = 1 << iota
	flagKeyed
	flagInPlace
	flagScheduled
	flagRelative
	flagTracked
	flagCleansUp
	flagRepeats
)

// The further bits, behind two that are reserved.
const (
	flagShielded = 1 << (iota + 10)
	flagUnnamed
	flagLasts
	flagBriefKey
)

// Request writes the op by which a request enters the flow (or the schedule).
// Sender is the attempt that made it, kept for tells made once.
func (w *Encoder) Request(r *engine.Request, sender engine.ID, scheduled bool) {
	w.Timed = true
	at := w.Open(OpRequest)
	w.RequestBody(r, sender, scheduled || r.AwaitsTurn())
	w.Shut(at)
}

// RequestBody writes the fields of a request.
func (w *Encoder) RequestBody(r *engine.Request, sender engine.ID, scheduled bool) {
	b := putID(w.Buf, 1, r.ID)
	b = PutString(b, 3, r.Actor.Type)
	b = PutString(b, 4, r.Actor.ID)
	w.Buf = PutString(b, 5, r.Method)
	w.Bytes(6, r.Payload)
	b = w.Buf
	if r.Caller != nil {
		b = putCallers(b, r)
	}
	b = PutUint(b, 9, uint64(r.Step-1))
	b = PutUint(b, 10, uint64(r.Kind))
	b = PutUint(b, 11, RequestFlags(r, scheduled))
	b = putID(b, 12, r.Waiter)
	b = putTime(b, 14, r.NotBefore)
	b = putTime(b, 15, r.Created)
	b = PutUint(b, 16, uint64(r.Depth))
	if (r.Once || r.Tracked) && r.Kind == engine.KindTell {
		b = putID(b, 17, sender)
	}
	w.Buf = b
	w.Sequel(r)
}

// RequestFlags returns the bits of the flags of a request.
func RequestFlags(r *engine.Request, scheduled bool) (v uint64) {
	if r.Shielded {
		v |= flagShielded
	}
	if r.Unnamed {
		v |= flagUnnamed
	}
	if r.Lasts {
		v |= flagLasts
	}
	if r.Once {
		v |= flagOnce
	}
	if r.Keyed {
		v |= flagKeyed
	}
	if r.BriefKey {
		v |= flagBriefKey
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
	if r.CleansUp {
		v |= flagCleansUp
	}
	if r.Repeats {
		v |= flagRepeats
	}
	return v
}

// tail writes the request of the next step. A replay takes the fields that the chain keeps
// from the step before; it is written for looking back.
func (w *Encoder) tail(r *engine.Request) {
	w.Actor(3, r.Actor)
	w.Str(5, r.Method)
	w.Bytes(6, r.Payload)
	if r.Caller != nil {
		w.Buf = putCallers(w.Buf, r)
	}
	w.Uint(9, uint64(r.Step-1))
	w.Uint(10, uint64(r.Kind))
	w.Uint(11, RequestFlags(r, false))
	w.Time(15, r.Created)
	w.Sequel(r)
}

// putCallers names the caller, and the outermost one for looking back.
func putCallers(b []byte, r *engine.Request) []byte {
	b = putID(b, 7, r.Caller.ID)
	if r.Caller.Caller != nil {
		b = putID(b, 20, r.Root().ID)
	}
	return b
}

// Callers writes the chain of callers of a request whose caller is not in the flow any
// more, as an operator's force leaves it: they still determine which requests it may pass.
func (w *Encoder) Callers(c *engine.Frame) {
	for ; c != nil; c = c.Caller {
		at := w.Open(19)
		w.ID(c.ID)
		w.Actor(3, c.Actor)
		w.Uint(5, uint64(c.Depth))
		w.Shut(at)
	}
}

// fieldReached is engine.Request.Reached.
const fieldReached = 140

// Sequel writes the fields of a request that few requests have.
func (w *Encoder) Sequel(r *engine.Request) {
	w.Str(22, string(r.Labels))
	w.Str(25, r.Reminder)
	w.Str(50, r.Release)
	w.Uint(26, r.Generation)
	w.Uint(33, uint64(r.Within))
	w.Uint(34, r.KeyScope)
	w.Uint(55, uint64(r.Overlap))
	w.Uint(56, r.StartToken)
	w.Starter(80, r.Starter)
	w.Uint(81, protowire.EncodeZigZag(int64(r.Arrival)))
	w.Uint(82, r.Input)
	w.Uint(fieldReached, uint64(r.Reached))
	if r.Undo != nil {
		w.undo(r.Undo)
	}
	if a := r.After; a != nil {
		at := w.Open(24)
		w.ID(a.Question)
		w.Failure(3, a.Failure)
		w.Shut(at)
	}
	w.joinFields(r)
}

// RequestOp is a decoded request; the caller's frame is named by its id.
type RequestOp struct {
	Request   *engine.Request
	Caller    engine.ID
	Sender    engine.ID
	root      engine.ID // zero if the caller is the outermost one
	Scheduled bool
	// Chain are the frames above the caller that are not in the flow: rows only.
	Chain []engine.Frame
}

// Decode reads the body of the op.
func (x *RequestOp) Decode(b []byte, names *Names) error {
	d := Decoder{Rest: b}
	if x.Request == nil {
		x.Request = &engine.Request{}
	}
	r := x.Request
	r.Step = 1
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&r.ID, d.Field-1)
		case 3:
			r.Actor.Type = names.Of(d.Body)
		case 4:
			r.Actor.ID = string(d.Body)
		case 5:
			r.Method = names.Of(d.Body)
		case 6:
			r.Payload = d.Bytes()
		case 7, 8:
			d.ID(&x.Caller, d.Field-7)
		case 9:
			r.Step = uint32(d.Num) + 1
		case 10:
			r.Kind = engine.Kind(d.Num)
		case 11:
			r.Shielded, r.Unnamed, r.Lasts = d.Num&flagShielded != 0, d.Num&flagUnnamed != 0, d.Num&flagLasts != 0
			r.Once, r.Keyed, r.BriefKey = d.Num&flagOnce != 0, d.Num&flagKeyed != 0, d.Num&flagBriefKey != 0
			r.InPlace, x.Scheduled = d.Num&flagInPlace != 0, d.Num&flagScheduled != 0
			r.Relative, r.Tracked = d.Num&flagRelative != 0, d.Num&flagTracked != 0
			r.CleansUp, r.Repeats = d.Num&flagCleansUp != 0, d.Num&flagRepeats != 0
		case 12, 13:
			d.ID(&r.Waiter, d.Field-12)
		case 14:
			r.NotBefore = d.Time()
		case 15:
			r.Created = d.Time()
		case 16:
			r.Depth = int32(d.Num)
		case 17, 18:
			d.ID(&x.Sender, d.Field-17)
		case 19:
			fr, err := decodeFrame(d.Body)
			if err != nil {
				return err
			}
			x.Chain = append(x.Chain, fr)
		case 20, 21:
			d.ID(&x.root, d.Field-20)
		case 33:
			r.Within = time.Duration(d.Num)
		case 50:
			r.Release = names.Of(d.Body)
		case 55:
			r.Overlap = engine.Overlap(d.Num)
		case 56:
			r.StartToken = d.Num
		case 80:
			r.Starter = d.Starter()
		case 81:
			r.Arrival = time.Duration(protowire.DecodeZigZag(d.Num))
		case 82:
			r.Input = d.Num
		case fieldReached:
			r.Reached = int64(d.Num)
		case 34:
			r.KeyScope = d.Num
		case 22, 23, 24, 25, 26:
			d.sequel(r)
		case fieldDelegation, fieldJoin, fieldAnswerName:
			d.joinField(r)
		}
	}
	return d.Err
}

// LooseRequest returns the request with frames that have only ids, for a reader without the flow.
func (x *RequestOp) LooseRequest(id engine.ID) *engine.Request {
	r := x.Request
	r.ID = id
	if !x.Caller.IsZero() {
		r.Caller = &engine.Frame{ID: x.Caller}
		if !x.root.IsZero() {
			r.Caller.Caller = &engine.Frame{ID: x.root}
		}
	}
	return r
}

func decodeFrame(b []byte) (fr engine.Frame, err error) {
	d := Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&fr.ID, d.Field-1)
		case 3:
			fr.Actor.Type = string(d.Body)
		case 4:
			fr.Actor.ID = string(d.Body)
		case 5:
			fr.Depth = int32(d.Num)
		}
	}
	return fr, d.Err
}

// sequel reads the current field, which encoder.sequel has written.
func (d *Decoder) sequel(r *engine.Request) {
	switch d.Field {
	case 22:
		r.Labels = engine.Labels(d.Body)
		return
	case 25:
		r.Reminder = string(d.Body)
		return
	case 26:
		r.Generation = d.Num
		return
	case fieldUndo:
		r.Undo, d.Err = decodeUndoField(d.Body)
		return
	}
	var x SmallOp
	x, d.Err = DecodeIDOp(d.Body)
	r.After = &engine.After{Question: x.ID, Failure: x.Fail}
}
