// Package erasure erases the data of a person: the runs with some labels, and a list of actors. The SDKs and the HTTP API share it.
//
// # The order
//
// An erasure keeps no record of its own, which would name the person. Instead it removes nothing before all to which that leads is
// gone, so a repetition after a crash finds the rest:
//
//  1. It cancels the open runs, and waits for their undos, which need the recorded inputs and the results of transactions.
//  2. It has the workers overwrite those results in the application's databases.
//  3. It takes the ids out of the audit trail.
//  4. The engine erases the calls, undos and children of each run, and then that run.
//  5. The engine erases the named actors, and their subscriptions end.
//
// # The files
//
//   - The order: erasure.go.
//   - Ending the open work: stop.go.
//   - The results of transactions: results.go. The databases of a Go program: databases.go.
package erasure

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/topics"
	"github.com/pawl-go/pawl/pawltype"
)

// job is one erasure.
type job struct {
	c      topics.Caller
	op     engine.Operator
	labels engine.Labels
	actors []engine.Actor
	done   pawltype.Erased
}

// Do performs an erasure. It returns ErrBadPayload for one that selects nothing or has an empty name. After any other error it can be repeated.
func Do(ctx context.Context, c topics.Caller, x *pawltype.Erasure) (pawltype.Erased, error) {
	j := &job{c: c, op: c.Session().Operator()}
	if err := j.setSelection(x); err != nil {
		return j.done, err
	}
	if _, sharded := c.Session().(engine.Sharded); sharded && !x.DryRun { // waits for each shard, before anything is changed
		if _, err := j.op.Stats(ctx); err != nil {
			return j.done, err
		}
	}
	found, err := j.find(ctx)
	if err != nil {
		return j.done, err
	}
	open := engine.SetOf(found.Open)
	j.done.Open = runsOf(found.Items, func(r *engine.Remain) bool { return r.To == 0 && open[r.ID] })
	if x.DryRun {
		j.done.Invocations = len(found.Items) + len(found.OfActors)
	} else if found, err = j.stop(ctx, found); err == nil {
		err = j.erase(ctx, &found)
	}
	j.done.Runs = runsOf(found.Items, func(*engine.Remain) bool { return true })
	return j.done, err
}

func (j *job) setSelection(x *pawltype.Erasure) (err error) {
	if len(x.Labels)+len(x.Actors) == 0 {
		return &engine.Error{Code: engine.ErrBadPayload, Err: errors.New("an erasure needs a label, such as customer=ann, or an actor")}
	}
	seen := map[engine.Actor]bool{}
	for _, name := range x.Actors {
		a := engine.Actor(name)
		if err := a.Check(); err != nil {
			return &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf("erase %v: %w", a, err)}
		}
		if topics.IsReserved(a.Type) {
			return &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf("%s is a type of Pawl's own, and cannot be erased", a.Type)}
		}
		if !seen[a] {
			seen[a], j.actors = true, append(j.actors, a)
		}
	}
	j.labels, err = engine.LabelFilter(x.Labels)
	return err
}

func (j *job) find(ctx context.Context) (engine.Remains, error) {
	return engine.FindRemains(ctx, j.op, j.labels, j.actors)
}

// runsOf returns the ids of the wanted runs, each once.
func runsOf(items []engine.Remain, wants func(*engine.Remain) bool) []pawltype.ActorName {
	names, seen := []pawltype.ActorName{}, map[engine.Actor]bool{}
	for i := range items {
		if r := &items[i]; r.Name != nil && wants(r) && !seen[r.Actor()] {
			seen[r.Actor()], names = true, append(names, pawltype.ActorName(r.Actor()))
		}
	}
	return names
}

// erase does the steps that follow the first.
func (j *job) erase(ctx context.Context, found *engine.Remains) error {
	if err := eraseResults(ctx, j.c.Session(), slices.Concat(found.Items, found.OfActors)); err != nil {
		return err
	}
	gone := slices.Clone(j.actors)
	for _, run := range runsOf(found.Items, (*engine.Remain).IsLastRun) {
		gone = append(gone, engine.Actor(run))
	}
	for _, a := range gone { // before the engine, which then removes the former entries from its files
		if err := audit.Forget(ctx, j.c.Session(), a); err != nil {
			return err
		}
	}
	if len(found.Items) > 0 {
		if err := j.count(engine.EraseRemains(ctx, j.op, found.Items)); err != nil {
			return err
		}
	}
	isFirst := true
	return topics.Of(j.c).Erase(ctx, j.actors, func(actors []engine.Actor) error {
		part, err := engine.Erase(ctx, j.op, actors...)
		if !isFirst { // the invocations that end subscriptions are Pawl's own
			part.Invocations = 0
		}
		isFirst = false
		return j.count(part, err)
	})
}

func (j *job) count(part engine.Erasure, err error) error {
	if err == nil {
		j.done.Invocations, j.done.FilesBy = j.done.Invocations+part.Invocations, part.FilesBy.UTC()
	}
	return err
}
