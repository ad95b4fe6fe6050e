package methods

import "slices"

// A retried method remembers its calls. This file stands for recall.go, trial.go and takeback.go of package dispatch.

// name finds the record of a step.
type name struct {
	kind         opKind
	callee       *method
	input, count int8 // of a call without a name
	isNamed      bool
}

// entry is the record of an action or a call.
type entry struct {
	name    name
	state   state
	err     failure
	input   int8 // 0 if it is hidden
	value   int8
	residue residue
	hasUndo bool

	// These are in the worker's memory.
	at                   int8 // its place on the way of the attempt, from 1; 0 while it is not reached
	isRival, isStillMade bool
}

type state int8

const (
	unused  state = iota
	inDoubt       // an action; a retry sends its key again, unless it has an error
	succeeded
	failed
	renewed // a call that has failed, and is made again
)

// residue is engine.Residue. No program has a step that leaves the harmless one.
type residue int8

const (
	leftStanding residue = iota
	leftNothing
)

func (f frame) hasHappened(e entry) bool {
	switch {
	case e.state == unused || e.residue == leftNothing:
		return false
	case e.name.kind == call:
		return e.state == succeeded || !f.breaks(FailureIsNoEffect)
	}
	return e.state == succeeded || e.state == inDoubt && !f.breaks(DoubtIsNoEffect)
}

func (f frame) find(n name) *entry {
	for i := range f.entries {
		if e := &f.entries[i]; e.state != unused && e.name == n {
			return e
		}
	}
	return nil
}

func (f frame) findOrAdd(n name) *entry {
	if e := f.find(n); e != nil {
		return e
	}
	e := &f.entries[slices.IndexFunc(f.entries[:], func(e entry) bool { return e.state == unused })]
	*e = entry{name: n, residue: leftNothing}
	return e
}

func (f frame) nameOfOp() name {
	o := f.op()
	n := name{kind: o.kind, callee: o.to, isNamed: o.isNamed}
	if o.kind != call || o.isNamed {
		return n
	}
	n.input = f.input()
	for slices.Contains(f.attempt.calls[:], n) && !f.breaks(CallsUncounted) {
		n.count++
	}
	return n
}

func (f frame) beginRecall() {
	for i := range f.entries {
		f.entries[i].at, f.entries[i].isRival = 0, false
	}
	f.dropForgottenReads()
}

// meet compares the next step with its record, which may be nil. It returns false if the attempt has ended.
func (f frame) meet(e *entry) bool {
	if f.attempt.way++; e == nil {
		return true
	}
	e.at = f.attempt.way
	if e.input == 0 || e.input == f.input() || !f.hasHappened(*e) || f.attempt.isTrial || f.breaks(InputIgnored) {
		return true
	}
	f.differ(e)
	return false
}

// differ ends an attempt that has no use for an effect. The effect is taken back if it can be, and otherwise the method stops.
func (f frame) differ(e *entry) {
	if !e.hasUndo || f.breaks(UndoIsNoWayOut) {
		f.hold()
		return
	}
	key := f.key
	if f.breaks(NoTakeBack) {
		f.key = 0
	} else if f.undo(e); f.breaks(UndoneKeyStays) {
		f.key = key
	}
	*e = entry{}
	f.rest()
}

func (f frame) undo(e *entry) {
	if e.name.kind == wire {
		f.tree.paid, f.key = f.tree.paid-f.key, 0
		return
	}
	f.balance[e.name.callee.on] -= e.input
	f.tree.paid -= e.input
}

// rest ends an attempt, after which the next one begins.
func (f frame) rest() { f.phase, f.attempt = waiting, attempt{} }

func (f frame) meetAction() {
	e := f.find(f.nameOfOp())
	switch {
	case !f.meet(e):
	case e != nil && (e.state == succeeded || e.err != none):
		f.replay(e.value, e.err)
	case f.attempt.isTrial:
		f.replay(0, none)
	case f.cancelHolds():
		if f.isCut {
			f.noteAction(inDoubt)
		}
		f.receive(0, canceled)
	default:
		if f.attempt.isWaiting = true; f.announces() {
			f.noteAction(inDoubt)
		}
	}
}

// announces reports whether the next action is on record before it begins. In a type without fields only an earlier step or read causes that.
func (f frame) announces() bool {
	isDue := f.method.on != gateway || f.attempt.way > 1 || f.attempt.course[0] != read{}
	return f.op().hasUndo || f.op().kind != screen && isDue && !f.breaks(BeginsUnannounced)
}

func (f frame) noteAction(s state) *entry {
	o, e := f.op(), f.findOrAdd(f.nameOfOp())
	e.state, e.at, e.hasUndo, e.residue = s, f.attempt.way, o.hasUndo, leftStanding
	if o.kind == wire && !o.hidesInput {
		e.input = f.input()
	}
	if o.kind != screen {
		f.saveReads()
	} else if !f.breaks(MarkIgnored) {
		e.residue = leftNothing
	}
	return e
}

func (f frame) meetCall() {
	n := f.nameOfOp()
	f.attempt.calls[slices.Index(f.attempt.calls[:], name{})] = n
	if value, isRecorded := f.replaysRead(n); isRecorded {
		f.replay(value, none)
		return
	}
	e := f.find(n)
	if !f.meet(e) {
		return
	}
	switch rival := f.rivalOf(n); {
	case e != nil && e.state != renewed:
		f.replay(e.value, e.err)
	case e == nil && rival != nil && f.breaks(ByCountAlone):
		f.differ(rival)
	case e == nil && rival != nil:
		f.beginTrial(n)
		f.replay(rival.value, rival.err)
	case f.attempt.isTrial:
		f.replay(0, none)
	default:
		f.send(n)
	}
}

func (f frame) isRivalOf(e entry, n name) bool {
	isCandidate := !e.name.isNamed && e.at == 0 && !e.isStillMade && e.state != renewed && f.hasHappened(e)
	return isCandidate && !n.isNamed && e.name.callee == n.callee && !f.breaks(ByInputAlone)
}

func (f frame) rivalOf(n name) *entry {
	if i := slices.IndexFunc(f.entries[:], func(e entry) bool { return f.isRivalOf(e, n) }); i >= 0 {
		return &f.entries[i]
	}
	return nil
}

func (f frame) beginTrial(n name) {
	for i := range f.entries {
		f.entries[i].isRival = f.entries[i].isRival || !f.attempt.isTrial && f.isRivalOf(f.entries[i], n)
	}
	f.attempt.isTrial = true
}

// replay gives the code an outcome for which nothing was sent. A trial ends once the code has come to all rivals.
func (f frame) replay(value int8, err failure) {
	if f.attempt.isTrial && !slices.ContainsFunc(f.entries[:], func(e entry) bool { return e.isRival && e.at == 0 }) {
		f.concludeTrial()
		return
	}
	f.receive(value, err)
}

func (f frame) concludeTrial() {
	clear(f.attempt.course[:])
	if f.attempt.err == canceled && !f.breaks(CancelDecidesTrial) { // the code might still have come to the rivals
		f.outlastCancel()
		return
	}
	for i := range f.entries {
		e := &f.entries[i]
		if e.isRival && e.at == 0 {
			f.differ(e)
			return
		}
		e.isStillMade = e.isStillMade || e.isRival
	}
	f.rest()
}
