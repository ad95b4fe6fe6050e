package dispatch

import (
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// ReportUnread reports the event of a run's question, which the code has received and may have dropped. Since the code may also have acted
// on the event, the report has no name: no redo offers the event again. It does nothing for a sleep, or without an event.
func (q *Question) ReportUnread(why string) error {
	attempt, req := q.attempt, q.attempt.req
	attempt.c.mu.Lock()
	event := q.taken
	attempt.c.mu.Unlock()
	if q.sleep || event == nil || event.Failure != nil || attempt.c.rehearsal != nil {
		return nil
	}
	id := engine.Derive("unread", q.ID().String())
	f := &engine.Failure{
		Code: engine.CodeUnusedEvent, Invocation: req.ID.String(), Actor: req.Actor.String(), Method: req.Method,
		Message: fmt.Sprintf("the event %q may be lost: %s. Pawl saved its value (`pawl invocations show ID`). "+
			"Do by hand what it should have caused, and then dismiss this entry from `pawl problems` with `pawl invocations skip ID`", q.Name(), why),
	}
	return attempt.c.insist(func() error {
		_, err := attempt.record(&engine.Effects{Requests: []*engine.Request{{
			Frame: engine.Frame{ID: id, Actor: req.Actor}, Kind: engine.KindTell, Step: 1, Method: req.Method, Payload: event.Value, Labels: req.Labels,
			Created: time.Now(), Undo: &engine.Undo{Of: id, When: engine.UndoNone}, After: &engine.After{Failure: f},
		}}})
		return err
	})
}
