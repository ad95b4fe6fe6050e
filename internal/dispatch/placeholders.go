package dispatch

import (
	"bytes"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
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

// PlaceholderOf returns the placeholder for which an outcome stands.
func PlaceholderOf(o *engine.Outcome) Placeholder {
	for p := EmptyPlaceholder; p <= OtherPlaceholder; p++ {
		if bytes.Equal(o.Value, placeholders[p].Value) {
			return p
		}
	}
	return NoPlaceholder
}

// UsesPlaceholder says whether the end of a dry pass may depend on an OtherPlaceholder. A binding that cannot see the use of a value
// calls it with true when it gives the code a result.
func (r *Run) UsesPlaceholder(used bool) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if h := r.c.rehearsal; h != nil {
		h.used = used
	}
}

// NeedsResult ends a dry pass whose code cannot go on with a placeholder.
func (r *Run) NeedsResult() {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if h := r.c.rehearsal; h != nil {
		h.decideBy(Differs, r.replay.Borrowed())
		h.decide(lacksResult)
		r.halt(replay.ErrAgain)
		r.advance()
	}
}

// sparePlaceholders and the length of the record bound the placeholders, since a loop may repeat a step until it has a real result.
const sparePlaceholders = 16

// fill gives a new step its placeholder. A question gets none. Component.mu is held.
func (h *rehearsal) fill(r *Run, s *replay.Step, id engine.ID) {
	o, history := placeholders[EmptyPlaceholder], &r.attempt.e.history
	if h.kind == otherResults {
		o = placeholders[OtherPlaceholder]
	}
	switch s.Kind {
	case replay.Sleep:
		if s.Added() {
			history.note(engine.Made{ID: id, Result: &engine.Outcome{}, Note: engine.NoteSleep})
		}
		return
	case replay.Action, replay.ActionWithInput, replay.ReadOnlyCall, replay.Call, replay.Delegate:
	default:
		return
	}
	if h.decisive == 0 {
		h.decisive = len(h.met)
	}
	if h.placeholders >= sparePlaceholders+len(h.saved.Made) {
		return
	}
	h.placeholders++
	h.beyond = h.beyond || !s.Added()
	switch s.EndInPlace(); s.Kind {
	case replay.Call:
		h.calls[id] = o
	case replay.Delegate:
		h.delegates[s.Unique] = o
	default:
		history.note(engine.Made{ID: id, Result: o})
	}
}

// placeholderOfDelegate returns nil unless a delegate is new in a dry pass. The rehearsal may be nil.
func (h *rehearsal) placeholderOfDelegate(s *replay.Step) *engine.Outcome {
	if h == nil {
		return nil
	}
	return h.delegates[s.Unique]
}
