package local

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// finishWithResults is Finish for an outcome that brings the results of the last actions along. They share the outcome's record, unless the
// engine has to apply them before it can settle the ending.
func (s *session) finishWithResults(by engine.Attempt, made engine.Effects, o *engine.Outcome) (engine.Position, error) {
	results := made.Progress
	made.Progress = nil
	if at, isRecorded, err := s.finishInOneRecord(by, &made, results, o); isRecorded {
		return at, err
	}
	unnumbered := *s
	unnumbered.call = nil
	_, _ = unnumbered.Send(by, &engine.Effects{Progress: results}) // if the record is refused, so is the outcome
	return s.Finish(by, &made, o)
}

func (s *session) finishInOneRecord(by engine.Attempt, made *engine.Effects, results *engine.Progress, o *engine.Outcome) (_ engine.Position, isRecorded bool, _ error) {
	e := s.e
	if e.border != nil || len(made.Requests)+len(made.Stops)+len(made.Reminders) > 0 {
		return 0, false, nil
	}
	e.fireBefore(nil, o.Tail, time.Time{})
	ef, w := new(e.effectsOf(by, made)), s.encoder(by)
	defer w.Free()
	e.compressResults(w, by, results)
	e.awaitRoom(ef.ValueBytes(o))
	e.mu.lockFor(ef, o)
	defer e.mu.Unlock()
	p, err := s.finisher(by, o)
	if err != nil || !e.mu.flow.SettlesNothing(p, made, o) || e.mu.flow.WriteProgress(w, p, by, results, new([]engine.Response)) != nil {
		return 0, false, nil // the two records meet any error again
	}
	x, written := new(endingOf(by, made, o, e.set.Now())), p.Actor
	flow.WriteEffects(w, by.ID, ef)
	w.Outcome(record.OpOutcome, x)
	at, err := s.finish(p, by, ef, x, w)
	if err == nil {
		s.follow(ef, written, nil, p)
	}
	return at, true, err
}
