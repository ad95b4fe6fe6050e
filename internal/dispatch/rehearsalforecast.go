package dispatch

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// This file turns the end of a rehearsal into its Forecast. Component.mu is held, except for finish, endWithoutCode and result.

// decide keeps the first forecast.
func (h *rehearsal) decide(f Forecast) {
	if h.forecast.Kind == "" {
		h.forecast = f
		h.examine()
	}
}

func (h *rehearsal) decideBy(kind ForecastKind, c *replay.Conflict) {
	switch {
	case c == nil:
	case c.Reason == replay.NotReached && h.doubtful != nil && h.doubtful.IsNamed(): // the step may lie behind the new one
		h.noteAdded(h.doubtful)
		h.decide(lacksResult)
	case h.forecast.Kind != "":
	default:
		m := misfitOf(c)
		f := m.Forecast
		if f.Kind = kind; kind == Parks {
			h.misfit = m
		}
		if kind == Parks && h.placeholders > 0 {
			f.Kind, f.Reason = Unknown, f.Reason+", possibly since a new step has only a placeholder here"
		}
		h.decide(f)
	}
}

// halts is called with each reason to park the run, which may be nil, as may the rehearsal.
func (h *rehearsal) halts(why error) {
	if c, ok := errors.AsType[*replay.Conflict](why); ok && h != nil {
		if h.search != nil {
			h.search.contested = c.Step
		}
		h.decideBy(Parks, c)
	}
}

// standsStill decides for code that only waits.
func (h *rehearsal) standsStill(r *Run) {
	_, held := r.replay.HeldUp()
	if r.beforeFrontier() && h.doubtful != nil && (h.doubtful.IsNamed() || h.added == nil) {
		h.noteAdded(h.doubtful)
		held = true
	}
	switch fault := r.attempt.progress.Load().fault; {
	case fault != nil:
		h.fails(r, Parks, fault)
	case held && h.added != nil:
		h.decideBy(Differs, r.replay.Borrowed())
		h.decide(lacksResult)
	case held, r.beforeFrontier() && h.added != nil:
		h.decideBy(Differs, r.replay.Borrowed())
		h.decide(Forecast{Kind: GoesOn})
	default:
		h.arrives(r)
	}
}

// arrives decides for code that will come to no further recorded step.
func (h *rehearsal) arrives(r *Run) {
	if h.survey != nil {
		h.survey.concluded = true
	}
	h.halts(r.replay.Finish())
	h.decideBy(Differs, cmp.Or(r.replay.Borrowed(), r.replay.Skipped()))
	h.decide(Forecast{Kind: GoesOn})
}

// ReasonRenamed is the Forecast.Reason of a run that would park at a renamed step.
var ReasonRenamed = (&replay.Conflict{Reason: replay.Renamed}).Summary()

// FormerNameOptions is for the advice on such a run.
const FormerNameOptions = replay.FormerNameOptions

// ReasonError is the Forecast.Reason of a run whose code fails. Forecast.Step is then the last step that the code has come to.
const ReasonError = "the code ends with an error"

// lacksResult is the forecast for code that cannot go on without the real result of an added step.
var lacksResult = Forecast{Kind: NewStep, Reason: "the later steps are not rehearsed, since the code needs a real result"}

func (h *rehearsal) fails(r *Run, kind ForecastKind, f *engine.Failure) {
	detail := f.Text()
	if f.Kind == engine.FailurePanic {
		detail = strings.TrimSpace(detail + "\n" + string(f.Detail))
	}
	// With only an open wait ahead, edition 1 lets code that has replaced that wait by a step decide on an error. A clean-up is no such step.
	replacesWait := !r.replay.Strict && !isBug(f) && slices.ContainsFunc(h.metSteps[h.metEarly:], func(s *replay.Step) bool { return !s.Entry().CleanUp })
	if s := r.replay.Unreached(); s != nil && kind == Parks && h.forecast.Kind == "" && (r.replay.CatchingUp() || !replacesWait) {
		h.misfit = &misfit{Forecast: Forecast{Kind: Parks, Step: h.lastOld.CommonName(), Reason: ReasonError, Detail: detail}, failure: failedBefore(s, f)}
	}
	if h.placeholders > 0 {
		h.decide(Forecast{Kind: Unknown, Step: r.replay.Last().CommonName(), Reason: "the code fails, possibly since a new step has only an empty result here", Detail: detail})
	}
	h.decide(Forecast{Kind: kind, Step: r.replay.Last().CommonName(), Reason: ReasonError, Detail: detail})
}

// readsEngine decides for code that reads something for which a run has no record.
func (h *rehearsal) readsEngine(r *Run) {
	if !r.beforeFrontier() {
		h.arrives(r)
	}
	h.decide(Forecast{Kind: Unknown, Step: r.replay.Last().CommonName(), Reason: "the code reads data that are not in the run's record"})
}

func (h *rehearsal) stall(r *Run, after time.Duration) {
	h.decide(Forecast{Kind: Stalls, Step: r.replay.Last().CommonName(), Reason: fmt.Sprintf("the code has made no step for %v", after)})
}

// finish is Component.finish in a rehearsal.
func (h *rehearsal) finish(attempt *Attempt, end ending) *entry {
	r, res := attempt.run, attempt.afterCancel(end)
	fault := attempt.fault(res.Failure)
	var next *rehearsal
	h.c.mu.Lock()
	switch early := r.replay.Unreached() != nil || r.inherits(); {
	case h.forecast.Kind != "":
	case fault != nil, res.Failure != nil && early:
		h.fails(r, Parks, cmp.Or(fault, res.Failure))
	case end.how == rests:
		next = h.again(r)
	case res.Retry != nil && early:
		h.fails(r, Fails, failureOf(cmp.Or(res.Retry.Cause, errors.New("the workflow asks for another attempt"))))
	case h.survey != nil && (res.Retry != nil || res.Failure != nil): // a placeholder may be the cause
		h.decide(lacksResult)
	case res.Retry != nil:
		h.decide(Forecast{Kind: GoesOn})
	case res.Failure != nil && (isBug(res.Failure) || h.saved.Parked): // any other error at the frontier is a decision of the code
		h.halts(r.replay.Finish())
		h.fails(r, Fails, res.Failure)
	default:
		h.arrives(r)
	}
	h.c.mu.Unlock()
	attempt.close(errEnded)
	h.over <- next
	return h.c.leave(attempt.e, true)
}

// endWithoutCode ends a rehearsal whose attempt does not begin.
func (h *rehearsal) endWithoutCode(f Forecast) {
	h.c.mu.Lock()
	defer h.c.mu.Unlock()
	h.decide(f)
	h.over <- nil
}

func (h *rehearsal) result() Forecast {
	h.c.mu.Lock()
	defer h.c.mu.Unlock()
	h.decide(Forecast{Kind: Stalls, Reason: "the code has not begun"})
	f := h.forecast
	if h.beyond && h.fits && f.Kind != Differs {
		f = Forecast{Kind: NewStep}
	}
	if f.Added = h.added; f.Kind == GoesOn && f.Added != nil {
		f.Kind = NewStep
	}
	return f
}
