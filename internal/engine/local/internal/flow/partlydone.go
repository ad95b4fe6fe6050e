package flow

import (
	"fmt"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A method is whole, or it is held (hold.go). This file reports the two cases in which somebody else has decided otherwise: an operator has ended
// a method by force, or a later step of a chain has refused.
// A caller may repeat a failed method, which then completes its work. That success withdraws the report, so that no operator corrects right books.

// partKind is a way in which a part of a method's work stays.
type partKind string

const (
	lostWrites   partKind = "lost writes"   // an effect stands, and the writes of its step are discarded
	stoppedChain partKind = "stopped chain" // a step has changed its actor, and a later step has failed on another actor
)

// partTexts has the headline of each kind of report, and its advice.
var partTexts = map[partKind]struct{ headline, advice string }{
	lostWrites: {
		"the method was ended from outside after an effect, so Pawl discarded its writes",
		"Fix the actor's state or undo the effect, then dismiss this entry with `pawl invocations skip ID`",
	},
	stoppedChain: {
		"work that one actor handed to another (a tail call) stopped halfway",
		"Fix the state of one of the two actors, then dismiss this entry with `pawl invocations skip ID`. " +
			"To prevent this, let a workflow call both actors, and give the first call an undo",
	},
}

// leftPartlyDone returns the reports for a step of a method that ends with x. x has its undos already.
func (f *Flow) leftPartlyDone(p *Pending, x *record.Ending, by Ender) (reports []*engine.Request) {
	fail, left := x.Outcome.Failure, p.links().left
	if fail == nil || p.HoldsActor() || p.acceptance() == engine.AcceptWrites { // the operator has seen what stands
		return nil
	}
	add := func(kind partKind, isCompletedByRepetition bool, details string) {
		if id := p.partReportID(kind, isCompletedByRepetition); f.Requests[id] == nil { // else an earlier repetition has left it
			reports = append(reports, partReport(p.Request, id, kind, fail, details))
		}
	}
	if by.Attempt == nil || x.Ran == 0 {
		var effects []string
		for k := range p.standingEffects {
			effects = append(effects, fmt.Sprintf("%s (key %v)", k.describe(), k.ID))
		}
		if effects != nil {
			add(lostWrites, true, shortList(effects))
		}
	}
	if p.isHandedOver() && left != p.Request.Actor {
		beginsAnew := p.repeatable() && p.lastLink(x.Undos) == nil
		add(stoppedChain, !beginsAnew, fmt.Sprintf("its step on %v took effect, but its step on %v failed", left, p.Request.Actor))
	}
	return reports
}

// partReportID returns the id of a report about p. If shared is true, all repetitions of a call made once have the same id.
func (p *Pending) partReportID(kind partKind, shared bool) engine.ID {
	r := p.Request
	of, step := r.ID.String(), r.Step
	switch {
	case shared && p.repeatable():
		of = strconv.FormatUint(r.ID.Hi, 10)
	case r.Keyed && r.Delegation == nil: // the key may come again after its retention
		of += strconv.FormatInt(r.Created.UnixNano(), 10)
	}
	if kind == stoppedChain {
		step = 0
	}
	return engine.Derive(engine.CodePartlyDone, string(kind), of, strconv.FormatUint(uint64(step), 10))
}

// The bounds, in bytes, of the error that a report quotes and of the input that it keeps. Up to 10,000 reports are in memory.
const (
	quotedError = 800
	keptInput   = 4 << 10
)

func partReport(of *engine.Request, id engine.ID, kind partKind, fail *engine.Failure, details string) *engine.Request {
	texts := partTexts[kind]
	texts.headline += fmt.Sprintf(": %q", fail.Shortened(quotedError).Text())
	r := newReport(of, nil, of.ID, "", "")
	r.ID, r.After.Failure.Code = id, engine.CodePartlyDone
	if len(of.Payload) <= keptInput { // an operator needs the amount, also when the history no longer has the invocation
		r.Payload = of.Payload
	}
	r.After.Failure.Message = fmt.Sprintf("%s%s%v: %s. %s", texts.headline, engine.DetailsOfPartlyDone, of.ID, details, texts.advice)
	return r
}

// WithdrawPartlyDone adds to the record of a successful step of p that the reports of its failed repetitions end. It returns
// those reports, for Discard.
func (f *Flow) WithdrawPartlyDone(w *record.Encoder, p *Pending, ef *engine.Effects, o *engine.Outcome) (withdrawn []*Pending) {
	isResumed := p.Request.Delegation != nil
	isRepetition := p.Request.KeyScope != 0 && p.linkAhead() == nil
	if o.Failure != nil || f.Count[Failed] == 0 || !isRepetition && !isResumed {
		return nil
	}
	kinds := []partKind{lostWrites}
	before := p.earlier()
	if goesOnAtLastLink := isResumed || before != nil && before.link != nil; goesOnAtLastLink && (o.Tail == nil || ef.Residue == engine.LeftStanding) {
		kinds = append(kinds, stoppedChain)
	}
	for _, kind := range kinds {
		if report := f.Requests[p.partReportID(kind, true)]; report != nil && report.Status == Failed {
			w.IDOp(record.OpSettled, report.Request.ID)
			withdrawn = append(withdrawn, report)
		}
	}
	return withdrawn
}
