package record

import (
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// OpenedOp begins an epoch: one opening of the engine.
type OpenedOp struct {
	Epoch  uint64
	App    string
	Tokens uint64 // the fence tokens of the epoch are above it
	Origin engine.Origin
	// Continues is the last record of the epoch before, if its sessions stay on record.
	Continues engine.Position
	// LostTimes is set in a backup and in a restore, and then has all of the data.
	LostTimes engine.LostTimes
}

// Opened writes the op opened.
func (w *Encoder) Opened(x *OpenedOp) {
	at := w.Open(OpOpened)
	w.Uint(1, x.Epoch)
	w.Str(2, x.App)
	w.Uint(3, x.Tokens)
	w.Uint(4, uint64(x.Origin))
	w.Uint(5, uint64(x.Continues))
	w.LostTimes(6, x.LostTimes)
	w.Shut(at)
}

// LostTimes writes a field for each lost time.
func (w *Encoder) LostTimes(field protowire.Number, all engine.LostTimes) {
	for _, lost := range all {
		at := w.Open(field)
		w.Time(1, lost.From)
		w.Time(2, lost.Until)
		w.Shut(at)
	}
}

// LostTime reads such a field.
func (d *Decoder) LostTime() (lost engine.LostTime) {
	in := Decoder{Rest: d.Body}
	for in.Next() {
		switch in.Field {
		case 1:
			lost.From = in.Time()
		case 2:
			lost.Until = in.Time()
		}
	}
	d.Err = in.Err
	return lost
}

// Decode reads the body of the op.
func (x *OpenedOp) Decode(b []byte) error {
	d := Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			x.Epoch = d.Num
		case 2:
			x.App = string(d.Body)
		case 3:
			x.Tokens = d.Num
		case 4:
			x.Origin = engine.Origin(d.Num)
		case 5:
			x.Continues = engine.Position(d.Num)
		case 6:
			x.LostTimes = append(x.LostTimes, d.LostTime())
		}
	}
	if x.Tokens == 0 {
		x.Tokens = x.Epoch << EarlierTokenBits
	}
	return d.Err
}

// EarlierTokenBits is where fence tokens had the number of the epoch, in journals that do
// not say with which token an epoch begins.
const EarlierTokenBits = 40

// Losses is the effect of the end of sessions on the flow, as recorded in the op lost. The
// flow is decided upon before (see recordLosses) and the op says the result, so that
// applying it needs neither placements nor rules that may change.
type Losses struct {
	Sessions []uint64 // those that have ended
	Failing  []uint64 // fenced by now, and ended by a later record: there is more to look at
	Left     bool     // of their own will, after they were drained
	Counted  []Count  // the attempts that now count as begun
	Orphans  []engine.ID
	When     time.Time
}

// Count is a request of which an attempt is lost or presumed lost.
type Count struct {
	ID             engine.ID
	Attempts, Lost uint32
}

// Kind returns the event for the end of the sessions.
func (l *Losses) Kind() engine.EventKind {
	if l.Left {
		return engine.EventLeave
	}
	return engine.EventLost
}

// Lost writes the effect of the end of sessions on the flow.
func (w *Encoder) Lost(l *Losses) {
	at := w.Open(OpLost)
	for _, s := range l.Sessions {
		w.Uint(1, s)
	}
	w.Flag(2, l.Left)
	for _, c := range l.Counted {
		from := w.Open(3)
		w.ID(c.ID)
		w.Uint(3, uint64(c.Attempts))
		w.Uint(4, uint64(c.Lost))
		w.Shut(from)
	}
	for _, id := range l.Orphans {
		from := w.Open(4)
		w.ID(id)
		w.Shut(from)
	}
	w.Time(5, l.When)
	for _, s := range l.Failing {
		w.Uint(6, s)
	}
	w.Shut(at)
}

// Decode reads the body of the op.
func (l *Losses) Decode(b []byte) error {
	d := Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			l.Sessions = append(l.Sessions, d.Num)
		case 2:
			l.Left = d.Num != 0
		case 3, 4:
			c, err := decodeCount(d.Body)
			if err != nil {
				return err
			}
			if d.Field == 3 {
				l.Counted = append(l.Counted, c)
			} else {
				l.Orphans = append(l.Orphans, c.ID)
			}
		case 5:
			l.When = d.Time()
		case 6:
			l.Failing = append(l.Failing, d.Num)
		}
	}
	return d.Err
}

func decodeCount(b []byte) (c Count, err error) {
	d := Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&c.ID, d.Field-1)
		case 3:
			c.Attempts = uint32(d.Num)
		case 4:
			c.Lost = uint32(d.Num)
		}
	}
	return c, d.Err
}
