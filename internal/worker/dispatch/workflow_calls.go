package dispatch

import (
	"cmp"
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// This file has the calls and the reads of a run. Any number of its branches may wait for them at the same time.

// Pending is a wait for an outcome that has taken its place among the waits of a run. Outcome must be called once.
type Pending struct {
	*Handover
	Outcome func(context.Context) (*engine.Outcome, error)
}

// beginCall makes a call of a run one that is made once. Outside of runs, with a nil r, it does nothing.
func (r *Run) beginCall(call *Call) (s *replay.Step, err error) {
	switch {
	case r == nil:
		return nil, nil
	case call.Method == engine.WorkflowMethod:
		return nil, r.attempt.errorf(engine.ErrBadMethod, "a workflow cannot call the workflow %v, which may wait for months: delegate to it, which starts a child workflow, and wait for the child", call.To)
	case call.Key != "" || call.Detached:
		return nil, r.attempt.errorf(engine.ErrBadMethod, "the calls of a workflow happen once by themselves, and cannot have a key or be detached: leave that out, or use a tell")
	}
	s, call.Once, err = r.begin(replay.Call, call.stepName(), inputOf(call))
	return s, err
}

// parkAtCall ends the attempt at a call that needs an operator, and parks the invocation. The error has no record, so the code
// must not act on it: a replay could make the call after the clean-ups that the error has led to.
func (attempt *Attempt) parkAtCall(why *engine.Failure) error {
	attempt.c.mu.Lock()
	attempt.progressing()
	attempt.stopToPark(why)
	attempt.c.mu.Unlock()
	return attempt.Check()
}

// replaysCall settles the wait for a call, and returns true, if the history has its value. The run may be nil.
func (r *Run) replaysCall(p *Wait) bool {
	if r == nil || r.c.rehearsal != nil {
		return false
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	m := r.attempt.e.history.find(p.id)
	if m == nil || m.Result == nil || !p.step.HasRecordedEnd() {
		return false
	}
	p.resp = engine.Response{ID: p.id, Outcome: m.Result}
	p.settled.Store(true)
	return true
}

// AwaitCall begins the wait for a call of the run.
func (r *Run) AwaitCall(p *Wait) Pending {
	h, stored := r.open(p.step, nil), p.settled.Load()
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if p.handover = h; r.callTurn == nil {
		r.callTurn = make(chan struct{}, 1)
	}
	if r.host != nil { // the answer then comes while the callee runs
		r.askIdle()
	}
	if h.wait.Stage() == replay.Held || h.wait.Recorded() != nil {
		p.leaveToOthers()
	}
	return Pending{h, func(ctx context.Context) (o *engine.Outcome, err error) {
		err = h.do(ctx, stored, func(ctx context.Context) (_ replay.End, err error) {
			o, err = r.awaitCall(ctx, p)
			switch {
			case err != nil, o.Failure == nil, p.step.HasRecordedEnd(), r.attempt.e.canceled() != nil:
			case replay.LacksDeclaration(o.Failure): // each retry would park a further call
				o, err = nil, r.attempt.parkAtCall(engine.Fail(engine.ErrBadState, o.Failure.Message).From(p.id))
			case o.Failure.UnsettledCall() != "":
				o, err = nil, r.attempt.parkAtCall(engine.WaitsForSettlement(o.Failure.UnsettledCall()))
			}
			end := r.endOf(p.id, o, stored)
			if end.How == replay.Refused && p.resp.LeavesEffect {
				end.How = replay.RefusedInDoubt
			}
			return end, err
		})
		if err != nil && engine.CodeOf(err) == "" {
			err = p.unknown(err)
		}
		return r.attempt.forCode(o, err)
	}}
}

// awaitCall lets one of the waiting branches at a time give up the turn of the actor.
func (r *Run) awaitCall(ctx context.Context, p *Wait) (*engine.Outcome, error) {
	select {
	case r.callTurn <- struct{}{}:
	default:
		r.c.mu.Lock()
		p.leaveToOthers()
		r.c.mu.Unlock()
		select {
		case r.callTurn <- struct{}{}:
		case <-p.Settled():
			return p.outcomeForCode(), nil
		case <-ctx.Done():
			return nil, p.unknown(context.Cause(ctx))
		}
	}
	defer func() { <-r.callTurn }()
	return r.attempt.await(ctx, p)
}

// Reading is a step that reads something outside of the run. Later attempts get the same result.
type Reading struct {
	run  *Run
	note note
}

// Read begins the step of a read-only call.
func (r *Run) Read(call Call) (*Reading, error) {
	n, err := r.beginNote(replay.ReadOnlyCall, call.stepName(), inputOf(&call))
	return &Reading{r, n}, err
}

// Observe begins the step of any other read. The name must have all its arguments.
func (r *Run) Observe(name string) (*Reading, error) {
	n, err := r.beginNote(replay.Read, name, nil)
	return &Reading{r, n}, err
}

// Recorded reports whether the run has the result.
func (g *Reading) Recorded() bool { return g.note.Result != nil && !mutant.Is(mutant.ReadRepeated) }

// ForgetParked is for a read of another invocation's outcome. If the record says that the invocation is parked, and the code has made no step since,
// the run reads again. Otherwise no resume would get the run past that error.
func (g *Reading) ForgetParked() {
	r := g.run
	if o := g.note.Result; o == nil || !saysParked(o) {
		return
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if r.c.rehearsal == nil && r.replay.IsLastEnd(g.note.step) {
		g.note.Result = nil
	}
}

// Await begins a wait for the result, which calls read unless that result is recorded.
func (g *Reading) Await(read func(context.Context) (*engine.Outcome, error)) Pending {
	h, stored := g.run.open(g.note.step, nil), g.Recorded()
	return Pending{h, func(ctx context.Context) (*engine.Outcome, error) {
		var learnt *engine.Outcome
		err := h.do(ctx, stored, func(ctx context.Context) (_ replay.End, err error) {
			if !stored {
				g.note.Result = nil
				learnt, err = g.learn(ctx, read)
			}
			end := g.run.endOf(g.note.ID, nil, stored)
			if end.Result = g.note.Result; err != nil {
				end.How, end.Failure = replay.Failed, engine.FailureOf(err)
			}
			return end, err
		})
		return g.run.attempt.forCode(ofStep(g.note.ID, cmp.Or(learnt, g.note.Result)), err)
	}}
}

// learn calls read, and records its result.
func (g *Reading) learn(ctx context.Context, read func(context.Context) (*engine.Outcome, error)) (*engine.Outcome, error) {
	attempt := g.run.attempt
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	attempt.c.mu.Lock()
	canceled, returned := attempt.progress.Load().canceled, g.run.whenReturned()
	attempt.c.mu.Unlock()
	if attempt.Canceled() != nil || shielded(ctx) { // a read that cleans up may continue
		canceled = nil
	}
	go func() {
		defer stop()
		select {
		case <-canceled:
		case <-returned:
		case <-ctx.Done():
		}
	}()
	o, err := read(ctx)
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, cmp.Or(attempt.Check(), attempt.Canceled(), err)
	case err != nil || o == nil:
		return nil, err
	case o.Failure != nil && o.Failure.Temporary():
		return nil, attempt.errorf(engine.Code(o.Failure.Code), "%s", o.Failure.Message)
	}
	g.note.Result, err = g.run.keepRead(g.note, o)
	return o, err
}
