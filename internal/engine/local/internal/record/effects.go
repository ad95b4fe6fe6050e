package record

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Writes names the actor by the invocation that writes, or, for an operator's
// writes, by itself.
func (w *Encoder) Writes(by engine.ID, a engine.Actor, ws []engine.Write) { w.writes(by, a, ws, false) }

// SavedWrites is Writes for the records of a backup that have the entries of a checkpoint, and not the later changes.
func (w *Encoder) SavedWrites(a engine.Actor, ws []engine.Write) { w.writes(engine.ID{}, a, ws, true) }

func (w *Encoder) writes(by engine.ID, a engine.Actor, ws []engine.Write, areSaved bool) {
	if len(ws) == 0 {
		return
	}
	at := w.Open(OpWrites)
	w.Buf = putID(w.Buf, 1, by)
	w.Actor(3, a)
	for i := range ws {
		x := &ws[i]
		from := w.Open(5)
		b := PutUint(w.Buf, 1, uint64(x.Op))
		b = PutString(b, 2, x.Field)
		b = PutString(b, 3, x.Entry)
		if x.InMap {
			b = PutUint(b, 4, 1)
		}
		w.Buf = b
		if x.Op == engine.Put {
			w.Bytes(5, x.Value)
		}
		w.Shut(from)
	}
	w.Flag(6, areSaved)
	w.Shut(at)
}

// WritesOp is a decoded set of writes.
type WritesOp struct {
	By     engine.ID
	Actor  engine.Actor
	Writes []engine.Write

	AreSaved bool // see SavedWrites
}

// Decode reads the body of the op.
func (x *WritesOp) Decode(b []byte, names *Names) error {
	d := Decoder{Rest: b}
	*x = WritesOp{Writes: x.Writes[:0]}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&x.By, d.Field-1)
		case 3:
			x.Actor.Type = string(d.Body)
		case 4:
			x.Actor.ID = string(d.Body)
		case 5:
			w, err := decodeWrite(d.Body, names)
			if err != nil {
				return err
			}
			x.Writes = append(x.Writes, w)
		case 6:
			x.AreSaved = true
		}
	}
	return d.Err
}

func decodeWrite(b []byte, names *Names) (w engine.Write, err error) {
	d := Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			w.Op = engine.WriteOp(d.Num)
		case 2:
			w.Field = names.Of(d.Body)
		case 3:
			w.Entry = string(d.Body)
		case 4:
			w.InMap = d.Num != 0
		case 5:
			w.Value = d.Bytes()
		}
	}
	return w, d.Err
}

// Reminder writes the op reminder.
func (w *Encoder) Reminder(c *engine.ReminderChange) {
	at := w.Open(OpReminder)
	w.Actor(1, c.Actor)
	w.Str(3, c.Name)
	if c.Remove {
		w.Flag(4, true)
	} else {
		w.Str(5, c.Method)
		w.Bytes(6, c.Payload)
		w.Time(7, c.Due)
		w.Uint(8, uint64(c.Every))
		w.Uint(9, uint64(c.Misfire))
		w.Str(10, string(c.Labels))
		w.Str(11, c.Cron)
		w.Str(12, c.Zone)
		w.Uint(13, c.Declared)
		w.Flag(14, c.Edited)
		w.Flag(15, c.Paused)
		w.Time(16, c.Last)
		w.Uint(17, uint64(c.Overlap))
		w.Uint(18, uint64(c.Within))
		w.Str(19, c.Release)
		w.Str(112, c.RelabeledBy)
		w.Time(113, c.Retimed)
		if r := c.Replaced; r != nil {
			w.Str(20, r.By)
			w.Uint(21, r.Session)
			w.Uint(85, uint64(r.Restorable))
			for _, digest := range r.Declared {
				w.Uint(22, digest)
			}
		}
	}
	w.Shut(at)
}

// DecodeReminder reads the op reminder.
func DecodeReminder(b []byte) (c engine.ReminderChange, err error) {
	d := Decoder{Rest: b}
	replaced := func() *engine.Replacement {
		if c.Replaced == nil {
			c.Replaced = &engine.Replacement{}
		}
		return c.Replaced
	}
	for d.Next() {
		switch d.Field {
		case 1:
			c.Actor.Type = string(d.Body)
		case 2:
			c.Actor.ID = string(d.Body)
		case 3:
			c.Name = string(d.Body)
		case 4:
			c.Remove = d.Num != 0
		case 5:
			c.Method = string(d.Body)
		case 6:
			c.Payload = d.Bytes()
		case 7:
			c.Due = d.Time()
		case 8:
			c.Every = time.Duration(d.Num)
		case 9:
			c.Misfire = engine.Misfire(d.Num)
		case 10:
			c.Labels = engine.Labels(d.Body)
		case 11:
			c.Cron = string(d.Body)
		case 12:
			c.Zone = string(d.Body)
		case 13:
			c.Declared = d.Num
		case 14:
			c.Edited = d.Num != 0
		case 15:
			c.Paused = d.Num != 0
		case 16:
			c.Last = d.Time()
		case 17:
			c.Overlap = engine.Overlap(d.Num)
		case 18:
			c.Within = time.Duration(d.Num)
		case 19:
			c.Release = string(d.Body)
		case 112:
			c.RelabeledBy = string(d.Body)
		case 113:
			c.Retimed = d.Time()
		case 20:
			replaced().By = string(d.Body)
		case 21:
			replaced().Session = d.Num
		case 85:
			replaced().Restorable = int(d.Num)
		case 22:
			replaced().Declared = append(replaced().Declared, d.Num)
		}
	}
	return c, d.Err
}
