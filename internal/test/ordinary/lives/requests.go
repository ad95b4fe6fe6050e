package lives

import (
	"hash/crc32"
	"slices"
	"strings"
)

// waiver begins the name of a patch that removes a fee.
const waiver = "waiver"

// NoteWaivers is called behind a request of a release. If the run has come to that request past the waiver of a fee, and has not
// paid the fee, it must never pay it.
func (w *World) NoteWaivers(l *Life, release int, o Order) {
	if !o.Deed.stands() && o.Deed != Work && o.Deed != Close {
		return
	}
	var passed []string
	for s := range walk(l.CodeOf(release), func(s Step) bool { return s.Verb != Child && s.Verb != All }) {
		if s.Verb == Unless && strings.HasPrefix(s.Name, waiver) {
			for _, fee := range s.Blocks[0] {
				passed = append(passed, fee.Order.What)
			}
		}
		if s.Verb == Act && s.Order == o {
			w.Waived = append(w.Waived, slices.DeleteFunc(passed, func(fee string) bool { return w.Standing[fee] != nil })...)
			return
		}
	}
}

// FailsAfter reports whether the world answers the first request for an order with a plain error, although it has carried the order
// out. That happens to a quarter of the effects that come from an action or an undo function.
func (l *Life) FailsAfter(o Order) bool {
	if crc32.ChecksumIEEE([]byte(o.What+string(o.Deed)))%4 != 0 || NeedsSettlement(o.What) {
		return false
	}
	if o.Deed != TakeBack {
		return o.Deed.stands() && o.Deed != Debit
	}
	_, isFunction := l.Code[0].Find(func(s Step) bool {
		return s.Order.What == o.What && (s.Undo == UndoFunction || s.Undo == Finally || s.Verb == Sell)
	})
	return isFunction
}

// Choose notes that the operator has accepted a plan with the names of some steps. A fault in their debts is then the operator's choice.
func (w *World) Choose(l *Life, steps []string) {
	for s := range walk(slices.Concat(l.Code...), func(Step) bool { return true }) {
		if slices.Contains(steps, s.Name) || slices.Contains(steps, strings.TrimPrefix(s.Name, Renamed)) {
			for part := range walk(Code{{s}}, func(Step) bool { return true }) {
				w.Chosen = append(w.Chosen, part.Order.What)
			}
		}
	}
}

// isChosen reports whether a fault concerns such a debt.
func (w *World) isChosen(fault string) bool {
	return slices.ContainsFunc(strings.Fields(fault), func(word string) bool { return slices.Contains(w.Chosen, strings.TrimSuffix(word, ",")) })
}
