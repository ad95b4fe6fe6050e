package program

import (
	"context"
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/fit"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
)

// This file rehearses the open and parked runs of a program on its unchanged scripts. Each run must continue, and nothing may happen.

// rehearseEvery is the number of steps of the schedule between two rehearsals.
const rehearseEvery = 29

// scriptFails is the error of a rehearsed script that passes an error on.
const scriptFails = "the script passes an error on"

// rehearse is called while all goroutines wait.
func (w *world) rehearse() error {
	if w.res.Steps < w.nextRehearsal || w.rollout > 0 {
		return nil
	}
	if w.nextRehearsal = w.res.Steps + rehearseEvery; w.p.RehearsesLess {
		w.nextRehearsal += 5 * rehearseEvery
	}
	var code dispatch.Config
	for _, t := range w.p.Types {
		hosted := (&worker{life: w.life}).host(t)
		hosted.New = func(id string) dispatch.Instance {
			return rehearsed{newInstance(nil, engine.Actor{Type: t.Name, ID: id}), w, 0}
		}
		code.Types = append(code.Types, hosted)
	}
	release, last := fit.Release{Code: dispatch.NewRehearser(code)}, w.life.checker.Last()
	release.Code.Values = func() large.Place { return w.life.checker }
	found, err := release.Rehearse(context.Background(), w.life.checker.Operator())
	if err != nil {
		return err
	}
	for _, v := range found.Verdicts {
		failsAgain := v.Parked && v.Forecast == string(rehearsal.Fails) && v.Detail == scriptFails                          // at its frontier, for a final refusal
		failsAgain = failsAgain || strings.Contains(v.Detail, "with --keep") || strings.Contains(v.Detail, "with --repeat") // it asks an operator, since the script lacks a declaration
		if w.res.Rehearsed += v.Count; v.Forecast != string(rehearsal.GoesOn) && !failsAgain &&
			!w.exempt(refusedRepetition, v.Example, v.Forecast == string(rehearsal.NewStep) && w.followsRefusedRepetition(v.Added)) {
			return fmt.Errorf("a rehearsal: the unchanged code gives %+v", v)
		}
	}
	if w.life.checker.Last() != last {
		return fmt.Errorf("a rehearsal: the engine has written behind the record %d", last)
	}
	return nil
}

// followsRefusedRepetition reports whether the only added step is the next card of a charge that a repair has repeated in its place,
// and that the bank has then refused.
func (w *world) followsRefusedRepetition(added []string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.bank.charges {
		place, _, isRepeated := strings.Cut(c.name[strings.LastIndex(c.name, ":")+1:], "@")
		name, _, _ := strings.Cut(place, "#")
		if isRepeated && c.refused && len(added) == 1 && (added[0] == place+"b" || added[0] == name) {
			return true
		}
	}
	return false
}

// rehearsed is a run in a rehearsal or a dry pass. Its script has a world of its own, so that the checks of the real one do not see the attempt.
type rehearsed struct {
	*instance
	real  *world
	build int
}

// Invoke implements dispatch.Instance.
func (i rehearsed) Invoke(attempt *dispatch.Attempt, _ *dispatch.Method, _ []byte) dispatch.Result {
	if isOfOrders(i.id.Type) {
		return i.real.runOfOrders(attempt)
	}
	if isOfClaims(i.id.Type) {
		return i.real.runClaim(attempt, nil, i.build)
	}
	if isOfBaskets(i.id.Type) {
		return i.real.runBasket(attempt)
	}
	if isOfFees(i.id.Type) {
		return i.real.runFee(attempt, i.build)
	}
	if isOfDesks(i.id.Type) {
		return i.real.runDesk(attempt, i.build)
	}
	if isOfDigests(i.id.Type) {
		return i.real.runDigest(attempt, func() bool { return false })
	}
	w := newWorld(i.real.p, &Result{Exempted: map[Exemption]int{}})
	i.c = &worker{Worker: attempt.Worker(), build: i.build, life: &life{w: w, at: func(sim.Point) error { return nil }}}
	i.c.gone.Store(true)
	n := scriptOf(attempt.Request())
	r := &run{attempt: attempt, inst: i.instance, w: w, script: &w.p.Scripts[n], stamp: stamp{Key: stepKey(attempt.ID(), attempt.Step()), Script: n}}
	w.begins(r)
	i.real.mu.Lock()
	if v := i.real.invocations[r.invocation.id]; v != nil {
		r.invocation.name = v.name // the inputs of its actions have it
	}
	i.real.mu.Unlock()
	res := r.doActs()
	switch {
	case len(w.bank.requests) > 0:
		i.real.fail("a rehearsal: %s has begun an action", r.text())
	case res != nil && (res.Failure != nil || r.retryFor != nil && attempt.Canceled() != nil): // a canceled run gets no retry
		return failed(scriptFails)
	case res != nil:
		return *res
	}
	return dispatch.Result{}
}
