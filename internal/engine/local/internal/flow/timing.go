package flow

import (
	"cmp"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
)

// Timing holds the times of a step that only reports need, in Unix nanoseconds. Checkpoints do
// not save it.
type Timing struct {
	Entered int64         // when a later step was requested, or a parked one resumed; else 0
	calling int64         // since when the step has had callees without a break
	waited  time.Duration // is the time for which this attempt has waited for callees before that
}

// Since returns when the present step entered the flow, or 0 if that is not known.
func (p *Pending) Since() int64 {
	if p.Timing.Entered != 0 {
		return p.Timing.Entered
	}
	return max(0, record.Nanos(p.Request.Created), record.Nanos(p.Request.NotBefore))
}

// measure counts the step of p, whose outcome is about to be applied.
func (f *Flow) measure(p *Pending, x *record.Ending) {
	now, final := record.Nanos(x.Ended), x.Outcome.Tail == nil
	if f.Live {
		f.Meter.Observe(&report.Sample{
			Request: p.Request, Since: cmp.Or(p.Since(), now), Ended: now, Ran: x.Ran, Waited: p.Timing.waited,
			Failed: x.Outcome.Failure != nil, Final: final, Crowded: p.Actor.Line.Len() > 1,
		})
	}
	if c := p.Parent; final && c != nil && c.Child == p && p.Older == nil && c.Timing.calling > 0 {
		c.Timing.waited += time.Duration(max(0, now-c.Timing.calling))
	}
	p.Timing = Timing{Entered: now}
}

// NoteComing keeps the last 50 changes of workers that host actors.
func (f *Flow) NoteComing(kind engine.EventKind, session uint64, when time.Time) {
	if s := f.Sessions[session]; len(s.Types) > 0 {
		f.Comings = append(f.Comings[max(0, len(f.Comings)-49):], report.Change{Time: when, Event: kind, Worker: s.Name, Version: s.Version})
	}
}

// measureFailedAttempt counts an attempt of p, or an attempt of its action, that has failed and is repeated.
func (f *Flow) measureFailedAttempt(p *Pending) {
	if f.Live {
		f.Meter.ObserveFailedAttempt(p.Request, f.Now())
	}
}
