package flow

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A method whose code cannot read a value is held (hold.go), and each other release gets it once. Every release checks the values for itself, so
// an older or a retiring one may get it too.

// unreadableStep is the TriedRelease.Step of a release that could not read a value.
const unreadableStep = "\x00unreadable"

// triedByHold returns the verdict on the release that holds p for a reason.
func triedByHold(p *Pending, why *engine.Failure) TriedRelease {
	tried := TriedRelease{Version: releaseOf(p.Worker), Differs: true}
	if why.IsFor(engine.ReasonUnreadable) {
		tried.Step = unreadableStep
	}
	return tried
}

// seeksReader reports whether p has been held, and only because some releases could not read a value.
func (p *Pending) seeksReader() bool {
	tried := p.TriedReleases()
	return tried != nil && !slices.ContainsFunc(tried, func(t TriedRelease) bool { return t.Step != unreadableStep })
}

// possibleReaders returns those of the hosts that have not tried such a method, or all hosts if each has.
func possibleReaders(hosts []Hosting, p *Pending) []Hosting {
	if untried := only(hosts, func(o Hosting) bool { return o.has(p.Request.Method) && !p.hasDiffered(o.Member) }); len(untried) > 0 {
		return untried
	}
	return hosts
}

// noteIfNeeded is called when the actor of p is placed on m.
func (m *Member) noteIfNeeded(p *Pending) {
	if !p.seeksReader() {
		return
	}
	if m.needed == nil {
		m.needed = map[*ActorEntry]bool{}
	}
	m.needed[p.Actor] = true
}

// keepsNeededActor reports whether the actor of p stays on a retiring release. Otherwise each of its requests would try the current release first.
func (f *Flow) keepsNeededActor(m *Member, p *Pending) bool {
	return m.needed[p.Actor] && !m.Draining && !f.Releases.bars(m.Version) && !p.hasDiffered(m)
}

// OtherReaders returns a worker of each release but that of the refuser that has the read-only method of r, the latest to join first.
func (f *Flow) OtherReaders(r *engine.Request, refuser *Member) (readers []*Member) {
	seen := map[string]bool{releaseOf(refuser): true}
	for _, o := range slices.Backward(f.Releases.Unbarred(f.Placement.Hosts[r.Actor.Type])) {
		if release := releaseOf(o.Member); o.MayRead(r.Method) && !seen[release] {
			seen[release], readers = true, append(readers, o.Member)
		}
	}
	return readers
}

// IsHeldByEffect is HoldsActor, except for a method that has done nothing, and so may be canceled.
func (p *Pending) IsHeldByEffect() bool {
	if !p.HoldsActor() {
		return false
	}
	h := p.End.Outcome.Failure.Hold()
	return !h.IsUnreadable || h.Effects != nil
}

// hasHostAsNewAsSender returns engine.Delivery.HasNewerHost.
func (f *Flow) hasHostAsNewAsSender(p *Pending) bool {
	return !p.choosesRelease() && slices.ContainsFunc(f.hostsFor(p), func(o Hosting) bool {
		return o.has(p.Request.Method) && !p.hasDiffered(o.Member) && !f.Releases.IsNewer(p.Request.Release, o.Member.Version)
	})
}

// writeLoss adds to the record of a resume that an operator gives up the values which the hold of p names. Earlier decisions still hold.
func (f *Flow) writeLoss(w *record.Encoder, p *Pending) error {
	if !p.HoldsActor() || p.End.Outcome.Failure.Hold().Lost == nil {
		return &engine.Error{Code: engine.ErrBadMethod, Invocation: p.Request.ID.String(), Err: errors.New(
			"the request does not wait because of a field that its code lacks, so there is no loss to accept: resume without that decision")}
	}
	var names []string
	if k := p.keptAs(engine.ID{Hi: engine.LossNote}); k != nil {
		_ = json.Unmarshal(k.Outcome.Value, &names) // this function has encoded them
	}
	value, _ := json.Marshal(append(names, p.End.Outcome.Failure.Hold().Lost...)) // texts always encode
	f.writeNotes(w, p, engine.Result{ID: engine.ID{Hi: engine.LossNote, Lo: uint64(p.Attempts)}, Outcome: engine.Outcome{Value: value}})
	return nil
}
