package record

import "github.com/pawl-go/pawl/internal/contract/engine"

// PagedOp moves a tell from memory to the backlog in the store, or a reminder there or back.
type PagedOp struct {
	Tell    engine.ID
	Out, In []byte // the row of a reminder that leaves memory, or returns
	Now     int64  // when a timer has left, Unix ns
}

// Paged writes the op paged.
func (w *Encoder) Paged(x *PagedOp) {
	at := w.Open(OpPaged)
	w.ID(x.Tell)
	w.Bytes(3, x.Out)
	w.Bytes(4, x.In)
	w.Uint(5, uint64(x.Now))
	w.Shut(at)
}

// DecodePaged reads the op paged. Its rows are parts of b.
func DecodePaged(b []byte) (x PagedOp, err error) {
	d := Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&x.Tell, d.Field-1)
		case 3:
			x.Out = d.Body
		case 4:
			x.In = d.Body
		case 5:
			x.Now = int64(d.Num)
		}
	}
	return x, d.Err
}
