package rehearsal

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// This file turns the end of a pass into its Forecast. The host's mutex is held, except for Finish, endWithoutCode and result.

// decide keeps the first forecast.
func (p *Pass) decide(f Forecast) {
	if p.forecast.Kind == "" {
		p.forecast = f
		p.examine()
	}
}

// differs decides for a conflict.
func (p *Pass) differs(c *replay.Conflict) {
	switch {
	case c.Reason == replay.NotReached && p.doubtful != nil && p.doubtful.IsNamed(): // the step may lie behind the new one
		p.noteAdded(p.doubtful)
		p.decide(lacksResult)
	case p.forecast.Kind == "":
		p.misfit = misfitOf(c)
		f := p.misfit.Forecast
		if p.placeholders > 0 {
			f.Kind, f.Reason = Unknown, f.Reason+", possibly since a new step has only a placeholder here"
		}
		p.decide(f)
	}
}

// Halts is called with each reason to park the run. The reason and the pass may be nil.
func (p *Pass) Halts(why error) {
	if c, ok := errors.AsType[*replay.Conflict](why); ok && p != nil {
		if p.search != nil {
			p.search.contested = c.Step
		}
		p.differs(c)
	}
}

// standsStill decides for code that only waits.
func (p *Pass) standsStill() {
	_, held := p.trail.HeldUp()
	if p.beforeFrontier() && p.doubtful != nil && (p.doubtful.IsNamed() || p.added == nil) {
		p.noteAdded(p.doubtful)
		held = true
	}
	switch fault := p.run.Fault(); {
	case fault != nil:
		p.fails(Parks, fault)
	case held && p.added != nil:
		p.decide(lacksResult)
	case held, p.beforeFrontier() && p.added != nil:
		p.decide(Forecast{Kind: GoesOn})
	default:
		p.arrives()
	}
}

// arrives decides for code that will come to no further recorded step.
func (p *Pass) arrives() {
	if p.survey != nil {
		p.survey.concluded = true
	}
	p.Halts(p.trail.Finish())
	p.decide(Forecast{Kind: GoesOn})
}

// MayBeRenamed reports whether a Forecast.Reason is that of a run which would park at a renamed step.
func MayBeRenamed(reason string) bool {
	return reason == (&replay.Conflict{Reason: replay.Renamed}).Summary() || reason == (&replay.Conflict{Reason: replay.Overtaken}).Summary()
}

// ReasonError is the Forecast.Reason of a run whose code fails. Forecast.Step is then the last step that the code has come to.
const ReasonError = "the code ends with an error"

// lacksResult is the forecast for code that cannot continue without the real result of an added step.
var lacksResult = Forecast{Kind: NewStep, Reason: "the later steps are not rehearsed, since the code needs a real result"}

func (p *Pass) fails(kind ForecastKind, f *engine.Failure) {
	detail := f.Text()
	if f.Kind == engine.FailurePanic {
		detail = strings.TrimSpace(detail + "\n" + string(f.Detail))
	}
	if s := p.trail.Unreached(); s != nil && kind == Parks && p.forecast.Kind == "" {
		p.misfit = &misfit{Forecast: Forecast{Kind: Parks, Step: p.lastOld.CommonName(), Reason: ReasonError, Detail: detail}, failure: replay.FailedBefore(s, f)}
	}
	if p.placeholders > 0 {
		p.decide(Forecast{Kind: Unknown, Step: p.trail.Last().CommonName(), Reason: "the code fails, possibly since a new step has only an empty result here", Detail: detail})
	}
	p.decide(Forecast{Kind: kind, Step: p.trail.Last().CommonName(), Reason: ReasonError, Detail: detail})
}

// readsEngine decides for code that reads something for which a run has no record.
func (p *Pass) readsEngine() {
	if !p.beforeFrontier() {
		p.arrives()
	}
	p.decide(Forecast{Kind: Unknown, Step: p.trail.Last().CommonName(), Reason: "the code reads data that is not in the run's record"})
}

func (p *Pass) stall(after time.Duration) {
	p.decide(Forecast{Kind: Stalls, Step: p.trail.Last().CommonName(), Reason: fmt.Sprintf("the code has made no step for %v", after)})
}

// Ending says how the code of an attempt has returned.
type Ending struct {
	Failure *engine.Failure // the error of the code
	Fault   *engine.Failure // the reason to park the run
	Retry   *engine.Failure // the reason for another attempt
	Rests   bool            // the attempt was halted
}

// Finish is called when the code has returned. It calls closeAttempt before it ends the pass.
func (p *Pass) Finish(end Ending, closeAttempt func()) {
	var next *Pass
	p.host.Lock()
	p.noteLastError(end)
	switch early := p.trail.Unreached() != nil || p.run.Inherits(); {
	case p.forecast.Kind != "":
	case end.Fault != nil, end.Failure != nil && early:
		p.fails(Parks, cmp.Or(end.Fault, end.Failure))
	case end.Rests:
		next = p.again()
	case end.Retry != nil && early:
		p.fails(Fails, end.Retry)
	case p.survey != nil && (end.Retry != nil || end.Failure != nil): // a placeholder may be the cause
		p.decide(lacksResult)
	case end.Retry != nil:
		p.decide(Forecast{Kind: GoesOn})
	case end.Failure != nil && (p.isBug(end.Failure) || p.saved.Parked): // any other error at the frontier is a decision of the code
		p.Halts(p.trail.Finish())
		p.fails(Fails, end.Failure)
	default:
		p.arrives()
	}
	p.host.Unlock()
	closeAttempt()
	p.over <- next
}

// endWithoutCode ends a pass whose attempt does not begin.
func (p *Pass) endWithoutCode(f Forecast) {
	p.host.Lock()
	defer p.host.Unlock()
	p.decide(f)
	p.over <- nil
}

func (p *Pass) result() Forecast {
	p.host.Lock()
	defer p.host.Unlock()
	p.decide(Forecast{Kind: Stalls, Reason: "the code has not started"})
	f := p.forecast
	if p.beyond && p.fits {
		f = Forecast{Kind: NewStep}
	}
	if f.Added = p.added; f.Kind == GoesOn && f.Added != nil {
		f.Kind = NewStep
	}
	if p.trail != nil {
		f.question = p.trail.WouldAsk()
	}
	return f
}
