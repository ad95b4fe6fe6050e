package record

import "github.com/pawl-go/pawl/internal/contract/engine"

// fieldUndo is the field of a request for engine.Undo.
const fieldUndo = 23

func (w *Encoder) undo(u *engine.Undo) {
	at := w.Open(fieldUndo)
	w.Buf = PutUint(putID(putID(w.Buf, 1, u.Of), 3, u.Replaces), 5, uint64(u.Rank))
	w.Uint(6, uint64(u.When))
	w.Flag(9, u.Finally)
	w.Flag(10, u.Ordered)
	w.Bytes(11, u.Result)
	w.Flag(12, u.HasResult)
	w.Bytes(13, PackIDs(u.Awaits))
	w.Buf = putID(w.Buf, 14, u.Follows)
	w.Flag(16, u.OfTransaction)
	w.Time(17, u.Since)
	w.Bytes(21, u.Progress)
	w.Shut(at)
}

func decodeUndoField(b []byte) (*engine.Undo, error) {
	d, u := Decoder{Rest: b}, &engine.Undo{}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&u.Of, d.Field-1)
		case 3, 4:
			d.ID(&u.Replaces, d.Field-3)
		case 5:
			u.Rank = uint32(d.Num)
		case 6:
			u.When = engine.UndoWhen(d.Num)
		case 9:
			u.Finally = d.Num != 0
		case 10:
			u.Ordered = d.Num != 0
		case 11:
			u.Result = d.Bytes()
		case 12:
			u.HasResult = d.Num != 0
		case 13:
			u.Awaits = UnpackIDs(d.Body)
		case 14, 15:
			d.ID(&u.Follows, d.Field-14)
		case 16:
			u.OfTransaction = d.Num != 0
		case 17:
			u.Since = d.Time()
		case 21:
			u.Progress = d.Bytes()
		}
	}
	return u, d.Err
}
