package flow

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A run goes to code that can continue it. A replay that differs has done nothing, so the run is offered once to each other release
// that is up. If none fits, the run is parked, and is tried again when another release joins. A barred release gets no work.
// The same holds for an undo function that cannot read its recorded values, and for a run that has met a bug. If all other releases differ,
// such a run returns to the release with the bug, so that it is parked with the bug as its reason.
// Each session without a version counts as a release.

// TriedRelease is a release that has had a run, other than the one that has begun it and still fits.
type TriedRelease struct {
	Version string // or the result of releaseOfSession
	Differs bool
	Step    string // at which the replay differs
	// FitsRecord is true if Differs stands for a bug in code that fits, or for a question at the frontier (engine.FlagAtFrontier).
	FitsRecord bool
}

// fitsMark is the record.ProgressOp.Attempt for TriedRelease.FitsRecord.
const fitsMark = 1

// fieldTriedRelease is the field of a row for each of them. The field 48 is reserved: formats 45 to 47 stored the edition of a run there.
const fieldTriedRelease = 47

// TriedReleases returns those of a run's present step, the latest last.
func (p *Pending) TriedReleases() []TriedRelease {
	if p.owed == nil {
		return nil
	}
	return p.owed.tried
}

// FittingRelease returns the release that has continued a run last. If each such release has stopped the run since, it returns one that has
// only met a bug, or else the sender's release if that has hosted the workflow, or else the release that has begun the run.
func (p *Pending) FittingRelease(known Releases) string {
	return p.fittingAmong(p.TriedReleases(), known).Stated()
}

func (p *Pending) fittingAmong(tried []TriedRelease, known Releases) TriedRelease {
	_, begunBy := p.labelsAndRelease()
	first, fitting := TriedRelease{Version: begunBy}, TriedRelease{}
	for _, t := range slices.Backward(tried) {
		if !t.Differs {
			return t
		}
		if t.FitsRecord {
			fitting = cmp.Or(fitting, t)
		}
		first.Differs = first.Differs || t.Version == begunBy
	}
	switch sender := p.Request.Release; {
	case len(p.Keeps) > 0 && !first.Differs:
	case fitting.FitsRecord:
		return fitting
	case slices.Contains(known.Hosting(p.Request.Actor.Type), sender):
		return TriedRelease{Version: sender, Differs: slices.ContainsFunc(tried, func(t TriedRelease) bool { return t.Version == sender })}
	}
	return first
}

// releaseOfSession returns the name of a session that counts as a release. Such names sort by the numbers of their sessions.
func releaseOfSession(number uint64) string {
	return fmt.Sprintf("%s%020d", engine.SessionMark, number)
}

// Stated returns the version that the workers of the release have stated.
func (t TriedRelease) Stated() string {
	if strings.HasPrefix(t.Version, engine.SessionMark) {
		return ""
	}
	return t.Version
}

// releaseOf returns the release as which a worker counts.
func releaseOf(m *Member) string {
	if m.Version == "" {
		return releaseOfSession(m.Number)
	}
	return m.Version
}

// choosesRelease reports whether p goes to code that fits. The actors of such requests have no state, so they can move at any time.
func (p *Pending) choosesRelease() bool {
	return p.Request.IsRun() || p.Request.Method == engine.UndoMethod
}

// hasDiffered reports whether the replay of p has differed on the release of a worker. A full list has forgotten older
// sessions, which must not get the run in turns for ever.
func (p *Pending) hasDiffered(m *Member) bool {
	tried := p.TriedReleases()
	if tried == nil {
		return false
	}
	release := releaseOf(m)
	isLater := func(t TriedRelease) bool { return t.Stated() == "" && t.Version > release }
	return p.differsOn(release) || len(tried) > mostReleases && release != m.Version && slices.ContainsFunc(tried, isLater)
}

func (p *Pending) hasDifferedAnywhere() bool {
	return slices.ContainsFunc(p.TriedReleases(), func(t TriedRelease) bool { return t.Differs })
}

func (p *Pending) differsOn(version string) bool {
	return slices.ContainsFunc(p.TriedReleases(), func(t TriedRelease) bool { return t.Version == version && t.Differs })
}

func (t TriedRelease) op(run engine.ID) *record.ProgressOp {
	x := &record.ProgressOp{Invocation: run, Name: t.Version, Method: t.Step, Workflow: record.ContinuedBy}
	if t.Differs {
		x.Workflow = record.DiffersOn
	}
	if t.FitsRecord {
		x.Attempt = fitsMark
	}
	return x
}

// noteTried applies that op. The row is touched already.
func (p *Pending) noteTried(x *record.ProgressOp) {
	tried := p.triedWith(TriedRelease{Version: x.Name, Differs: x.Workflow == record.DiffersOn, Step: x.Method, FitsRecord: x.Attempt == fitsMark})
	p.owing().tried = tried
}

