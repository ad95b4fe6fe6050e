package rehearsal

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A rehearsal that meets new steps before the frontier judges them by up to three of these dry passes. The check before a deployment and a
// worker's own replay both use this file, so they cannot disagree.
//
//	emptyResults   each new step gets an empty placeholder. If the code then fits the record, the steps were added
//	otherResults   each gets another placeholder. If the code fits, they were added. If it meets the same difference as before,
//	               and the binding has not seen a placeholder used, that difference does not depend on the new steps
//	lentResults    each borrows the first record that the code has not reached. If the code then fits, steps were renamed
//	earlierResults a further round before a question gets the result of the earlier round. If the code then asks, the round is a further check
//
// If no pass decides, the code needs a real result. The replay then differs, and the pass lentResults only improves the message.
//
// Under a cancel no new step runs but a clean-up. The passes then decide only whether the run goes to another release first.
type passKind uint8

const (
	emptyResults passKind = iota
	otherResults
	lentResults
	earlierResults
)

// findings is what a pass has found about the new steps.
type findings struct {
	met          []Step         // before the frontier, in their order
	metSteps     []*replay.Step // the same, with their records
	unjudged     []Step         // before the frontier, and no dry pass can judge them: the trail lacks their order
	firstPlace   int            // in the trail, of the first of met
	placeholders int
	used         bool // see Pass.UsesPlaceholder

	furtherRound

	fits        bool
	misfit      *misfit // nil unless the pass has ended with a difference
	renamed     *misfit // of the pass lentResults, if it fits
	patches     []replay.UnaskedPatch
	renamedBack *replay.Conflict // see replay.Run.RenamedBack
}

type misfit struct {
	Forecast
	failure  *engine.Failure
	conflict *replay.Conflict // nil for an error of the code
	digest   uint64           // of an input that differs; else 0
}

// Step names the new steps that one judgement covers, such as all rounds of a loop.
type Step struct {
	Kind replay.Kind
	Name string
}

// Judgement is a Forecast, with the consequences for the attempt that waits for it.
type Judgement struct {
	Forecast
	Failure    *engine.Failure  // with which the run is parked; nil unless the replay differs
	Conflict   *replay.Conflict // the reason of that failure, if it is a conflict
	Hint       HintFor          // for any other reason
	Admitted   []Step
	AdmitsAll  bool     // the run is canceled, and continues here
	RolledBack []string // see replay.Run.SettlePatches
	HoldsPatch bool     // see JudgeKept
	EarlySteps replay.EarlySteps
	Bypassed   *replay.Step // see replay.Run.Bypass; nil for none
}

// HintFor returns the advice for a run that a judgement parks.
type HintFor func(replay.Reader) engine.Hint

func (m *misfit) judgement() Judgement {
	return Judgement{Forecast: m.Forecast, Failure: m.failure, Conflict: m.conflict}
}

// recursIn reports whether a pass with other placeholders has shown that the difference does not depend on them. Nobody sees a zero
// value read, but an input that comes from a placeholder would have changed with it.
func (m *misfit) recursIn(other *findings) bool {
	o := other.misfit
	isAlike := o != nil && o.Step == m.Step && o.Reason == m.Reason && o.failure.Message == m.failure.Message && o.Values == m.Values
	return isAlike && o.digest == m.digest && (!other.used || m.digest != 0)
}

// Judge decides whether the new steps of a run may begin.
func (x *Rehearser) Judge(ctx context.Context, saved *engine.SavedRun, stallAfter time.Duration) (Judgement, error) {
	return x.judge(ctx, saved, stallAfter, true)
}

// judgeByPlaceholders takes the pass emptyResults, and plays the others that it needs.
func (x *Rehearser) judgeByPlaceholders(first *Pass, pass func(passKind) (*Pass, error)) (_ Judgement, err error) {
	canceled := first.saved.Mark != nil
	if len(first.met) == 0 && first.misfit != nil && first.misfit.conflict != nil { // the first new step may be the conflict
		return first.misfit.judgement(), nil //nolint:nilerr // the conflict is the judgement
	}
	if len(first.met) == 0 || canceled && first.fits {
		j := Judgement{Forecast: first.result(), Admitted: slices.Concat(first.met, first.unjudged), AdmitsAll: canceled}
		if j.Kind == GoesOn {
			for _, patch := range x.newerPatches(first) {
				j.RolledBack = append(j.RolledBack, patch.Name)
			}
		}
		return j, nil
	}
	if newer := x.newerPatches(first); len(newer) > 0 {
		return lacksPatch(&newer[0], first.met[0].Name), nil
	}
	if first.renamedBack != nil {
		return misfitOf(first.renamedBack).judgement(), nil //nolint:nilerr // the conflict is the judgement
	}
	second, decides := &Pass{}, first.fits && first.round == nil
	if !decides && first.placeholders > 0 && !canceled { // a cancel gives the code empty results
		if second, err = pass(otherResults); err != nil {
			return Judgement{}, err
		}
	}
	if first.mayMisdirectAnswer(second) {
		return judgeRound(first, pass)
	}
	if first.fits {
		return added(first), nil
	}
	if second.fits {
		return added(second), nil
	}
	if first.misfit != nil || first.placeholders > 0 {
		third, err := pass(lentResults)
		if err != nil {
			return Judgement{}, err
		}
		if third.renamed != nil {
			return third.renamed.judgement(), nil
		}
	}
	if m := first.misfit; m != nil && (first.placeholders == 0 || m.recursIn(&second.findings)) {
		return m.judgement(), nil
	}
	if p := removedPatch(first, second); p != nil {
		return lacksPatch(p, first.met[0].Name), nil
	}
	return notShownToFit(first), nil
}

