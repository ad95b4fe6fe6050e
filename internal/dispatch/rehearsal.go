package dispatch

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// rehearsal follows one attempt of a Rehearser. No step without a recorded result ever ends in it, so the code comes to a
// standstill. The attempt then ends as it does on the way to disk. Component.mu guards a rehearsal.
type rehearsal struct {
	c          *Component
	saved      *engine.SavedRun
	delivery   engine.Delivery
	calls      map[engine.ID]*engine.Outcome
	delegates  map[string]*engine.Outcome // the placeholders of new delegates
	stallAfter time.Duration

	stalled   *time.Timer
	unordered *time.Timer     // see watch; nil until it is needed
	over      chan *rehearsal // gets the result of play

	kind     passKind
	owned    map[int]bool // see replay.Renames; the passes of a judgement share it
	search   *keptSearch  // nil unless the pass looks for kept steps
	survey   *survey      // nil unless the pass lists the differences
	restarts int
	run      *Run // nil until the attempt begins

	added    []string     // see Forecast.Added
	beyond   bool         // a placeholder has led beyond all recorded ends, so that later steps are not listed as added
	lastOld  *replay.Step // the last step before the first new one, or nil
	doubtful *replay.Step // the first new step that counts only if the replay gets no further
	asksAnew bool         // a resume has given a question another id
	forecast Forecast     // zero until it is decided
	findings
}

// again returns the rehearsal for a replay that begins again with what r has learnt.
func (h *rehearsal) again(r *Run) *rehearsal {
	next := &rehearsal{
		saved: h.saved, delivery: h.delivery, calls: maps.Clone(h.calls), delegates: maps.Clone(h.delegates), stallAfter: h.stallAfter,
		kind: h.kind, owned: h.owned, search: h.search, survey: h.survey, restarts: h.restarts + 1, added: h.added, findings: h.findings,
	}
	r.replay.Reached(h.owned)
	r.cutPage()
	next.delivery.Made = nil
	for _, m := range slices.SortedFunc(maps.Values(r.attempt.e.history), func(x, y *made) int { return x.order - y.order }) {
		next.delivery.Made = append(next.delivery.Made, m.Made)
	}
	return next
}

// begin is called when the attempt has its trail. The rehearsal may be nil.
func (h *rehearsal) begin(r *Run) {
	if h == nil {
		return
	}
	if h.run = r; h.kind == lentResults {
		r.replay.Renames = &replay.Renames{Owned: h.owned}
	}
	if r.replay.DemandAllEffects(); h.survey != nil {
		r.replay.Survey()
	}
	if h.search != nil {
		r.replay.Turns = func(patch string) bool { return patch == h.search.turned }
	}
}

// beforeFrontier reports whether an earlier attempt has got further. Component.mu is held.
func (r *Run) beforeFrontier() bool { return r.replay.Before() != nil || r.inherits() }

// meet is called for each step to which the code comes. The rehearsal may be nil.
func (h *rehearsal) meet(r *Run, s *replay.Step, kind replay.Kind) {
	if h == nil {
		return
	}
	if kind == replay.Call || kind == replay.ReadOnlyCall {
		h.findCall(r, s)
	}
	if kind == replay.Question {
		first := s.FirstID(h.saved.Origin, r.attempt.req)
		m := r.attempt.e.history.find(first)
		h.asksAnew = h.asksAnew || m != nil && m.ID != first
	}
	if !s.IsNew() && h.met == nil {
		h.lastOld = s
	}
	if h.passBeyond(r, s) || !s.IsNew() || !r.beforeFrontier() {
		return
	}
	if !s.IsNamed() && h.placeholders > 0 { // it may be the wait for a new delegate
		s.EndInPlace()
	}
	id := s.FirstID(h.saved.Origin, r.attempt.req)
	m := r.attempt.e.history.find(id)
	if m != nil && r.inherited == nil && h.isUnanswered(s, m) && !m.Doubt { // a refusal is renewed, so the next try is a new effect
		id, m = m.ID, nil
	}
	switch {
	case m != nil, r.inherited != nil && r.departures()[s.Unique] != nil: // format 42 has no trail
		h.unjudged = append(h.unjudged, newStep{kind, s.CommonName()})
	case h.asksAnew && !s.IsNamed() && kind != replay.Read: // the name of a wait for several has the ids of its questions
	case r.replay.Unordered() || r.inherited != nil: // the step may be the next one of a branch that is at its frontier
		h.unjudged = append(h.unjudged, newStep{kind, s.CommonName()})
		s.Postpone()
		fallthrough
	case !s.IsNamed():
		if h.doubtful == nil || !h.doubtful.IsNamed() {
			h.doubtful = s
		}
	default:
		if !h.beyond {
			h.noteAdded(s)
		}
		if h.met == nil {
			h.firstPlace = r.replay.Place()
		}
		if r.replay.HasRecordsAhead() || h.survey != nil {
			h.met, h.metSteps = append(h.met, newStep{kind, s.CommonName()}), append(h.metSteps, s)
		}
		if r.replay.CatchingUp() {
			h.metEarly = len(h.met)
		}
		h.fill(r, s, id)
	}
}

