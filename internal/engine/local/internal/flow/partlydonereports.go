package flow

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Half a method never stands in silence (docs/internals/books.md, rule 6). This file makes the reports from the facts of partlydone.go.
// A caller may repeat a failed method, which then completes its work. That success withdraws the report, so that no operator corrects right books.

// partKind is a way in which a part of a method's work stays.
type partKind string

const (
	lostWrites   partKind = "lost writes"   // an effect stands, and the writes of its step are discarded
	earlyWrites  partKind = "early writes"  // a call back has had writes recorded, and their attempt has not succeeded
	stoppedChain partKind = "stopped chain" // a step has changed its actor, and a later step has failed on another actor
)

// partTexts has the headline of each kind of report, and its advice.
var partTexts = map[partKind]struct{ headline, advice string }{
	lostWrites: {
		"the method failed after an effect, so Pawl discarded its writes",
		"Fix the actor's state or undo the effect, then dismiss this entry with `pawl invocations skip ID`. " +
			"To prevent this, give the step an undo, or do the later work in a one-way message (tell). " +
			"Declare steps without lasting effects as reads or repeatable",
	},
	earlyWrites: {
		"a method's attempt did not succeed, but a call back to its actor had saved its writes",
		"Fix the actor's state, then dismiss this entry with `pawl invocations skip ID`. " +
			"To prevent this, declare the called-back method read-only, or write after the call",
	},
	stoppedChain: {
		"work that one actor handed to another (a tail call) stopped halfway",
		"Fix the state of one of the two actors, then dismiss this entry with `pawl invocations skip ID`. " +
			"To prevent this, let a workflow call both actors, and give the first call an undo",
	},
}

// leftPartlyDone returns the reports for a step of a method that ends with x. x has its undos already.
func (f *Flow) leftPartlyDone(p *Pending, x *record.Ending, by Ender) (reports []*engine.Request) {
	known, fail := p.partial(), x.Outcome.Failure
	if fail == nil && !known.ranAgain || p.Request.Method == engine.UndoMethod || !f.reportsParts(p) {
		return nil
	}
	add := func(kind partKind, isCompletedByRepetition bool, details string) {
		if id := p.partReportID(kind, isCompletedByRepetition); f.Requests[id] == nil { // else an earlier repetition has left it
			reports = append(reports, partReport(p.Request, id, kind, fail, details))
		}
	}
	isTakenBackOn := func(a engine.Actor) bool {
		return fail != nil && slices.ContainsFunc(x.Undos, func(u *engine.Request) bool { return u.Actor == a })
	}
	const early = "the call back to %s saved the writes on %v (also those of Activate), but not that attempt's reminders and tells"
	switch {
	case known.ranAgain:
		add(earlyWrites, false, fmt.Sprintf(early+"; the method then ran again on top of those writes", known.callBack, p.Request.Actor))
	case known.callBack != "" && fail != nil && !isTakenBackOn(p.Request.Actor):
		add(earlyWrites, false, fmt.Sprintf(early, known.callBack, p.Request.Actor))
	}
	if fail == nil {
		return reports
	}
	endsLoop := fail.Is(engine.ErrCanceled) && p.isInLoop() // only a cancel ends an endless loop
	if effects := p.effectsWithoutWrites(x, by, endsLoop); effects != nil {
		add(lostWrites, true, shortList(effects))
	}
	isBetweenActors := known.changed != engine.Actor{} && known.changed != p.Request.Actor
	if isBetweenActors && !endsLoop && !isTakenBackOn(known.changed) {
		beginsAnew := p.repeatable() && p.lastLink(x.Undos) == nil
		add(stoppedChain, !beginsAnew, fmt.Sprintf("its step on %v took effect, but its step on %v failed", known.changed, p.Request.Actor))
	}
	return reports
}

// effectsWithoutWrites describes the effects of a failed step whose writes are discarded. The cancel of a loop always cuts some action off.
func (p *Pending) effectsWithoutWrites(x *record.Ending, by Ender, endsLoop bool) (effects []string) {
	if p.partial().wroteNothing {
		return nil
	}
	var unreached map[engine.ID]bool // they get the report of an unused effect
	if by.Attempt != nil {
		unreached = engine.SetOf(by.Attempt.Unreached)
	}
	for k := range p.lastingEffects {
		if !unreached[k.ID] && (k.succeeded() || !endsLoop) {
			effects = append(effects, fmt.Sprintf("%s (key %v)", k.describe(), k.ID))
		}
	}
	if p.unrecorded(x) && !endsLoop {
		effects = append(effects, "an attempt was interrupted before it recorded anything, so its first action, if it has one, may have taken effect")
	}
	return effects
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

// partReport returns a report. Fail is nil if the method has succeeded in a later attempt.
func partReport(of *engine.Request, id engine.ID, kind partKind, fail *engine.Failure, details string) *engine.Request {
	texts := partTexts[kind]
	if fail != nil {
		texts.headline += fmt.Sprintf(": %q", fail.Shortened(quotedError).Text())
	}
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
	if goesOnAtLastLink := isResumed || before != nil && before.link != nil; goesOnAtLastLink && (o.Tail == nil || p.hasEffect(ef)) {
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
