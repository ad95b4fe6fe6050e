package rehearsal

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// The first pass of a judgement holds the early steps of a run (replay.EarlySteps), and gives them no placeholders.
//
//   - If a due record is then missing, the replay differs.
//   - If the code reaches all records, the early steps are those of other branches, and continue at the frontier.
//   - If only other records are missing, such as a clean-up over which the run must go back, the passes of judgement.go decide.

// holding is what that pass has found.
type holding struct {
	holds     bool
	firstHeld *replay.Step     // nil for none
	lacked    *replay.Conflict // see replay.Run.LackedRecord
	goesBack  bool             // see replay.Run.LacksOnlyUnwinding
	isRacy    bool             // the foreign threads of the run may have other early steps in the next attempt
}

func (h *holding) examine(trail *replay.Run) {
	h.firstHeld, h.lacked, h.isRacy = trail.FirstHeld(), trail.LackedRecord(), trail.Unordered()
	h.goesBack = trail.LacksOnlyUnwinding()
}

func (x *Rehearser) judge(ctx context.Context, saved *engine.SavedRun, stallAfter time.Duration, isProof bool) (Judgement, error) {
	owned := map[int]bool{}
	play := func(kind passKind, holds bool) (*Pass, error) {
		return x.pass(ctx, &Pass{saved: saved, stallAfter: stallAfter, kind: kind, owned: owned, isProof: isProof, holding: holding{holds: holds}})
	}
	first, err := play(emptyResults, true)
	if err != nil {
		return Judgement{}, err
	}
	early := replay.Unjudged
	switch forecast := first.result(); {
	case first.firstEffect != nil && first.missesResult:
		return mayRepeatResult(first.firstEffect.CommonName()), nil
	case first.firstHeld == nil:
		if first.isRacy && first.lacked == nil {
			early = replay.AtTheFrontier
		}
	case first.lacked != nil && !first.goesBack:
		return misfitOf(first.lacked).judgement(), nil
	case first.lacked == nil && len(first.patches) > 0:
		return lacksPatch(&first.patches[0], first.firstHeld.CommonName()), nil
	case first.lacked == nil && forecast.Kind == GoesOn:
		return Judgement{Forecast: forecast, EarlySteps: replay.AtTheFrontier}, nil
	default:
		early = replay.InPlace
		if first, err = play(emptyResults, false); err != nil {
			return Judgement{}, err
		}
	}
	j, err := x.judgeByPlaceholders(first, func(kind passKind) (*Pass, error) { return play(kind, false) })
	j.EarlySteps = early
	return j, err
}
