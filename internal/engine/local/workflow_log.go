package local

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// The log of a run (engine.RunLog) is state of its actor. This file tells readers whether the run has ended, and finds the logs that
// leave with their runs: when the id lapses, when the next run takes it, and when a redo frees it.

// runState describes the run that has the id of an actor. mu is not held.
func (e *Engine) runState(a engine.Actor) (*engine.RunState, error) {
	s, id := sweeper{operator{e: e}}, e.origin.RunID(a)
	for {
		var run engine.RunState
		moves := s.movesOf(a)
		err := s.look(id, func(p *flow.Pending) {
			run = engine.RunState{Exists: true, HasEnded: p.Status == flow.Failed, Generation: p.Request.Generation}
		})
		if run.Exists || err != nil {
			return &run, err
		}
		ended, err := e.ledger.EndedRunHead(id)
		if ended != nil && ended.Request.Actor == a { // an erased run has no actor
			run = engine.RunState{Exists: true, HasEnded: true, Generation: ended.Request.Generation}
		}
		if run.Exists || err != nil || moves == s.movesOf(a) { // else the run may have opened between the two reads
			return &run, err
		}
	}
}

// logOf returns the log of an ended run, which may be nil. Most runs have none, and so cost no deletion. mu is not held.
func (e *Engine) logOf(run *ledger.EndedRun) (flow.EndedLogs, error) {
	if run == nil || !run.Request.IsRun() || run.Request.Actor.Type == "" {
		return nil, nil
	}
	a := run.Request.Actor
	if _, exists, err := e.lookup(a, engine.Key{Field: engine.RunLog}); !exists {
		return nil, err
	}
	return flow.EndedLogs{a}, nil
}

// logsOf is logOf for the ids of ended runs.
func (e *Engine) logsOf(runs []engine.ID) (all flow.EndedLogs, _ error) {
	for _, id := range runs {
		run, err := e.ledger.EndedRunHead(id)
		var log flow.EndedLogs
		if err == nil {
			log, err = e.logOf(run)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, log...)
	}
	return all, nil
}
