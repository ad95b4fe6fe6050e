package program

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file has the operator of the desks in a program of RandomDeskLives.

const (
	attendEvery = 2300 * time.Millisecond
	// mostDeskRedos bounds the redos of runs that have not failed, so that a program ends.
	mostDeskRedos = 4
)

// audit returns a refusal at the first audit in a round of a desk.
func (w *world) audit(seed, round uint64) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	key := fmt.Sprint(stepAudit, seed, " ", round)
	if w.happened[key]++; w.happened[key] == 1 {
		return errRefused
	}
	return nil
}

// attendDesks resumes or redoes the desks that have failed or have met a bug, redoes some others, and comes again while the desks have clients.
func (w *world) attendDesks() error {
	w.mu.Lock()
	clients := w.clients
	w.mu.Unlock()
	if clients == 0 {
		return nil
	}
	w.schedules(Moment{At: time.Since(w.began) + attendEvery, do: w.attendDesks})
	for _, a := range desks {
		in, err := w.life.checker.Operator().Invocation(context.Background(), w.life.checker.Origin().RunID(a))
		if engine.CodeOf(err) == engine.ErrNotFound {
			continue
		}
		if err != nil {
			return err
		}
		w.repairDesk(&in)
	}
	return nil
}

func (w *world) repairDesk(in *engine.Info) {
	op, id := w.life.checker.Operator(), in.Request.ID
	hasFailed := in.Outcome != nil && in.Outcome.Failure != nil && in.Outcome.Failure.Message == scriptFails
	from := []string{stepWork, stepWork, stepPatience, stepGreet, stepAudit, ""}[w.choose.IntN(6)]
	switch acts := w.choose.IntN(2) == 0; {
	case hasFailed && acts, in.GivenUp && in.Outcome.Failure.Kind == engine.FailurePanic && w.buildOf(0) != 1:
		w.note("an operator resumes %v: %v", in.Request.Actor, op.Resume(context.Background(), id))
	case hasFailed, w.p.DeskRepairs && acts && !in.Status.Over() && w.deskRedos < mostDeskRedos:
		choices := engine.RedoChoices{Keep: []string{"*"}}
		if start := w.parcelStartOf(id); start != "" && w.mayRedoStart(in) && w.choose.IntN(2) == 0 {
			from, choices = start, w.choicesForStart(id, start)
		}
		ctx := engine.WithRedoOptions(context.Background(), engine.RedoOptions{RedoChoices: choices})
		plan, err := op.PlanRedo(ctx, id, from)
		if err != nil || asksBeforeKeptStep(plan) || racesBeforeKeptStep(plan) {
			return
		}
		w.deskRedos++
		w.parcels.redone = append(w.parcels.redone, in.Request.Created)
		accepted := w.promiseParcel(plan)
		w.aside(func() { // a run in memory has to go to disk first
			err := op.Redo(ctx, id, from, plan.Digest)
			if w.note("an operator redoes %+v: %v", *plan, err); err == nil {
				accepted()
			}
		})
	}
}

// mayRedoStart reports whether a desk is sure to come again to all steps that a redo from its start keeps. Pawl would otherwise park the desk
// for an operator's decision. That can happen before the last release, and in a run that has been redone already.
func (w *world) mayRedoStart(in *engine.Info) bool {
	return (w.p.Walk == nil || w.buildOf(0) == w.p.Walk[len(w.p.Walk)-1]) && !slices.ContainsFunc(w.parcels.redone, in.Request.Created.Equal)
}

// asksBeforeKeptStep reports whether a plan asks an unanswered question again, and keeps a later stepServe. A new event would meet the
// record of that step, and Pawl would park the desk for an operator's decision on that difference.
func asksBeforeKeptStep(plan *engine.RedoPlan) bool {
	asks := slices.IndexFunc(plan.Steps, func(s engine.RedoStep) bool { return s.Kind == "question" && s.Fate == engine.RedoAgain })
	return asks >= 0 && slices.ContainsFunc(plan.Steps[asks:], isServe)
}

// racesBeforeKeptStep reports whether a plan starts a timer again that has won against a question, and keeps a later stepServe.
// An event that came too late would now win, and meet the record of that step in the same way.
func racesBeforeKeptStep(plan *engine.RedoPlan) bool {
	for i, s := range plan.Steps {
		startsAgain := engine.StepName(s.Name) == stepPatience && s.Fate == engine.RedoAgain
		if nextServe := slices.IndexFunc(plan.Steps[i+1:], isServe); startsAgain && nextServe > 0 { // a question that has won is served at once
			return true
		}
	}
	return false
}

func isServe(s engine.RedoStep) bool { return engine.StepName(s.Name) == stepServe }

// choicesForStart returns the choices for a redo from the start of a parcel. The operator mostly repeats that start, and keeps all other steps.
func (w *world) choicesForStart(id engine.ID, start string) engine.RedoChoices {
	keepAll := engine.RedoChoices{Keep: []string{"*"}}
	plan, err := w.life.checker.Operator().PlanRedo(engine.WithRedoOptions(context.Background(), engine.RedoOptions{RedoChoices: keepAll}), id, start)
	if err != nil || w.choose.IntN(4) == 0 {
		return keepAll
	}
	c := engine.RedoChoices{Repeat: []string{start}}
	for _, s := range plan.Steps {
		if s.Name != start {
			c.Keep = append(c.Keep, s.Name)
		}
	}
	return c
}
