package replay

import (
	"maps"
	"slices"
)

// patch counts the calls of Patched with one name.
type patch struct {
	calls    int
	place    string // of the attempt's first call
	from     int    // the first call that is true; 0 for none
	release  string // the version of the code that has received that answer
	after    int    // the number of the last event before that answer
	isRecent bool   // no redo has followed that answer
}

func (r *Run) patch(name string) *patch {
	if r.patches == nil {
		r.patches = map[string]*patch{}
	}
	if r.patches[name] == nil {
		r.patches[name] = &patch{}
	}
	return r.patches[name]
}

// Patched is false for code that an earlier attempt has passed without the patch, and true from the frontier on. Place stands for
// the call stack. Only the place that has asked first may turn the answer, so a loop changes at its next round, and two places agree.
// After a redo it stays false if the code would then miss a kept step. Replays is true while the run has results before it that the trail lacks.
func (r *Run) Patched(name, place string, replays bool) bool {
	p := r.patch(name)
	if p.calls++; p.calls == 1 || r.Mutant == PatchTurnsAnywhere {
		p.place = place
	}
	turnsHere := p.from == p.calls && p.isRecent
	if turnsHere && r.accepts == AsRecorded && len(r.Replaceable()) > 0 { // the operator has chosen the kept step
		r.writePatch(name, 0)
	}
	isUndecided := p.from == 0 && p.place == place && !replays
	if isUndecided && r.hasUsedUpTrail() && r.mayTurn(name) {
		r.writePatch(name, p.calls)
	}
	return p.from > 0 && p.calls >= p.from
}

func (r *Run) hasUsedUpTrail() bool { return r.ahead() == nil && !r.LacksRecord() }

func (r *Run) writePatch(name string, from int) {
	p := r.patch(name)
	p.from, p.release, p.isRecent, r.settledBy = from, r.Version, true, ""
	r.writeRelease()
	r.write(tagPatches)
	r.writeText(name)
	r.writeNumbers(uint64(from))
}

// hasUnsettledPatch reports whether the code is about to go past a patch of another release without asking for it.
func (r *Run) hasUnsettledPatch() bool {
	isSettled := r.Version == "" || r.settledBy == r.Version
	if isSettled || r.acceptsAll() || r.Unordered() {
		return false
	}
	for _, p := range r.patches {
		isOfOtherRelease := p.release != "" && p.release != r.Version
		if p.calls == 0 && p.from > 0 && isOfOtherRelease {
			return true
		}
	}
	return false
}

// SettlePatches records that this code may go past the patches for which it does not ask. The code is older than the rolledBack ones,
// and fits the record without them, so they are false up to the frontier when a newer release asks again.
func (r *Run) SettlePatches(rolledBack []string) {
	if !r.hasUnsettledPatch() {
		return
	}
	for _, name := range rolledBack {
		r.writePatch(name, 0)
	}
	r.settledBy = r.Version
	r.annotate(annotationSettled, r.Version, 0)
}

// UnaskedPatch is a recorded patch for which the code has not asked.
type UnaskedPatch struct {
	Name    string
	Release string // the version that has recorded it
	Passed  bool   // the replay has come to the place at which it was asked for
}

// UnaskedPatches returns them by name.
func (r *Run) UnaskedPatches() (list []UnaskedPatch) {
	next := r.ahead()
	for _, name := range slices.Sorted(maps.Keys(r.patches)) {
		if p := r.patches[name]; p.calls == 0 && p.from > 0 {
			list = append(list, UnaskedPatch{Name: name, Release: p.release, Passed: next == nil || next.number > p.after})
		}
	}
	return list
}
