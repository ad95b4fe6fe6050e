package lines

import (
	"encoding/json"
	"maps"

	"github.com/pawl-go/pawl/internal/args"
)

// attachMarks moves the marks of a message of the application behind their values.
func (m *Message) attachMarks() {
	if m.Marks == nil {
		return
	}
	m.Input, m.Value = args.WithMarks(m.Input, m.Marks["input"]), args.WithMarks(m.Value, m.Marks["value"])
	if t := m.Tail; t != nil {
		t.Input = args.WithMarks(t.Input, m.Marks["tail"])
	}
	if u := m.Undo; u != nil {
		u.Input = args.WithMarks(u.Input, m.Marks["undo"])
	}
	for name, value := range m.Set {
		m.Set[name] = args.WithMarks(value, m.Marks["."+name])
	}
	m.Marks = nil
}

// detachMarks returns a message for the application, with the marks in their own member. It
// does not change m.
func (m *Message) detachMarks() *Message {
	out := m
	detach := func(prefix, name string, recorded []byte, keep func(json.RawMessage)) {
		value, marks := args.CutMarks(recorded)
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
	detach("", "progress", m.Progress, func(v json.RawMessage) { out.Progress = v })
	for name, recorded := range m.State {
		detach(".", name, recorded, func(v json.RawMessage) { out.State[name] = v })
	}
	return out
}
