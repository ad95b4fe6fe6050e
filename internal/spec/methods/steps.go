package methods

import (
	"slices"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// frame is an invocation with its surroundings.
type frame struct {
	*world
	*invocation
	tree           *tree
	request, depth int
}

func (w *world) frame(request, depth int) frame {
	return frame{w, &w.trees[request].stack[depth], &w.trees[request], request, depth}
}

func (f frame) caller() frame { return f.frame(f.request, f.depth-1) }
func (f frame) callee() frame { return f.frame(f.request, f.depth+1) }

// offer proposes a rule for an invocation. Its effect gets a copy of the world.
type offer func(rule string, effect func(frame))

// Steps implements [model.Model]. The world has its own list of mutants, since several may be on.
func (w world) Steps(_ model.Mutant, step func(string, world)) {
	apply := func(rule string, effect func(*world)) {
		next := w
		effect(&next)
		next.tidy()
		step(rule, next)
	}
	for request := range w.trees {
		if depth := w.trees[request].innermost(); depth >= 0 {
			f := w.frame(request, depth)
			f.offerSteps(func(rule string, effect func(frame)) {
				apply(f.method.String()+[requests]string{" ", "' "}[request]+rule, func(w *world) { effect(w.frame(request, depth)) })
			})
		}
	}
	if w.left.cancels > 0 && w.trees[0].innermost() >= 0 {
		apply("cancel", func(w *world) { w.isCanceled, w.left.cancels = true, 0 })
	}
	if w.left.crashes == 0 {
		return
	}
	busy := 0
	for a := range actors {
		if w.lines[a][0] != 0 {
			busy++
			apply(actorNames[a]+" dies", func(w *world) { w.crash(func(x actor) bool { return x == a }) })
		}
	}
	if busy > 1 {
		apply("all die", func(w *world) { w.crash(func(actor) bool { return true }) })
	}
}

func (f frame) offerSteps(rule offer) {
	switch {
	case f.phase == held:
		f.offerOperator(rule)
	case f.phase == waiting:
		f.offerBeginning(rule)
	case f.attempt.hasReturned:
		rule("ends", frame.finish)
	default:
		f.offerOp(rule)
	}
}

func (f frame) hasTurn() bool { return int(f.lines[f.method.on][0]) == f.request+1 }

func (f frame) isUnbegun() bool { return !f.hasBegun && !f.links.isLater }

func (f frame) offerBeginning(rule offer) {
	if f.cancelHolds() && (f.isUnbegun() || f.isRetrying && (!f.isPastReturn() || f.breaks(CancelEndsRetry))) {
		rule("is dropped", func(f frame) { f.end(canceled, false) })
		return
	}
	if f.hasTurn() {
		rule("begins", frame.begin)
	} else if f.isVictimOfCycle() {
		rule("closes a cycle", func(f frame) { f.end(undeclared, false) })
	}
}

// isVictimOfCycle reports whether a call that waits for its turn may be refused, since the holder of its actor waits for this request.
func (f frame) isVictimOfCycle() bool {
	depth := f.trees[1-f.request].innermost()
	if depth < 0 || f.depth == 0 {
		return false
	}
	other := f.frame(1-f.request, depth)
	return other.phase == waiting && !other.hasTurn() && (!f.hasEffectAbove() || other.hasEffectAbove() || f.breaks(CycleBrokenAnyhow))
}

func (f frame) hasEffectAbove() bool {
	return f.depth > 0 && (f.caller().isPastReturn() || f.caller().hasEffectAbove())
}

// crash ends the attempts on some actors. A retry begins when its callee has ended, since only the innermost invocation moves.
func (w *world) crash(dies func(actor) bool) {
	w.left.crashes--
	for request := range w.trees {
		for depth := range mostDepth {
			f := w.frame(request, depth)
			if f.phase == absent || f.phase == held || !dies(f.method.on) {
				continue
			}
			f.isCut = f.isCut || f.phase == running && f.attempt.isWaiting && f.op().kind != call && f.find(f.nameOfOp()) == nil
			f.hasBegun = f.hasBegun || f.hasTurn()
			f.phase, f.attempt = waiting, attempt{}
			f.forgetMemory()
			if depth+1 < mostDepth {
				f.callee().loseCaller()
			}
		}
	}
}

// loseCaller is the paper's rule cancel.
func (f frame) loseCaller() {
	isOrphan := f.phase == waiting && f.isUnbegun() && !f.hasTurn() || f.phase != absent && f.breaks(BegunIsOrphan)
	switch {
	case !isOrphan || f.name.isNamed:
	case f.breaks(OrphanIsAnswer):
		f.end(canceled, false)
	default:
		clear(f.tree.stack[f.depth:])
	}
}

func (f frame) offerOperator(rule offer) {
	rule("is resumed", func(f frame) {
		if f.renew(); f.breaks(ResumeForgets) {
			clear(f.entries[:])
			f.key = 0
		}
		f.phase, f.keepsWrites, f.listedDebit = waiting, false, 0
	})
	rule("is resumed to keep its writes", func(f frame) {
		// The operator has seen the effects and the writes. Only if those agree does Pawl answer for the books.
		agree := f.depth == 0 && f.tree.debited+f.listedDebit == f.tree.paid && !slices.ContainsFunc(f.method.code, isUnsteady)
		f.tree.isExcused = f.tree.isExcused || !agree
		f.phase, f.keepsWrites, f.listedDebit = waiting, true, 0
	})
	rule("is skipped", func(f frame) {
		f.tree.isExcused = true
		f.end(undeclared, false)
	})
	if f.cancelHolds() && f.breaks(CancelEndsHeld) {
		rule("is dropped", func(f frame) { f.end(canceled, false) })
	}
}

// isUnsteady reports whether an op may let the next attempt end with other writes than those which a hold has named.
func isUnsteady(o op) bool { return o.kind >= quote && o.kind <= hiccup || o.setsX }
