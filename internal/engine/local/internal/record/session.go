package record

import (
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Lasting is the recorded state of a session that the next opening can resume.
type Lasting struct {
	Proof []byte // SHA-256 of the session's secret
	Home  uint64 // the engine's process, if the worker is in it; else 0
	// Until is the last record of the epoch in which the session was last served, once that
	// epoch is over. A worker that has heard of a later record has seen a lost one.
	Until engine.Position
	Calls []uint64 // numbers of the recorded calls that may be sent again, ascending
}

// SessionOp is the op session. It gives a record the number of the call that has made it.
// Without a call it says that the session has resumed. Without a session it is only a stamp.
type SessionOp struct {
	Session       uint64
	Call, Settled uint64 // no call below settled is sent again
	Home          uint64 // of a session that has resumed

	// The stamp, which only events need.
	When   time.Time
	Person string
}

// Session writes the op session.
func (w *Encoder) Session(x *SessionOp) {
	at := w.Open(OpSession)
	w.Uint(1, x.Session)
	w.Uint(2, x.Call)
	w.Uint(3, x.Call-x.Settled)
	w.Uint(4, x.Home)
	w.Time(5, x.When)
	w.Str(6, x.Person)
	w.Shut(at)
}

// Decode reads the body of the op.
func (x *SessionOp) Decode(b []byte) error {
	d, behind := Decoder{Rest: b}, uint64(0)
	for d.Next() {
		switch d.Field {
		case 1:
			x.Session = d.Num
		case 2:
			x.Call = d.Num
		case 3:
			behind = d.Num
		case 4:
			x.Home = d.Num
		}
	}
	x.Settled = x.Call - min(behind, x.Call)
	return d.Err
}

// StampOf returns the time of a record and the name of its operator. It ignores damage, which the
// reader of the ops reports.
func StampOf(record []byte) (when time.Time, person string) {
	for d := (Decoder{Rest: record}); d.Next(); {
		for op := (Decoder{Rest: d.Body}); op.Next(); {
			switch {
			case d.Field == OpSession && op.Field == 6:
				person = string(op.Body)
			case d.Field == OpRequest && op.Field == 15, (d.Field == OpOutcome || d.Field == OpEnding || d.Field == OpSession) && op.Field == 5:
				when = op.Time()
			}
		}
	}
	return when, person
}

// JoinedOp is a session on record.
type JoinedOp struct {
	Number  uint64
	Name    string
	Types   []string
	Version string
	Rank    uint64 // of the version, see build
	// Failing is true if the session is fenced, and its losses are being recorded in parts.
	Failing bool
	Lasting *Lasting // nil: it ends with the engine's process
}

// Resumable reports whether the next opening can resume the session.
func (x *JoinedOp) Resumable() bool { return x.Lasting != nil && !x.Failing }

// Joined writes a session as field n: the op joined, or a part of a checkpoint's marker.
func (w *Encoder) Joined(n protowire.Number, x *JoinedOp) {
	at := w.Open(n)
	w.Uint(1, x.Number)
	w.Str(2, x.Name)
	for _, t := range x.Types {
		w.Bytes(3, []byte(t))
	}
	w.Flag(4, x.Failing)
	if l := x.Lasting; l != nil {
		w.Bytes(5, l.Proof)
		w.Uint(6, l.Home)
		w.Uint(7, uint64(l.Until))
		for _, call := range l.Calls {
			w.Uint(8, call)
		}
	}
	if x.Version != "" {
		w.Str(9, x.Version)
		w.Uint(10, x.Rank)
	}
	w.Shut(at)
}

// Decode reads the body of the op.
func (x *JoinedOp) Decode(b []byte) error {
	d, l := Decoder{Rest: b}, &Lasting{}
	for d.Next() {
		switch d.Field {
		case 1:
			x.Number = d.Num
		case 2:
			x.Name = string(d.Body)
		case 3:
			x.Types = append(x.Types, string(d.Body))
		case 4:
			x.Failing = d.Num != 0
		case 5:
			x.Lasting, l.Proof = l, d.Bytes()
		case 6:
			l.Home = d.Num
		case 7:
			l.Until = engine.Position(d.Num)
		case 8:
			l.Calls = append(l.Calls, d.Num)
		case 9:
			x.Version = string(d.Body)
		case 10:
			x.Rank = d.Num
		}
	}
	return d.Err
}
