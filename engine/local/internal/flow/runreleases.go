package flow

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// A run goes to code that can continue it. A replay that differs has done nothing, so the run is offered once to each other release
// that is up. If none fits, the run is parked, and is tried again when another release joins. A barred release gets no run.

// TriedRelease is a release that has had a run, other than the one that has begun it and still fits.
type TriedRelease struct {
	Version string
	Differs bool
	Step    string // at which the replay differs
}

// fieldTriedRelease is the field of a row for each of them.
const fieldTriedRelease = 47

// TriedReleases returns those of a run's present step, the latest last.
func (p *Pending) TriedReleases() []TriedRelease {
	if p.owed == nil {
		return nil
	}
	return p.owed.tried
}

// FittingRelease returns the release that has continued a run last, or else the one that has sent it.
func (p *Pending) FittingRelease() string {
	for _, t := range slices.Backward(p.TriedReleases()) {
		if !t.Differs {
			return t.Version
		}
	}
	if _, begunBy := p.labelsAndRelease(); len(p.Keeps) > 0 && !p.differsOn(begunBy) || p.Request.Release == "" {
		return begunBy
	}
	return p.Request.Release
}

func (p *Pending) differsOn(version string) bool {
	return slices.ContainsFunc(p.TriedReleases(), func(t TriedRelease) bool { return t.Version == version && t.Differs })
}

func (t TriedRelease) op(run engine.ID) *record.ProgressOp {
	x := &record.ProgressOp{Invocation: run, Name: t.Version, Method: t.Step, Workflow: record.ContinuedBy}
	if t.Differs {
		x.Workflow = record.DiffersOn
	}
	return x
}

// noteTried applies that op. The row is touched already.
func (p *Pending) noteTried(x *record.ProgressOp) {
	others := slices.DeleteFunc(slices.Clone(p.TriedReleases()), func(t TriedRelease) bool { return t.Version == x.Name })
	others = others[max(0, len(others)-mostReleases):]
	p.owing().tried = append(others, TriedRelease{Version: x.Name, Differs: x.Workflow == record.DiffersOn, Step: x.Method})
}

// forgetTried is called at a tail call, which begins a new record. The row is touched already.
func (p *Pending) forgetTried() {
	if p.TriedReleases() != nil {
		p.owing().tried = nil
	}
}

// writeContinuedBy adds the version of its component to a record of a run that another release has continued last.
func writeContinuedBy(w *record.Encoder, p *Pending, begunBy string) {
	last := TriedRelease{Version: begunBy}
	if tried := p.TriedReleases(); tried != nil {
		last = tried[len(tried)-1]
	}
	if present := (TriedRelease{Version: p.Component.Version}); last != present {
		w.Progress(record.OpWorkflow, present.op(p.Request.ID))
	}
}

// hostsFor returns the components that may get a request. A run goes to a release on which it has differed only if no other is up.
func (f *Flow) hostsFor(p *Pending) []Hosting {
	hosts := f.Placement.Hosts[p.Request.Actor.Type]
	if len(f.Releases) == 0 || !p.Request.IsRun() || !slices.ContainsFunc(hosts, func(o Hosting) bool { return !f.suits(o.Member, p) }) {
		return hosts
	}
	if suited := slices.DeleteFunc(slices.Clone(hosts), func(o Hosting) bool { return !f.suits(o.Member, p) }); len(suited) > 0 {
		return suited
	}
	return slices.DeleteFunc(slices.Clone(hosts), func(o Hosting) bool { return f.Releases.bars(o.Member.Version) })
}

func (f *Flow) suits(m *Member, p *Pending) bool {
	return !p.differsOn(m.Version) && !f.Releases.bars(m.Version)
}

// leaveUnsuited ends the placement of a run that is about to be delivered to a component that hostsFor leaves out. Its actor has no state.
func (f *Flow) leaveUnsuited(p *Pending) {
	a := p.Actor
	if m := a.Component; m != nil && len(f.Releases) > 0 && p.Request.IsRun() && !m.Gone && a.Line.Len() == 1 &&
		!slices.ContainsFunc(f.hostsFor(p), func(o Hosting) bool { return o.Member == m }) {
		f.Unplace(a)
	}
}

// isFromNewer returns engine.Delivery.FromNewer.
func (f *Flow) isFromNewer(p *Pending) bool {
	own, sender := p.Component.Version, p.Request.Release
	return sender != "" && own != "" && f.Releases.IsNewer(sender, own) && slices.Contains(f.Releases.Hosting(p.Request.Actor.Type), sender)
}

// differs reports whether a component parks p for a replay that another release might continue.
func (f *Flow) differs(p *Pending, why *engine.Failure) bool {
	_, differs := why.DiffersAt()
	return differs && len(f.Releases) > 0 && p.Request.IsRun() && p.Component != nil
}

// WriteDiffers adds to the record with which a component parks p that the replay differs on its release, if that is the reason.
func (f *Flow) WriteDiffers(w *record.Encoder, p *Pending, why *engine.Failure) {
	if step, _ := why.DiffersAt(); f.differs(p, why) {
		w.Progress(record.OpWorkflow, TriedRelease{Version: p.Component.Version, Differs: true, Step: step}.op(p.Request.ID))
	}
}

// WriteHandOver writes the record that gives such a run to another release in place of parking it. It returns false, and writes nothing,
// unless a release is up that has not tried the run.
func (f *Flow) WriteHandOver(w *record.Encoder, p *Pending, by engine.Attempt, why *engine.Failure) bool {
	isUntried := func(o Hosting) bool { return o.Member.Version != p.Component.Version && f.suits(o.Member, p) }
	if !f.differs(p, why) || p.Child != nil || !slices.ContainsFunc(f.Placement.Hosts[p.Request.Actor.Type], isUntried) {
		return false
	}
	f.WriteDiffers(w, p, why)
	w.Progress(record.OpWorkflow, &record.ProgressOp{Invocation: by.ID, Attempt: by.N, When: f.Now(), Workflow: record.RunsAgain})
	return true
}

// MayFitNow reports whether p is parked since its replay has differed, and a release is up that has not tried it.
func (f *Flow) MayFitNow(p *Pending) bool {
	if p.Status != Parked || p.End == nil || len(f.Releases) == 0 || !p.Request.IsRun() {
		return false
	}
	_, differs := p.End.Outcome.Failure.DiffersAt()
	return differs && slices.ContainsFunc(f.Placement.Hosts[p.Request.Actor.Type], func(o Hosting) bool { return f.suits(o.Member, p) })
}

// Unrenewed returns the entries that a resume has to keep in order to renew nothing.
func (p *Pending) Unrenewed() (stay []engine.ID) {
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.failed() || k.doubt || k.kind == keptJoin {
			stay = append(stay, k.ID)
		}
	}
	return stay
}

// lacks is Placement.lacks, and also explains a run whose hosts are all barred.
func (f *Flow) lacks(p *Pending) string {
	typ := p.Request.Actor.Type
	if p.Component == nil && len(f.Placement.Hosts[typ]) > 0 && len(f.hostsFor(p)) == 0 {
		return typ + " in a release that is not barred"
	}
	return f.Placement.lacks(p)
}
