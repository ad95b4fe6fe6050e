package replay

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// This file compares the input of a step with a record whose digest differs. The two still count as equal if one of them only has
// further fields that are empty or have their defaults (values.go), and if a release has added or corrected the undo.

// compare returns the difference between an input and a record. Its reason may be noDifference.
func (r *Run) compare(s *Step, in Input) *Conflict {
	c, recorded := &Conflict{Step: s, Input: in}, s.Input.recordedValue()
	if s.Kind == Action { // the excerpt is the argument of the undo
		isEqual := recorded != nil && json.Valid([]byte(in.Excerpt)) && differenceOf(recorded, []byte(in.Excerpt), nil) == nil
		if r.MayCorrectUndo(s) || isEqual {
			c.Reason = noDifference
		} else if in.Excerpt == s.Input.Excerpt {
			c.Reason = UndoDiffers
		}
		return c
	}
	if s.Input.Digest == in.own { // the undo is new
		c.Reason = noDifference
		return c
	}
	if recorded == nil {
		if in.Excerpt == s.Input.Excerpt {
			c.place = placeOf("the difference is in the rest of the value, in the actor or in the undo")
		}
		return c
	}
	switch d := differenceOf(recorded, in.value, in.Defaults); {
	case d != nil:
		c.place = d.place()
	case s.Input.value != nil && s.Input.target != in.target:
		c.place = place{"the id of its actor differs", fmt.Sprintf("the id of its actor is %q, and was %q", in.target, s.Input.target)}
	case s.Input.value == nil && in.target != "" && !s.Input.hasTarget(recorded, in):
		c.place = placeOf("the id of its actor differs, or its undo")
	case in.Digest == in.own, r.MayCorrectUndo(s), !sameDigest(recorded, in.value): // a new shape of the value shows new code
		c.Reason = noDifference
	default:
		c.Reason = UndoDiffers
	}
	return c
}

// recordedValue returns the value of a record or its outline, or nil if the trail has only its beginning.
func (in Input) recordedValue() []byte {
	if in.value == nil && len(in.Excerpt) <= excerptBytes && json.Valid([]byte(in.Excerpt)) {
		return []byte(in.Excerpt)
	}
	return in.value
}

// hasTarget reports whether the digest of a record without an annotation is that of its value for the actor of another input.
func (in Input) hasTarget(value []byte, of Input) bool {
	return Input{}.With(value).To(of.target).Digest == in.Digest
}

// sameDigest reports whether a value has the very fields of a recorded one. For an outline it cannot tell, and returns true.
func sameDigest(recorded, value []byte) bool {
	return bytes.Contains(recorded, []byte(encodedDigestMark)) || Input{}.With(recorded).Digest == Input{}.With(value).Digest
}

// withEqualInput is name.withInput for the records whose inputs count as equal. The step borrows the record own, with the returned loan.
func (m *matcher) withEqualInput() (own, lent *Step, loan *Conflict) {
	if m.in.own == 0 || len(m.name.byPlain) == 0 {
		return nil, nil, nil
	}
	own, lent = oldestIn(m.name.byPlain, plainDigest(m.in.value))
	if own != nil && own.Kind == m.kind && own.marks&spent == 0 {
		if c := m.compare(own, m.in); c.Reason == noDifference {
			return own, nil, c
		}
	}
	isMislent := lent != nil && lent.marks&reserved == 0 && m.isBorrowedByOther(lent)
	if isMislent && m.compare(lent, m.in).Reason == noDifference {
		return nil, lent, nil
	}
	return nil, nil, nil
}

// isBorrowedByOther reports whether a step with a different input has a record.
func (r *Run) isBorrowedByOther(s *Step) bool {
	for _, c := range r.loans {
		if c.Step == s {
			return true
		}
	}
	return false
}

// MayCorrectUndo reports whether the undo of the present code replaces that of a record. Under the release that has made the record, a
// different undo comes from code that is not deterministic, and the recorded undo is the one that belongs to the effect.
func (r *Run) MayCorrectUndo(s *Step) bool {
	isCorrection := s.release != r.Version && !s.keepsUndo
	return s.correctsUndo || r.acceptsChanged(s) == AsRecorded || isCorrection
}

// HasNewUndo reports whether the code gives a step an undo, and the step was recorded without one.
func (s *Step) HasNewUndo() bool { return s.hasNewUndo }

// Subject records the subject of a question, or compares it with the recorded one. The error is a Conflict or ErrAsksAgain.
func (r *Run) Subject(s *Step, in Input) error {
	if len(in.value) == 0 {
		in.value = []byte("null")
	}
	hasNone := string(in.value) == "null" && s.subject == nil
	wasAskedWithout := s.begin != nil && s.subject == nil && !s.isRenewed
	if hasNone || wasAskedWithout || s.marks&subjectVaries != 0 {
		return nil
	}
	if s.begin != nil && s.subject != nil {
		d := s.subjectDifference(in)
		if d == nil {
			return nil
		}
		c := &Conflict{Step: s, Reason: SubjectDiffers, Input: in, place: d.place()}
		switch r.acceptsChanged(s) {
		case AsRecorded:
			r.accepted = append(r.accepted, c)
		case AsNew:
			return ErrAsksAgain
		case 0:
			return c
		}
	}
	s.subject, s.release = r.stored(in.asEncoded().value), r.Version
	r.writeRelease()
	r.annotate(annotationSubject, string(s.subject), s.number)
	if r.annotateSealed(annotationSealedSubject, s, in.sealed); in.encoded != nil {
		s.decodedSubject = storable(in.value, r.HasRoomForValues())
	}
	return nil
}

// SameSubject reports whether a question has no other subject on record.
func (s *Step) SameSubject(subject Input) bool {
	return s.subject == nil || s.marks&subjectVaries != 0 || s.subjectDifference(subject) == nil
}
