package flow

import "github.com/pawl-go/pawl/engine/local/internal/record"

// WriteRejoinSubstitutes writes the ops that release 0.7 needs before the op of a rejoin, behind so many reports. That release would
// resume the call alone, so the caller would lack the outcome, and repeat the call. The substitutes drop the parked call, and import
// its row as a nested call. The resume then finds no parked call there.
func (f *Flow) WriteRejoinSubstitutes(w *record.Encoder, p *Pending, op *record.SmallOp, reports int) error {
	parked := p.Taken()
	call, err := DecodeStored(parked.Encode()) // a copy that shares nothing with p
	if err != nil {
		return err
	}
	call.indexKeeps()
	call.owing().parked = nil
	call.restartAs(p.requestAtRejoin(f.Requests[op.Caller], op), op.Stay)
	call.Status, call.nth = InFlow, firstListed
	for range reports {
		call.nth++
	}
	if !parked.holds {
		call.Request.InPlace, call.Place = false, f.Places+uint64(reports)+1
	}
	row, request := call.Taken(), Taken{Pending: Pending{Request: call.Request, Asked: p.Asked, nth: call.nth}}
	row.called = true

	ops := record.NewEncoder()
	defer ops.Free()
	ops.Progress(record.OpLoaded, &record.ProgressOp{Invocation: op.ID, Body: request.Encode()}) // lists read the request of an ended call here
	ops.IDOp(record.OpSettled, op.ID)
	ops.Imported(ImportBegin, nil)
	ops.Imported(ImportRow, row.Encode())
	ops.Imported(ImportEnd, nil)
	w.Substitutes(ops)
	return nil
}
