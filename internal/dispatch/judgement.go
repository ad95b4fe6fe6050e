package dispatch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// A rehearsal that meets new steps before the frontier judges them by up to three dry passes. The check before a deployment and a
// worker's own replay (proof.go) both use this file, so they cannot disagree.
//
//	emptyResults   each new step gets an empty placeholder. If the code then fits the record, the steps were added
//	otherResults   each gets another placeholder. If the code fits, they were added. If it meets the same difference as before,
//	               and the binding has not seen a placeholder used, that difference does not depend on the new steps
//	lentResults    each borrows the first record that the code has not reached. If the code then fits, steps were renamed
//
// If no pass decides, the code needs a real result. In edition 2 the replay then differs, and the third pass only improves the message.
// In edition 1 the new steps up to the first one with a result run, and the next new step is judged with that result.
//
// Under a cancel no new step runs but a clean-up. The passes then decide only whether the run goes to another release first.
type passKind uint8

const (
	emptyResults passKind = iota
	otherResults
	lentResults
)

// findings is what a pass has found about the new steps.
type findings struct {
	met          []newStep      // before the frontier, in their order
	metSteps     []*replay.Step // the same, with their records
	metEarly     int            // counts those of met that have more than an open wait ahead
	unjudged     []newStep      // before the frontier, and no dry pass can judge them: the trail lacks their order
	firstPlace   int            // in the trail, of the first of met
	decisive     int            // counts those up to the first placeholder for a result; 0 without one
	placeholders int
	used         bool // see Run.UsesPlaceholder

	fits            bool
	misfit          *misfit // nil unless the pass has ended with a difference
	renamed         *misfit // of the pass lentResults, if it fits
	patches         []replay.UnaskedPatch
	renamedBack     *replay.Conflict // see replay.Run.RenamedBack
	strict, checked bool             // as in replay.Run
}

type misfit struct {
	Forecast
	failure  *engine.Failure
	conflict *replay.Conflict // nil for an error of the code
	digest   uint64           // of an input that differs; else 0
}

// judgement is a Forecast, with the consequences for the attempt that waits for it.
type judgement struct {
	Forecast
	failure    *engine.Failure  // with which the run is parked; nil unless the replay differs
	conflict   *replay.Conflict // the reason of that failure, if it is a conflict
	admitted   []newStep
	admitsAll  bool     // the run is canceled, and goes on here
	doubt      string   // for a report
	rolledBack []string // see replay.Run.SettlePatches
	holdsPatch bool     // see judgeKept
}

func (m *misfit) judgement() judgement {
	return judgement{Forecast: m.Forecast, failure: m.failure, conflict: m.conflict}
}

// recursIn reports whether a pass with other placeholders has shown that the difference does not depend on them. Nobody sees a zero
// value read, but an input that comes from a placeholder would have changed with it.
func (m *misfit) recursIn(other *findings) bool {
	o := other.misfit
	return o != nil && o.Step == m.Step && o.Reason == m.Reason && o.failure.Message == m.failure.Message && o.digest == m.digest && (!other.used || m.digest != 0)
}

func (x *Rehearser) judge(ctx context.Context, saved *engine.SavedRun, stallAfter time.Duration) (judgement, error) {
	owned := map[int]bool{}
	pass := func(kind passKind) (*rehearsal, error) {
		return x.pass(ctx, &rehearsal{saved: saved, stallAfter: stallAfter, kind: kind, owned: owned})
	}
	first, err := pass(emptyResults)
	if err != nil {
		return judgement{}, err
	}
	canceled := saved.Mark != nil
	if first.strict && len(first.met) == 0 && first.misfit != nil && first.misfit.conflict != nil { // the first new step may be the conflict
		return first.misfit.judgement(), nil //nolint:nilerr // the conflict is the judgement
	}
	if len(first.met) == 0 || canceled && (first.fits || !first.strict && !(first.checked && saved.Untried)) {
		j := judgement{Forecast: first.result(), admitted: slices.Concat(first.met, first.unjudged), admitsAll: canceled}
		if j.Kind == GoesOn {
			for _, p := range x.newerPatches(first) {
				j.rolledBack = append(j.rolledBack, p.Name)
			}
		}
		return j, nil
	}
	if newer := x.newerPatches(first); len(newer) > 0 {
		return lacksPatch(&newer[0], first.met[0].name), nil
	}
	if first.renamedBack != nil {
		return misfitOf(first.renamedBack).judgement(), nil //nolint:nilerr // the conflict is the judgement
	}
	if first.fits {
		return x.added(first), nil
	}
	second := &rehearsal{}
	if first.placeholders > 0 && first.c.types[saved.Workflow].OtherPlaceholders && !canceled { // a cancel gives the code empty results
		if second, err = pass(otherResults); err != nil {
			return judgement{}, err
		}
		if second.fits {
			return x.added(second), nil
		}
	}
	if first.checked && (first.misfit != nil || first.placeholders > 0) {
		third, err := pass(lentResults)
		if err != nil {
			return judgement{}, err
		}
		if third.renamed != nil {
			return third.renamed.judgement(), nil
		}
	}
	if m := first.misfit; m != nil && (first.placeholders == 0 || m.recursIn(&second.findings)) {
		return m.judgement(), nil
	}
	if p := removedPatch(first, second); p != nil && first.checked {
		return lacksPatch(p, first.met[0].name), nil
	}
	if first.strict || canceled {
		return notShownToFit(first), nil
	}
	return judgement{Forecast: first.result(), admitted: slices.Concat(first.met[:cmp.Or(first.decisive, len(first.met))], first.unjudged)}, nil
}

