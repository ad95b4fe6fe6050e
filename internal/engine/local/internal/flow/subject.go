package flow

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// SubjectOf names the work that an op is about for an operator, or returns "". The op may be half applied.
func (f *Flow) SubjectOf(op protowire.Number, b []byte) string {
	switch {
	case op == record.OpRequest:
		var x record.RequestOp
		if x.Decode(b, nil) == nil {
			return "a new request for " + x.Request.Actor.String()
		}
	case op == record.OpReminder:
		if c, err := record.DecodeReminder(b); err == nil {
			return "a schedule for " + c.Actor.String()
		}
	case op == record.OpOffer:
		if o, err := record.DecodeOffer(b); err == nil {
			return "an event for " + o.Actor.String()
		}
	case record.IsProgress(op), op >= record.OpOutcome && op <= record.OpDue, op == record.OpPostponed, op == record.OpRetry:
		var id engine.ID
		for d := (record.Decoder{Rest: b}); d.Next() && d.Field <= 2; {
			d.ID(&id, d.Field-1)
		}
		if p := f.Requests[id]; p != nil {
			return "a step of " + p.Request.Actor.String()
		}
		if !id.IsZero() { // else it is the empty op that formats 42 to 47 wrote before a run
			return "a step of invocation " + id.String()
		}
	}
	return ""
}