// triedWith returns a copy of TriedReleases with a new verdict on one release.
func (p *Pending) triedWith(latest TriedRelease) []TriedRelease {
	others := slices.DeleteFunc(slices.Clone(p.TriedReleases()), func(t TriedRelease) bool { return t.Version == latest.Version })
	return append(others[max(0, len(others)-mostReleases):], latest)
}

// forgetTried is called at a tail call, which begins a new record. The row is touched already.
func (p *Pending) forgetTried() {
	if p.TriedReleases() != nil {
		p.owing().tried = nil
	}
}

// writeContinuedBy adds the version of its worker to a record of a run that another release has continued last.
func writeContinuedBy(w *record.Encoder, p *Pending, begunBy string) {
	last := TriedRelease{Version: begunBy}
	if tried := p.TriedReleases(); tried != nil {
		last = tried[len(tried)-1]
	}
	present := TriedRelease{Version: p.Worker.Version}
	if p.hasDiffered(p.Worker) {
		present.Version = releaseOf(p.Worker)
	}
	if last != present {
		w.Progress(record.OpWorkflow, present.op(p.Request.ID))
	}
}

// hostsFor returns the workers that may get a request.
func (f *Flow) hostsFor(p *Pending) []Hosting {
	hosts := f.fittingHosts(p)
	if p.Request.IsRun() {
		hosts = f.withoutRolledBack(hosts, p)
	}
	if p.seeksReader() {
		hosts = possibleReaders(hosts, p)
	}
	hosts = withoutDraining(hosts, p.Request.Method)
	if hosts = f.Releases.Preferred(hosts, p.Request.Method, Hosting.has); p.seeksRelease() {
		if untried := untriedHosts(hosts, p); len(untried) > 0 {
			return untried
		}
	}
	return hosts
}

// fittingHosts is hostsFor without regard to the current release. A run goes to a release on which it has differed only if no other is up. An undo
// function goes to a release that is older than its record only if no other is up.
func (f *Flow) fittingHosts(p *Pending) []Hosting {
	hosts := f.Placement.Hosts[p.Request.Actor.Type]
	if !p.choosesRelease() {
		return f.Releases.Unbarred(hosts)
	}
	suited := only(hosts, func(o Hosting) bool { return f.suits(o, p) })
	if len(suited) == 0 {
		if fitting := only(hosts, func(o Hosting) bool { return f.fitsWithBug(o, p) }); len(fitting) > 0 {
			return fitting
		}
		return only(hosts, f.admits)
	}
	if p.Request.IsRun() {
		return suited
	}
	if recent := only(suited, func(o Hosting) bool { return !f.Releases.IsNewer(p.Request.Release, o.Member.Version) }); len(recent) > 0 {
		return recent
	}
	return suited
}

// only returns some of the hosts. It allocates nothing if that is all of them.
func only(hosts []Hosting, keep func(Hosting) bool) []Hosting {
	drop := func(o Hosting) bool { return !keep(o) }
	if !slices.ContainsFunc(hosts, drop) {
		return hosts
	}
	return slices.DeleteFunc(slices.Clone(hosts), drop)
}

// admits reports whether a host may get work at all.
func (f *Flow) admits(o Hosting) bool { return !f.Releases.bars(o.Member.Version) }

func (f *Flow) suits(o Hosting, p *Pending) bool { return f.admits(o) && !p.hasDiffered(o.Member) }

func (f *Flow) fitsWithBug(o Hosting, p *Pending) bool {
	return f.admits(o) && slices.ContainsFunc(p.TriedReleases(), func(t TriedRelease) bool { return t.FitsRecord && t.Version == releaseOf(o.Member) })
}

func (f *Flow) mayGet(m *Member, p *Pending) bool {
	return f.keepsNeededActor(m, p) || slices.ContainsFunc(f.hostsFor(p), func(o Hosting) bool { return o.Member == m })
}

// leaveUnsuited ends the placement of a request that is about to be delivered to a worker that hostsFor leaves out. An actor with
// state moves only while its worker has nothing of it but the instance.
func (f *Flow) leaveUnsuited(p *Pending) {
	a, m := p.Actor, p.Actor.Worker
	if m == nil || m.Gone || a.Line.Len() != 1 {
		return
	}
	mayMove := f.Releases.MayYield(m.Version) && p.Attempts == 0 && !p.Request.InPlace || p.seeksRelease() && !p.Begun && !p.Retrying && (!p.Request.InPlace || p.links().wasHeld)
	switch {
	case p.choosesRelease():
		if !f.mayGet(m, p) {
			f.Unplace(a)
		}
	case mayMove && !f.mayGet(m, p):
		a.Forget()
		f.Unplace(a)
	}
}

