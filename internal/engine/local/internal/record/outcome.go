package record

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

// The bits of an outcome's flags.
const (
	FlagForced   = 1 << iota // the code of the attempt may still run
	FlagOperator             // ended by an operator, or as an orphan
	FlagKept                 // a tell that failed, and is kept for an operator
	flagUnbegun              // no attempt of the step has begun
	FlagStopped              // an error of an invocation for which a cancel holds
	FlagEvents               // the step of a run leaves events behind: see flow.Flow.LeavesEvents
	FlagNoEffect             // a nested call has engine.LeftNothing
	FlagSkipped              // a firing that its schedule has skipped for overlap
	FlagHarmless             // a nested call has engine.LeftHarmless
)

// patchedFlags are the flags that fit the byte of Patch. The others have their own field.
const patchedFlags = 1<<7 - 1

// Ending is an outcome as it is recorded.
type Ending struct {
	ID      engine.ID
	Step    uint32
	Outcome *engine.Outcome
	Ended   time.Time
	Flags   uint64
	Finger  uint64 // fingerprint of a keyed request; 0 for others
	// Undos are recorded as requests before the outcome; nil once they are applied, and in a replay.
	Undos []*engine.Request

	Earlier uint32        // attempts of the step before the one that it ends
	Lost    uint32        // those of them that ended by the death of their worker
	Ran     time.Duration // how long the last attempt took; 0: not known
	Keep    time.Duration // of a workflow's run (engine.Type.Keep), or of an idempotency key

	StartToken uint64 // of a run: see engine.Request
}

// ResidueFlags returns the flags of a nested call with a residue.
func ResidueFlags(r engine.Residue) uint64 {
	return [...]uint64{engine.LeftHarmless: FlagHarmless, engine.LeftNothing: FlagNoEffect}[min(r, engine.LeftNothing)]
}

// Residue is the inverse of ResidueFlags.
func (x *Ending) Residue() engine.Residue {
	switch {
	case x.Flags&FlagNoEffect != 0:
		return engine.LeftNothing
	case x.Flags&FlagHarmless != 0:
		return engine.LeftHarmless
	}
	return engine.LeftStanding
}

// Unbegun is the flag of an outcome after so many attempts.
func Unbegun(attempts uint32) uint64 {
	if attempts == 0 {
		return flagUnbegun
	}
	return 0
}

// Began is when the last attempt began; zero if that is not known.
func (x *Ending) Began() time.Time {
	if x.Ran == 0 {
		return time.Time{}
	}
	return x.Ended.Add(-x.Ran)
}

// Attempts is how many attempts of the step have begun.
func (x *Ending) Attempts() uint32 {
	if x.Flags&flagUnbegun != 0 {
		return 0
	}
	return x.Earlier + 1
}

// Outcome writes how a step ends. The position of its request is not known
// before the lock is taken: see patch.
func (w *Encoder) Outcome(op protowire.Number, x *Ending) {
	for _, u := range x.Undos {
		w.Request(u, engine.ID{}, false)
	}
	w.Timed = true
	at := w.Open(op)
	b := putFixed(putID(w.Buf, 1, x.ID), 4, 0)
	w.Asked = len(b) - 8
	b = append(b, 10<<3|byte(protowire.VarintType), byte(x.Flags&patchedFlags)) // one byte, see patch
	b = PutUint(b, 3, uint64(x.Step))
	w.Buf = putTime(b, 5, x.Ended)
	w.OutcomeBody(x.Outcome)
	if !fingerprint.IsOfBytes(x.Finger) {
		w.Buf = putFixed(w.Buf, 15, x.Finger)
	} else if x.Finger != 0 {
		w.Buf = putFixed(w.Buf, 9, x.Finger)
	}
	w.Buf = PutUint(PutUint(PutUint(w.Buf, 11, uint64(x.Earlier)), 12, uint64(x.Lost)), 13, uint64(x.Ran))
	w.Uint(14, uint64(x.Keep))
	w.Uint(80, x.StartToken)
	w.Uint(95, x.Flags&^patchedFlags)
	w.Shut(at)
}

// OutcomeBody writes the value, the failure or the tail call of an outcome, which may be nil.
func (w *Encoder) OutcomeBody(o *engine.Outcome) {
	switch {
	case o == nil:
	case o.Failure != nil:
		w.Failure(7, o.Failure)
	case o.Tail != nil:
		at := w.Open(8)
		w.tail(o.Tail)
		w.Shut(at)
	default:
		w.Bytes(6, o.Value)
	}
}

