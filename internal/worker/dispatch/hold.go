package dispatch

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// An effect is a method's point of no return (docs/internals/books.md, rule 6). Once one stands, an error that would discard the method's writes
// does not end it. After a cancel the method runs again, to its end. After any other such error it is held.

// past is what the attempt of a method has behind it when its code has returned.
type past struct {
	standing   []*made
	unreached  *made       // the first of them that the attempt has not come to, unless an operator has accepted that
	own        *unrecorded // nil if the attempt has changed nothing
	isGuarded  bool        // the type has durable state, which the effects would contradict
	isFollowed bool        // a step has failed after an action that stands
}

// pastOf returns nil if no effect of a method stands. It must be called before the attempt's writes are discarded.
func (attempt *Attempt) pastOf(needsWrites bool) *past {
	e := attempt.e
	if attempt.run != nil || attempt.isOpaque() || mutant.Is(mutant.NeverHeld) {
		return nil
	}
	if attempt.progress.Load() != nil && needsWrites {
		attempt.noteProgress() // an action that was cut off enters the history
	}
	attempt.c.mu.Lock()
	attempt.learnFacts()
	p := past{isGuarded: e.actor.typ.HasFields || e.d.IsHandedOver}
	if needsWrites || attempt.n > 1 {
		p.standing = e.history.standing()
	}
	if i := slices.IndexFunc(p.standing, func(m *made) bool { return m.unreached }); i >= 0 && !attempt.hasDecision() {
		p.unreached = p.standing[i]
	}
	p.isFollowed = len(p.standing) > 0 && attempt.failsAfterAction()
	attempt.c.mu.Unlock()
	if len(p.standing) == 0 && !e.d.IsHandedOver {
		return nil
	}
	if needsWrites && attempt.inst != nil {
		writes, err := attempt.inst.Writes(nil)
		if err != nil {
			writes = []engine.Write{{Key: engine.Key{Field: "a value that cannot be recorded"}}}
		}
		p.own = attempt.ownPart(writes)
		_, tracks := attempt.inst.(WriteTracker)
		p.isGuarded = p.isGuarded || tracks && p.own != nil && len(p.own.writes) > 0 // raw state needs no field
	}
	return new(p)
}

// pastOfEntry is pastOf for an entry without an attempt.
func (c *Worker) pastOfEntry(e *entry) *past {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !e.isPastReturn() {
		return nil
	}
	return &past{standing: e.history.standing(), isGuarded: true}
}

// hasDecision reports whether an operator has accepted that the code differs from its record. Worker.mu is held, as for the next function.
func (attempt *Attempt) hasDecision() bool {
	return attempt.accepts(engine.AcceptRecorded) || attempt.accepts(engine.AcceptNew) || attempt.accepts(engine.AcceptWrites)
}

func (attempt *Attempt) failsAfterAction() bool {
	hasAction := false
	for _, point := range attempt.way {
		m := attempt.e.history.find(point.id)
		if m == nil {
			continue
		}
		if hasAction = hasAction || m.stands() && !m.isCall(); hasAction && (m.Failed || m.Doubt) {
			return true
		}
	}
	return false
}

// isAnswer reports whether an error ends the method although effects stand: it is declared, it discards nothing, and either the method has
// made it of its own accord, or only calls stand.
func (p *past) isAnswer(res Result) bool {
	f := res.Failure
	if res.IsPlain || !f.IsAnswer() || isBug(f) || p.own != nil || p.unreached != nil {
		return false
	}
	onlyCalls := !slices.ContainsFunc(p.standing, func(m *made) bool { return !m.isCall() })
	return onlyCalls || len(f.Steps()) == 0 && !p.isFollowed
}

// endInError ends an attempt whose method has returned an error, or has succeeded with an outcome that cannot be recorded.
func (c *Worker) endInError(attempt *Attempt, res Result, spoils bool) *entry {
	p := attempt.pastOf(true)
	c.mu.Lock()
	keepsWrites := attempt.accepts(engine.AcceptWrites) && attempt.eff == nil && attempt.inst != nil && !attempt.inActivate && attempt.spoiledBy.Load() == nil
	c.mu.Unlock()
	switch {
	case keepsWrites:
		return c.record(attempt, verdict{Outcome: &engine.Outcome{Failure: engine.FlagWritesKept.Put(res.Failure)}, spoils: true})
	case p == nil || !p.isGuarded:
	case attempt.e.canceled() != nil && !mutant.Is(mutant.CancelAfterEffect):
		return c.outlastCancel(attempt)
	case attempt.e.canceled() == nil && (attempt.isSpent || attempt.hasTimedOut || !p.isAnswer(res)):
		return c.park(attempt, res.Failure)
	}
	attempt.forgetReads(false)
	return c.record(attempt, verdict{Outcome: &engine.Outcome{Failure: res.Failure}, discards: true, spoils: spoils})
}

