package methods

// This file has the two ends of a nested call.

// send makes a call. The repetition of a failed call keeps the key of its wire, and the calls that have succeeded below it.
func (f frame) send(n name) {
	f.saveReads()
	f.attempt.isWaiting = true
	callee := f.callee()
	next := invocation{method: n.callee, arg: f.input(), name: n, phase: waiting, links: noLinks, hasUndo: f.op().hasUndo}
	if callee.name == n {
		next.entries, next.key = callee.entries, callee.key
	}
	*callee.invocation = next
}

// end records the outcome of an invocation, and answers its caller.
func (f frame) end(err failure, commits bool) {
	left, ended := min(f.residue(err, commits), f.links.residue), *f.invocation
	if commits {
		f.commit()
	}
	for i := range f.entries {
		e := &f.entries[i]
		if isUnwanted := e.at == 0 && !f.breaks(UnwantedStays); e.hasUndo && f.hasHappened(*e) && (err != none || isUnwanted) {
			f.undo(e)
			*e = entry{}
		}
	}
	if (err == declared || err == refused) && f.isHandedOver() {
		f.tree.isExcused = true // the report partly_done
	}
	var remains invocation
	if f.depth > 0 && err != none && left == leftStanding {
		f.renew()
		remains = invocation{name: f.name, entries: f.entries, key: f.key}
	}
	clear(f.tree.stack[f.depth:])
	if *f.invocation = remains; f.depth > 0 && !ended.isAbandoned {
		f.caller().answer(&ended, err, left)
	}
}

// residue returns what the present step leaves behind.
func (f frame) residue(err failure, commits bool) residue {
	if commits && f.attempt.writes != (writes{}) || f.breaks(LookupStands) {
		return leftStanding
	}
	for _, e := range f.entries {
		if f.hasHappened(e) && (!e.hasUndo || err == none) {
			return leftStanding
		}
	}
	return leftNothing
}

// answer records the outcome of a callee, unless that was a read, and gives it to the attempt that waits for it.
func (f frame) answer(callee *invocation, err failure, left residue) {
	if err == declared {
		err = refused
	}
	n, value, isAwaited := callee.name, callee.attempt.x, f.phase == running
	if isRead := !n.isNamed && err == none && left == leftNothing && f.find(n) == nil; isRead {
		if isAwaited {
			f.attempt.way--
			f.noteRead(n, value)
		}
	} else if n.isNamed || !f.breaks(CallsForgotten) {
		e := f.findOrAdd(n)
		e.state, e.err, e.value, e.input, e.at = succeeded, err, value, callee.arg, f.attempt.way
		if e.residue, e.hasUndo = min(e.residue, left), callee.hasUndo && err == none; err != none {
			e.state = failed
		}
	}
	if isAwaited {
		f.receive(value, err)
	}
}

// renew lets the next attempt make the failed steps again. An action in doubt keeps its key.
func (f frame) renew() {
	for i := range f.entries {
		switch e := &f.entries[i]; {
		case e.state == inDoubt:
			e.err = none
		case e.state == failed && e.name.kind == call && e.residue == leftStanding:
			e.state, e.err = renewed, none
		case e.state == failed:
			*e = entry{}
		}
	}
}
