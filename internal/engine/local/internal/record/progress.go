package record

import (
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/compressed"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// ProgressOp is one of the ops result, undo, ask, reply, loaded, lapsed, stop and workflow, which share a
// message.
type ProgressOp struct {
	Op         protowire.Number // set by encoder.progress and replayProgress
	Invocation engine.ID
	ID         engine.ID // of the action or question
	Name       string
	Out        engine.Outcome
	Compressed *Compressed // is the stored form of Out.Value, or nil
	Omitted    int         // is the size of a value that the history lacks: see WithoutValue
	When, Due  time.Time
	Ran        time.Duration
	Body       []byte // of undo: the request; ask: the example; reply: see ledger.Offer.Envelope; loaded: the row
	Actor      engine.Actor
	Method     string
	Workflow   WorkflowKind // of the op workflow
	Shielded   bool         // of a question or a join
	Batch      engine.Batch // of a question

	// The remaining fields belong to the op result.
	Kind       ResultKind
	Attempts   uint32 // see engine.Result, as for the fields that follow
	NamedWaits uint32
	Unexpected uint32
	Streak     uint32
	Expired    uint32
	OnRelease  bool
	Since      time.Time
	NotDone    bool
	AtMostOnce bool
	Unreplied  time.Time
	KeyLife    time.Duration
	Lasts      bool
	Input      uint64
	Ended      time.Time // also of a read
	Attempt    uint32    // the attempt that sleeps, rests or announces
}

// Progress writes an op of progress, and notes it in Progressed.
func (w *Encoder) Progress(op protowire.Number, x *ProgressOp) {
	x.Op, w.Progressed = op, append(w.Progressed, x)
	if c := w.compressedFormOf(x.Out.Value); c != nil && op == OpResult {
		x.Compressed = c
	}
	at := w.Open(op)
	w.ProgressBody(x)
	w.Shut(at)
}

// AddChore writes an op booked with an encoded chore behind the ops of progress, and notes it in Chore. A record has at most one.
func (w *Encoder) AddChore(chore []byte) {
	w.Chore = chore
	w.Booked(&BookedOp{Chore: chore})
}

// ProgressBody writes the fields of x.
func (w *Encoder) ProgressBody(x *ProgressOp) {
	w.Buf = putID(putID(w.Buf, 1, x.Invocation), 3, x.ID)
	w.Str(5, x.Name)
	if !w.WriteCompressed(x.Compressed, x.Out.Value) {
		w.Bytes(6, x.Out.Value)
	}
	w.Failure(7, x.Out.Failure)
	w.Time(8, x.When)
	w.Time(9, x.Due)
	w.Uint(10, uint64(x.Ran))
	w.Bytes(11, x.Body)
	w.Actor(12, x.Actor)
	w.Str(14, x.Method)
	w.resultFields(x)
	w.Uint(21, uint64(x.Workflow))
	w.Flag(41, x.Shielded)
	w.Uint(60, uint64(x.Batch.Most))
	w.Uint(61, uint64(x.Batch.Quiet))
	w.Uint(62, uint64(x.Batch.Longest))
}

// DecodeProgress reads an op of progress.
func DecodeProgress(b []byte) (*ProgressOp, error) { return decodeProgress(b, true) }

// DecodeBareProgress is DecodeProgress without Out.Value and Body, which may be large.
func DecodeBareProgress(b []byte) (*ProgressOp, error) { return decodeProgress(b, false) }

func decodeProgress(b []byte, withValues bool) (*ProgressOp, error) {
	d, x := Decoder{Rest: b}, &ProgressOp{}
	var flags resultFlags
	for d.Next() {
		if !withValues && (d.Field == 6 || d.Field == 11 || d.Field == FieldCompressed) {
			continue
		}
		switch d.Field {
		case 1, 2:
			d.ID(&x.Invocation, d.Field-1)
		case 3, 4:
			d.ID(&x.ID, d.Field-3)
		case 5:
			x.Name = string(d.Body)
		case 6:
			x.Out.Value = d.Bytes()
		case FieldCompressed:
			x.Out.Value, x.Compressed = d.Decompress()
		case FieldOmitted:
			x.Omitted = int(d.Num)
		case 7:
			x.Out.Failure, d.Err = DecodeFailure(d.Body, 0)
		case 8:
			x.When = d.Time()
		case 9:
			x.Due = d.Time()
		case 10:
			x.Ran = time.Duration(d.Num)
		case 11:
			x.Body = d.Bytes()
		case 12:
			x.Actor.Type = string(d.Body)
		case 13:
			x.Actor.ID = string(d.Body)
		case 14:
			x.Method = string(d.Body)
		case 41:
			x.Shielded = d.Num != 0
		case 60:
			x.Batch.Most = int(min(d.Num, engine.BatchLimit))
		case 61:
			x.Batch.Quiet = time.Duration(d.Num)
		case 62:
			x.Batch.Longest = time.Duration(d.Num)
		case 21:
			x.Workflow = WorkflowKind(d.Num)
		default:
			d.resultField(x, &flags)
		}
	}
	x.Kind = flags.kind(x)
	return x, d.Err
}

// FieldOmitted is the field of ProgressOp.Omitted. An entry of a row has it too.
const FieldOmitted = 111

// cutValue returns the parts of the body of an op result before and behind its value, and the size of that value.
func cutValue(body []byte) (before, behind []byte, size int) {
	for d, rest := (Decoder{Rest: body}), body; d.Next(); rest = d.Rest {
		switch before = body[:len(body)-len(rest)]; d.Field {
		case 6:
			return before, d.Rest, len(d.Body)
		case FieldCompressed:
			return before, d.Rest, compressed.PlainSize(d.Body)
		}
	}
	return body, nil, 0
}

// ValueSize returns the size of the value in the body of an op result, without decompressing it.
func ValueSize(body []byte) int {
	_, _, size := cutValue(body)
	return size
}

// WithoutValue returns a copy of the body of an op result, which has the size of the value in place of the value.
func WithoutValue(body []byte) []byte {
	before, behind, size := cutValue(body)
	return PutUint(slices.Concat(before, behind), FieldOmitted, uint64(size))
}

// AskOp returns a question as it is recorded and stored.
func AskOp(a *engine.Ask) *ProgressOp {
	return &ProgressOp{
		Invocation: a.Invocation, ID: a.ID, Name: a.Name, Out: engine.Outcome{Value: a.Subject}, Body: a.Example,
		When: a.Asked, Due: a.Expires, Actor: a.Actor, Method: a.Method, Shielded: a.Shielded, Batch: a.Batch,
	}
}

// Ask is the inverse of askOp.
func (x *ProgressOp) Ask() engine.Ask {
	return engine.Ask{
		Invocation: x.Invocation, ID: x.ID, Name: x.Name, Subject: x.Out.Value, Example: x.Body,
		Asked: x.When, Expires: x.Due, Actor: x.Actor, Method: x.Method, Shielded: x.Shielded, Batch: x.Batch,
	}
}

// UndoOp returns an undo of an invocation as it is recorded.
func UndoOp(of engine.ID, r *engine.Request) *ProgressOp {
	var w Encoder
	w.RequestBody(r, engine.ID{}, false)
	return &ProgressOp{Invocation: of, ID: r.Undo.Of, Body: w.Buf}
}

// Undo is the inverse of undoOp.
func (x *ProgressOp) Undo(names *Names) (*engine.Request, error) {
	var op RequestOp
	if err := op.Decode(x.Body, names); err != nil {
		return nil, err
	}
	if op.Request.Undo == nil {
		op.Request.Undo = &engine.Undo{}
	}
	u := op.Request.Undo
	u.Of, u.Replaces, u.Rank = x.ID, engine.ID{}, 0
	return op.Request, nil
}
