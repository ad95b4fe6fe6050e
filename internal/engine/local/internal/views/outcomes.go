package views

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
	"github.com/pawl-go/pawl/queue"
)

// This file describes an ended invocation from its records.

// endedInfo reads an ended invocation from the journal; ok is false if it is
// no longer kept.
func (v *Views) endedInfo(c completed.Entry) (*engine.Info, bool, error) {
	in, mayBeOutdated, err := v.readEnded(c)
	if in == nil || !mayBeOutdated {
		return in, in != nil, err
	}
	last, err := v.isLast(c)
	return in, last && err == nil, err
}

// readEnded describes an outcome of the journal, or returns nil. If mayBeOutdated, the description holds only if isLast.
func (v *Views) readEnded(c completed.Entry) (_ *engine.Info, mayBeOutdated bool, _ error) {
	f, err := v.ReadOutcome(c.ID, c.At)
	if err != nil || f.At == 0 || isErased(f.Outcome.Failure) {
		return nil, false, err
	}
	r, err := v.RequestOf(c.ID, f)
	if err != nil {
		return nil, false, err
	}
	in := infoOfEnded(r, &f.Ending)
	return in, f.Flags&record.FlagKept != 0 || mayComeBack(r, in.Status), nil
}

// mayComeBack reports whether an ended invocation may continue under its id, after a redo or a renewal.
func mayComeBack(r *engine.Request, s engine.Status) bool {
	return r.IsRun() || s != engine.StatusDone && r.Delegation != nil
}

// infoOfEnded describes an invocation by its last request and its outcome.
func infoOfEnded(r *engine.Request, f *record.Ending) *engine.Info {
	in := &engine.Info{
		Request: r, Status: engine.StatusDone, Outcome: f.Outcome, LastError: f.Outcome.Failure,
		Attempts: f.Attempts(), Lost: f.Lost, Ended: f.Ended,
	}
	in.Began, in.Ran = f.Began(), f.Ran
	if r.IsRun() {
		in.Fingerprint = f.Finger
	}
	switch fail := f.Outcome.Failure; {
	case fail == nil:
	case f.Flags&(record.FlagOperator|record.FlagStopped) != 0 && fail.Code == string(engine.ErrCanceled):
		in.Status = engine.StatusCanceled
	default:
		in.Status = engine.StatusFailed
	}
	in.Why = in.Explain(f.Ended)
	return in
}

// isLast reports whether the outcome of an invocation is the last word on
// it: it may be kept as parked, be open again, or have ended anew.
func (v *Views) isLast(c completed.Entry) (bool, error) {
	open, _, err := v.src.OpenStep(c.ID)
	if open != nil || err != nil {
		return false, err
	}
	at, err := v.FindEnded(c.ID)
	return at == c.At, err
}

// RequestOf finds the request of an ended invocation; one that is no longer kept has an
// id only. Of a copy that was put in it stands in the record of the outcome.
func (v *Views) RequestOf(id engine.ID, f *EndedRecord) (*engine.Request, error) {
	r, err := v.readRequest(id, cmp.Or(f.asked, f.At))
	if r == nil && err == nil {
		r = &engine.Request{Frame: engine.Frame{ID: id}, Step: max(1, f.Step), Keyed: f.Finger != 0}
	}
	return r, err
}

// readRequest reads the request of an invocation's step from its record; nil
// if that is no longer kept. Of the chain of callers only the next and the
// outermost are there.
func (v *Views) readRequest(id engine.ID, at engine.Position) (*engine.Request, error) {
	b, err := v.readAbout(id, at)
	if errors.Is(err, queue.ErrReleased) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read request of %s: %w", id, err)
	}
	d := record.Decoder{Rest: b}
	for d.Next() {
		if d.Field == record.OpLoaded && idIn(d.Body, 1) == id {
			return flow.LoadedRequest(d.Body)
		}
		if d.Field == record.OpImported && !mutant.Is(mutant.ImportedUnnamed) {
			return flow.ImportedRequest(d.Body, id)
		}
		body := d.Body
		if d.Field == record.OpOutcome {
			var x record.OutcomeOp
			if err := x.Decode(d.Body); err != nil {
				return nil, fmt.Errorf("read request of %s: %w", id, err)
			}
			body = x.Tail
			if x.ID != id || body == nil {
				continue
			}
		} else if d.Field != record.OpRequest {
			continue
		}
		var x record.RequestOp
		if err := x.Decode(body, nil); err != nil {
			return nil, fmt.Errorf("read request of %s: %w", id, err)
		}
		if d.Field == record.OpRequest && x.Request.ID != id {
			continue
		}
		return x.LooseRequest(id), nil
	}
	return nil, d.Err
}
