package dispatch

import (
	"cmp"
	"context"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/loghead"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// An entry of a run's log (engine.RunLog) shares its record with what keeps a replay from appending it again: the note of its own
// step, or the result of the action that has made it. See decision 258.

// runLog is the log as an attempt knows it.
type runLog struct {
	turn chan struct{} // has an element while entries are recorded, so that the records have the order of their positions
	head loghead.Head  // zero until the attempt's first entry; guarded by turn
}

// appended has the entries of an action attempt.
type appended struct {
	entries [][]byte
	size    int
	err     error // of the first entry that cannot be recorded
}

// entryOverhead is about what an entry takes in a record beside its value, in bytes.
const entryOverhead = 48

// AppendToLog is the step of a run that adds an entry to its log. A redo may repeat that step, and it makes no refusal final.
func (attempt *Attempt) AppendToLog(ctx context.Context, entry []byte) error {
	r, err := attempt.runWithLog()
	if err != nil {
		return err
	}
	if err := attempt.checkEntry(entry); err != nil {
		return err
	}
	r.noteGoroutine()
	n, err := r.beginNote(replay.Append, "log", inputOf(&Call{Payload: entry}))
	if err != nil {
		return err
	}
	if r.declare(ctx, n.step, ReadStep); n.Result != nil || r.passOver(ctx, n.step) {
		return nil
	}
	return r.recordEntries([][]byte{entry}, nil, func(writes []engine.Write) error {
		_, err := r.sendWith(n, nil, engine.Effects{Writes: writes})
		return err
	})
}

// AppendToLog adds an entry to the log of the action's run, if the action attempt with a turn ends with a value. An entry that
// cannot be recorded has the same effect as such a result. It is safe for concurrent use.
func (a *Action) AppendToLog(turn int, entry []byte) error {
	attempt := a.attempt
	if _, err := attempt.runWithLog(); err != nil {
		return err
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if a.closed || turn != a.Turn() {
		return attempt.errorf(engine.ErrEnded, "the attempt of the action %q has ended, and cannot append: wait for all of its work before the action returns", a.name)
	}
	x := &a.showing.appended
	x.size += weight(entry) + entryOverhead
	x.err = cmp.Or(x.err, attempt.checkEntry(entry), engine.CheckSize("the list of the entries that the action "+a.name+" appends", x.size, attempt.c.cfg.OutcomeLimit/2))
	if x.err == nil {
		x.entries = append(x.entries, entry)
	}
	return x.err
}

// PreviewInRun is Preview for the log of the action's run.
func (a *Action) PreviewInRun(turn int, text string) error {
	_, err := a.attempt.runWithLog()
	if err == nil {
		a.Preview(turn, engine.RunLog, text)
	}
	return err
}

func (attempt *Attempt) runWithLog() (*Run, error) {
	if attempt.run == nil {
		return nil, attempt.errorf(engine.ErrBadMethod, "only the run of a workflow has a log of its own: in an actor, declare a log as a durable field, and use that field")
	}
	return attempt.run, nil
}

func (attempt *Attempt) checkEntry(entry []byte) error {
	if len(entry) == 0 {
		return attempt.errorf(engine.ErrBadPayload, "an entry of the run's log has no value")
	}
	return engine.CheckValue("an entry of the run's log", large.Size(entry), attempt.c.cfg.PayloadLimit)
}

// takeEntries returns what the action attempt has appended, if its outcome is a value. Worker.mu is held.
func (a *Action) takeEntries(o *engine.Outcome) (x appended) {
	if o.Failure == nil {
		x, a.showing.appended = a.showing.appended, appended{}
	}
	return x
}

// noteResults records the results that end an action, with its entries.
func (a *Action) noteResults(results []engine.Result, entries [][]byte) error {
	attempt := a.attempt
	if entries == nil {
		return attempt.note(engine.Progress{Results: results})
	}
	return attempt.run.recordEntries(entries, a, func(writes []engine.Write) error {
		return attempt.c.insist(func() error {
			_, err := attempt.record(&engine.Effects{Writes: writes, Progress: &engine.Progress{Results: results}})
			return err
		})
	})
}

// recordEntries calls record with the writes that append entries. The entries then replace the previews of the actions that have ended,
// and of the action that has made them, which may be nil.
func (r *Run) recordEntries(entries [][]byte, by *Action, record func([]engine.Write) error) error {
	if r.c.rehearsal != nil {
		return record(nil)
	}
	r.log.turn <- struct{}{}
	defer func() { <-r.log.turn }()
	var changes overlay.Map
	head, err := r.headOfLog(&changes)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		head.Append(&changes, entry)
	}
	if err := record(changes.AppendWrites([]engine.Write{head.Write(engine.RunLog)}, engine.Key{Field: engine.RunLog, InMap: true})); err != nil {
		return err
	}
	if r.log.head = head; r.c.previews.used.Load() {
		r.attempt.removePreviews(engine.ResetEnded, func(a *Action) bool { return a == by || a.showing.hasValue.Load() })
	}
	return nil
}

// headOfLog returns the recorded bounds of the run's log. It clears the entries that an earlier run with the same id may have left.
func (r *Run) headOfLog(changes *overlay.Map) (loghead.Head, error) {
	if r.log.head.ID != "" {
		return r.log.head, nil
	}
	attempt, empty := r.attempt, loghead.OfRun(r.attempt.req.Generation)
	var value []byte
	exists := false
	err := r.c.insist(func() (err error) {
		value, exists, err = attempt.Session().Lookup(context.Background(), attempt.req.Actor, engine.Key{Field: engine.RunLog})
		return err
	})
	if err == nil {
		value, err = attempt.Fetch(value)
	}
	if err != nil { // the code must not act on an error of which a replay would know nothing
		return empty, attempt.parkForValue(failureOf(fmt.Errorf("read the run's log: %w", err)))
	}
	if head, err := loghead.Parse(value); err == nil && head.ID == empty.ID {
		return head, nil
	} else if exists {
		changes.Clear()
	}
	return empty, nil
}
