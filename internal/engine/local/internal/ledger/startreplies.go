package ledger

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Drop is the reason why a start that has found a run needs a report. The numbers are stored.
type Drop uint8

// The reasons.
const (
	NotDropped Drop = iota // the run is open, and has the same input
	RunHasEnded
	OtherInput
)

// StartReply is what a Request keeps about a start, besides its answer.
type StartReply struct {
	Token   uint64          // of the run that the start has begun or found
	Digest  uint64          // one of fingerprint.OfNewRun for an engine.OfferStart; 0 for other starts
	Starter *engine.Starter // nil for a client

	// These are set while a report is due.
	Drop   Drop
	Input  []byte
	Labels engine.Labels
}

// ForgetReport removes the parts for the report.
func (r *StartReply) ForgetReport() { r.Drop, r.Input, r.Labels = NotDropped, nil, "" }

// Encode returns the stored form.
func (r *StartReply) Encode() []byte {
	w := record.NewValue()
	w.Uint(1, r.Token)
	w.Uint(2, r.Digest)
	w.Starter(3, r.Starter)
	w.Uint(4, uint64(r.Drop))
	w.Bytes(5, r.Input)
	w.Str(6, string(r.Labels))
	return w.Value()
}

// Decode undoes Encode.
func (r *StartReply) Decode(b []byte) error {
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			r.Token = d.Num
		case 2:
			r.Digest = d.Num
		case 3:
			r.Starter = d.Starter()
		case 4:
			r.Drop = Drop(d.Num)
		case 5:
			r.Input = d.Bytes()
		case 6:
			r.Labels = engine.Labels(d.Body)
		}
	}
	return d.Err
}
