package lines

import (
	"maps"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// Each value may have large.Limit bytes, and a message may have several. So the bound of a line is that of the runtimes.
const (
	// lineLimit is somewhat less than the 2^30 characters of Java's longest string.
	lineLimit = 1000 << 20
	// valuesLimit leaves room in a line for the members that are no values.
	valuesLimit = lineLimit - 32<<20
	// stateLimit bounds the durable fields of an actor, so that they fit into a line beside an input or a result.
	stateLimit = 700 << 20
	// listedLimit bounds the values of a run in a page. They are one string, which escapes may double, and the longest string of V8 has
	// 2^29 characters.
	listedLimit = 250 << 20
)

// valueBytes returns the size of the values in a message of the engine.
func (m *Message) valueBytes() int {
	size := len(m.Input) + len(m.Value) + bytesOfAnswers(m.Answers)
	for _, value := range m.State {
		size += len(value)
	}
	return size
}

func bytesOfAnswers(list []Answered) (size int) {
	for i := range list {
		size += len(list[i].Value) + bytesOfAnswers(list[i].Answers)
	}
	return size
}

// checkSize returns ErrTooLarge if no SDK could read a message.
func (m *Message) checkSize() error {
	if size := m.valueBytes(); size > valuesLimit {
		return errorf(engine.ErrTooLarge, "the values that the code gets at once have %d bytes, the limit is %d: wait for fewer results at a time, "+
			"and keep large durable values in a map", size, valuesLimit)
	}
	return nil
}

// orRefusal returns the message, or for a done that is too large the error of its request.
func (m *Message) orRefusal() *Message {
	if m.Op != "done" {
		return m
	}
	if err := m.checkSize(); err != nil {
		m = new(*m)
		m.Value, m.Answers, m.First, m.Error = nil, nil, nil, Refusal(err)
	}
	return m
}

// fieldSizes has the sizes of an actor's large durable fields. Most actors have none.
type fieldSizes map[string]int

// after returns the sizes after some writes of fields. It does not change s.
func (s fieldSizes) after(writes []engine.Write) fieldSizes {
	s = maps.Clone(s)
	for i := range writes {
		s = s.with(writes[i].Field, len(writes[i].Value))
	}
	return s
}

func (s fieldSizes) with(field string, size int) fieldSizes {
	switch {
	case size < large.From:
		delete(s, field)
	case s == nil:
		return fieldSizes{field: size}
	default:
		s[field] = size
	}
	return s
}

// check refuses fields that could be recorded, but never be loaded again.
func (s fieldSizes) check() error {
	total := 0
	for _, size := range s {
		total += size
	}
	if total > stateLimit {
		return errorf(engine.ErrTooLarge, "the durable fields of the actor have %d bytes together, the limit is %d: keep large values in a map", total, stateLimit)
	}
	return nil
}
