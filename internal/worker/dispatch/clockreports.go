package dispatch

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The id of the report that a workflow reads the machine's clock is derived from the workflow, so the engine keeps one for all runs and processes.
// It is the tell of a client, since it must also stay if the run fails.

// ClockReport sends that report for one workflow. The zero value is ready, and safe for concurrent use.
type ClockReport struct {
	retryAt atomic.Pointer[time.Time] // the zero time while the report is on its way, and after it
}

// A run waits for at most clockReportWait. After a failure the next finding tries again, but not within clockReportPause.
const clockReportWait, clockReportPause = 5 * time.Second, time.Minute

// clockSubject stands in the place of the method.
const clockSubject = "clock"

// IsDue reports whether Send would send the report.
func (r *ClockReport) IsDue() bool {
	at := r.retryAt.Load()
	return at == nil || !at.IsZero() && time.Now().After(*at)
}

// Send records the report that a bundled workflow in TypeScript reads the machine's clock, if it is due. The actor is one of its runs. It logs an
// error, which must not fail the run.
func (r *ClockReport) Send(c *Worker, run engine.Actor) {
	if c.rehearsal != nil || !r.IsDue() {
		return
	}
	message := fmt.Sprintf("the bundled workflow %s reads the machine's clock, for example in %v. A replay gets a different time, so a deadline "+
		"can move without an error. Write defaultPolicy(policy, { runClock: true }), and deploy. The open runs keep the machine's clock, "+
		"unless the code reads the time with now(). Then dismiss this entry with `pawl invocations skip ID`", run.Type, run)
	r.retryAt.Store(&time.Time{})
	ctx, cancel := context.WithTimeout(context.Background(), clockReportWait)
	defer cancel()
	if err := c.newest.Load().reportClock(ctx, run, message); err != nil {
		r.retryAt.Store(new(time.Now().Add(clockReportPause)))
		c.log.Warn("cannot report a workflow that reads the machine's clock", "report", message, "error", err)
	}
}

func (c *Worker) reportClock(ctx context.Context, run engine.Actor, message string) error {
	shards := max(1, len(c.shards)) // an id must not be in two shards, also after a restore has divided them and moved the open report
	id := engine.Derive(engine.CodeMachineClock, run.Type, clockSubject, strconv.Itoa(run.Shard(shards)), strconv.Itoa(shards))
	// The engine drops a second report only while it has the first one in memory.
	if in, err := c.sessionOf(run).Operator().Invocation(ctx, id); err == nil && !in.Status.Over() {
		return nil
	} else if err != nil && !errors.Is(err, engine.ErrNotFound) {
		return err
	}
	f := &engine.Failure{Code: engine.CodeMachineClock, Message: message, Actor: run.String(), Method: clockSubject}
	_, err := c.sendOutside(ctx, &engine.Effects{Requests: []*engine.Request{{
		Frame: engine.Frame{ID: id, Actor: run}, Kind: engine.KindTell, Step: 1, Method: clockSubject, Created: time.Now(),
		Undo: &engine.Undo{Of: id, When: engine.UndoNone}, After: &engine.After{Failure: f},
	}}})
	return err
}
