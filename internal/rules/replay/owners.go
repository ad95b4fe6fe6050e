package replay

import (
	"errors"
	"slices"
)

// A record belongs to its own step, the owner. Corrected code may first come to other work with the same name, such
// as an earlier round of a loop. So a step that is not clearly the owner gets the record only if a dry pass finds no later owner. The rule
// covers the records that a redo has kept, and those in the trail behind a clean-up to which the code has not come.

// ErrOwnerUnjudged is the error of Begin for a step that needs such a pass.
var ErrOwnerUnjudged = errors.New("a record may belong to a later step")

// Owner says how a dry pass has recognized the owner of a record.
type Owner uint8

// The findings. The zero value stands for a record that no pass has judged.
const (
	unjudgedOwner Owner = iota
	NoLaterOwner
	ownerByPlace // a step with its name comes behind the clean-up that the record has followed
	ownerByInput
)

// owners is the part of a Run for that rule.
type owners struct {
	// OwnerOf returns the entry of FoundOwners for the number of a step. If OwnerOf is nil, no record has a later owner.
	OwnerOf func(step int) Owner

	found    map[int]Owner // nil unless SearchOwners was called
	unjudged int
}

// UnjudgedRecord returns the number of the step for whose record Begin has returned ErrOwnerUnjudged.
func (r *Run) UnjudgedRecord() int { return r.unjudged }

// SearchOwners makes a dry pass treat each step as new that is not clearly the owner of its record.
func (r *Run) SearchOwners() { r.found = map[int]Owner{} }

// FoundOwners returns the result of that pass. It covers all records with the names of those steps that are kept, or lie behind a clean-up
// to which the pass has not come, so a loop needs a single pass.
func (r *Run) FoundOwners() map[int]Owner {
	names := map[*name]bool{}
	for number := range r.found {
		names[r.steps[number].name] = true
	}
	for _, s := range r.steps {
		if names[s.name] && (s.IsLoose() || s.followsOpenRound()) {
			r.found[s.number] = max(r.found[s.number], NoLaterOwner)
		}
	}
	return r.found
}

// awaitsCleanUp reports whether a kept record has followed a clean-up to which the code has not come again.
func (s *Step) awaitsCleanUp() bool {
	return s.followsOpenRound() || s.cleanUpBefore.Step != nil && !s.cleanUpBefore.hasSuccessor()
}

// placeKeptBehind is called for a redone clean-up. A redo lists its steps from the last to the first.
func (l *loader) placeKeptBehind(cleanUp *Step) {
	for _, s := range slices.Backward(l.kept) {
		if s.awaitsCleanUp() {
			return
		}
		s.cleanUpBefore = redone{cleanUp, cleanUp.voidUpTo}
	}
}

// mayBeOfOtherWork reports whether a step with an input is not clearly the owner of a kept record.
func (s *Step) mayBeOfOtherWork(kind Kind, in Input) bool {
	if s.Input.Digest == 0 {
		return s.awaitsCleanUp() && s.showsRound()
	}
	return s.Kind == kind && s.Input.Digest != in.Digest
}

// claim says whether a step may take a record that a later step could own.
type claim uint8

const (
	granted claim = iota
	ofLaterStep
	needsJudgement // by a dry pass
)

// claimOnKept judges the claim of a new step on its predecessor, which may be nil.
func (m *matcher) claimOnKept(s *Step) claim {
	if s == nil || !m.guardsRecord(s) {
		return granted
	}
	return m.judgeClaim(s, s.mayBeOfOtherWork(m.kind, m.in), s.awaitsCleanUp())
}

// claimInTrail judges the claim of a step on the next free record with its name, which a step behind a clean-up may own. It also returns that record.
func (m *matcher) claimInTrail() (*Step, claim) {
	unclaimed := m.name.fromFirstUnclaimed()
	if len(unclaimed) == 0 || m.Unordered() {
		return nil, granted
	}
	s := unclaimed[0]
	isDoubtful := s.followsOpenRound() && s.showsRound() && !m.name.hasRecordWith(m.in)
	return s, m.judgeClaim(s, isDoubtful, isDoubtful)
}