// isFromNewer returns engine.Delivery.FromNewer.
func (f *Flow) isFromNewer(p *Pending) bool {
	return f.isFromOther(p) && f.Releases.IsNewer(p.Request.Release, p.Worker.Version)
}

// isFromOther returns engine.Delivery.FromOther.
func (f *Flow) isFromOther(p *Pending) bool {
	own, sender := p.Worker.Version, p.Request.Release
	return sender != "" && own != "" && sender != own && slices.Contains(f.Releases.Hosting(p.Request.Actor.Type), sender)
}

// differs reports whether a worker parks p for a replay that another release might continue.
func (f *Flow) differs(p *Pending, why *engine.Failure) bool {
	return why.AwaitsRelease() && p.choosesRelease() && p.Worker != nil
}

// missesRecord reports whether a run is parked by code that does not come to its frontier.
func missesRecord(why *engine.Failure) bool {
	_, isDifference := why.DiffersAt()
	return isDifference && !engine.FlagAtFrontier.IsOn(why)
}

// WriteDiffers adds to the record with which a worker parks p that the replay differs on its release, if that is the reason.
func (f *Flow) WriteDiffers(w *record.Encoder, p *Pending, why *engine.Failure) {
	if step, _ := why.DiffersAt(); f.differs(p, why) {
		tried := TriedRelease{Version: releaseOf(p.Worker), Differs: true, Step: step, FitsRecord: !missesRecord(why) && p.Request.IsRun()}
		w.Progress(record.OpWorkflow, tried.op(p.Request.ID))
	} else if why.Holds() {
		w.Progress(record.OpWorkflow, triedByHold(p, why).op(p.Request.ID))
	} else if bug := f.BugOfFiring(p, why); bug != nil {
		w.Progress(record.OpWorkflow, bug)
	}
}

// NamingFit adds the release that a run needs to the reason for which a worker parks it, if its replay differs there.
func (f *Flow) NamingFit(p *Pending, why *engine.Failure) *engine.Failure {
	if _, differs := why.DiffersAt(); !differs || !f.differs(p, why) || !p.Request.IsRun() {
		return why
	}
	present := TriedRelease{Version: releaseOf(p.Worker), Differs: true}
	switch fitting := p.fittingAmong(p.triedWith(present), f.Releases); {
	case fitting.Stated() == "":
	case fitting.FitsRecord:
		return engine.FlagFitsWithBug.Put(why.Fitting(fitting.Version))
	case !fitting.Differs && !f.Releases.bars(fitting.Version):
		return why.Fitting(fitting.Version)
	}
	return why
}

// WriteHandOver writes the record that gives such a run to another release in place of parking it. It returns false, and writes nothing,
// unless a release is up that has not tried the run.
func (f *Flow) WriteHandOver(w *record.Encoder, p *Pending, by engine.Attempt, why *engine.Failure) bool {
	if !f.differs(p, why) || !p.Request.IsRun() || p.Child != nil || !f.hasUntriedRelease(p) || p.Facts().TriedOnRelease(why) != nil {
		return false
	}
	f.WriteRunsAgain(w, p, by, why)
	return true
}

// WriteRunsAgain writes the ops that give the run p another attempt, although the attempt by has asked to park p with why.
func (f *Flow) WriteRunsAgain(w *record.Encoder, p *Pending, by engine.Attempt, why *engine.Failure) {
	f.WriteDiffers(w, p, why)
	w.Progress(record.OpWorkflow, &record.ProgressOp{Invocation: by.ID, Attempt: by.N, When: f.Now(), Workflow: record.RunsAgain})
}

// hasUntriedRelease reports whether a release is up that has not tried p, besides that of its worker.
func (f *Flow) hasUntriedRelease(p *Pending) bool {
	own := releaseOf(p.Worker)
	return p.choosesRelease() && slices.ContainsFunc(f.Placement.Hosts[p.Request.Actor.Type], func(o Hosting) bool {
		return releaseOf(o.Member) != own && f.suits(o, p)
	})
}

// MayFitNow reports whether p is parked since its replay has differed, and a release is up that has not tried it, or that fits it with a bug.
// For a firing, see lastfirings.go.
func (f *Flow) MayFitNow(p *Pending) bool {
	if p.HoldsActor() {
		return f.mayContinueHeld(p)
	}
	if p.isLastFiring {
		return len(f.hostsToResumeOn(p)) > 0 && !f.AwaitsIdleActor(p)
	}
	if p.Status != Parked || p.End == nil || !p.choosesRelease() {
		return false
	}
	why := p.End.Outcome.Failure
	return why.AwaitsRelease() && slices.ContainsFunc(f.Placement.Hosts[p.Request.Actor.Type], func(o Hosting) bool {
		return f.suits(o, p) || missesRecord(why) && f.fitsWithBug(o, p)
	})
}
