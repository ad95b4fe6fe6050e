package lines

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// FindingOp has the members with which an application examines an operator's settlement in the place of an attempt.
type FindingOp struct {
	// Finding marks the done that has a value or a refusal to examine, and the acted with the verdict.
	Finding bool   `json:"finding,omitempty"`
	Refusal string `json:"refusal,omitempty"` // the code; Text has the message
}

// offerFinding returns the answer to an act whose action has a finding.
func (r *run) offerFinding(m *Message, a *action) *Message {
	o := a.Finding()
	value, err := inline("the result", o.Value)
	switch {
	case err != nil:
		return done(m.N, nil, a.Reject(err.Error()))
	case !r.l.isFull, o.Failure != nil && o.Failure.Code == engine.RefusalWithoutClass:
		return done(m.N, o, a.Accept(o))
	}
	offer := &Message{Op: "done", N: m.N, Key: r.awaitActed(m, a), Value: value}
	if offer.Finding = true; o.Failure != nil {
		offer.Refusal, offer.Text = o.Failure.Code, o.Failure.Message
	}
	return offer
}

// takeVerdict returns the answer to the acted that follows offerFinding.
func takeVerdict(m *Message, a *action) *Message {
	o := *a.Finding()
	switch {
	case !m.Finding: // the code no longer waits for the action
		a.Close()
		return done(m.N, nil, errorf(engine.ErrEnded, "the settlement of the action %q is not examined", m.Name))
	case m.Text != "":
		return done(m.N, nil, a.Reject(m.Text))
	case m.Error != nil && o.Failure != nil:
		o.Failure = o.Failure.Because(asThrown(m.Error.Thrown))
	}
	return done(m.N, &o, a.Accept(&o))
}
