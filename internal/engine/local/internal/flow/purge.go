package flow

import (
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// PurgedAtOnce is how much a purge ends with one record.
const PurgedAtOnce = LeastPerHold

// PurgedPart lists the invocations that one record of a purge ends.
type PurgedPart struct {
	When      time.Time
	requests  []*Pending
	ends      []*record.Ending
	reminders []engine.ReminderChange
	// Reports has the reports of the endings. They are not recorded, since the purge would end them too.
	Reports []*engine.Request
	More    bool // is true if a further record has to follow
	owing   bool // the last of ends may have undos and questions enough for one hold
}

// Take adds as many of an actor's invocations and reminders as one record may end.
func (x *PurgedPart) Take(f *Flow, id engine.Actor) error {
	for p := range f.about(id) {
		if p.Busy() {
			return BusyError(p)
		}
		x.More = len(x.ends) == PurgedAtOnce || x.owing
		if x.More {
			return nil
		}
		x.Add(f, p)
	}
	for name := range f.Reminders.ByActor[id] {
		x.More = len(x.ends)+len(x.reminders) == PurgedAtOnce
		if x.More {
			return nil
		}
		x.reminders = append(x.reminders, engine.ReminderChange{Reminder: engine.Reminder{Actor: id, Name: name}, Remove: true})
	}
	x.reminders = nil // they go with the state
	return nil
}

// Add ends p. Its undos for the purged actor are dropped: they would bring the actor back.
func (x *PurgedPart) Add(f *Flow, p *Pending) {
	end := CanceledEnding(p, "its actor was purged by an operator", x.When)
	x.Reports = append(x.Reports, f.Settle(p, end, Ender{Obstacle: end.Outcome.Failure})...)
	end.Undos = slices.DeleteFunc(end.Undos, func(u *engine.Request) bool { return u.Actor == p.Request.Actor })
	x.requests, x.ends, x.owing = append(x.requests, p), append(x.ends, end), p.owed != nil
}

// Write writes the ops of the part.
func (x *PurgedPart) Write(w *record.Encoder) {
	for i, end := range x.ends {
		w.Outcome(record.OpOutcome, end)
		w.Patch(x.requests[i].Asked, end.Flags)
	}
	for i := range x.reminders {
		w.Reminder(&x.reminders[i])
	}
}

// Apply applies the ops that Write has written.
func (x *PurgedPart) Apply(f *Flow, at engine.Position) {
	for i, p := range x.requests {
		on, req := p.Worker, p.Request
		f.Conclude(p, x.ends[i], at)
		if on != nil && !on.Gone {
			on.Handler.Cancel(req, x.ends[i].Outcome, true) // its Finish will be refused
		}
	}
	for i := range x.reminders {
		f.Remind(&x.reminders[i], at)
	}
	f.Seen += len(x.requests) + len(x.reminders)
}

// BusyError returns the error of a purge that meets the running invocation p.
func BusyError(p *Pending) error {
	return fmt.Errorf("purge %s: its invocation %s is running; cancel it first (`pawl invocations cancel`), with --force if its code does not return", p.Request.Actor, p.Request.ID)
}

// ErasedFailure stands for the outcome of an erased invocation.
var ErasedFailure = engine.Fail(engine.ErrNotFound, "the invocation has ended, and was erased with its actor").For(engine.ReasonErased)

// KeepErased applies the op of an erased run, which may be nil: a start with its id finds ErasedFailure, and nothing else of the run.
func (f *Flow) KeepErased(x *record.ProgressOp) {
	if x == nil {
		return
	}
	f.Ledger.Workflows.Keep(&ledger.EndedRun{
		Request: &engine.Request{Frame: engine.Frame{ID: x.ID}, Step: 1, Keyed: true, Method: engine.WorkflowMethod},
		Ending:  record.Ending{ID: x.ID, Step: 1, Outcome: &engine.Outcome{Failure: ErasedFailure}, Ended: x.When, Keep: x.Due.Sub(x.When)},
	})
}
