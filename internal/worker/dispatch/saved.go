package dispatch

import (
	"bytes"
	"cmp"
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A long action saves its progress, so that its next attempt begins there. The progress belongs to the action's key. A part of the
// work has happened, so the action is in doubt from then on: a refusal keeps the undo, the key and the progress.

// Saved returns the progress that the action has saved last, or nil.
func (a *Action) Saved() []byte {
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	if m := a.attempt.e.history.find(a.id); m != nil && m.ID == a.id {
		return m.Saved
	}
	return nil
}

// Save records the progress of the attempt with a turn. It waits for the commit only if commit is true. It is safe for concurrent use.
func (a *Action) Save(ctx context.Context, turn int, value []byte, commit bool) error {
	attempt, c := a.attempt, a.attempt.c
	err := cmp.Or(attempt.Check(), engine.CheckSize("the progress of the action "+a.name, len(value), engine.SavedLimit))
	if err == nil && len(value) == 0 {
		err = attempt.errorf(engine.ErrBadPayload, "the progress of the action %q is empty: save a value", a.name)
	}
	if err == nil {
		err = a.noteSaved(turn, value)
	}
	if err != nil {
		return err
	}
	defer a.becomeLong() // the record of the progress precedes any interruption
	results := a.savedResults(value)
	if c.poster != nil && !commit {
		attempt.sendLazily(results)
		return nil
	}
	if err := attempt.note(engine.Progress{Results: results}); err != nil || !commit {
		return err
	}
	return c.commit(ctx, c.session.Last())
}

// noteSaved returns an error if the attempt has ended. Otherwise it adds the value to the history.
func (a *Action) noteSaved(turn int, value []byte) error {
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	if a.closed || turn != a.Turn() {
		return a.attempt.errorf(engine.ErrEnded, "the attempt of the action %q has ended, and cannot save progress: wait for all of its work before the action returns", a.name)
	}
	if m := a.attempt.e.history.find(a.id); m != nil && m.ID == a.id {
		a.progressed = a.progressed || !bytes.Equal(m.Saved, value)
		m.Doubt, m.Saved = true, value
	} else {
		a.progressed = true
		a.attempt.e.history.note(engine.Made{ID: a.id, Doubt: true, Saved: value})
	}
	a.watchAttempt(a.acting)
	return nil
}

func (a *Action) savedResults(value []byte) []engine.Result {
	return []engine.Result{{ID: a.id, Name: a.name, Outcome: engine.Outcome{Value: value}, Next: time.Now(), Doubt: true}}
}

// repeatSaved returns the result with the newest progress, for the record of an attempt's end, if that progress may have been lost.
func (a *Action) repeatSaved() []engine.Result {
	if a.attempt.c.poster == nil {
		return nil
	}
	if value := a.Saved(); value != nil {
		return a.savedResults(value)
	}
	return nil
}
