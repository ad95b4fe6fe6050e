package rehearsal

import (
	"cmp"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A run that goes back may take a new step before an open question. This file keeps the answer to that question from a further round of its loop.

// furtherRound is what a pass has found about such a round.
type furtherRound struct {
	round     *replay.Conflict // see replay.Run.QuestionBehindRound
	isOfAgent bool             // that round is a step of an agent, whose loop depends on each result
}

// noteRound is called for each new step before the frontier. The host's mutex is held.
func (p *Pass) noteRound(s *replay.Step) {
	if p.round == nil && p.saved.Mark == nil {
		role, _ := p.trail.RoleOf(s)
		p.round, p.isOfAgent = p.trail.QuestionBehindRound(s), role != replay.NoAgent
	}
}

// mayMisdirectAnswer reports whether it depends on the result of a further round whether the code comes to the question. The second pass has
// other placeholders, or is empty.
func (p *Pass) mayMisdirectAnswer(second *Pass) bool {
	if p.round == nil {
		return false
	}
	reached, reachedInSecond := p.round.Step.IsReached(), second.round == nil || second.round.Step.IsReached()
	if reached && reachedInSecond {
		return false
	}
	takesOneWay := second.round == nil || reached == reachedInSecond && slices.Equal(p.met, second.met) && second.forecast.Kind == GoesOn
	return p.isOfAgent || p.forecast.Kind != GoesOn || !takesOneWay
}

// isFurtherCheck reports whether the code comes to the question if the round returns what the earlier round has returned. That is so for a
// second screening. An agent's loop has continued because of that very result, so it continues again.
func (p *Pass) isFurtherCheck() bool { return p.fits && p.round != nil && p.round.Step.IsReached() }

// earlierResult returns the recorded outcome of the round before a new step, or nil.
func (p *Pass) earlierResult(s *replay.Step) *engine.Outcome {
	earlier := p.trail.EarlierRound(s)
	if earlier == nil {
		return nil
	}
	m := p.run.Find(earlier.FirstID(p.saved.Origin, p.run.Request()))
	if m == nil {
		return nil
	}
	return cmp.Or(m.Result, p.calls[m.ID])
}

// ChecksAnswers reports whether the pass, which may be nil, stops at an old answer as a real attempt does. A pass for an attempt leaves that
// stop to the attempt, which then has all results.
func (p *Pass) ChecksAnswers() bool {
	return p == nil || !p.isProof && p.survey == nil && p.search == nil
}
