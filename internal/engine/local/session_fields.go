package local

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// withForeign adds engine.ForeignKey to the fields of an actor, if other releases have fields that the session's code must not ignore.
func (s *session) withForeign(a engine.Actor, fields []engine.Field) []engine.Field {
	foreign := s.m.ForeignOf(a.Type)
	if foreign == nil {
		return fields
	}
	return append(slices.Clip(fields), engine.Field{Key: engine.Key{Field: engine.ForeignKey}, Value: foreign})
}

// recordActivated records that the hook Activate writes some fields, which may be nil. That record precedes the one with the writes.
func (s *session) recordActivated(a *engine.ActivatedFields) error {
	if a == nil {
		return nil
	}
	w := record.NewEncoder()
	defer w.Free()
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	f := s.e.mu.flow
	if s.alive() != nil || !f.WriteActivated(w, a) { // the record of the writes reports the end of a session
		return nil
	}
	_, err := s.e.recordOp(w, func(at engine.Position) {
		f.ApplyProgress(w, at)
		s.e.noteForeign()
	})
	return err
}

// noteForeign is called when the sets of fields have changed. mu is held.
func (e *Engine) noteForeign() {
	for _, m := range e.mu.members {
		e.mu.flow.NoteForeign(m)
	}
}
