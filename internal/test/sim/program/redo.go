package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Redo is the trouble in which an operator redoes a run from one of its steps. The books judge the result.
const Redo Trouble = "redo"

// WithRedos lets an operator redo runs of a program, also when all have ended, and returns the program. Twins have no
// redos, since a redo takes a run out of memory.
func WithRedos(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x2ed0))
	if p.Calm || r.IntN(3) == 0 {
		return p
	}
	for range 3 {
		p.Failures = append(p.Failures, Failure{Step: 1 + r.IntN(10+30*len(p.Scripts)), Trouble: Redo})
		p.Moments = append(p.Moments, Moment{At: time.Duration(r.Int64N(int64(longWait))) >> r.IntN(10), Trouble: Redo})
	}
	slices.SortStableFunc(p.Failures, func(x, y Failure) int { return x.Step - y.Step })
	return p
}

// redoAtEnd redoes a run that has stopped, if the program has redos.
func (w *world) redoAtEnd() error {
	if !slices.ContainsFunc(w.p.Moments, func(m Moment) bool { return m.Trouble == Redo }) {
		return nil
	}
	if err := w.redo(); err != nil {
		return err
	}
	return w.schedule()
}

// redo tries the steps of all runs in a random order, until a redo is accepted.
func (w *world) redo() error {
	type choice struct {
		id   engine.ID
		from string
	}
	var choices []choice
	for n, s := range w.p.Scripts {
		if !w.p.inWorkflow(n) {
			continue
		}
		id := w.life.checker.Origin().RunID(w.actorOf(n))
		choices = append(choices, choice{id, ""}, choice{id, fmt.Sprint("charge", n)})
		for i, a := range s.Acts {
			step := map[Verb]string{Charge: fmt.Sprintf("%d.%d", n, i), Sleep: fmt.Sprintf("s%d.%d", n, i), Timer: fmt.Sprintf("s%d.%d", n, i), Delegate: strconv.Itoa(a.Script)}[a.Verb]
			if a.Verb == Stretch && len(a.Lines[0]) > 0 {
				step = a.Lines[0][0].Name
			}
			if step != "" {
				choices = append(choices, choice{id, step}, choice{id, step + "#2"})
			}
		}
	}
	first := w.redoChoices()
	for _, i := range w.choose.Perm(len(choices)) {
		c := choices[i]
		if ctx, plan, err := w.planAnswering(c.id, c.from, first); err == nil && w.mayRedo(plan) && !ordersSecondCharge(plan) {
			w.redoAsPlanned(ctx, c.id, c.from, plan)
			break
		}
	}
	return nil
}

// redoAsPlanned reports whether the redo is accepted. It is refused if a worker has the run.
func (w *world) redoAsPlanned(ctx context.Context, id engine.ID, from string, plan *engine.RedoPlan) bool {
	w.setFull(false)
	if w.p.OpenRuns != nil {
		if in, err := w.life.checker.Operator().Invocation(ctx, id); err == nil {
			defer w.scriptGoesBack(&in)()
		}
	}
	err := w.life.checker.Operator().Redo(ctx, id, from, plan.Digest)
	if w.note("an operator redoes %+v: %v", *plan, err); err == nil {
		w.mu.Lock()
		w.noteRedo(plan, plan.Choices.Repeat)
		w.mu.Unlock()
		w.noteRedoneRequests(plan)
	}
	return err == nil
}

// mayRedo is false if code of a run is at a gate, which the redo would wait for. It is also false if a run has succeeded, or a
// child run would start anew, since the logs of a program have one entry for each id.
func (w *world) mayRedo(plan *engine.RedoPlan) bool {
	id, _ := engine.ParseID(plan.ID) // the engine has written it
	if in, err := w.life.checker.Operator().Invocation(context.Background(), id); err != nil || in.Status == engine.StatusDone {
		return false
	}
	w.mu.Lock()
	runs := false
	for r := range w.running {
		runs = runs || r.invocation.id == plan.ID
	}
	w.mu.Unlock()
	restarts := slices.ContainsFunc(plan.Steps, func(s engine.RedoStep) bool {
		name, _, _ := strings.Cut(s.Name, "#")
		script, _ := strconv.Atoi(name)
		return s.Kind == "delegate" && s.Fate != engine.RedoGoesOn && s.Fate != engine.RedoKeepsResult && w.p.inWorkflow(script)
	})
	return !runs && !restarts && !slices.ContainsFunc(plan.Children, func(child engine.RedoPlan) bool { return !w.mayRedo(&child) })
}

// noteRedo lets a run take another way, and repeat the requests that the operator was shown. mu is held.
func (w *world) noteRedo(plan *engine.RedoPlan, repeats []string) {
	id, _ := engine.ParseID(plan.ID) // the engine has written it
	v := w.invocation(id)
	if v.renews(true); plan.From != "" {
		clear(v.way)
	}
	for _, callee := range w.invocations { // a callee that is parked with the run continues with it
		if callee.nested && callee.origin == v {
			callee.renews(true)
		}
	}
	v.redone, v.wentBack, v.unfit, v.repeats = true, true, [builds]bool{}, append(v.repeats, repeats...)
	v.returnedAt, v.retries, v.failures, v.rejected = time.Time{}, false, map[int]int{}, ""
	for _, s := range plan.Steps {
		if s.Kind != "action" && (s.Fate == engine.RedoReport || s.Fate == engine.RedoRepeat || s.Fate == engine.RedoUndo || s.Fate == engine.RedoWasUndone) {
			w.resends++
		}
		if s.Fate == engine.RedoRepeat && repeats != nil { // the plan shows the clean-ups that follow a repeated step
			v.repeats = append(v.repeats, engine.StepName(s.Name))
		}
	}
	v.step = 0 // its step arrives anew: see noteLateCalls
	v.late = v.late || slices.ContainsFunc(w.life.comps, func(c *worker) bool { return c.drains.Load() && !c.gone.Load() })
	w.res.Redos++
	for i := range plan.Children {
		w.noteRedo(&plan.Children[i], repeats)
	}
}

// inReportedCall reports whether operators have the report of a call that has made a charge.
func (c *checker) inReportedCall(x *charge) bool {
	for _, v := range x.by {
		for ; v != nil && v.nested && c.res.Redos > 0; v = v.origin {
			if c.reported[v.id] {
				return true
			}
		}
	}
	return false
}

// noteRedoneRequests reads the requests of the runs that a redo has changed. It asks the engine without holding mu: in a cluster the
// answer takes time, and virtual time stops while a goroutine waits for a mutex.
func (w *world) noteRedoneRequests(plan *engine.RedoPlan) {
	id, _ := engine.ParseID(plan.ID) // the engine has written it
	if in, err := w.life.checker.Operator().Invocation(context.Background(), id); err == nil {
		w.mu.Lock()
		v := w.invocation(id)
		v.deadline = in.Request.Deadline()                                             // that of a failed run has ended with it
		if r := in.Request; v.above != nil && r.Caller == nil && r.Delegation == nil { // it has answered, as before a resume
			v.parked, v.above = true, nil
		}
		w.mu.Unlock()
	}
	for i := range plan.Children {
		w.noteRedoneRequests(&plan.Children[i])
	}
}