// judgeRound decides on a further round whose result leads the code to a question or away from it. A further check runs, and the question
// keeps its answer only if the real result equals the earlier result too.
func judgeRound(first *Pass, pass func(passKind) (*Pass, error)) (Judgement, error) {
	if !first.isOfAgent {
		p, err := pass(earlierResults)
		if err != nil {
			return Judgement{}, err
		}
		if p.isFurtherCheck() {
			j := added(p)
			j.Bypassed = p.round.Step
			return j, nil
		}
	}
	return misfitOf(first.round).judgement(), nil
}

// notShownToFit returns the judgement for a new step behind which no dry pass has come to all that has happened.
func notShownToFit(p *Pass) Judgement {
	step := p.met[0].Name
	detail := fmt.Sprintf("the code has the new step %q before the run's recorded steps end, and does not reach them all without its result", step)
	if m := p.misfit; m != nil && m.conflict == nil {
		firstLine, _, _ := strings.Cut(m.Detail, "\n")
		detail = fmt.Sprintf("the code has the new step %q before the run's recorded steps end, and with an empty result it fails: %s", step, firstLine)
	}
	return Judgement{
		Forecast: Forecast{Kind: Parks, Step: step, Reason: "the code needs the result of this new step, or no longer reaches a recorded step", Detail: detail},
		Failure:  engine.Nondeterministic(detail),
		Hint:     func(to replay.Reader) engine.Hint { return engine.Hint{Fixes: to.NewStepFixes("", step)} },
	}
}

// newerPatches returns the patches of newer releases for which the code has not asked.
func (x *Rehearser) newerPatches(p *Pass) []replay.UnaskedPatch {
	own := slices.Index(p.saved.Releases, x.Version)
	return slices.DeleteFunc(slices.Clone(p.patches), func(patch replay.UnaskedPatch) bool {
		return own < 0 || slices.Index(p.saved.Releases, patch.Release) <= own
	})
}

// removedPatch returns a patch whose place the code has passed without asking, in the first pass and in the second, or nil.
func removedPatch(first, second *Pass) *replay.UnaskedPatch {
	for i, p := range first.patches {
		isIt := func(q replay.UnaskedPatch) bool { return q.Name == p.Name }
		if p.Passed && (second.met == nil || slices.ContainsFunc(second.patches, isIt)) {
			return &first.patches[i]
		}
	}
	return nil
}

// lacksPatch returns the judgement for a new step that may be the very one that a patch has replaced or removed.
func lacksPatch(p *replay.UnaskedPatch, step string) Judgement {
	detail := fmt.Sprintf("the release %s recorded the patch %q, which this code does not check", cmp.Or(p.Release, "without a version"), p.Name)
	return Judgement{
		Forecast: Forecast{Kind: Parks, Step: step, Reason: "the code lacks a patch that the run has recorded", Detail: detail},
		Failure:  engine.Nondeterministic(fmt.Sprintf("%s, so the new step %q does not run", detail, step)),
		Hint: func(to replay.Reader) engine.Hint {
			return engine.Hint{
				Fixes:    []string{"Deploy a release that has the patch."},
				Remedies: []string{to.Resume("To run the new step, although the patch may have replaced it with work that is already done", "--accept new")},
			}
		},
	}
}

// added returns the judgement for a pass that fits. Without versions nothing tells a retired patch from a roll-back, and versions
// do not tell it from a revert.
func added(p *Pass) Judgement {
	if len(p.patches) > 0 {
		return lacksPatch(&p.patches[0], p.met[0].Name)
	}
	j := Judgement{Forecast: p.result(), Admitted: slices.Concat(p.met, p.unjudged)}
	if p.round != nil && !p.round.Step.IsReached() {
		j.Bypassed = p.round.Step
	}
	return j
}

func misfitOf(c *replay.Conflict) *misfit {
	m := &misfit{
		Forecast: Forecast{Kind: Parks, Step: c.Step.CommonName(), Reason: c.Summary(), Detail: c.Difference(), Values: c.Values()},
		failure:  replay.Parking(c),
		conflict: c,
	}
	if c.Reason == replay.InputDiffers || c.Reason == replay.SubjectDiffers {
		m.digest = c.Input.Digest
	}
	return m
}

// examine completes the findings of a pass that has its forecast. The host's mutex is held.
func (p *Pass) examine() {
	if p.run == nil {
		return
	}
	trail := p.trail
	p.search.examine(trail)
	p.owners.examine(trail)
	p.holding.examine(trail)
	p.missesResult = p.run.Inherits()
	if p.survey != nil {
		p.survey.examine(trail)
		return
	}
	if p.patches = trail.UnaskedPatches(); len(p.met) == 0 && p.kind != lentResults {
		return
	}
	if p.renamedBack = trail.RenamedBack(p.metSteps); p.kind != lentResults {
		p.fits = p.misfit == nil && trail.ReachesAll(p.firstPlace)
	} else {
		p.fits = p.misfit == nil && trail.Fits()
	}
	if x := trail.Renames; x == nil {
		trail.Reached(p.owned)
	} else if p.fits && p.forecast.Kind == GoesOn && trail.Unreached() == nil && x.First != nil {
		p.renamed = misfitOf(x.First)
	}
}