// endWithoutEffect handles an attempt that has succeeded without coming to an effect that stands. It returns false for any other attempt.
func (c *Worker) endWithoutEffect(attempt *Attempt) (next *entry, isHandled bool) {
	if attempt.n == 1 {
		return nil, false
	}
	switch p := attempt.pastOf(false); {
	case p == nil || p.unreached == nil || !p.isGuarded:
		return nil, false
	case attempt.e.canceled() != nil:
		return c.outlastCancel(attempt), true
	default:
		return c.park(attempt, attempt.difference(p.unreached, "was not reached")), true
	}
}

// unwantedEffects returns the effects with an undo that a method has not come to again.
func (attempt *Attempt) unwantedEffects() (ids []engine.ID) {
	for _, m := range attempt.e.history {
		if m.unreached && m.hasHappened() && m.Facts.HasUndo && !(m.AtMostOnce && m.Doubt) {
			ids = append(ids, m.ID)
		}
	}
	slices.SortFunc(ids, engine.ID.Compare)
	return ids
}

var errOutlastsCancel = errors.New("the method was canceled after an effect, so it runs again to its end")

// outlastCancel has the step run again without its cancel.
func (c *Worker) outlastCancel(attempt *Attempt) *entry {
	if attempt.confirm() != nil {
		return c.undone(attempt)
	}
	attempt.dropCancel()
	return c.again(attempt, &Retry{Cause: errOutlastsCancel, keepsPlace: true})
}

// dropCancel lets no cancel hold for the later attempts of the step.
func (attempt *Attempt) dropCancel() {
	_ = attempt.note(engine.Progress{OutlastsCancel: true}) // if it is refused, so is the beginning of the next attempt
	attempt.e.outlastsCancel.Store(true)
}

// mostListed bounds engine.Hold.Effects.
const mostListed = 20

// holding returns the reason to park an entry, with which the engine holds the method if that is due. The past may be nil.
func (e *entry) holding(f *engine.Failure, p *past) *engine.Failure {
	if f.IsFor(engine.ReasonUnreadable) {
		return e.holdingUnreadable(f, p)
	}
	differs := slices.ContainsFunc(f.Causes, func(c *engine.Failure) bool { return c.Is(codeDiffers) })
	isAtBug := awaitsFix(f) && !e.d.Request.IsRun()
	anew := slices.IndexFunc(f.Causes, func(c *engine.Failure) bool { return c.Is(codeBeginsAnew) })
	if !differs && !isAtBug && anew < 0 && (p == nil || !p.isGuarded) {
		return f
	}
	h, reason := &engine.Hold{Differs: differs, HasUndos: e.d.Undos, AwaitsFix: isAtBug}, "it differs from its record"
	if isAtBug {
		reason = "it continues on the next release"
	}
	if anew >= 0 {
		reason = f.Causes[anew].Message
		h.Differs, h.BeginsAnew, h.Effects = true, true, []string{reason}
	} else if p != nil {
		h.Differs, h.Writes, h.Effects = differs || p.unreached != nil, p.own.describe(), e.describeEffects(p)
		if reason = h.Effects[0]; len(p.standing) > 0 {
			reason = p.standing[0].describe()
		}
	}
	held := *f
	first, rest, _ := strings.Cut(f.Message, "\n")
	held.Message = strings.TrimSpace(strings.TrimSuffix(first, ".") + ". The method holds its actor, because " + reason + "\n" + rest)
	if engine.HintOn(f) == "" {
		return e.waysOut().Put(&held).Holding(h)
	}
	return held.Holding(h)
}

// describeEffects returns engine.Hold.Effects.
func (e *entry) describeEffects(p *past) (effects []string) {
	if e.d.IsHandedOver {
		effects = append(effects, "an earlier step has changed another actor, and has handed over by a tail call")
	}
	for _, m := range p.standing[:min(len(p.standing), mostListed)] {
		effects = append(effects, m.describe()+m.locate())
	}
	if more := len(p.standing) - mostListed; more > 0 {
		effects = append(effects, fmt.Sprintf("and %d further effects", more))
	}
	return effects
}

// locate says where an operator finds an effect.
func (m *made) locate() string {
	if m.isCall() {
		return fmt.Sprintf(" (on %v)", m.Facts.Callee)
	}
	return fmt.Sprintf(" (key %v)", m.ID)
}

// waysOut returns the advice for a method that an error has stopped after an effect.
func (e *entry) waysOut() engine.Hint {
	r := e.d.Request
	return engine.Hint{
		Fixes: []string{
			"Deploy a fix, and the method continues by itself: mark the step " + e.spelling().ReadStep + " if it only reads, give it an undo, " +
				"return a value in place of the error, or leave the rest to a tell.",
		},
		Remedies: []string{
			"If the cause has passed, run the method again with its recorded results:\n" + command("resume", r),
			"To end it with its error, and keep its writes:\n" + command("resume", r) + " --accept writes",
			"To end it, and give up its writes:\n" + command("skip", r),
		},
	}
}
