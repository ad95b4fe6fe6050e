package repair

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// accept adds an operator's decision to the plan of a resume. An empty decision ends an earlier acceptance.
func (p *Plan) accept(a engine.Acceptance) error {
	r := p.Record
	if err := r.checkOldAnswer(a); err != nil {
		return err
	}
	if needsNoTrail := a != "" && r.differsWithoutTrail(); !r.hasTrail() && !needsNoTrail {
		return nil
	}
	p.edits.accepts = new(map[engine.Acceptance]replay.Acceptance{engine.AcceptRecorded: replay.AsRecorded, engine.AcceptNew: replay.AsNew}[a])
	if a == "" {
		return nil
	}
	p.Accepted = cmp.Or(r.Why.AcceptPlan(), &engine.AcceptPlan{})
	var refusal error
	if a == engine.AcceptNew {
		refusal = r.checkAcceptNew(p.Accepted)
	} else {
		refusal = p.acceptRecorded()
	}
	if refusal != nil {
		return &engine.Error{Code: engine.ErrBadMethod, Invocation: r.Request.ID.String(), Err: refusal}
	}
	return nil
}

// differsWithoutTrail reports whether a run without recorded steps is parked because its input, or a result of format 42, does not fit the code.
func (r *Record) differsWithoutTrail() bool { return r.Request.IsRun() && r.Why.AcceptPlan() != nil }

// acceptRecorded lets no new step run that may replace an effect, as a renamed step does.
func (p *Plan) acceptRecorded() error {
	differences := p.Accepted
	unreached := slices.Concat(differences.Abandons, differences.Unproven)
	switch {
	case differences.InDoubt != nil && p.Record.HasPatientHost:
		return fmt.Errorf("the actions %q have no recorded result, and an idempotency key is valid for only one input: ask the provider what happened, and settle them", differences.InDoubt)
	case differences.Runs != nil && p.Record.LacksOrder():
		return fmt.Errorf("the new steps %q have no recorded result, and may repeat work that is done. If a step is only renamed, declare its former name and deploy that. "+
			"To run the new steps anyway, resume with --accept new", differences.Runs)
	case differences.Runs == nil || len(unreached) == 0:
	case len(p.Record.Trail().KeptAhead()) > 0: // the decision also turns the patches off that may lead to the new steps
		differences.Runs = nil
	default:
		return fmt.Errorf("the new steps %q have no recorded result, and may repeat the work of %q. If a step is only renamed, declare its former name and deploy that. "+
			"To run the new steps anyway, resume with --accept new", differences.Runs, unreached)
	}
	return nil
}