// placeInRound returns the event before which a new step stands. That is the next event, unless a record with the step's name has an earlier
// place and a later owner: the next replay must find the two records in the order of their rounds.
func (m *matcher) placeInRound() *event {
	if m.name != nil {
		if s, c := m.claimInTrail(); c == ofLaterStep && s.endOfLastRound.begin.place < m.nextPlace() {
			return s.endOfLastRound.begin
		}
	}
	return m.nextEvent()
}

// hasRecordWith reports whether a step has an input, and a record with that input is left.
func (n *name) hasRecordWith(in Input) bool {
	own, _ := n.withInput(in.Digest)
	return own != nil && in.Digest != 0
}

// followsOpenRound is awaitsCleanUp for a clean-up in the trail.
func (s *Step) followsOpenRound() bool {
	return s.endOfLastRound != nil && !s.endOfLastRound.begin.done
}

// findRounds gives each effect the last clean-up before it in the trail.
func (l *loader) findRounds() {
	var last *Step
	for _, e := range l.trail {
		s := e.step
		if e.end != nil || !kinds[s.Kind].effect {
			continue
		}
		if s.endOfLastRound = last; last != nil {
			s.name.unclaimed = s.name.records
		}
		if runsAgain := s.marks&spent != 0; s.traits&cleansUp != 0 && (s.stands() || runsAgain) {
			last = s
		}
	}
	for _, s := range l.Loose() {
		s.endOfLastRound = last
	}
}

// showsRound reports whether the place of a record says to which round of a loop it belongs.
func (s *Step) showsRound() bool { return !s.hasUnknownRound && !s.isUnbound() }

// hidesRoundOf reports whether nothing shows the round of a step that begins now. It has no input, and the trail puts it behind the clean-ups
// that are waived or have yet to run again, also if the code comes to the step first.
func (l *loader) hidesRoundOf(s *Step) bool {
	return s.Input.Digest == 0 && len(l.passableCleanUps) > 0
}

// noteIfPassable is called when the marks of a step have changed.
func (l *loader) noteIfPassable(s *Step) {
	if s.traits&cleansUp == 0 || s.marks&(spent|waived) == 0 || s.marks&(dropped|loose) != 0 {
		delete(l.passableCleanUps, s)
		return
	}
	if l.passableCleanUps == nil {
		l.passableCleanUps = map[*Step]bool{}
	}
	l.passableCleanUps[s] = true
}

// judgeClaim decides by the findings of the dry pass, or adds to them if this is that pass. IsEarly is true if a clean-up lies between the
// step and the record.
func (m *matcher) judgeClaim(s *Step, isDoubtful, isEarly bool) claim {
	if m.found != nil {
		m.want(edit{op: notesClaim, step: s, isDoubtful: isDoubtful, isEarly: isEarly})
	}
	switch {
	case !isDoubtful:
		return granted
	case m.found != nil:
		return ofLaterStep
	case m.OwnerOf == nil:
		return granted
	}
	switch owner := m.OwnerOf(s.number); {
	case owner == unjudgedOwner:
		return needsJudgement
	case owner == ownerByInput, owner == ownerByPlace && isEarly:
		return ofLaterStep
	}
	return granted
}

func (m *matcher) needOwners(s *Step) decision {
	m.want(edit{op: notesUnjudged, step: s})
	return stop(needsDryPass, ErrOwnerUnjudged)
}

// guardsRecord reports whether the rule holds for a redone step. The calls of a model have their own rule in keptOrNewRecord.
func (r *Run) guardsRecord(s *Step) bool {
	isKeptEffect := kinds[s.Kind].effect && s.marks&(dropped|spent) == 0
	return isKeptEffect && !r.isModelCall(s)
}

// mayBeOfLaterRound reports whether a record may have an owner that no dry pass comes to, as behind a question.
func (r *Run) mayBeOfLaterRound(s *Step) bool { return r.guardsRecord(s) && s.awaitsCleanUp() }

// noteClaim is called when the search comes to a step that would take a record.
func (r *Run) noteClaim(s *Step, isDoubtful, isEarly bool) {
	switch isFirst := r.found[s.number] == unjudgedOwner; {
	case isFirst && isDoubtful:
		r.found[s.number] = NoLaterOwner
	case isFirst:
	case !isDoubtful && s.Input.Digest != 0:
		r.found[s.number] = ownerByInput
	case !isEarly:
		r.found[s.number] = ownerByPlace
	}
}