// Patch fills in the fields that are known under the lock only: the record by which the
// ending request stands in the flow, and the flags.
func (w *Encoder) Patch(asked engine.Position, flags uint64) {
	if w.Asked != 0 {
		binary.LittleEndian.PutUint64(w.Buf[w.Asked:], uint64(asked))
		w.Buf[w.Asked+9] = byte(flags & patchedFlags)
	}
}

// DropOutcome removes the ops that follow the effects.
func (w *Encoder) DropOutcome() {
	w.cut(w.Effected)
	w.Asked = 0
}

// Failure writes a failure, unless it is nil.
func (w *Encoder) Failure(n protowire.Number, f *engine.Failure) {
	if f == nil {
		return
	}
	at := w.Open(n)
	w.Uint(1, uint64(f.Kind))
	w.Str(2, f.Code)
	w.Str(3, f.Message)
	w.Bytes(4, f.Detail)
	w.Str(5, f.Invocation)
	w.Str(6, f.Actor)
	w.Str(7, f.Method)
	for _, c := range f.Causes {
		w.Failure(8, c)
	}
	if steps := f.Steps(); len(steps) > 0 {
		w.Bytes(105, PackIDs(steps))
	} else if f.Source != nil {
		w.Uint(106, 1)
	}
	w.Uint(107, uint64(f.Flags)<<1|1) // never zero, since a failure without this field is an old one
	w.Uint(108, uint64(f.Reason))
	w.Shut(at)
}

// OutcomeOp is a decoded outcome.
type OutcomeOp struct {
	Ending
	Asked engine.Position
	Out   engine.Outcome
	Tail  []byte // of a tail call: the body of its request
}

// Decode reads the body of the op.
func (x *OutcomeOp) Decode(b []byte) error {
	err := x.Peek(b)
	if x.Out.Value != nil {
		x.Out.Value = bytes.Clone(x.Out.Value)
	}
	return err
}

// Peek decodes, but its value is a part of b.
func (x *OutcomeOp) Peek(b []byte) error {
	d := Decoder{Rest: b}
	x.Outcome = &x.Out
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&x.ID, d.Field-1)
		case 3:
			x.Step = uint32(d.Num)
		case 4:
			x.Asked = engine.Position(d.Num)
		case 5:
			x.Ended = d.Time()
		case 6:
			x.Out.Value = d.Body
		case 7:
			f, err := DecodeFailure(d.Body, 0)
			if err != nil {
				return err
			}
			x.Out.Failure = f
		case 8:
			x.Tail = d.Body
		case 9:
			x.Finger = fingerprint.FromFormat47(d.Num)
		case 15:
			x.Finger = d.Num
		case 80:
			x.StartToken = d.Num
		case 10:
			x.Flags = d.Num
		case 95:
			x.Flags |= d.Num
		case 11:
			x.Earlier = uint32(d.Num)
		case 12:
			x.Lost = uint32(d.Num)
		case 13:
			x.Ran = time.Duration(d.Num)
		case 14:
			x.Keep = time.Duration(d.Num)
		}
	}
	return d.Err
}

const maxCauses = 100 // depth of nested failures

// DecodeFailure reads a failure that is nested in depth others.
func DecodeFailure(b []byte, depth int) (*engine.Failure, error) {
	if depth > maxCauses {
		return nil, fmt.Errorf("decode failure: causes nested too deep: %w", ErrBad)
	}
	d, f, isOld := Decoder{Rest: b}, &engine.Failure{}, true
	for d.Next() {
		switch d.Field {
		case 1:
			f.Kind = engine.FailureKind(d.Num)
		case 2:
			f.Code = string(d.Body)
		case 3:
			f.Message = string(d.Body)
		case 4:
			f.Detail = d.Bytes()
		case 5:
			f.Invocation = string(d.Body)
		case 6:
			f.Actor = string(d.Body)
		case 7:
			f.Method = string(d.Body)
		case 8:
			c, err := DecodeFailure(d.Body, depth+1)
			if err != nil {
				return nil, err
			}
			f.Causes = append(f.Causes, c)
		case 105:
			f.Source = &engine.Source{Steps: UnpackIDs(d.Body)}
		case 106:
			f.Source = &engine.Source{}
		case 107:
			f.Flags, isOld = engine.Flags(d.Num>>1), false
		case 108:
			f.Reason = engine.Reason(d.Num)
		}
	}
	if isOld {
		f.ConvertOld()
	}
	return f, d.Err
}
