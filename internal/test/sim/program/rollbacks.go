package program

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// WithRollBacks sets RollsBack in two of three programs whose builds keep their versions, and returns the program.
func WithRollBacks(p *Program) *Program {
	p.RollsBack = p.Versions == ByBuild && p.Seed%3 != 0
	return p
}

// WithCanaries returns the program. In half of those with RollsBack, the second release is rolled back while runs wait in its memory.
func WithCanaries(p *Program) *Program {
	if !p.RollsBack || p.Seed%3 != 1 {
		return p
	}
	p.Linger, p.Walk[2] = 0, p.Walk[0] // 0 is the default
	times := []time.Duration{0, time.Duration(2+p.Seed%20) * time.Second}
	for i := range p.Moments {
		if m := &p.Moments[i]; m.Trouble == Deploy && len(times) > 0 {
			m.At, times = times[0], times[1:]
		}
	}
	p.SideBySide = false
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
	return isMixed && slot == len(w.p.Workers)-1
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
		w.hostsChangedAt = time.Now()
		stays := slices.DeleteFunc(slices.Clone(w.begun), func(r *run) bool { return !w.mustMove(r) })
		w.res.Moves += len(stays)
		w.mu.Unlock()
		if rollout := w.rollout; len(stays) > 0 {
			w.schedules(Moment{At: time.Since(w.began) + movesWithin, do: func() error { return w.checkMoved(stays, rollout) }})
		}
	}
	if err := op.UseRelease(ctx, version); !errors.Is(err, engine.ErrNotFound) {
		return err
	}
	return nil
}

// checkRollBack checks that a run which was started after a roll-back has its first attempt on no release that is rolled back. mu is held.
func (w *world) checkRollBack(r *run) {
	if v := r.invocation; !v.isRun || v.builds != [builds]bool{} || len(w.rollBack.from) == 0 || !r.attempt.Request().Created.After(w.rollBack.at) {
		return
	}
	w.res.AfterRollBack++
	if slices.ContainsFunc(w.rollBack.from, func(x report.Release) bool { return x.Version == w.versionOf(r.inst.c.build) }) {
		w.failLocked("a release: %s begins a run on a release that is rolled back", r.text())
	}
}

// movesWithin is the time within which a run that waits has left a retiring release.
const movesWithin = 3 * time.Second

// mustMove reports whether r is an attempt of a run on a host that stays up and is rolled back. The run has met no other build, so it has
// shown no need for that host. mu is held.
func (w *world) mustMove(r *run) bool {
	c, v := r.inst.c, r.invocation
	isRolledBack := slices.ContainsFunc(w.rollBack.from, func(x report.Release) bool { return x.Version == w.versionOf(c.build) })
	return isRolledBack && c.build == w.buildOf(c.slot) && r.endedAt.IsZero() && r.counts() && v.isRun && !v.hasSeveralBuilds()
}

// checkMoved checks that none of these attempts still waits in memory for a time or an answer, unless another rollout has begun.
func (w *world) checkMoved(attempts []*run, rollout int) error {
	for _, r := range attempts {
		in, err := w.life.checker.Operator().Invocation(context.Background(), r.attempt.ID())
		if err == nil && len(in.Waits) > 0 && w.rollout == rollout && r.counts() {
			return fmt.Errorf("a release: %s waits on a release that is rolled back", r.text())
		}
	}
	return nil
}
