package replay

import (
	"bytes"
	"encoding/binary"
)

// The codec of an application may write bytes that are no JSON, or other bytes each time. Its inputs and subjects are therefore compared
// as decoded JSON. The trail keeps the digest and the excerpt of the bytes, by which release 0.8 finds a record. An annotation adds the
// decoded form. That form passes through the codec again, so the trail has nothing that the codec would hide.
//
// Release 0.8 writes no such annotation. If a record lacks it, all steps with that name are compared by their bytes.

// Codec is the codec of an application. Its functions return nil after an error.
type Codec struct {
	// Decode returns an encoded value as JSON.
	Decode func(value []byte) []byte
	// Seal encodes any bytes, and Open reverses that.
	Seal, Open func([]byte) []byte
}

// The first byte of the annotation.
const (
	isJSONAlready = "=" // nothing follows
	isSealed      = "s" // the digest, the excerpt, the id of the actor and the value follow, sealed
)

// Decoded returns the input for comparing decoded values. It returns the input itself if the codec, which may be nil, cannot decode it.
// HasRoom is Run.HasRoomForValues. It calls the application's code, so no mutex may be held.
func (in Input) Decoded(c *Codec, hasRoom bool) Input {
	if c == nil || in.own == 0 && in.undo == nil {
		return in
	}
	value, undo := c.decode(in.value), c.decode(in.undo)
	if value == nil || undo == nil {
		return in
	}
	if bytes.Equal(value, in.value) && bytes.Equal(undo, in.undo) {
		in.sealed = isJSONAlready
		return in
	}
	d := Input{Defaults: in.Defaults}
	if in.own != 0 {
		d = d.With(value).To(in.target)
	}
	if in.undo != nil {
		d = d.WithUndo(undo)
	}
	form := binary.AppendUvarint(nil, d.Digest)
	for _, text := range []string{d.Excerpt, d.target} {
		form = append(binary.AppendUvarint(form, uint64(len(text))), text...)
	}
	sealed := c.Seal(append(form, storable(d.value, hasRoom)...))
	if sealed == nil {
		return in
	}
	in.sealed = isSealed + string(sealed)
	d.encoded, d.sealed = &in, in.sealed
	return d
}

// decode is Decode for a value that may be empty.
func (c *Codec) decode(value []byte) []byte {
	if len(value) == 0 {
		return []byte{}
	}
	return c.Decode(value)
}

// asEncoded returns the input as the codec has written it.
func (in Input) asEncoded() Input {
	if in.encoded == nil {
		return in
	}
	return *in.encoded
}

// opened returns the decoded form of a record, or false if it has none that the codec can read.
func (in Input) opened(c *Codec, isAction bool) (_ Input, ok bool) {
	if len(in.sealed) <= len(isSealed) {
		return in, in.sealed == isJSONAlready
	}
	form := reader{rest: c.Open([]byte(in.sealed[len(isSealed):]))}
	d := form.input()
	if d.target, d.encoded, d.sealed = form.text(), &in, in.sealed; !isAction {
		d.value = form.rest
	}
	return d, !form.bad
}

// DecodeRecords gives the records their decoded forms. It is called before the replay, and no mutex may be held. The codec may be nil.
func (r *Run) DecodeRecords(c *Codec) {
	if c == nil {
		return
	}
	inputs := map[*Step]Input{}
	for _, s := range r.steps {
		if d, ok := (Input{sealed: s.sealedSubject}).opened(c, false); ok {
			s.decodedSubject = d.value
		}
		if d, ok := s.Input.opened(c, s.Kind == Action); ok {
			inputs[s] = d
		} else if s.Input.Digest != 0 && s.marks&(dropped|spent) == 0 && s.marks&(reserved|waived) != reserved|waived { // else no step needs the record
			s.name.isEncoded = true
		}
	}
	for s, d := range inputs {
		if !s.name.isEncoded {
			s.Input = d
		}
	}
}

// subjectDifference returns nil if a question has an equal subject on record.
func (s *Step) subjectDifference(subject Input) *difference {
	d := differenceOf(s.subject, subject.asEncoded().value, subject.Defaults)
	if d == nil || s.decodedSubject == nil || subject.sealed == "" {
		return d
	}
	return differenceOf(s.decodedSubject, subject.value, subject.Defaults)
}
