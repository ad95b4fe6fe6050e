package methods

import "cmp"

// This file runs the code of a method.

func (f frame) begin() {
	f.phase, f.hasBegun, f.isRetrying, f.attempt = running, true, false, attempt{x: f.arg}
	f.beginRecall()
	if outer, ok := f.waitingOnSameActor(); ok && f.breaks(CallBackRecords) {
		outer.commit()
	}
	f.runOwnOps()
}

// op returns the next op.
func (f frame) op() op {
	pc, swapAt := f.attempt.pc, f.attempt.swapAt
	if swapAt != 0 && (pc == swapAt || pc == swapAt+1) {
		pc = 2*swapAt + 1 - pc
	}
	return f.method.code[pc]
}

func (f frame) input() int8 { return cmp.Or(f.op().amount, f.attempt.x) }

func (f frame) advance() {
	f.attempt.pc++
	f.attempt.isWaiting = false
	f.runOwnOps()
}

func (f frame) giveUp(err failure) {
	f.attempt.hasReturned, f.attempt.isWaiting, f.attempt.err = true, false, err
}

// runOwnOps continues up to an op that others can see. A crash in between is like one before.
func (f frame) runOwnOps() {
	a := &f.attempt
	for ; int(a.pc) < len(f.method.code); a.pc++ {
		isShort := f.balance[f.method.on]-a.writes.debit+a.writes.credit < f.input()
		switch kind := f.op().kind; {
		case kind == need && isShort, kind == refuse:
			f.giveUp(declared)
		case kind == while && isShort, kind == tail:
			f.giveUp(none)
		case kind == poll && a.x == 0:
			f.giveUp(retry)
		case kind == debit:
			a.writes.debit += f.input()
		case kind == credit:
			a.writes.credit += f.input()
		case kind == count:
			a.writes.logins++
		case kind > poll:
			return
		}
		if a.hasReturned {
			return
		}
	}
	f.giveUp(none)
}

// receive gives the code the outcome of a step.
func (f frame) receive(value int8, err failure) {
	switch o := f.op(); {
	case f.attempt.isSpoiled:
		f.giveUp(undeclared)
	case err == none:
		if o.setsX {
			f.attempt.x = value
		}
		f.advance()
	case o.onError == retries:
		f.giveUp(retry)
	case o.onError == stopsWithAValue && err == canceled:
		f.giveUp(none)
	default:
		f.giveUp(err)
	}
}

func (f frame) offerOp(rule offer) {
	sets := func(name string, x int8) { rule(name, func(f frame) { f.attempt.x = x; f.advance() }) }
	switch kind := f.op().kind; kind {
	case quote:
		if sets("quotes", f.price); f.price == full {
			rule("lowers the price", func(f frame) { f.price, f.attempt.x = reduced, reduced; f.advance() })
		}
	case status:
		if rule("is ready", func(f frame) { f.isReady, f.attempt.x = true, 1; f.advance() }); !f.isReady {
			rule("is busy once more", func(f frame) { f.isReady, f.attempt.x = true, 0; f.advance() })
		}
	case guess:
		sets("guesses high", full)
		sets("guesses low", reduced)
	case shuffle:
		rule("keeps the order", frame.advance)
		rule("swaps the order", func(f frame) { f.attempt.swapAt = f.attempt.pc + 1; f.advance() })
	case waver:
		rule("goes on", frame.advance)
		rule("returns early", func(f frame) { f.giveUp(none) })
	case slip, hiccup:
		rule("goes on", frame.advance)
		if f.left.flukes > 0 && kind == slip {
			rule("panics", func(f frame) { f.left.flukes--; f.giveUp(undeclared) })
		} else if f.left.flukes > 0 {
			rule("asks for a retry", func(f frame) { f.left.flukes--; f.giveUp(retry) })
		}
	case call:
		if rule("calls "+f.op().to.name, frame.meetCall); f.cancelHolds() {
			rule("sees the cancel", func(f frame) { f.receive(0, canceled) })
		}
	default:
		f.offerAction(rule, actionNames[kind])
	}
}

func (f frame) offerAction(rule offer, name string) {
	if !f.attempt.isWaiting {
		rule("comes to its "+name, frame.meetAction)
		return
	}
	isWire := f.op().kind == wire
	if isWire && f.key == 0 {
		rule("is paid for", func(f frame) { f.key = f.input(); f.tree.paid += f.key })
	} else {
		rule("gets its "+name, func(f frame) { f.noteAction(succeeded); f.receive(0, none) })
	}
	if f.left.refusals > 0 && (!isWire || f.key == 0) {
		rule("is refused its "+name, func(f frame) { f.left.refusals--; f.noteAction(failed).err = refused; f.receive(0, refused) })
	}
	if f.left.silences > 0 {
		rule("gives up its "+name, func(f frame) { f.left.silences--; f.noteAction(inDoubt).err = undeclared; f.receive(0, undeclared) })
	}
	if f.cancelHolds() {
		rule("is cut off in its "+name, func(f frame) { f.noteAction(inDoubt); f.receive(0, canceled) })
	}
}

// waitingOnSameActor returns the method that f calls back, if there is one.
func (f frame) waitingOnSameActor() (_ frame, ok bool) {
	for depth := range f.depth {
		if outer := f.frame(f.request, depth); outer.phase != absent && outer.method.on == f.method.on {
			return outer, true
		}
	}
	return frame{}, false
}

// commit records the writes of the attempt.
func (f frame) commit() {
	x := f.attempt.writes
	f.balance[f.method.on] += x.credit - x.debit
	f.tree.paid, f.tree.debited, f.tree.logins = f.tree.paid+x.credit, f.tree.debited+x.debit, f.tree.logins+x.logins
	f.attempt.writes = writes{}
}
