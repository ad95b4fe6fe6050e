package replay

// The encoder of an SDK may have written a value differently when a step was recorded, as encoding/json did before Go 1.27. The trail has
// only the digest of a large input, so the SDK supplies the former encoding of the present value, and a step may find its record by that.

// NoteFormerEncoding says how an earlier encoder wrote a value that the code is about to give to a step, an undo or a question.
func (r *Run) NoteFormerEncoding(value, former []byte) {
	if len(r.trail) == 0 {
		return
	}
	if r.formerEncodings == nil {
		r.formerEncodings = map[uint64][]byte{}
	}
	r.formerEncodings[hash(value)] = former
}

// formerInput returns an input with the former encodings of its values, and false if it has none.
func (r *Run) formerInput(in Input) (former Input, has bool) {
	if len(r.formerEncodings) == 0 {
		return in, false
	}
	encoding := func(value []byte) []byte {
		if b, known := r.formerEncodings[hash(value)]; known {
			has = true
			return b
		}
		return value
	}
	if in.own != 0 {
		former = former.With(encoding(in.value))
	}
	if hasTarget := in.own != 0 && in.own != (Input{}).With(in.value).Digest; hasTarget {
		former = former.To(in.target)
	}
	if in.undo != nil {
		former = former.WithUndo(encoding(in.undo))
	}
	return former, has
}

// asRecorded returns the former input if that fits a record of the name better than the present one. The name may be nil.
func (r *Run) asRecorded(n *name, in Input) Input {
	former, has := r.formerInput(in)
	if !has || n == nil {
		return in
	}
	for _, form := range []Input{former, in} { // the older records come first
		n.updateIndexes(&form)
		if own, lent := n.withInput(form.Digest); own != nil || lent != nil {
			return form
		}
	}
	if in.own == 0 {
		return in
	}
	n.updateIndexes(&former)
	if s, _ := oldestIn(n.byPlain, plainDigest(former.value)); s != nil && differenceOf(s.Input.recordedValue(), former.value, nil) == nil {
		return former
	}
	return in
}

// SubjectAsRecorded returns the former encoding of a subject if the question has that on record, and otherwise the subject itself.
func (r *Run) SubjectAsRecorded(s *Step, subject Input) Input {
	if former, has := r.formerInput(subject); has && !s.SameSubject(subject) && s.SameSubject(former) {
		return former
	}
	return subject
}