// isUnanswered reports whether a step is an action or a call whose newest try, m, has no outcome.
func (h *rehearsal) isUnanswered(s *replay.Step, m *made) bool {
	isEffect := s.Kind == replay.Action || s.Kind == replay.ActionWithInput || s.Kind == replay.Call
	return isEffect && m.Result == nil && !m.Failed && h.calls[m.ID] == nil
}

// findCall lets a call find its result whether or not it is read-only, which only the hosts of its actor know.
func (h *rehearsal) findCall(r *Run, s *replay.Step) {
	req, history := r.attempt.req, &r.attempt.e.history
	call, read := engine.OnceID(req.Scope(), req.Step, s.Unique), r.idOf(replay.ReadOnlyCall.String(), s.Unique)
	if m := history.reach(read); m != nil {
		h.calls[call] = m.Result
		history.note(engine.Made{ID: call})
	} else if m := history.find(call); m != nil && h.calls[m.ID] != nil {
		history.note(engine.Made{ID: read, Note: engine.NoteRead, Result: h.calls[m.ID]})
	}
}

func (h *rehearsal) noteAdded(s *replay.Step) {
	if name := s.CommonName(); !slices.Contains(h.added, name) {
		h.added = append(h.added, name)
	}
}

// neverBegin is the wait of an action without a recorded result. It always returns an error.
func (a *Action) neverBegin(ctx context.Context) error {
	attempt := a.attempt
	attempt.c.mu.Lock()
	returned := attempt.run.whenReturned()
	attempt.c.mu.Unlock()
	select {
	case <-returned:
	case <-attempt.Done():
	case <-ctx.Done():
	}
	return cmp.Or(attempt.Check(), context.Cause(ctx), error(errEnded))
}

// watch is called when no wait of the run may go on. It reports whether it has ended the attempt. The rehearsal may be nil.
func (h *rehearsal) watch(r *Run) bool {
	if h == nil {
		return false
	}
	if h.stalled.Reset(h.stallAfter); h.unordered != nil {
		h.unordered.Stop()
	}
	if !r.waitsInVain() {
		return false
	}
	usedUp := !r.beforeFrontier() && r.replay.Count(replay.Held, replay.Ready) == 0
	switch {
	case r.replay.Unordered() && !usedUp: // nothing shows that foreign threads are idle
		h.unordered = time.AfterFunc(2*patience, func() { h.interrupt(h.standsStill) })
	case r.replay.Unordered(), r.code() == replay.Idle, r.code() == replay.IdleForNow && usedUp:
		h.standsStill(r)
		r.halt(replay.ErrAgain)
		return true
	case r.host != nil:
		r.askIdle()
	}
	return false
}

// waitsInVain reports whether a rehearsed run waits, and has no end to come. Component.mu is held.
func (r *Run) waitsInVain() bool {
	end, _ := r.replay.HeldUp()
	needsNoResult := end != nil && (end.How == replay.Abandoned || end.How == replay.Failed || end.How == replay.Canceled && r.attempt.e.canceled() != nil)
	return r.replay.Count(replay.Working) > 0 && r.replay.Count(replay.Looking, replay.Polling) == 0 && !needsNoResult
}

// interrupt ends the attempt from outside, after a call of decide. Component.mu is not held.
func (h *rehearsal) interrupt(decide func(*Run)) {
	h.c.mu.Lock()
	defer h.c.mu.Unlock()
	if e := h.c.find(h.delivery.Request); e != nil && e.inv.Load() != nil {
		r := e.inv.Load().run
		decide(r)
		r.halt(replay.ErrAgain)
		r.advance()
	}
}
