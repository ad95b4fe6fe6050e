package local

import (
	"cmp"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
)

// timing holds the times of a step that only reports need, in Unix nanoseconds. Checkpoints do
// not save it.
type timing struct {
	entered int64         // when a later step was requested, or a parked one resumed; else 0
	calling int64         // since when the step has had callees without a break
	waited  time.Duration // for callees before that, in this attempt
}

// since returns when the present step entered the flow, or 0 if that is not known.
func (p *pending) since() int64 {
	if p.timing.entered != 0 {
		return p.timing.entered
	}
	return max(0, record.Nanos(p.req.Created), record.Nanos(p.req.NotBefore))
}

// measure counts the step of p, whose outcome is about to be applied.
func (f *flow) measure(p *pending, x *record.Ending) {
	now, final := record.Nanos(x.Ended), x.Outcome.Tail == nil
	if f.live {
		f.meter.Observe(&report.Sample{
			Request: p.req, Since: cmp.Or(p.since(), now), Ended: now, Ran: x.Ran, Waited: p.timing.waited,
			Failed: x.Outcome.Failure != nil, Final: final, Crowded: p.actor.line.Len() > 1,
		})
	}
	if c := p.parent; final && c != nil && c.child == p && p.older == nil && c.timing.calling > 0 {
		c.timing.waited += time.Duration(max(0, now-c.timing.calling))
	}
	p.timing = timing{entered: now}
}

// noteComing keeps the last 50 changes of components that host actors.
func (f *flow) noteComing(kind engine.EventKind, session uint64, when time.Time) {
	if s := f.sessions[session]; len(s.Types) > 0 {
		f.comings = append(f.comings[max(0, len(f.comings)-49):], report.Change{Time: when, Event: kind, Component: s.Name, Version: s.Version})
	}
}

// measureFailedTry counts an attempt of p, or a try of its action, that has failed and is repeated.
func (f *flow) measureFailedTry(p *pending) {
	if f.live {
		f.meter.ObserveFailedTry(p.req, f.now())
	}
}
