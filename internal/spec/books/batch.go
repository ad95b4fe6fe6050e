package books

import "github.com/pawl-go/pawl/internal/spec/model"

// The mutants of [Batch].
const (
	DelegatesBySweep   model.Mutant = "delegates-by-sweep"  // rule 4: a cancel holds for a delegate once the sweep has reached it
	WaitersUnannounced model.Mutant = "waiters-unannounced" // rule 3: a crash counts an attempt of a delegate that waits for its permit
	LosersBySweep      model.Mutant = "losers-by-sweep"     // rule 4: a cancel leaves the running losers of a closed join to the sweep
	LosersStay         model.Mutant = "losers-stay"         // rule 2: a success after the first answer is dropped
	RemovedFirst       model.Mutant = "removed-first"       // rule 2: the sweep removes a result, and sends its undo in a later record
)

const delegates = 3

// The places of a delegate in [Batch].
const (
	queued  = iota // it waits for the permit, and the engine knows
	begun          // its beginning is on record
	acting         // its action runs
	ended          // the ledger has its result
	counted        // the sweep has removed the result
)

// Batch models a step whose delegates run one at a time under a limit. The step waits for the first success, and may be
// cancelled. The sweep lags behind as far as it likes.
type Batch struct {
	of [delegates]struct {
		place       int8
		cut, marked bool // an attempt of it was cut off; the sweep has cancelled it
		succeeded   bool
		used, undos bool // the step has received its success; the sweep is about to send its undo

		booked, undone, everBegun bool // in the history
	}
	stopped, canceled bool // the join is closed or cancelled; a client's cancel has returned
	interrupted       bool // the workers have been told to stop the running delegates
	crashed           bool

	beganMarked, falseDoubt bool // in the history
}

// Steps implements [model.Model].
func (b Batch) Steps(m model.Mutant, step func(string, Batch)) {
	rule := model.Rules(b, step)
	free := true
	for _, d := range b.of {
		free = free && d.place != begun && d.place != acting
	}
	rule("cancel", !b.canceled, func(b *Batch) { b.stopped, b.canceled, b.interrupted = true, true, !b.stopped || m != LosersBySweep })
	rule("crash", !b.crashed, func(b *Batch) {
		b.crashed = true
		for i := range b.of {
			d := &b.of[i]
			if d.place == begun || d.place == acting || d.place == queued && m == WaitersUnannounced {
				d.place, d.cut = queued, true
			}
			d.undos = false
		}
	})
	for i, name := range []string{"a", "b", "c"} {
		d := b.of[i]
		marked := d.marked || (b.interrupted || b.stopped && d.place == queued) && m != DelegatesBySweep
		rule(name+" begins", d.place == queued && free && !marked, func(b *Batch) { b.of[i].place, b.of[i].everBegun = begun, true })
		rule(name+" acts", d.place == begun && !marked, func(b *Batch) { b.of[i].place, b.beganMarked = acting, b.beganMarked || b.canceled })
		rule(name+" succeeds", d.place == acting, func(b *Batch) { b.of[i].place, b.of[i].succeeded, b.of[i].booked = ended, true, true })
		rule(name+" ends as canceled", d.place <= begun && marked, func(b *Batch) {
			b.of[i].place, b.falseDoubt = ended, b.falseDoubt || d.cut && !d.everBegun
		})
		rule("the sweep cancels "+name, b.stopped && !d.marked && d.place < ended, func(b *Batch) { b.of[i].marked = true })
		rule("the sweep counts "+name, d.place == ended, func(b *Batch) {
			x := &b.of[i]
			switch x.place = counted; {
			case !x.succeeded || b.stopped && m == LosersStay:
			case !b.stopped:
				x.used, b.stopped = true, true
			case m == RemovedFirst:
				x.undos = true
			default:
				x.undone = true
			}
		})
		rule("the sweep undoes "+name, d.undos, func(b *Batch) { b.of[i].undos, b.of[i].undone = false, true })
	}
}

// Violation implements [model.Model].
func (b Batch) Violation() string {
	switch {
	case b.beganMarked:
		return "an action begins after the cancel"
	case b.falseDoubt:
		return "a delegate that has never begun is in doubt"
	}
	for _, d := range b.of {
		if b.Done() && d.booked && d.used == d.undone {
			return "a success is not either used or undone"
		}
	}
	return ""
}

// Done implements [model.Model].
func (b Batch) Done() bool {
	for _, d := range b.of {
		if d.place != counted || d.undos {
			return false
		}
	}
	return true
}
