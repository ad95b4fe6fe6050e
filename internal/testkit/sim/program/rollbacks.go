package program

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
)

// WithRollBacks sets RollsBack in two of three programs whose builds keep their versions, and returns the program.
func WithRollBacks(p *Program) *Program {
	p.RollsBack = p.Versions == ByBuild && p.Seed%3 != 0
	return p
}

// rollBack is the operator's last choice of a release.
type rollBack struct {
	at   time.Time
	from []report.Release // those that are newer than the chosen release
}

// keepsFormerBuild reports whether a slot has the build of the previous rollout. The last rollouts leave each build alone.
func (w *world) keepsFormerBuild(slot int) bool {
	isMixed := w.rollout == 1 && w.p.SideBySide || w.p.RollsBack && w.rollout > 1 && w.rollout < len(w.p.Walk)-builds
	return isMixed && slot == len(w.p.Components)-1
}

// useRelease makes the release of the present rollout current, unless that release is yet to join for the first time.
func (w *world) useRelease() error {
	ctx, op, version := context.Background(), w.life.checker.Operator(), w.versionOf(w.p.Walk[w.rollout])
	w.setFull(false) // the choice is a record too
	all, err := engine.Inquire[report.Releases](ctx, op, engine.Inquiry{Subject: engine.SubjectReleases})
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(all.Items, func(r report.Release) bool { return r.Version == version }); i >= 0 {
		w.note("an operator makes %s current", version)
		w.mu.Lock()
		w.rollBack = rollBack{at: time.Now(), from: all.Items[:i]}
		w.mu.Unlock()
	}
	if err := op.UseRelease(ctx, version); !errors.Is(err, engine.ErrNotFound) {
		return err
	}
	return nil
}

// checkRollBack checks that a run which was started after a roll-back has its first attempt on no release that is rolled back. mu is held.
func (w *world) checkRollBack(r *run) {
	if v := r.invocation; !v.isRun || v.builds != [builds]bool{} || len(w.rollBack.from) == 0 || !r.try.Request().Created.After(w.rollBack.at) {
		return
	}
	w.res.AfterRollBack++
	if slices.ContainsFunc(w.rollBack.from, func(x report.Release) bool { return x.Version == w.versionOf(r.inst.c.build) }) {
		w.failLocked("a release: %s begins a run on a release that is rolled back", r.text())
	}
}
