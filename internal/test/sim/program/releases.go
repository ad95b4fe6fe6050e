package program

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file deploys the releases of a program, and checks their runs. Each violation begins with "a release:".

// Deploy is the trouble in which the hosts are replaced by those of the next release.
const Deploy Trouble = "deploy"

// Versions says how a program names its releases.
type Versions string

// The ways to name releases.
const (
	NoVersions Versions = ""
	ByBuild    Versions = "by build"   // so a roll-back has its old version
	ByRelease  Versions = "by release" // so a revert has a new version
)

// settled is the time within which a run has gone to another release, or has committed a step, unless something fails.
const settled = time.Minute

// buildOf returns the build with which a worker joins now.
func (w *world) buildOf(slot int) int {
	if w.p.Walk == nil {
		return 0
	}
	if w.keepsFormerBuild(slot) {
		return w.p.Walk[w.rollout-1]
	}
	return w.p.Walk[w.rollout]
}

// versionOf returns the version with which a build joins now.
func (w *world) versionOf(build int) string {
	return when(w.p.Versions == ByBuild, "v%d", build+1) + when(w.p.Versions == ByRelease, "v%d", w.rollout+1)
}

// deploy begins the next rollout, and replaces the hosts that have another build or version.
func (w *world) deploy() error {
	if err := w.checkStops(); err != nil || w.rollout == len(w.p.Walk)-1 {
		return err
	}
	w.rollout++
	w.note("build %d is deployed as %q", w.p.Walk[w.rollout], w.versionOf(w.p.Walk[w.rollout]))
	if w.p.RollsBack {
		if err := w.useRelease(); err != nil {
			return err
		}
	}
	for _, c := range w.life.comps {
		if c.slot < len(w.p.Workers) && !c.gone.Load() && (c.build != w.buildOf(c.slot) || w.p.Versions == ByRelease) {
			w.drain([]*worker{c}, func() error { return w.life.join(c.slot) })
		}
	}
	return nil
}

// deployRest makes the rollouts that are left when all has drained.
func (w *world) deployRest() error {
	for left := len(w.p.Walk) - w.rollout; left > 0; left-- {
		w.schedules(Moment{At: time.Since(w.began) + 2*settled, do: w.deploy})
		if err := w.schedule(); err != nil {
			return err
		}
	}
	return nil
}

// checkStops checks that a run is parked for a difference only while no release that fits is up. The build that has last
// recorded anything fits, so the run cannot stay parked under each build that it has met.
func (w *world) checkStops() error {
	open, err := w.open()
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, in := range open {
		v := w.invocation(in.Request.ID)
		if in.Status != engine.StatusParked || !in.GivenUp {
			v.unfit = [builds]bool{}
			continue
		}
		// At an old answer the build fits, and the run waits for an operator's choice (docs/operate/bad-release.md).
		_, differs := in.Outcome.Failure.DiffersAt()
		if !differs || engine.FlagOldAnswer.IsOn(in.Outcome.Failure) {
			continue
		}
		mayFitAnother := false
		for b, has := range w.settledBuilds() {
			v.unfit[b] = v.unfit[b] || has
			mayFitAnother = mayFitAnother || v.builds[b] && !v.unfit[b]
		}
		if w.res.Stops++; !mayFitAnother && !w.exempt(redoneInOtherCode, v.id, v.redone && v.hasSeveralBuilds()) && !w.passesKeptStep(v, in.Why) {
			return fmt.Errorf("a release: %v has stayed parked under each of its builds: %s", in.Request.Actor, in.Why)
		}
	}
	return err
}

// passesKeptStep reports whether a run is parked since it does not come to a step that a redo has kept, while a release or a patch
// may have replaced that step. mu is held.
func (w *world) passesKeptStep(v *invocation, why string) bool {
	mayBeReplaced := len(v.versions) > 1 || w.p.Versions == NoVersions || v.patched
	return w.exempt(redonePastKept, v.id, v.redone && mayBeReplaced && strings.Contains(why, "a trial replay does not reach the kept step"))
}

// settledBuilds says for each build whether it has hosted the workflow for some time. mu is held.
func (w *world) settledBuilds() (up [builds]bool) {
	for _, c := range w.life.comps {
		hosts := c.slot < len(w.p.Workers) && slices.ContainsFunc(w.p.Workers[c.slot], func(t int) bool { return w.p.Types[t].Name == workflowType })
		up[c.build] = up[c.build] || hosts && !c.gone.Load() && !c.drains.Load() && time.Since(c.joinedAt) > settled
	}
	return up
}

// noteBuild counts the edits that a run meets, and a run that returns to the older of two releases that are up. mu is held.
func (w *world) noteBuild(r *run) {
	v, build := r.invocation, r.inst.c.build
	if v.isRun && w.p.SideBySide && w.rollout == 1 && build < v.build {
		w.res.Returns++
	}
	if !v.builds[build] && v.builds != [builds]bool{} {
		for _, edit := range r.script.Changes[build] {
			w.res.Met[edit]++
		}
	}
	v.build, v.builds[build] = build, true
	if !slices.Contains(v.versions, r.inst.c.version) {
		v.versions = append(v.versions, r.inst.c.version)
	}
}

// holdsPatches reports whether a redo may have kept a step that the present build lacks. No patch then turns true.
func (w *world) holdsPatches(v *invocation) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.exempt(redoneInOtherCode, v.id, v.redone && v.hasSeveralBuilds())
}

// editedName matches the name of a charge in a stretch, and its debt.
var editedName = regexp.MustCompile(`\be\d+\.\d+`)

// ordersSecondCharge reports whether a redo from a step would repeat the charge of a stretch, as its plan says. That happens to the named
// step whatever it declares, and to a step whose undo is dropped. The operator declines such a plan.
func ordersSecondCharge(plan *engine.RedoPlan) bool {
	return slices.ContainsFunc(plan.Steps, func(s engine.RedoStep) bool { return s.Fate == engine.RedoReport && editedName.MatchString(s.Name) })
}

// checkReleases checks that no stretch has paid a debt twice. A report is no excuse.
func (c *checker) checkReleases() {
	standing := map[string]*charge{}
	for _, key := range slices.Sorted(maps.Keys(c.bank.charges)) {
		x := c.bank.charges[key]
		if !editedName.MatchString(x.debt) || !x.stands() {
			continue
		}
		if first := standing[x.debt]; first != nil {
			c.wrong("a release: %s and %s have both paid the debt %s", first.name, x.name, x.debt)
		}
		standing[x.debt] = x
	}
	for key, s := range c.stamps {
		if s.Unpaid != "" {
			c.wrong("a release: step %s counts, and has taken the debt %s for paid", key, s.Unpaid)
		}
	}
	for id, f := range c.failures {
		c.checkRejected(id, f)
	}
}
