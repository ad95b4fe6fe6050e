package program

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file runs the scripts of workflows. A script belongs to a workflow if the type of its actor is one.
// ways.go checks the runs.

// methodRead is a read-only method whose result differs at each call.
const methodRead = "count"

// never is the Config.Linger with which runs stay in memory.
const never = 2 * mostTime

// inWorkflow reports whether a script is a step of a workflow's run.
func (p *Program) inWorkflow(script int) bool {
	for _, t := range p.Types {
		if t.Name == p.Actors[p.Scripts[script].Actor].Type {
			return t.Workflow
		}
	}
	return false
}

// methodOf returns the method that runs a script.
func (p *Program) methodOf(script int) string {
	if p.inWorkflow(script) {
		return engine.WorkflowMethod
	}
	return "run"
}

// counted returns the name under which a run records the present use of a name.
func (r *run) counted(name string) string { return name + when(r.round > 0, "#%d", r.round+1) }

// loop does the acts of a run's script in each of its rounds. A result ends the function.
func (r *run) loop() *dispatch.Result { return r.underLock(r.doRounds) }

func (r *run) doRounds() *dispatch.Result {
	for r.round = 0; r.round <= r.script.Loops; r.round++ {
		switch res := r.doRound(); {
		case r.retryFor != nil:
			return new(r.retry(r.retryFor, -1))
		case res != nil:
			return res
		}
	}
	return nil
}

func (r *run) doRound() (res *dispatch.Result) {
	for i, a := range r.script.Acts {
		if a.Beside {
			join := r.branch(i, a)
			defer func() { res = cmp.Or(res, join()) }()
		} else if res := r.actInRun(i, a); res != nil {
			return res
		}
	}
	return r.await(len(r.script.Acts), Act{Verb: AwaitAll}) // a smaller program may lack the last wait
}

// branch does an act on a goroutine of its own. Join waits for that, and adds what the act has reached the stamp.
func (r *run) branch(index int, a Act) (join func() *dispatch.Result) {
	b := &run{w: r.w, attempt: r.attempt, inst: r.inst, script: r.script, invocation: r.invocation, round: r.round, isBranch: true}
	b.stamp = stamp{Key: r.stamp.Key, Script: r.stamp.Script, Attempt: r.stamp.Attempt}
	var res *dispatch.Result
	var waiter *dispatch.Handover
	ended := false
	r.attempt.Run().Branch(func(err error) {
		if err == nil {
			res = b.actInRun(index, a)
		}
		if ended = true; waiter != nil {
			waiter.Wake()
		}
	})
	return func() *dispatch.Result {
		if !ended {
			waiter = r.attempt.Run().Rendezvous()
			if err := waiter.Wait(); err != nil {
				return r.broken(err)
			}
		}
		s := &r.stamp
		s.Events = append(s.Events, b.stamp.Events...)
		s.Paid, s.Calls, s.Heard = append(s.Paid, b.stamp.Paid...), append(s.Calls, b.stamp.Calls...), append(s.Heard, b.stamp.Heard...)
		return res
	}
}

func (r *run) actInRun(index int, a Act) *dispatch.Result {
	r.cleaning = a.CleanUp
	switch a.Verb {
	case DropUndos:
		return r.dropUndos()
	case Stretch:
		return r.stretch(index, a)
	case Nap:
		open := r.parts
		defer func() { r.parts = open }()
		r.parts, a.Verb = nil, Sleep
		return r.actInRun(index, a)
	case Timer, Sleep:
		name := fmt.Sprintf("s%d.%d", r.stamp.Script, index)
		r.w.sleepBegins(r, name, a.After)
		q, err := r.attempt.Run().Sleep(r.scope(a), name, time.Now().Add(a.After))
		if err != nil {
			return r.broken(err)
		}
		if r.parts = append(r.parts, q); a.Verb == Sleep {
			return r.await(index, a)
		}
		return nil
	case Await:
		if res := r.ask(index, a); res != nil {
			return res
		}
		return r.await(index, a)
	case AwaitAll, AwaitAny:
		return r.await(index, a)
	case Read:
		return r.read(index)
	}
	return r.act(index, a)
}

// await waits for the questions, timers and delegates that the run has made since its last wait.
func (r *run) await(index int, a Act) *dispatch.Result {
	join := &dispatch.Join{All: a.Verb != AwaitAny, Parts: r.parts}
	if r.parts = nil; len(join.Parts) == 0 {
		return nil
	}
	if err := r.labelWait(join.Parts); err != nil {
		return r.broken(err)
	}
	answers, first, err := r.attempt.Run().Await(r.attempt, join)
	if stop := r.inst.c.pass(r.attempt); stop != nil {
		err = stop
	}
	place := "wait " + strconv.Itoa(index)
	if err != nil {
		f, res := r.interrupted(err)
		if res != nil {
			return res
		}
		r.stamp.Heard = append(r.stamp.Heard, place+": "+describe(f))
		r.w.passes(r, place, describe(f), true)
		return r.caught(a, f)
	}
	var failure *engine.Failure
	var seen string
	answered, whole := join.Parts, answers
	if !join.All {
		answered = answered[first:]
	}
	for i := range whole {
		if answered[i].IsDelegate() && whole[i].Failure == nil {
			r.w.checkChildFreed(r, answered[i].ID())
		}
	}
	answers = unpack(answered, whole)
	for _, x := range answers {
		if r.heard(x); x.Failure != nil {
			failure, seen = x.Failure, seen+fmt.Sprintf("%s: %s; ", x.Name, describe(x.Failure))
		} else {
			seen += fmt.Sprintf("%s: %q; ", x.Name, x.Value)
		}
	}
	if !join.All || slices.ContainsFunc(join.Parts, func(q *dispatch.Question) bool { return !q.IsDelegate() }) {
		r.w.seals(r)
	}
	r.w.passes(r, place, seen, failure != nil)
	r.w.waitEnded(r, answers)
	if err := cmp.Or(r.reply(answered, whole), r.leaveLosers(a, join.Parts, first)); err != nil {
		return r.broken(err)
	}
	return r.caught(a, failure)
}

// read does the act Read.
func (r *run) read(index int) *dispatch.Result {
	var o *engine.Outcome
	call := dispatch.Call{To: r.helper(), Method: methodRead}
	step, err := r.attempt.Run().Read(call)
	if err == nil {
		o, err = step.Await(func(ctx context.Context) (*engine.Outcome, error) { return r.attempt.Worker().Read(ctx, call) }).Outcome(r.attempt)
	}
	if err == nil && o.Failure != nil {
		err = &dispatch.FailureError{Failure: o.Failure}
	}
	if err != nil {
		_, res := r.interrupted(err)
		return res
	}
	r.w.passes(r, "read "+strconv.Itoa(index), string(o.Value), false)
	return nil
}

// helper returns the actor for the undos and reads of a script. A workflow has no methods for them.
func (r *run) helper() engine.Actor {
	if r.attempt.Run() != nil {
		return engine.Actor{Type: r.w.p.Types[0].Name, ID: r.w.p.inGroupOf(r.inst.id, "for"+r.inst.id.ID)}
	}
	return r.inst.id
}

// nextReading returns the result of methodRead.
func (w *world) nextReading() []byte {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.readings++
	return strconv.AppendInt(nil, int64(w.readings), 10)
}
