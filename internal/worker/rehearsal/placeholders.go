package rehearsal

import (
	"bytes"
	"cmp"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// In a dry pass a new step gets a placeholder in place of its result, so that the recorded steps behind it are rehearsed too.

// Placeholder says which value a binding gives to the code for such an outcome.
type Placeholder uint8

// The placeholders.
const (
	NoPlaceholder    Placeholder = iota
	EmptyPlaceholder             // the zero value, or the language's null
	OtherPlaceholder             // a value that differs from that in each respect, or an object that notices its use
)

// placeholders has the outcomes that stand for them. No codec makes these values.
var placeholders = [...]*engine.Outcome{
	EmptyPlaceholder: {Value: []byte("\x00the empty placeholder")},
	OtherPlaceholder: {Value: []byte("\x00the other placeholder")},
}

// Outcome returns the outcome that stands for the placeholder.
func (p Placeholder) Outcome() *engine.Outcome { return placeholders[p] }

// PlaceholderOf returns the placeholder for which an outcome stands.
func PlaceholderOf(o *engine.Outcome) Placeholder {
	for p := EmptyPlaceholder; p <= OtherPlaceholder; p++ {
		if bytes.Equal(o.Value, placeholders[p].Value) {
			return p
		}
	}
	return NoPlaceholder
}

// UsesPlaceholder says whether the end of the pass may depend on an OtherPlaceholder.
func (p *Pass) UsesPlaceholder(used bool) { p.used = used }

// NeedsResult ends a pass whose code cannot continue with a placeholder.
func (p *Pass) NeedsResult() {
	p.decide(lacksResult)
	p.run.Halt()
	p.run.Advance()
}

// SparePlaceholders and the length of the record bound the placeholders, since a loop may repeat a step until it has a real result.
const SparePlaceholders = 16

// fill gives a new step its placeholder. A question gets none. The host's mutex is held.
func (p *Pass) fill(s *replay.Step, id engine.ID) {
	o := placeholders[EmptyPlaceholder]
	if p.kind == otherResults {
		o = placeholders[OtherPlaceholder]
	} else if p.kind == earlierResults {
		o = cmp.Or(p.earlierResult(s), o)
	}
	switch s.Kind {
	case replay.Sleep:
		if s.Added() {
			p.run.Note(engine.Made{ID: id, Result: &engine.Outcome{}, Note: engine.NoteSleep})
		}
		return
	case replay.Action, replay.ActionWithInput, replay.ReadOnlyCall, replay.Call, replay.Delegate:
	default:
		return
	}
	if p.placeholders >= SparePlaceholders+len(p.saved.Made) {
		return
	}
	p.placeholders++
	p.beyond = p.beyond || !s.Added()
	switch s.EndInPlace(); s.Kind {
	case replay.Call:
		p.calls[id] = o
	case replay.Delegate:
		p.delegates[s.Unique] = o
	default:
		p.run.Note(engine.Made{ID: id, Result: o})
	}
}

// fillOpen gives a placeholder to a recorded step without a result that would keep the pass from the records of its branch: a step that
// runs again in its place, or any open step before those that a redo has kept.
func (p *Pass) fillOpen(s *replay.Step) {
	if s.IsNew() || s.HasRecordedEnd() || s.Kind > replay.Call || p.search == nil && (!p.isProof || !s.Added()) {
		return
	}
	id := s.FirstID(p.saved.Origin, p.run.Request())
	if m := p.run.Find(id); m == nil {
		p.fill(s, id)
	} else if p.isUnanswered(s, m) {
		p.fill(s, m.ID)
	}
}

// PlaceholderOfDelegate returns nil unless a delegate is new in a dry pass. The pass may be nil.
func (p *Pass) PlaceholderOfDelegate(s *replay.Step) *engine.Outcome {
	if p == nil {
		return nil
	}
	return p.delegates[s.Unique]
}
