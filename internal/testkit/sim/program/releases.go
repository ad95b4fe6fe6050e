package program

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// This file lets the runs of a program meet releases. The second release changes some charges. It is rolled back, and the third
// release has those changes that were intended. Each violation begins with "a release:".

// Change is what the second release does to a charge of a run.
type Change string

// The changes.
const (
	Added   Change = "added"   // it stays in the third release
	Patched Change = "patched" // the charge gets another name under a patch, which stays in the third release
	Renamed Change = "renamed"
	Removed Change = "removed"
)

// Changes lists them.
var Changes = []Change{Added, Patched, Renamed, Removed}

// Deploy is the trouble in which the hosts are replaced by those of the next rollout.
const Deploy Trouble = "deploy"

// rollouts has the releases in the order of their deployments.
var rollouts = [...]int{0, 1, 0, 2}

// WithReleases declares the workflow of a program as checked, gives its runs charges that releases change, and returns the program.
func WithReleases(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x2e1e))
	p.Releases, p.SideBySide = true, r.IntN(3) > 0
	workflow := slices.IndexFunc(p.Types, func(t Type) bool { return t.Workflow })
	p.Types[workflow].Checked = true
	p.Components = append(p.Components, []int{workflow})
	for n := range p.Scripts {
		for count := 1 + r.IntN(2); p.inWorkflow(n) && count > 0; count-- {
			a := Act{Verb: Charge, Change: Changes[r.IntN(len(Changes))], After: time.Second}
			a.Undo = (a.Change == Patched || a.Change == Renamed) && r.IntN(2) == 0 // the others may follow a DropUndos that stands behind them
			if !a.Undo {                                                            // so that no redo may repeat it
				a.Declared = dispatch.KeepStep
			}
			nap := Act{Verb: Nap, After: longWait/2 + time.Duration(r.Int64N(int64(longWait)))}
			s := &p.Scripts[n]
			s.Acts = slices.Insert(s.Acts, r.IntN(len(s.Acts)+1), a, nap)
		}
	}
	at := time.Duration(0)
	for _, most := range []time.Duration{longWait / 2, 3 * longWait, longWait} { // so that naps begin under the first release, and end under the second
		at += time.Duration(r.Int64N(int64(most)))
		p.Moments = append(p.Moments, Moment{At: at, Trouble: Deploy})
	}
	return p
}

// releaseOf returns the release with which a component joins now. Side by side, the last host keeps the first release.
func (w *world) releaseOf(slot int) int {
	if release := rollouts[w.rollout]; release != 1 || !w.p.SideBySide || slot < len(w.p.Components)-1 {
		return release
	}
	return 0
}

// versionOf returns the version of a release, or "" in a program without releases.
func (p *Program) versionOf(release int) string { return when(p.Releases, "v%d", release+1) }

// deploy begins the next rollout, and replaces the hosts that have another release.
func (w *world) deploy() {
	w.rollout = min(w.rollout+1, len(rollouts)-1)
	w.note("%s is deployed", w.p.versionOf(rollouts[w.rollout]))
	for _, c := range w.life.comps {
		if c.slot < len(w.p.Components) && !c.gone.Load() && c.release != w.releaseOf(c.slot) {
			w.drain([]*component{c}, func() error { return w.life.join(c.slot) })
		}
	}
}

// deployRest makes the rollouts that are left when all has drained. Each run that fits the last release must then have gone on.
func (w *world) deployRest() error {
	for w.p.Releases && w.rollout < len(rollouts)-1 {
		w.deploy()
		if err := w.schedule(); err != nil {
			return err
		}
	}
	open, err := w.open()
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, in := range open {
		if !w.p.Releases || in.Status != engine.StatusParked || !in.GivenUp || w.invocation(in.Request.ID).hasNewName {
			continue
		}
		if _, differs := in.Outcome.Failure.DiffersAt(); differs {
			return fmt.Errorf("a release: %v fits the last release, and is parked: %s", in.Request.Actor, in.Why)
		}
	}
	return err
}

// changedName returns the name of a changed charge in the attempt's release, or "" if that release lacks the charge.
func (r *run) changedName(name string, change Change) string {
	switch release := r.inst.c.release; {
	case change == Added && release == 0, change == Removed && release == 1:
		return ""
	case change == Renamed && release == 1:
		return name + "-renamed"
	case change == Patched && release > 0 && r.try.Run().Patched(name, ""):
		return name + "-patched"
	}
	return name
}

// buyChanged does a charge that releases change. The script goes on whatever the bank answers.
func (r *run) buyChanged(index int, a Act) *dispatch.Result {
	act := fmt.Sprintf("%d.%d", r.stamp.Script, index)
	name, debt := r.changedName(act, a.Change), r.invocation.name+":"+r.counted(act)
	r.w.meets(r, debt, name+when(a.Change == Patched && r.inst.c.release > 0, " under a patch"), a.Change)
	if name == "" {
		return nil
	}
	_, res := r.pay(debt, name, r.counted(name), a)
	return res
}

// meets notes that an attempt has come to a changed charge, and counts the change if an earlier attempt has had other code there.
func (w *world) meets(r *run, debt, code string, change Change) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !r.counts() {
		return
	}
	first, met := w.changedDebts[debt]
	if !met {
		w.changedDebts[debt] = code
	} else if first != code {
		w.res.Met[change]++
	}
}

// noteRelease counts a run that has returned to the older of two releases that are up. mu is held.
func (w *world) noteRelease(r *run) {
	v, release := r.invocation, r.inst.c.release
	if v.isRun && w.p.SideBySide && rollouts[w.rollout] == 1 && release < v.release {
		w.res.Returns++
	}
	v.release = release
}

// noteName notes a run that has sent a charge under a name that only the second release has. mu is held.
func (v *invocation) noteName(name string) {
	v.hasNewName = v.hasNewName || strings.Contains(name, "-renamed")
}

// ordersSecondCharge reports whether a redo from a step would repeat a changed charge, as its plan says. That happens to the named
// step whatever it declares, and to a step whose undo is dropped. The operator declines such a plan.
func (p *Program) ordersSecondCharge(plan *engine.RedoPlan, from string) bool {
	return slices.ContainsFunc(plan.Steps, func(s engine.RedoStep) bool {
		var script, index int
		if _, err := fmt.Sscanf(s.Name, "%d.%d", &script, &index); err != nil || s.Fate != engine.RedoReport {
			return false
		}
		a := p.Scripts[script].Acts[index]
		return a.Change != "" && (a.Undo || strings.HasPrefix(s.Name, from))
	})
}

// checkReleases checks that no changed charge has paid its debt twice. A report is no excuse.
func (c *checker) checkReleases() {
	standing := map[string]*charge{}
	for _, key := range slices.Sorted(maps.Keys(c.bank.charges)) {
		x := c.bank.charges[key]
		if _, changed := c.changedDebts[x.debt]; !changed || !x.stands() {
			continue
		}
		if first := standing[x.debt]; first != nil {
			c.wrong("a release: %s and %s have both paid the debt %s", first.name, x.name, x.debt)
		}
		standing[x.debt] = x
	}
}
