package local

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/repair"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// The rules of a redo are in package repair. This file reads the rows, takes the runs from their workers, and records.

var (
	errRunChanged = errors.New("the run changed after its redo was planned: look at the plan again")
	errRunBusy    = errors.New("its code is running, or is about to: try again when the run waits")
)

// PlanRedo implements engine.Operator.
func (o operator) PlanRedo(ctx context.Context, id engine.ID, from string) (*engine.RedoPlan, error) {
	x, err := o.planRedo(ctx, id, from, dryPasses{}, true)
	if err != nil {
		return nil, err
	}
	x.Plan.FailsAgain = x.FailsAgain
	return &x.Plan, nil
}

func (o operator) planRedo(ctx context.Context, id engine.ID, from string, known dryPasses, isShown bool) (*flow.Redo, error) {
	in, err := o.Invocation(ctx, id)
	if err != nil {
		return nil, err
	}
	run, err := o.e.copyOf(id)
	switch {
	case err != nil:
		return nil, err
	case run == nil && in.Request.IsRun():
		return nil, errors.New("its steps are not kept, so it cannot be redone. It was ended by force or under an older release, its id became free, " +
			"or it had undos in other groups when the application got shards")
	case run == nil || !run.Request.IsRun():
		return nil, errors.New("it is not the run of a workflow")
	case engine.RedoOptionsOf(ctx).Resume && !run.Ended:
	case (in.Status == engine.StatusCanceled || run.Canceled) && !run.MissedDeadline:
		return nil, repair.ErrCanceledRun
	case run.Status == flow.Scheduled:
		return nil, errors.New("it has not started yet, so there is nothing to redo")
	case run.Ended && run.Request.Delegation != nil:
		return nil, fmt.Errorf("its parent already received its error: redo the parent %v, which accepts the same step name", run.Request.Delegation.For)
	}
	var unanswered error
	source := flow.Source{Read: o.e.copyOf, IsFree: o.e.isFree, Review: func(run *flow.Copy) (review *replay.Review) {
		if unanswered == nil {
			review, unanswered = askDryPass[replay.Review](ctx, o.e, known, replay.ReviewQuestion, run)
		}
		return review
	}}
	source.ForeseesFailure, source.Outlook = isShown, func(run *flow.Copy) *replay.Outlook {
		outlook, _ := askDryPass[replay.Outlook](ctx, o.e, known, replay.OutlookQuestion, run) // without an outlook, the plan follows the record
		return outlook
	}
	source.LearnCalls = func(ended *flow.Pending) error {
		_, err := o.e.learnResumedCalls(ended)
		return err
	}
	x, err := flow.PlanRedo(run, from, engine.RedoOptionsOf(ctx), engine.ClearProgressOf(ctx), o.e.origin, o.e.set.Now(), source)
	if err = cmp.Or(unanswered, err); err == nil {
		text, _ := json.Marshal(x.Plan) // it has only strings and a time
		x.Plan.Digest = engine.Derive("redo", string(text)).String()
	}
	return x, err
}

// copyOf returns a copy of an invocation that is open, or whose last row the ledger keeps; else nil. mu is not held.
func (e *Engine) copyOf(id engine.ID) (*flow.Copy, error) {
	var open *flow.Pending
	var row []byte
	var err error
	e.mu.read(func() { open, row, err = e.findRow(id) })
	if row == nil {
		return nil, err
	}
	p, err := flow.DecodeStored(row)
	if err != nil {
		return nil, err
	}
	c := &flow.Copy{Pending: p, Row: row}
	if open != nil {
		return c, nil
	}
	ended, err := e.ledger.EndedRun(id)
	if ended == nil {
		return nil, err
	}
	c.SetEnd(&ended.Ending)
	return c, nil
}

// isFree implements flow.Source.IsFree. A run keeps its id also if the ledger lacks its steps. mu is not held.
func (e *Engine) isFree(run engine.Actor) (bool, error) {
	if own := e.set.Shard; run.Shard(own.Count) != own.Index {
		return false, fmt.Errorf("the redo cannot see whether %v keeps its id, since that run is in another shard: keep the start, and start that run by hand", run)
	}
	id := e.origin.RunID(run)
	if open, err := e.copyOf(id); open != nil || err != nil {
		return false, err
	}
	ended, err := e.ledger.EndedRunHead(id)
	return ended == nil, err
}

// findRow is find, and also returns the present or the last row. mu is held, and released meanwhile.
func (e *Engine) findRow(id engine.ID) (open *flow.Pending, row []byte, err error) {
	for f := e.mu.flow; ; {
		if open, err = e.find(id); err != nil {
			return nil, nil, err
		}
		if open != nil {
			taken := open.Taken()
			return open, taken.Encode(), nil
		}
		moves := f.Ledger.Stored.Moves(id)
		e.mu.without(func() { row, err = e.ledger.EndedRow(id) })
		if err != nil || f.Requests[id] == nil && moves == f.Ledger.Stored.Moves(id) {
			return nil, row, err
		}
	}
}

