package lines

import (
	"bytes"
	"encoding/json"
	"maps"
	"unicode/utf8"
)

// Marks are a text with which an SDK restores what JSON lacks, such as the class Date or a time
// zone. The engine does not interpret them. It records them behind their value as white space,
// a space for each bit 0 and a tab for each 1, so every other reader sees plain JSON.

// marksBegin separates a value from its marks. No codec ends a value so.
const marksBegin = "\t \t\t  \t\t"

// withMarks returns the recorded form of a value.
func withMarks(value json.RawMessage, marks string) json.RawMessage {
	if marks == "" || len(value) == 0 {
		return value
	}
	value = append(value, marksBegin...)
	for _, c := range []byte(marks) {
		for bit := 7; bit >= 0; bit-- {
			value = append(value, " \t"[c>>bit&1])
		}
	}
	return value
}

// cutMarks is the reverse of withMarks.
func cutMarks(recorded []byte) (value json.RawMessage, marks string) {
	if n := len(recorded); n == 0 || recorded[n-1] > ' ' {
		return recorded, ""
	}
	value = bytes.TrimRight(recorded, " \t")
	bits, ok := bytes.CutPrefix(recorded[len(value):], []byte(marksBegin))
	if !ok || len(bits)%8 != 0 {
		return recorded, ""
	}
	text := make([]byte, len(bits)/8)
	for i, c := range bits {
		if c == '\t' {
			text[i/8] |= 0x80 >> (i % 8)
		}
	}
	if !utf8.Valid(text) {
		return recorded, ""
	}
	return value, string(text)
}

// attachMarks moves the marks of a message of the application behind their values.
func (m *Message) attachMarks() {
	if m.Marks == nil {
		return
	}
	m.Input, m.Value = withMarks(m.Input, m.Marks["input"]), withMarks(m.Value, m.Marks["value"])
	for place, t := range map[string]*Target{"tail": m.Tail, "undo": m.Undo} {
		if t != nil {
			t.Input = withMarks(t.Input, m.Marks[place])
		}
	}
	for name, value := range m.Set {
		m.Set[name] = withMarks(value, m.Marks["."+name])
	}
	m.Marks = nil
}

// detachMarks returns a message for the application, with the marks in their own member. It
// does not change m.
func (m *Message) detachMarks() *Message {
	out := m
	detach := func(prefix, name string, recorded []byte, keep func(json.RawMessage)) {
		value, marks := cutMarks(recorded)
		if marks == "" {
			return
		}
		if out == m {
			out = new(*m)
			out.State, out.Marks = maps.Clone(m.State), map[string]string{}
		}
		out.Marks[prefix+name] = marks
		keep(value)
	}
	detach("", "input", m.Input, func(v json.RawMessage) { out.Input = v })
	detach("", "value", m.Value, func(v json.RawMessage) { out.Value = v })
	for name, recorded := range m.State {
		detach(".", name, recorded, func(v json.RawMessage) { out.State[name] = v })
	}
	return out
}
