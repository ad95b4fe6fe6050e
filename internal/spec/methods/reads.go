package methods

import "slices"

// A read is a call that has had no effect. This file stands for reads.go of package dispatch.

type read struct {
	name  name
	value int8
	at    int8 // in attempt.course: the number of steps before it
	// isForgotten is true if only the worker's memory says so. A read that is forgotten on record is dropped.
	isForgotten bool
}

func (f frame) savedRead(n name) *read {
	if i := slices.IndexFunc(f.reads[:], func(r read) bool { return r.name == n }); i >= 0 {
		return &f.reads[i]
	}
	return nil
}

func (f frame) replaysRead(n name) (value int8, isRecorded bool) {
	r := f.savedRead(n)
	if r == nil || r.isForgotten {
		return 0, false
	}
	f.noteRead(n, r.value)
	return r.value, true
}

func (f frame) noteRead(n name, value int8) {
	f.attempt.course[slices.Index(f.attempt.course[:], read{})] = read{name: n, value: value, at: f.attempt.way}
}

// saveReads records the reads so far, with a step that may be an effect.
func (f frame) saveReads() {
	for _, r := range f.attempt.course {
		if r == (read{}) || f.breaks(ReadsUnsaved) {
			continue
		}
		saved := f.savedRead(r.name)
		if saved == nil {
			saved = f.savedRead(name{})
		}
		*saved = read{name: r.name, value: r.value}
	}
}

// forgetReads lets the next attempt read again what no effect has followed. If the code has asked for that attempt right behind an effect that
// has succeeded, it waits for a change of an earlier result, so all reads are forgotten.
func (f frame) forgetReads(isAsked bool) {
	var last entry
	for _, e := range f.entries {
		if f.hasHappened(e) && e.at == 0 && !f.breaks(EarlyEndForgetsInput) {
			return // its input may come from any read
		}
		if f.hasHappened(e) && e.at > last.at {
			last = e
		}
	}
	isBehind := func(r read) bool { return r != read{} && r.at >= last.at }
	endsWithEffect := last.at == f.attempt.way && (last.state == succeeded || f.breaks(RetryForgetsOpenInput))
	forgetsAll := isAsked && (endsWithEffect && !slices.ContainsFunc(f.attempt.course[:], isBehind) && !f.breaks(EarlyReadsStay) || f.breaks(RetryForgetsAll))
	for _, r := range f.attempt.course {
		saved := f.savedRead(r.name)
		switch {
		case r == (read{}) || saved == nil || !forgetsAll && !isBehind(r) || f.breaks(ReadsStay):
		case last.at > 0:
			*saved = read{}
		default:
			saved.isForgotten = true
		}
	}
}

// dropForgottenReads is called when an attempt begins. Without an effect it uses no read.
func (f frame) dropForgottenReads() {
	if !slices.ContainsFunc(f.entries[:], f.hasHappened) {
		clear(f.reads[:])
	}
}

// forgetMemory leaves what a worker gets with a delivery.
func (f frame) forgetMemory() {
	for i := range mostSteps {
		e := &f.entries[i]
		e.at, e.isRival, e.isStillMade, f.reads[i].isForgotten = 0, false, false, false
	}
}
