package check

import (
	"errors"
	"fmt"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/spec"
)

// Options are properties of a trace that its events do not show.
type Options struct {
	// Settled is true if the trace ended when no request was pending. Then requests
	// left in the flow are a violation (property 1).
	Settled bool
}

// Report holds counts of a trace.
type Report struct {
	Events   int `json:"events"`
	Records  int `json:"records"`
	Lives    int `json:"lives"`    // of processes
	Attempts int `json:"attempts"` // that began
	Outcomes int `json:"outcomes"` // final ones
	Failures int `json:"failures"` // of workers, beside the ends of lives
	Cut      int `json:"cut"`      // records undone by a crash
	Refused  int `json:"refused"`  // actions of attempts that were no longer valid
	Pending  int `json:"pending"`  // requests in the flow at the end
}

// String returns the report in a line.
func (r *Report) String() string {
	return fmt.Sprintf("%d events of %d lives are allowed (%d attempts, %d outcomes, %d failures of components, %d records undone, %d acts refused, %d pending)",
		r.Events, r.Lives, r.Attempts, r.Outcomes, r.Failures, r.Cut, r.Refused, r.Pending)
}

// Events checks a whole trace, as package trace reads it. The error is a *Violation, or
// an error of the trace's reader, wrapped with the number of events that were allowed.
// The report covers the events up to there.
func Events(events iter.Seq2[trace.Event, error], o Options) (Report, error) {
	c := New(o)
	for e, err := range events {
		if err != nil {
			return c.report, fmt.Errorf("check trace: the first %d events are allowed: %w", c.report.Events, err)
		}
		if err := c.Event(&e); err != nil {
			return c.report, err
		}
	}
	return c.End()
}

// File checks the trace in a file. It ignores a last event that a dying process has
// left incomplete.
func File(path string, o Options) (Report, error) {
	c := New(o)
	for e, err := range trace.File(path) {
		if corrupt, ok := errors.AsType[*trace.CorruptError](err); ok && corrupt.Cut {
			break
		}
		if err != nil {
			return c.report, fmt.Errorf("check trace: the first %d events are allowed: %w", c.report.Events, err)
		}
		if err := c.Event(&e); err != nil {
			return c.report, err
		}
	}
	return c.End()
}

// Slice checks a trace in memory.
func Slice(events []trace.Event, o Options) (Report, error) {
	c := New(o)
	for i := range events {
		if err := c.Event(&events[i]); err != nil {
			return c.report, err
		}
	}
	return c.End()
}

// Checker checks a trace event by event. Not safe for concurrent use.
type Checker struct {
	o      Options
	report Report
	failed error // the first violation; later events are not checked
	recent recent

	s          spec.State
	fields     fields                   // S, by hashes
	sessions   map[uint64]bool          // sessions that have joined; true while they live
	seen       map[seenKey]uint64       // a bit for each numbered event
	of         map[spec.Attempt]uint64  // the session of an attempt in E
	retried    map[spec.ID]spec.Attempt // attempts that asked for another one; in E until it is known which rule applies
	caller     map[spec.ID]spec.ID      // the caller of each nested invocation without an outcome
	scheduled  map[spec.ID]spec.Message // tells that are not in F yet
	reminders  map[reminder]bool        // reminders that are set, or have been due for the last time
	early      map[spec.ID]uint64       // the record for which an early attempt has not waited
	rests      map[spec.ID]uint64       // the record on which the next attempt depends
	debts      map[spec.ID][]debt       // the undos of each invocation
	decided    map[spec.ID]bool         // invocations whose outcome an operator has set
	overruled  map[spec.ID]bool         // likewise, also if that record was lost: workers hear of it before the commit
	outcomes   map[spec.ID]outcome      // final outcomes, and the answers for parked invocations
	held       map[spec.ID]bool         // true for a held method, and false once it is resumed
	cleansUp   map[spec.ID]bool         // an operator has canceled it: a run then begins again after a failure, to clean up
	reopened   map[spec.ID]bool         // those that were reopened
	reopenable map[spec.ID]failedTell   // the tells that have ended with an error, and may be reopened
	redone     map[spec.ID]bool         // the runs that an operator has redone
	replaced   map[spec.ID]replacedOutcome
	resumed    map[spec.ID][]outcome // the answers that parked invocations have had before, which may still be on their way

	atOnce         bool   // a record is committed when it is made
	newest, commit uint64 // positions of records
	undo           undo
	record         struct { // the current one, so far
		writes, sends int
		undos         []trace.Event // that wait for the outcome behind them
	}
}

// reminder identifies a reminder.
type reminder struct{ actor, name string }

// outcome is the outcome of an invocation.
type outcome struct{ value spec.Value }

// New returns a checker of an empty trace.
func New(o Options) *Checker {
	return &Checker{
		o:          o,
		fields:     fields{},
		sessions:   map[uint64]bool{},
		seen:       map[seenKey]uint64{},
		of:         map[spec.Attempt]uint64{},
		retried:    map[spec.ID]spec.Attempt{},
		caller:     map[spec.ID]spec.ID{},
		scheduled:  map[spec.ID]spec.Message{},
		reminders:  map[reminder]bool{},
		early:      map[spec.ID]uint64{},
		rests:      map[spec.ID]uint64{},
		debts:      map[spec.ID][]debt{},
		decided:    map[spec.ID]bool{},
		overruled:  map[spec.ID]bool{},
		held:       map[spec.ID]bool{},
		cleansUp:   map[spec.ID]bool{},
		reopened:   map[spec.ID]bool{},
		reopenable: map[spec.ID]failedTell{},
		redone:     map[spec.ID]bool{},
		replaced:   map[spec.ID]replacedOutcome{},
		resumed:    map[spec.ID][]outcome{},
		outcomes:   map[spec.ID]outcome{},
	}
}

// Event checks the next event. It returns a *Violation if the event is not allowed, and
// returns the same one for all later events.
func (c *Checker) Event(e *trace.Event) error {
	if c.failed != nil {
		return c.failed
	}
	c.report.Events++
	c.recent.add(e)
	if err := c.event(e); err != nil {
		c.failed = c.violation(e, err)
	}
	return c.failed
}

// End ends the trace, and returns the report.
func (c *Checker) End() (Report, error) {
	c.report.Pending = 0
	for i := range c.s.F {
		if m := &c.s.F[i]; !m.Response && !m.Void {
			c.report.Pending++
		}
	}
	if c.failed == nil && c.o.Settled && c.report.Pending > 0 {
		c.failed = c.violation(&trace.Event{}, broken(1, "the trace ended settled, but %d requests are left in the flow: %s", c.report.Pending, c.pending()))
	}
	return c.report, c.failed
}

// event applies the rule of an event.
func (c *Checker) event(e *trace.Event) error {
	if e.Kind.Record() {
		return c.recorded(e)
	}
	if c.repeated(e) {
		return nil
	}
	switch e.Kind {
	case trace.Open:
		return c.open(e)
	case trace.Commit:
		return c.committed(e)
	case trace.Release:
		return c.release(e)
	case trace.Refuse:
		c.report.Refused++
		return nil
	}
	return c.attempt(e)
}
