package record

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// IDOp writes an op that only names an invocation.
func (w *Encoder) IDOp(op protowire.Number, id engine.ID) {
	at := w.Open(op)
	w.ID(id)
	w.Shut(at)
}

// Begin writes that an attempt begins.
func (w *Encoder) Begin(by engine.Attempt) {
	at := w.Open(OpBegin)
	w.ID(by.ID)
	w.Uint(3, uint64(by.Step))
	w.Uint(4, uint64(by.N))
	w.Shut(at)
}

// Postponed writes that a request goes to the end of the flow.
func (w *Encoder) Postponed(by engine.Attempt) {
	at := w.Open(OpPostponed)
	w.ID(by.ID)
	w.Uint(4, uint64(by.N))
	w.Shut(at)
}

// Parked writes that a step waits for an operator.
func (w *Encoder) Parked(id engine.ID, attempts uint32, f *engine.Failure, when time.Time) {
	at := w.Open(OpParked)
	w.ID(id)
	w.Failure(3, f)
	w.Time(4, when)
	w.Uint(5, uint64(attempts))
	w.Shut(at)
}

// The bits of the flags of an op retry.
const (
	flagKeepsRefusals = 1 << iota
	flagNamedWait
	flagAfterCancel
)

// Retry writes why an attempt has failed, and when the next one is due.
func (w *Encoder) Retry(by engine.Attempt, s engine.Setback, ran time.Duration) {
	var flags uint64
	for flag, set := range map[uint64]bool{flagKeepsRefusals: s.KeepsRefusals, flagNamedWait: s.NamedWait, flagAfterCancel: s.CleansUp} {
		if set {
			flags |= flag
		}
	}
	at := w.Open(OpRetry)
	w.ID(by.ID)
	w.Failure(3, s.Cause)
	w.Time(4, s.Next)
	w.Uint(5, uint64(by.N))
	w.Uint(6, uint64(ran))
	w.Uint(7, flags)
	w.Bytes(8, PackIDs(s.Unseen))
	w.Shut(at)
}

// Setback returns the content of an op retry.
func (x *SmallOp) Setback() engine.Setback {
	flags := x.Nums[7]
	return engine.Setback{
		Cause: x.Fail, Next: x.Time, Unseen: x.Stay,
		KeepsRefusals: flags&flagKeepsRefusals != 0, NamedWait: flags&flagNamedWait != 0, CleansUp: flags&flagAfterCancel != 0,
	}
}

// Resumed writes that an operator has resumed an invocation. Stay lists its failed actions, calls and
// questions that are not made anew.
func (w *Encoder) Resumed(id engine.ID, stay []engine.ID) {
	w.Rejoined(&SmallOp{ID: id, Stay: stay})
}

// Rejoined is Resumed with SmallOp.Caller and SmallOp.Input.
func (w *Encoder) Rejoined(x *SmallOp) {
	at := w.Open(OpResumed)
	w.ID(x.ID)
	w.Bytes(8, PackIDs(x.Stay))
	if !x.Caller.IsZero() {
		w.Bytes(9, PackIDs([]engine.ID{x.Caller}))
		w.Bytes(10, x.Input)
	}
	w.Shut(at)
}

// Advanced writes when a reminder has fired, and when it is due again.
func (w *Encoder) Advanced(a engine.Actor, name string, due, fired time.Time) {
	at := w.Open(OpAdvanced)
	w.Actor(1, a)
	w.Str(3, name)
	w.Time(4, due)
	w.Time(5, fired)
	w.Shut(at)
}

// Paused writes that an operator has paused or resumed an actor.
func (w *Encoder) Paused(a engine.Actor, on bool) {
	at := w.Open(OpPaused)
	w.Actor(1, a)
	w.Flag(3, on)
	w.Shut(at)
}

// Purged writes that the state of an actor is dropped.
func (w *Encoder) Purged(a engine.Actor) {
	at := w.Open(OpPurged)
	w.Actor(1, a)
	w.Shut(at)
}

// Imported writes a step of an import.
func (w *Encoder) Imported(step uint64, row []byte) {
	at := w.Open(OpImported)
	w.Uint(1, step)
	w.Bytes(2, row)
	w.Shut(at)
}

// Overrides writes an op override for each limit, by name.
func (w *Encoder) Overrides(all map[string]engine.Override) {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		w.Override(name, all[name])
	}
}

// Override writes an operator's change of a limit.
func (w *Encoder) Override(name string, o engine.Override) {
	at := w.Open(OpOverride)
	w.Str(1, name)
	w.Uint(2, uint64(o.AtOnce))
	w.Uint(3, uint64(o.Rate))
	w.Uint(4, uint64(o.Per))
	w.Uint(5, uint64(o.Each))
	w.Flag(6, o.Paused)
	w.Shut(at)
}

// DecodeOverride reads the op override.
func DecodeOverride(b []byte) (name string, o engine.Override, err error) {
	d := Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			name = string(d.Body)
		case 2:
			o.AtOnce = int(d.Num)
		case 3:
			o.Rate = int(d.Num)
		case 4:
			o.Per = time.Duration(d.Num)
		case 5:
			o.Each = int(d.Num)
		case 6:
			o.Paused = d.Num != 0
		}
	}
	return name, o, d.Err
}

// SmallOp holds the fields of the short ops: an id, an actor, a name, a time.
type SmallOp struct {
	ID    engine.ID
	Actor engine.Actor
	Name  string
	Nums  [8]uint64
	Time  time.Time
	Fired time.Time // of advanced
	Fail  *engine.Failure
	Stay  []engine.ID // see Encoder.Resumed and engine.Setback.Unseen

	// Caller is the invocation that a resumed call rejoins, or zero. Input is nil unless that call gets another input.
	Caller engine.ID
	Input  []byte
}

// DecodeIDOp reads ops that begin with an id: begin, parked, resumed, due, ...
func DecodeIDOp(b []byte) (x SmallOp, err error) {
	d := Decoder{Rest: b}
	for d.Next() {
		switch {
		case d.Field <= 2:
			d.ID(&x.ID, d.Field-1)
		case d.Field == 3 && d.Body != nil:
			if x.Fail, err = DecodeFailure(d.Body, 0); err != nil {
				return x, err
			}
		case d.Field == 3 || d.Field == 4:
			x.Nums[d.Field] = d.Num
			x.Time = d.Time()
		case d.Field <= 7:
			x.Nums[d.Field] = d.Num
		case d.Field == 8:
			x.Stay = UnpackIDs(d.Body)
		case d.Field == 9:
			x.Caller = cmp.Or(UnpackIDs(d.Body)...)
		case d.Field == 10:
			x.Input = d.Bytes()
		}
	}
	return x, d.Err
}

// DecodeActorOp reads ops that begin with an actor: advanced, paused, purged.
func DecodeActorOp(b []byte) (x SmallOp, err error) {
	d := Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			x.Actor.Type = string(d.Body)
		case 2:
			x.Actor.ID = string(d.Body)
		case 3, 4:
			if d.Body != nil {
				x.Name = string(d.Body)
			} else {
				x.Nums[d.Field] = d.Num
				x.Time = d.Time()
			}
		case 5:
			x.Fired = d.Time()
		}
	}
	return x, d.Err
}
