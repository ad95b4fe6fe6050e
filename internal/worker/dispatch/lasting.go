package dispatch

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A failure discards the writes of a method, but not what its actions and calls have done. The engine reports that (docs/internals/books.md,
// rule 6), and needs two facts that only the code has: which steps have a lasting effect, and whether the attempt has written anything.

// mayLast reports whether a step without an undo, which does not clean up, is that of a method and has a lasting effect if it succeeds.
func (attempt *Attempt) mayLast(declared Declaration) bool {
	isMethod := attempt.run == nil && !attempt.e.actor.typ.Stateless
	return isMethod && !attempt.isOpaque() && declared != ReadStep && declared != RepeatStep
}

// noteLasting is called when an action begins.
func (a *Action) noteLasting() {
	if attempt := a.attempt; a.undo == nil && !a.shielded && attempt.mayLast(a.Declared) {
		attempt.c.mu.Lock()
		defer attempt.c.mu.Unlock()
		attempt.progress.Load().named[a.id.Hi] = true
	}
}

// noteLastingCall is noteLasting for the effects that send a call.
func (attempt *Attempt) noteLastingCall(p *Wait, call *Call, e *engine.Effects) {
	if hasNoUndo := call.Undo == nil && !p.req.Shielded; p.req.Once && hasNoUndo && attempt.mayLast(call.Declared) {
		e.Progress = &engine.Progress{LastingCall: p.id}
		attempt.hasLastingCall.Store(true)
	}
}

// markLasting sets engine.Result.Lasts in results that are about to be sent.
func (attempt *Attempt) markLasting(results []engine.Result) {
	g := attempt.progress.Load()
	if g == nil || attempt.run != nil {
		return
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	for i := range results {
		if g.named[results[i].ID.Hi] {
			results[i].Lasts = true
		}
	}
}

// noteWroteNothing is called before the writes of an attempt are discarded. If there are none, it spares operators the report.
func (attempt *Attempt) noteWroteNothing() {
	if attempt.leavesEffect() && !attempt.hasWrites() {
		_ = attempt.note(engine.Progress{WroteNothing: true}) // if it is refused, so is the attempt's next record
	}
}

// leavesEffect reports whether a lasting step may have happened, and the attempt has come to all steps of earlier attempts.
func (attempt *Attempt) leavesEffect() bool {
	g, mayStand := attempt.progress.Load(), attempt.hasLastingCall.Load()
	if attempt.run != nil || g == nil && !mayStand {
		return false
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if g != nil {
		for id := range g.open {
			mayStand = mayStand || g.named[id.Hi]
		}
		for hi, m := range attempt.e.history {
			mayStand = mayStand || g.named[hi] && (!m.Failed || m.Doubt)
		}
	}
	return mayStand && attempt.e.history.unreached() == nil
}

// isOpaque reports whether the attempt's type is [Type.Opaque].
func (attempt *Attempt) isOpaque() bool { return attempt.e.actor != nil && attempt.e.actor.typ.Opaque }
