package methods

import "slices"

// An effect is a method's point of no return. This file stands for finish.go, hold.go and callback.go of package dispatch.

func (f frame) stands(e entry) bool { return f.hasHappened(e) && (!e.hasUndo || f.breaks(UndoIgnored)) }

// isPastReturn reports whether an error would leave an effect that contradicts the durable state.
func (f frame) isPastReturn() bool {
	return f.method.on != gateway && slices.ContainsFunc(f.entries[:], f.stands) || f.isHandedOver() && !f.breaks(LaterStepUnguarded) && !f.breaks(CancelStopsChain)
}

// hasUnreached reports whether the attempt has not come to an effect that stands.
func (f frame) hasUnreached() bool {
	isUnreached := func(e entry) bool { return f.stands(e) && e.at == 0 }
	return slices.ContainsFunc(f.entries[:], isUnreached) && !f.keepsWrites && !f.breaks(UnreachedIgnored)
}

// finish is called when the code has returned.
func (f frame) finish() {
	if f.attempt.isTrial {
		f.concludeTrial()
		return
	}
	err := f.attempt.err
	if f.refusesCallBack() {
		err = undeclared
	} else if err == retry && f.cancelHolds() {
		err = canceled
	}
	switch {
	case err == retry:
		if f.isReady {
			f.tree.idle++
		}
		f.forgetReads(true)
		f.again()
	case err != none:
		f.endInError(err)
	case f.isPastReturn() && f.hasUnreached() && f.cancelHolds():
		f.outlastCancel()
	case f.isPastReturn() && f.hasUnreached():
		f.hold()
	case int(f.attempt.pc) < len(f.method.code) && f.op().kind == tail:
		f.tailCall()
	default:
		f.end(none, true)
	}
}

// refusesCallBack reports whether the attempt has written on top of the writes of a waiting method. That method then fails too.
func (f frame) refusesCallBack() bool {
	outer, ok := f.waitingOnSameActor()
	if !ok || outer.attempt.writes == (writes{}) || f.attempt.writes == (writes{}) {
		return false
	}
	if f.breaks(CallBackWrites) {
		outer.commit()
		return false
	}
	outer.attempt.isSpoiled = true
	return true
}

func (f frame) endInError(err failure) {
	switch {
	case f.keepsWrites:
		f.end(err, !f.breaks(AcceptDropsWrites))
	case !f.isPastReturn(), f.breaks(NeverHeld), f.cancelHolds() && f.breaks(CancelEndsMethod):
		f.end(err, false)
	case f.breaks(ErrorKeepsWrites):
		f.end(err, true)
	case f.cancelHolds() && !f.breaks(CancelHolds):
		f.outlastCancel()
	case f.isAnswer(err):
		f.end(err, false)
	default:
		f.hold()
	}
}

// isAnswer reports whether an error ends the method although effects stand.
func (f frame) isAnswer(err failure) bool {
	hasWrites := f.attempt.writes != writes{} && !f.breaks(AnswerDropsWrites)
	if err != declared && err != refused || hasWrites || f.hasUnreached() || f.breaks(NoAnswers) {
		return false
	}
	onlyCalls := !slices.ContainsFunc(f.entries[:], func(e entry) bool { return f.stands(e) && e.name.kind != call })
	return onlyCalls || err == declared || f.breaks(RefusalIsAnswer)
}

func (f frame) again() {
	f.renew()
	f.rest()
	f.isRetrying = true
}

func (f frame) outlastCancel() {
	f.outlastsCancel = true
	f.again()
}

// hold parks the method. It keeps its place in the line, and its caller keeps waiting.
func (f frame) hold() {
	if f.program.neverStops {
		f.violation = "a right program stops"
	}
	f.forgetReads(false)
	f.forgetMemory()
	f.phase, f.listedDebit, f.attempt = held, f.attempt.writes.debit, attempt{}
	if f.depth == 0 || f.isAbandoned || !f.breaks(HoldAnswersCaller) {
		return
	}
	f.isAbandoned = true
	if f.depth == 1 { // the caller gives up, with nothing of its own on record
		*f.caller().invocation = invocation{}
	}
}
