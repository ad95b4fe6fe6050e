package rehearsal

import (
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Pass follows one attempt of a saved run. A step without a recorded result never ends in a pass, so the code comes to a
// standstill. The attempt then ends as if the run were suspended. The host's mutex guards a Pass.
type Pass struct {
	owners *ownerSearch

	host       Host
	isBug      func(*engine.Failure) bool
	saved      *engine.SavedRun
	delivery   engine.Delivery
	calls      map[engine.ID]*engine.Outcome
	delegates  map[string]*engine.Outcome // the placeholders of new delegates
	stallAfter time.Duration

	stalled   *time.Timer
	unordered *time.Timer // see Watch; nil until it is needed
	over      chan *Pass  // gets the result of play

	kind     passKind
	owned    map[int]bool // see replay.Renames; the passes of a judgement share it
	search   *keptSearch  // nil unless the pass looks for kept steps
	survey   *survey      // nil unless the pass lists the differences
	restarts int
	decides  bool // see Rehearser.Decides
	isProof  bool // an attempt waits for the judgement

	run   Run // nil until the attempt begins
	trail *replay.Run

	added    []string     // see Forecast.Added
	beyond   bool         // a placeholder has led beyond all recorded ends, so that later steps are not listed as added
	lastOld  *replay.Step // the last step before the first new one, or nil
	doubtful *replay.Step // the first new step that counts only if the replay gets no further
	asksAnew bool         // a resume has given a question another id
	forecast Forecast     // zero until it is decided

	hasMetNewStep bool
	lastError     *engine.Failure // nil unless the code has failed behind all recorded steps

	findings
	holding
	inheritance
}

// again returns the pass for a replay that begins again with the results of this pass.
func (p *Pass) again() *Pass {
	next := &Pass{
		saved: p.saved, delivery: p.delivery, calls: maps.Clone(p.calls), delegates: maps.Clone(p.delegates), stallAfter: p.stallAfter,
		isProof: p.isProof, kind: p.kind, owned: p.owned, search: p.search, survey: p.survey, restarts: p.restarts + 1, added: p.added, findings: p.findings,
		holding: p.holding,
	}
	next.furtherRound = furtherRound{}
	p.trail.Reached(p.owned)
	next.delivery.Made = p.run.Made()
	return next
}

// Begin is called when the attempt has loaded its trail.
func (p *Pass) Begin(r Run, trail *replay.Run, lacksTrail bool) {
	if p.run, p.trail, p.lacksTrail = r, trail, lacksTrail; p.kind == lentResults {
		trail.Renames = &replay.Renames{Owned: p.owned}
	}
	if trail.EarlySteps = replay.InPlace; p.holds {
		trail.EarlySteps = replay.HeldForGood
	}
	if trail.DemandAllEffects(); p.survey != nil {
		trail.Survey()
	}
	if p.search != nil {
		trail.Turns = func(patch string) bool { return patch == p.search.turned }
	}
	trail.Hurries = !p.decides
	p.owners.begin(trail)
}

// beforeFrontier reports whether an earlier attempt has advanced further.
func (p *Pass) beforeFrontier() bool { return p.trail.Before() != nil || p.run.Inherits() }

// Meet is called for each step to which the code comes. The pass may be nil.
func (p *Pass) Meet(s *replay.Step, kind replay.Kind) {
	if p == nil {
		return
	}
	p.hasMetNewStep = p.hasMetNewStep || s.IsNew()
	if kind == replay.Call || kind == replay.ReadOnlyCall {
		p.findCall(s)
	}
	if p.firstEffect == nil && p.run.MayRepeatInherited(s) {
		p.firstEffect = s
	}
	if kind == replay.Question {
		first := s.FirstID(p.saved.Origin, p.run.Request())
		m := p.run.Find(first)
		p.asksAnew = p.asksAnew || m != nil && m.ID != first
	}
	if !s.IsNew() && p.met == nil {
		p.lastOld = s
	}
	p.fillOpen(s)
	if p.passBeyond(s) || !s.IsNew() || !p.beforeFrontier() {
		return
	}
	if !s.IsNamed() && p.placeholders > 0 { // it may be the wait for a new delegate
		s.EndInPlace()
	}
	id := s.FirstID(p.saved.Origin, p.run.Request())
	m := p.run.Find(id)
	if m != nil && !p.lacksTrail && p.isUnanswered(s, m) && !m.Doubt { // a refusal is renewed, so the next attempt is a new effect
		id, m = m.ID, nil
	}
	switch {
	case m != nil, p.lacksTrail && p.run.HasSent(s):
		p.unjudged = append(p.unjudged, Step{kind, s.CommonName()})
	case p.asksAnew && !s.IsNamed() && kind != replay.Read: // the name of a wait for several has the ids of its questions
	case p.trail.Unordered() || p.lacksTrail: // the step may be the next one of a branch that is at its frontier
		p.unjudged = append(p.unjudged, Step{kind, s.CommonName()})
		s.Postpone()
		fallthrough
	case !s.IsNamed():
		if p.doubtful == nil || !p.doubtful.IsNamed() {
			p.doubtful = s
		}
	default:
		if !p.beyond {
			p.noteAdded(s)
		}
		if p.met == nil {
			p.firstPlace = p.trail.Place()
		}
		if p.trail.HasRecordsAhead() || p.survey != nil {
			p.met, p.metSteps = append(p.met, Step{kind, s.CommonName()}), append(p.metSteps, s)
		}
		p.noteRound(s)
		p.fill(s, id)
	}
}

// isUnanswered reports whether a step is an action or a call whose newest attempt, m, has no outcome.
func (p *Pass) isUnanswered(s *replay.Step, m *engine.Made) bool {
	isEffect := s.Kind == replay.Action || s.Kind == replay.ActionWithInput || s.Kind == replay.Call
	return isEffect && m.Result == nil && !m.Failed && p.calls[m.ID] == nil
}

// findCall lets a call find its result whether or not it is read-only, which only the hosts of its actor know.
func (p *Pass) findCall(s *replay.Step) {
	req := p.run.Request()
	call, read := engine.OnceID(req.Scope(), req.Step, s.Unique), replay.NoteID(req, replay.ReadOnlyCall.String(), s.Unique)
	if m := p.run.Reach(read); m != nil {
		p.calls[call] = m.Result
		p.run.Note(engine.Made{ID: call})
	} else if m := p.run.Find(call); m != nil && p.calls[m.ID] != nil {
		p.run.Note(engine.Made{ID: read, Note: engine.NoteRead, Result: p.calls[m.ID]})
	}
}

func (p *Pass) noteAdded(s *replay.Step) {
	if name := s.CommonName(); !slices.Contains(p.added, name) {
		p.added = append(p.added, name)
	}
}

// Watch is called when no wait of the run may continue. It reports whether it has ended the attempt. The pass may be nil.
func (p *Pass) Watch() bool {
	if p == nil {
		return false
	}
	if p.stalled.Reset(p.stallAfter); p.unordered != nil {
		p.unordered.Stop()
		p.unordered = nil
	}
	if !p.waitsInVain() {
		return false
	}
	usedUp := !p.beforeFrontier() && p.trail.Count(replay.Held, replay.Ready) == 0
	switch {
	case p.trail.Unordered() && !usedUp: // nothing shows that foreign threads are idle
		p.waitForThreads(0)
	case p.trail.Unordered(), p.run.Code() == replay.Idle, p.run.Code() == replay.IdleForNow && usedUp:
		p.standsStill()
		p.run.Halt()
		return true
	default:
		p.run.AskIdle()
	}
	return false
}

// waitForThreads ends the pass unless its code makes a step. It looks once more than the attempt, which may pass over a record first.
func (p *Pass) waitForThreads(looks int) {
	var timer *time.Timer
	timer = time.AfterFunc(replay.Patience, func() {
		p.host.Lock()
		defer p.host.Unlock()
		switch {
		case p.unordered != timer: // the code has made a step meanwhile
		case looks < p.trail.Looks(p.run.Inherits()):
			p.waitForThreads(looks + 1)
		default:
			p.end(p.standsStill)
		}
	})
	p.unordered = timer
}

// waitsInVain reports whether the code waits for a result that the record does not have.
func (p *Pass) waitsInVain() bool {
	end, _ := p.trail.HeldUp()
	needsNoResult := end != nil && (end.How == replay.Abandoned || end.How == replay.Failed || end.How == replay.Canceled && p.run.Canceled())
	return p.trail.Count(replay.Working) > 0 && p.trail.Count(replay.Looking, replay.Polling) == 0 && !needsNoResult
}

// interrupt ends the attempt from outside, after a call of decide. The host's mutex is not held.
func (p *Pass) interrupt(decide func()) {
	p.host.Lock()
	defer p.host.Unlock()
	p.end(decide)
}

// end is interrupt with that mutex held.
func (p *Pass) end(decide func()) {
	if p.run != nil && p.run.IsUnderWay() {
		decide()
		p.run.Halt()
		p.run.Advance()
	}
}
