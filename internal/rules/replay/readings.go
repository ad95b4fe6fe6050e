package replay

import (
	"encoding/binary"
	"fmt"
)

// The input of a run and its events come from outside, and may have fields that no release has ever read. So the first reading of such
// a value records the digests of the fields that it loses. A later reading that loses a further field shows a changed type.

// InputWriter says which code has written the input of a run, and so what the first reading of that input may lose.
type InputWriter uint8

// The writers of an input.
const (
	TrustedWriter  InputWriter = iota // the type may lack any field
	OtherRelease                      // the present release may have removed a field, but must not have renamed a field
	UnknownRelease                    // it may be newer, as a web tier that is deployed before its workers, so no field may be lost
)

// readings is the part of a Run for that.
type readings struct {
	Writer InputWriter

	inputReading reading
	unread       map[uint32]bool // the digests of the fields, each with the name of its question
}

// reading says how the code has decoded a value for the first time. The numbers are stored.
type reading uint8

const (
	notRead     reading = iota
	readWhole           // the value has had each field of its type
	readPartial         // the type has had a field that the value lacks
)

// Decoded is called when the code has decoded the answer of a question, or the run's input if s is nil. Lost has the fields that
// are not empty, and that the type lacks. Partial is true if the type has a field that the value lacks. The error is a Conflict.
func (r *Run) Decoded(s *Step, lost []string, partial bool) error {
	first, kind, number := &r.inputReading, annotationInput, 0
	if s != nil {
		first, kind, number = &s.reading, annotationDecoded, s.number
	}
	isFirst, body := *first == notRead, make([]byte, 1, 1+4*len(lost))
	if isFirst {
		if *first = readWhole; partial {
			*first = readPartial
		}
	}
	mayHaveRemovedField := r.Writer == OtherRelease && !partial
	mayLose := s != nil || r.Writer == TrustedWriter || mayHaveRemovedField
	for _, field := range lost {
		digest := uint32(hash(s.NameInPlan() + "\x00" + field))
		if r.unread[digest] {
			continue
		}
		switch c := (&Conflict{Step: s, Reason: LosesField, field: field, isUnread: isFirst}); {
		case isFirst && mayLose:
		case r.acceptsChanged(s) == AsRecorded:
			r.accepted = append(r.accepted, c)
		default:
			return c
		}
		r.noteUnread(digest)
		body = binary.LittleEndian.AppendUint32(body, digest)
	}
	if body[0] = byte(*first); isFirst || len(body) > 1 {
		r.annotate(kind, string(body), number)
	}
	return nil
}

func (r *Run) noteUnread(digest uint32) {
	if r.unread == nil {
		r.unread = map[uint32]bool{}
	}
	r.unread[digest] = true
}

func (l *loader) readReading(first *reading, body string) {
	if body == "" {
		return
	}
	*first = reading(body[0])
	for rest := []byte(body[1:]); len(rest) >= 4; rest = rest[4:] {
		l.noteUnread(binary.LittleEndian.Uint32(rest))
	}
}

// lostField is Conflict.Difference for LosesField.
func (c *Conflict) lostField() string {
	if c.isUnread {
		return fmt.Sprintf("the run's input has the field %q, which its type lacks. Other code wrote that input, so a field may be new or renamed. "+
			"If the input is that of a schedule, set the schedule again for its later firings", c.field)
	}
	value := "the run's input"
	if c.Step != nil {
		value = fmt.Sprintf("the result of %v", c.Step)
		if c.Step.Kind == Question {
			value = fmt.Sprintf("the event %q", c.Step.Unique)
		}
	}
	return fmt.Sprintf("%s has the field %q, which the code read before, and which its type now lacks", value, c.field)
}
