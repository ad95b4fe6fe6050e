package local

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/repair"
)

// This file makes the records by which a run and its parked callees continue or end together. The rules are in internal/flow/rejoin.go and
// stalls.go. mu is held.

// rejoinCalls resumes the parked calls that some requests of p stand for. The requests then find those calls in the flow.
func (e *Engine) rejoinCalls(p *flow.Pending, requests []*engine.Request) error {
	for _, r := range requests {
		call, err := e.mu.flow.Rejoining(p, r)
		if call != nil {
			err = e.rejoinCall(p, call, r)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (e *Engine) rejoinCall(caller, call *flow.Pending, r *engine.Request) error {
	w := record.NewEncoder()
	defer w.Free()
	op, reports := call.RejoinOp(caller, r)
	reports = e.sendable(reports, e.set.Now())
	for _, report := range reports {
		w.Request(report, engine.ID{}, false)
	}
	w.Rejoined(op)
	_, err := e.recordOp(w, func(at engine.Position) {
		call.Timing = flow.Timing{Entered: record.Nanos(e.set.Now())}
		e.mu.flow.SendUndos(&record.Ending{Undos: reports}, at)
		e.mu.flow.Rejoin(call, op, at)
		e.mu.resumed.add(r.ID, e.set.Now())
	})
	return err
}

// resumeWithCalls records the ops in w and an operator's resume of p. A parked call continues with its caller, so that caller is resumed instead.
func (e *Engine) resumeWithCalls(w *record.Encoder, p *flow.Pending, facts *repair.Record, stay []engine.ID) (engine.Position, error) {
	f := e.mu.flow
	switch caller := f.GoesOnWith(p); {
	case caller == nil:
	case caller.Status == flow.Parked:
		e.mu.resumed.add(caller.Request.ID, e.set.Now())
		plan := f.WriteResumeOfCaller(w, caller)
		return e.resumeWithCalls(w, caller, plan.Record, plan.Stay)
	case !w.Empty():
		return e.recordOp(w, func(at engine.Position) { f.ApplyProgress(w, at) })
	case caller.Status == flow.InFlow:
		return engine.Position(e.last.Load()), nil
	default:
		return 0, fmt.Errorf("the call continues when %v reaches it again, but that run is waiting: see why with `pawl runs show`, or skip the call", caller.Request.Actor)
	}
	for _, call := range f.StalledCalls(facts) {
		if call.BlocksCaller() && call.Status == flow.Parked {
			if err := e.resumeAhead(call, facts); err != nil {
				return 0, err
			}
		}
	}
	return e.recordResume(w, p, stay)
}

// resumeAhead lets a call continue alone that keeps its run from coming to it again.
func (e *Engine) resumeAhead(call *flow.Pending, run *repair.Record) error {
	if run.HasCleanedUpSinceStall() {
		return fmt.Errorf("its parked call %v holds the actor of a caller, and would have to continue after the run's cleanup. "+
			"If that call needs nothing that the cleanup undid, resume the call first. Otherwise cancel the run", call.Request.ID)
	}
	w := record.NewEncoder()
	defer w.Free()
	_, err := e.recordResume(w, call, call.StayAtResume())
	return err
}

// skipCalls ends those of some callees that are still parked, and sends their undos. A callee that cleans up is still needed.
func (e *Engine) skipCalls(calls []*flow.Pending, why string) error {
	for _, p := range calls {
		if p == nil || p.Status != flow.Parked && !e.mu.flow.HasFailed(p) || p.Request.CleansUp {
			continue
		}
		e.mu.skipped.add(p.Request.ID, e.set.Now())
		if _, err := e.conclude(p, &engine.Outcome{Failure: flow.FailureOf(p, engine.ErrCanceled, why)}, record.FlagOperator); err != nil {
			return err
		}
	}
	return nil
}

// runGivenUp is the reason of that skip if the run is canceled or skipped.
const runGivenUp = "the run that called it was canceled or skipped"