// notShownToFit returns the judgement for a new step behind which no dry pass has come to all that has happened.
func notShownToFit(h *rehearsal) judgement {
	step := h.met[0].name
	detail := fmt.Sprintf("the code has the new step %q before the run's present place, and without the result of that step it does not come to all that has happened", step)
	if m := h.misfit; m != nil && m.conflict == nil {
		firstLine, _, _ := strings.Cut(m.Detail, "\n")
		detail = fmt.Sprintf("the code has the new step %q before the run's present place, and with an empty result of that step it fails: %s", step, firstLine)
	}
	return judgement{
		Forecast: Forecast{Kind: Parks, Step: step, Reason: "the code needs the result of this new step, or no longer reaches a recorded step", Detail: detail},
		failure: engine.Fail(engine.ErrBadState, fmt.Sprintf("the replay differs from the run's record: %s. Put an added step whose result the code needs under Patched, "+
			"or declare the former name of a renamed step, and deploy that correction", detail)),
	}
}

// tooManyProofs returns the judgement of edition 2 for a run that has used up mostProofs.
func tooManyProofs(step string) judgement {
	return judgement{Forecast: Forecast{Kind: Parks, Step: step}, failure: engine.Fail(engine.ErrBadState, fmt.Sprintf(
		"the replay differs from the run's record: %d trial replays have each found further new steps, the last of them %q. The code must take the same "+
			"steps in each replay. Put added steps under Patched", mostProofs, step))}
}

// newerPatches returns the patches of newer releases for which the code has not asked.
func (x *Rehearser) newerPatches(h *rehearsal) []replay.UnaskedPatch {
	own := slices.Index(h.saved.Releases, x.cfg.Version)
	return slices.DeleteFunc(slices.Clone(h.patches), func(p replay.UnaskedPatch) bool {
		return own < 0 || slices.Index(h.saved.Releases, p.Release) <= own
	})
}

// removedPatch returns a patch whose place the code has passed without asking, in the first pass and in the second, or nil.
func removedPatch(first, second *rehearsal) *replay.UnaskedPatch {
	for i, p := range first.patches {
		isIt := func(q replay.UnaskedPatch) bool { return q.Name == p.Name }
		if p.Passed && (second.met == nil || slices.ContainsFunc(second.patches, isIt)) {
			return &first.patches[i]
		}
	}
	return nil
}

// lacksPatch returns the judgement for a new step that may be the very one that a patch has replaced or removed.
func lacksPatch(p *replay.UnaskedPatch, step string) judgement {
	detail := fmt.Sprintf("the release %s has recorded the patch %q, for which this code does not ask", cmp.Or(p.Release, "without a version"), p.Name)
	return judgement{
		Forecast: Forecast{Kind: Parks, Step: step, Reason: "the code lacks a patch that the run has recorded", Detail: detail},
		failure: engine.Fail(engine.ErrBadState, fmt.Sprintf("the replay differs from the run's record: %s, so the new step %q does not run. "+
			"Deploy a release with that patch, or resume the run with --accept new to run the step", detail, step)),
	}
}

// added returns the judgement for a pass that fits. Without versions nothing tells a retired patch from a roll-back, and versions
// do not tell it from a revert.
func (x *Rehearser) added(h *rehearsal) judgement {
	if h.strict && len(h.patches) > 0 {
		return lacksPatch(&h.patches[0], h.met[0].name)
	}
	j := judgement{Forecast: h.result(), admitted: slices.Concat(h.met, h.unjudged)}
	if i := slices.IndexFunc(h.patches, func(p replay.UnaskedPatch) bool {
		return p.Release == "" || x.cfg.Version == "" && h.saved.Releases == nil
	}); i >= 0 {
		j.doubt = fmt.Sprintf("the run has recorded the patch %q, for which the code does not ask, and the new step %q runs at a place that the run has passed. "+
			"If the code is older than the patch, that step should not run", h.patches[i].Name, h.met[0].name)
		j.Kind, j.Step, j.Reason, j.Detail = Differs, h.met[0].name, "the code does not ask for a recorded patch, and no version says which is newer", j.doubt
		j.doubt += ": check its effect, and then skip this report. With PAWL_APP_VERSION such a run waits for the newer release"
	}
	return j
}

func misfitOf(c *replay.Conflict) *misfit {
	m := &misfit{
		Forecast: Forecast{Kind: Parks, Step: c.Step.CommonName(), Reason: c.Summary(), Detail: c.Difference()},
		failure:  engine.Fail(engine.ErrBadState, c.Error()),
		conflict: c,
	}
	if c.Reason == replay.InputDiffers || c.Reason == replay.SubjectDiffers {
		m.digest = c.Input.Digest
	}
	return m
}

// examine completes the findings of a pass that has its forecast. Component.mu is held.
func (h *rehearsal) examine() {
	if h.run == nil {
		return
	}
	trail := h.run.replay
	h.strict, h.checked = trail.Strict, trail.Checked
	h.search.examine(trail)
	if h.survey != nil {
		h.survey.examine(trail)
		return
	}
	if h.patches = trail.UnaskedPatches(); len(h.met) == 0 && h.kind != lentResults {
		return
	}
	if h.renamedBack = trail.RenamedBack(h.metSteps); h.strict && h.kind != lentResults {
		h.fits = h.misfit == nil && trail.ReachesAll(h.firstPlace)
	} else {
		h.fits = h.misfit == nil && trail.Fits()
	}
	if x := trail.Renames; x == nil {
		trail.Reached(h.owned)
	} else if h.fits && h.forecast.Kind == GoesOn && trail.Unreached() == nil && x.First != nil {
		h.renamed = misfitOf(x.First)
	}
}
