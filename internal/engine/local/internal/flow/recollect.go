package flow

import (
	"cmp"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Recollection rebuilds the steps of a run from its records, since a run that has succeeded keeps no row.
type Recollection struct {
	// Run has the steps so far.
	Run     *Pending
	scratch Flow // has no ledger, so it can only keep results
}

// Recollect begins with the request of a run.
func Recollect(run *engine.Request) *Recollection {
	r := &Recollection{Run: &Pending{Request: run}}
	r.scratch.Rows = &rowTracker{}
	return r
}

// Take takes an op about the run, or the outcome of a call that the run has made.
func (r *Recollection) Take(op protowire.Number, body []byte) error {
	if op == record.OpOutcome {
		var x record.OutcomeOp
		err := x.Decode(body)
		if err == nil && x.Tail == nil && x.ID != r.Run.Request.ID {
			r.scratch.keep(r.Run, Kept{ID: x.ID, Outcome: x.Outcome, when: record.Nanos(x.Ended)})
		}
		return err
	}
	if !record.IsProgress(op) {
		return nil
	}
	x, err := record.DecodeProgress(body)
	switch _, isNote := keptKinds[x.Workflow]; {
	case err != nil:
	case op == record.OpLoaded, x.Workflow == record.Redoes && len(x.Body) > 0:
		return r.takeRow(x.Body)
	case op == record.OpResult && x.Kind != record.TriesNow:
		r.scratch.result(r.Run, x, 0)
	case op == record.OpReply:
		r.scratch.keep(r.Run, Kept{ID: x.ID, Outcome: &x.Out, kind: keptAnswer, when: record.Nanos(cmp.Or(x.Due, x.When))})
	case op == record.OpWorkflow && isNote:
		r.scratch.keep(r.Run, keptOfNote(x, 0))
	}
	return err
}

func (r *Recollection) takeRow(row []byte) error {
	p, err := DecodeStored(row)
	if p != nil {
		r.Run = &Pending{Request: p.Request, Keeps: p.Keeps}
	}
	return err
}

// TakeImported takes the op imported with which a restore has brought the run.
func (r *Recollection) TakeImported(body []byte) error {
	request, err := ImportedRequest(body, r.Run.Request.ID)
	for d := (record.Decoder{Rest: body}); request != nil && d.Next(); {
		if d.Field == 2 {
			return r.takeRow(d.Body)
		}
	}
	return err
}
