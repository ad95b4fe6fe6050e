package program

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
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
	waived   map[string]bool      // the fees that an attempt has left out before it began an action
	rejected string               // the place of a validation that has failed long after the run had passed it
}

func (e *edited) hasSeveralBuilds() bool {
	return slices.Contains(e.builds[slices.Index(e.builds[:], true)+1:], true)
}

// stretch does the act Stretch. The script continues whatever the bank answers.
func (r *run) stretch(index int, a Act) *dispatch.Result {
	place := r.placeOf(fmt.Sprint("stretch ", index))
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
	debt := r.invocation.name + ":" + r.counted(l.Debt)
	if l.Patch != "" && r.attempt.Run().Patched(l.Patch, "") {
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
	if l.Reads && f == nil && res == nil && len(r.stamp.Paid) == paid && r.stamp.Unpaid == "" {
		return new(failed("the receipt of " + l.Name + " is empty"))
	}
	return res
}

// notePatch is called when an attempt takes the new way of a patch.
func (w *world) notePatch(r *run) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if v := r.invocation; r.counts() && v.redone {
		v.patched = true
	}
}

// checkStretches is called for an attempt of a charge.
func (w *world) checkStretches(r *run, debt string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	v := r.invocation
	if r.counts() && r.stamp.Unpaid != "" {
		w.failLocked("a release: %s begins an action, and takes the debt %s for paid", r.text(), r.stamp.Unpaid)
	}
	if !r.counts() || v.wentBack {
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

// rejects notes a validation that fails before the frontier.
func (w *world) rejects(r *run, place string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if v := r.invocation; r.counts() && v.hasLeft(place) && !v.wentBack {
		v.rejected = place
	}
}

// checkRejected checks that no run has failed with such a validation, unless an operator has given it up.
func (c *checker) checkRejected(id engine.ID, f *engine.Failure) {
	v := c.invocation(id)
	why, _ := v.stopped()
	endsAnyway := c.resumed[id] || v.overruled || why != ""
	if v.rejected != "" && strings.HasPrefix(f.Message, rejected+v.rejected) && !endsAnyway && !c.exempt(cutOffForgets, v.id, v.cut) {
		c.wrong("a release: %s has failed with a validation before its frontier, in %s", v.name, v.rejected)
	}
}
