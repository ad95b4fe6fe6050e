package program

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
	"github.com/pawl-go/pawl/internal/edition"
)

// This file runs the stretches that releases edit, and checks what their runs do. Each violation begins with "a release:".

// rejected begins the error of a validation.
const rejected = "a validation rejects "

// edited is what the world knows of a run with stretches. world.mu guards it.
type edited struct {
	builds   [builds]bool         // of its attempts
	versions []string             // of its attempts, each once
	unfit    [builds]bool         // that were up while the run stayed parked for a difference
	redone   bool                 // by an operator
	patched  bool                 // it has taken the new way of a patch after a redo
	wentBack bool                 // a redo or a renewal may have dropped steps of it
	passed   map[string]time.Time // when an attempt has first left each stretch, by place
	begunIn  map[string]string    // the place of the stretch from which the bank has first been asked for each debt
	waived   map[string]bool      // the fees that an attempt has left out before it began an action
	refusals map[Line]bool        // has the lines that the bank has answered, and is true for an error
	rejected string               // the place of a validation that has failed long after the run had passed it
}

func (e *edited) hasSeveralBuilds() bool {
	return slices.Contains(e.builds[slices.Index(e.builds[:], true)+1:], true)
}

// isExact reports whether all attempts of the run have had edition 3.
func (e *edited) isExact(p *Program) bool {
	for build, ran := range e.builds {
		if ran && !p.Editions[build].Has(edition.ExactReplay) {
			return false
		}
	}
	return true
}

// stretch does the act Stretch. The script continues whatever the bank answers.
func (r *run) stretch(index int, a Act) *dispatch.Result {
	place := r.placeOf(fmt.Sprint("stretch ", index))
	r.place = place
	for _, l := range a.Lines[r.inst.c.build] {
		if l.Name == "" {
			r.w.rejects(r, place)
			return new(failed(rejected + place))
		}
		if res := r.chargeLine(l); res != nil {
			return res
		}
	}
	r.w.mu.Lock()
	defer r.w.mu.Unlock()
	naps := index+1 < len(r.script.Acts) && r.script.Acts[index+1].Verb == Nap // else the record may have nothing behind the stretch
	if v := r.invocation; r.counts() && naps && v.passed[place].IsZero() {
		v.passed[place] = time.Now()
	}
	return nil
}

func (r *run) chargeLine(l Line) *dispatch.Result {
	debt, written := r.invocation.name+":"+r.counted(l.Debt), l
	if l.Patch != "" && r.try.Run().Patched(l.Patch, "") {
		r.w.notePatch(r)
		if l.Name = l.Patch; l.Fee {
			r.waives = append(r.waives, debt)
			return nil
		}
	}
	a := Act{Verb: Stretch, Undo: l.Undo, After: time.Second}
	if !l.Undo { // so that no redo may repeat it
		a.Declared = dispatch.KeepStep
	}
	r.undoing = l.Undo
	defer func() { r.undoing = false }()
	paid := len(r.stamp.Paid)
	f, res := r.pay(debt, l.Name, l.Name+" for "+r.counted(l.Debt), a)
	if res == nil {
		r.w.noteLine(r, written, f != nil)
		r.w.noteMovedLine(r, debt)
	}
	if l.Reads && f == nil && res == nil && len(r.stamp.Paid) == paid && r.stamp.Unpaid == "" {
		return new(failed("the receipt of " + l.Name + " is empty"))
	}
	return res
}

// noteLine is called when an attempt has the answer to a line.
func (w *world) noteLine(r *run, l Line, refused bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	r.invocation.refusals[l] = r.invocation.refusals[l] || refused
}

// skipsLateSteps reports whether a canceled run may have a recorded line ahead that its build lacks. Each new step before that record
// counts as added by a release, and is skipped (docs/guides/cancel.md). In edition 2 only a refused line may be missing, and in edition 3 none.
// world.mu is held.
func (r *run) skipsLateSteps() bool {
	if r.try.Canceled() == nil || r.cleaning || r.invocation.isExact(r.w.p) {
		return false
	}
	for l, refused := range r.invocation.refusals {
		hasLine := func(a Act) bool { return a.Verb == Stretch && slices.Contains(a.Lines[r.inst.c.build], l) }
		if (refused || !r.w.p.isStrict()) && !slices.ContainsFunc(r.script.Acts, hasLine) {
			return true
		}
	}
	return false
}

// notePatch is called when an attempt takes the new way of a patch.
func (w *world) notePatch(r *run) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if v := r.invocation; r.counts() && v.redone {
		v.patched = true
	}
}

// checkStretches is called for a try of a charge. Edition 1 takes a newer release without a patch for one that adds the fee.
func (w *world) checkStretches(r *run, debt string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	v := r.invocation
	if _, isBegun := v.begunIn[debt]; r.counts() && !isBegun {
		v.begunIn[debt] = r.place
	}
	if r.counts() && r.stamp.Unpaid != "" {
		w.failLocked("a release: %s begins an action, and takes the debt %s for paid", r.text(), r.stamp.Unpaid)
	}
	if !r.counts() || !w.p.isStrict() || v.wentBack {
		return
	}
	if v.waived[debt] {
		w.failLocked("a release: %s charges the fee %s, which was waived", r.text(), debt)
	}
	for _, fee := range r.waives {
		v.waived[fee] = true
	}
}

// hasLeft reports whether the run has left a stretch so long ago that its nap is on record.
func (e *edited) hasLeft(place string) bool {
	return !e.passed[place].IsZero() && time.Since(e.passed[place]) > settled
}

// noteMovedLine is called when an attempt has the answer for a debt. A release may have moved that line up from the stretch in which the
// run stands. The line then takes the replay to the frontier, since only edition 3 must repeat the naps between (docs/reference/editions.md).
func (w *world) noteMovedLine(r *run, debt string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	v := r.invocation
	origin, isBegun := v.begunIn[debt]
	hasMovedUp := isBegun && origin != r.place && !v.hasLeft(origin)
	r.isAhead = r.isAhead || hasMovedUp && !v.isExact(w.p)
}

// rejects notes a validation that fails before the frontier.
func (w *world) rejects(r *run, place string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if v := r.invocation; r.counts() && v.hasLeft(place) && !r.isAhead && !v.wentBack {
		v.rejected = place
	}
}

// checkRejected checks that no run has failed with such a validation, unless an operator has given it up.
func (c *checker) checkRejected(id engine.ID, f *engine.Failure) {
	v := c.invocation(id)
	why, _ := v.stopped()
	endsAnyway := c.resumed[id] || v.overruled || why != ""
	if v.rejected != "" && strings.HasPrefix(f.Message, rejected+v.rejected) && !endsAnyway && !c.exempt(cutOffForgets, v.id, v.cut) && !c.hasGuessed(v) {
		c.wrong("a release: %s has failed with a validation before its frontier, in %s", v.name, v.rejected)
	}
}
