package methods

import "slices"

// Each step of a chain of tail calls commits by itself. This file stands for links.go and cancel.go of package flow.

// links is what the ended steps of a chain have left behind.
type links struct {
	isLater       bool // a step has ended
	residue       residue
	changed, left actor
	visited       [mostSteps]*method // from the first effect on
	head          *method            // the first of those to which the chain has come back
}

var noLinks = links{residue: leftNothing}

func (f frame) tailCall() {
	l, to, left := f.links, f.op().to, f.residue(none, true)
	if l.isLater, l.residue = true, min(l.residue, left); left == leftStanding && f.method.on != gateway {
		l.changed = f.method.on
	}
	if l.changed != nobody && !slices.Contains(l.visited[:], f.method) {
		l.visited[slices.Index(l.visited[:], nil)] = f.method
	}
	if l.changed == f.method.on && to.on != f.method.on {
		l.left = f.method.on
	}
	if l.head == nil && slices.Contains(l.visited[:], to) {
		l.head = to
	}
	if f.isCanceled && f.request == 0 {
		f.tree.idle++
	}
	arg := f.input()
	f.commit()
	*f.invocation = invocation{method: to, arg: arg, name: f.name, hasUndo: f.hasUndo, phase: waiting, links: l}
}

// isHandedOver reports whether an earlier step has written on another actor. A loop has no end for which a cancel could wait, so it takes
// one where a round begins.
func (f frame) isHandedOver() bool {
	beginsRound := f.method == f.links.head || f.breaks(EachRoundTakesCancel) && slices.Contains(f.links.visited[:], f.method)
	return f.links.left != nobody && (!beginsRound || f.breaks(LoopDefersCancel))
}

// cancelHolds reports whether the cancel of the request reaches the invocation. It does not if that or a caller defers it.
func (f frame) cancelHolds() bool {
	if f.outlastsCancel || f.isHandedOver() && !f.breaks(CancelStopsChain) {
		return false
	}
	if f.depth > 0 {
		return f.caller().cancelHolds()
	}
	return f.isCanceled && f.request == 0
}