// Redo implements engine.Operator. Each run has a record of its own, the children first. No run begins before the last record.
func (o operator) Redo(ctx context.Context, id engine.ID, from, digest string) error {
	if engine.RedoOptionsOf(ctx).Resume {
		return errors.New("the plan is that of a resume: resume the run")
	}
	known := dryPasses{}
	x, err := o.planRedo(ctx, id, from, known, false)
	if err != nil {
		return err
	}
	if digest != "" && digest != x.Plan.Digest {
		return errRunChanged
	}
	if err := checkDecided(&x.Plan); err != nil || !x.Plan.Redone.IsZero() {
		return err
	}
	release, err := o.e.takeFromWorkers(ctx, childrenFirst(x))
	defer release()
	if err != nil {
		return err
	}
	if x, err = o.planRedo(ctx, id, from, known, false); err != nil || digest != "" && digest != x.Plan.Digest || !x.Plan.Redone.IsZero() {
		return cmp.Or(err, errRunChanged)
	}
	if err := checkDecided(&x.Plan); err != nil {
		return err
	}
	for _, run := range childrenFirst(x) {
		by := operator{e: o.e}
		if run == x {
			by = o
		}
		logs, err := o.e.logsOf(run.Decided.FreedChildren)
		if err != nil {
			return err
		}
		o.e.awaitRoom(2 * len(run.Row))
		if err := o.act(ctx, func(*flow.Flow) (engine.Position, error) { return o.e.recordRedo(by.as(ctx).call, run, logs) }); err != nil {
			return err
		}
	}
	return nil
}

// checkDecided returns an error if a plan asks about a step.
func checkDecided(plan *engine.RedoPlan) error {
	if names := plan.Undecided(); names != nil && asksAboutCause(*plan) {
		return fmt.Errorf("the record does not say with which error the run failed, so these steps need a choice: %q. For each, pass --keep STEP to keep its result, or --repeat STEP to run it again", names)
	} else if isAboutAnswer := plan.From == "" && plan.Why != ""; names != nil && isAboutAnswer {
		return fmt.Errorf("the events that these waits received may refer to an older result: %q. Pass --repeat to wait for a new event, or --keep to use the old one", names)
	} else if names != nil {
		return fmt.Errorf("these steps took effect, have no undo, and the code does not say whether to repeat them: %q. For each, pass --keep STEP to keep its result, or --repeat STEP to run it again", names)
	}
	return nil
}

func asksAboutCause(plan engine.RedoPlan) bool {
	return slices.ContainsFunc(plan.Steps, func(s engine.RedoStep) bool { return s.MayBeCause }) || slices.ContainsFunc(plan.Children, asksAboutCause)
}

func childrenFirst(x *flow.Redo) (list []*flow.Redo) {
	for _, child := range x.Children {
		list = append(list, childrenFirst(child)...)
	}
	return append(list, x)
}

// takeFromWorkers pauses some runs until release is called, as a purge does. Those that wait in memory then go to disk. It
// gives them 5 s for that.
func (e *Engine) takeFromWorkers(ctx context.Context, runs []*flow.Redo) (release func(), err error) {
	const pause, pauses = 5 * time.Millisecond, 1000
	release = func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		for _, x := range runs {
			e.endPurge(x.Request.Actor)
			e.shareMutex()
		}
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.flow
	for _, x := range runs {
		f.Purging[x.Request.Actor]++
		if a := f.Actors.Get(x.Request.Actor); a != nil {
			f.TellPause(a)
		}
		e.shareMutex()
	}
	waited := 0
	for _, x := range runs {
		for ; atWorker(f.Requests[x.Request.ID]); waited++ {
			if waited == pauses || ctx.Err() != nil {
				return release, errRunBusy
			}
			e.mu.without(func() { time.Sleep(pause) })
		}
	}
	return release, nil
}

// atWorker reports whether a worker has p, which may be nil, or one of its calls.
func atWorker(p *flow.Pending) bool {
	return p != nil && p.Status == flow.InFlow && (p.Worker != nil || p.Child != nil)
}

// recordRedo records the redo of one run, unless its row has changed. Logs are those of its freed children. mu is held, and released meanwhile.
func (e *Engine) recordRedo(call *record.SessionOp, x *flow.Redo, logs flow.EndedLogs) (engine.Position, error) {
	f, now := e.mu.flow, e.set.Now()
	p, row, err := e.findRow(x.Request.ID)
	switch {
	case err != nil || !bytes.Equal(row, x.Row):
		return 0, cmp.Or(err, errRunChanged)
	case atWorker(p):
		return 0, errRunBusy
	case p != nil:
		if p, err = e.takeIn(p); err != nil {
			return 0, err
		}
	}
	for _, id := range x.Decided.Skips {
		if err := e.skipCalls([]*flow.Pending{f.Requests[id]}, "an operator chose to make the call again"); err != nil {
			return 0, err
		}
	}
	e.leaveRequests(x.Request.Actor, e.heldRequests(p)) // the redo may drop their events
	w := record.NewEncoder()
	defer w.Free()
	w.Call = call
	x.Write(w, now)
	logs.Write(w)
	sent, resumes, stay := e.sendable(x.Requests, now), p != nil && x.Stopped(), x.Decided.Stay
	f.OrderRedo(x, sent)
	for _, r := range sent {
		w.Request(r, engine.ID{}, false)
	}
	if resumes {
		w.Resumed(x.Request.ID, stay)
	}
	returnEvents := func() {}
	if x.Reopens() {
		returnEvents = f.WriteReportedEvents(w, x.Request)
	}
	return e.recordOp(w, func(at engine.Position) {
		f.ApplyProgress(w, at)
		logs.Apply(f, at)
		if f.SendUndos(&record.Ending{Undos: sent}, at); resumes {
			p.Timing = flow.Timing{Entered: record.Nanos(now)}
			f.Resume(p, stay, at)
		}
		returnEvents()
	})
}
