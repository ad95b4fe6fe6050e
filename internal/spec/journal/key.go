package journal

import (
	"encoding/binary"

	"github.com/pawl-go/pawl/internal/spec"
)

// AppendKey appends an encoding of the machine: two machines with the same key allow
// the same paths. Steps that only attempts observe are omitted: their order affects
// neither the world nor its state after a crash.
func (m *Machine) AppendKey(b []byte) []byte {
	b = m.World.AppendKey(b)
	b = binary.AppendUvarint(b, uint64(m.Uncommitted()))
	if len(m.ActionsOnly) > 0 {
		b = m.appendDescents(b)
	}
	if len(m.path) == 0 {
		return b
	}
	b = m.base.AppendKey(b)
	for at := range m.path {
		s := &m.path[at]
		if s.record > 0 || s.event.Rule == spec.RuleBegin || s.event.Rule == spec.RuleRelease || s.event.Rule == spec.RuleAct {
			b = appendStep(b, s, m.committed)
		}
	}
	return b
}

func appendStep(b []byte, s *step, committed int) []byte {
	e := &s.event
	for _, text := range []string{string(e.Rule), string(e.By.ID), string(e.ID), string(e.Msg.ID)} {
		b = binary.AppendUvarint(b, uint64(len(text)))
		b = append(b, text...)
	}
	b = binary.AppendUvarint(b, uint64(e.By.Step))
	b = binary.AppendUvarint(b, uint64(e.By.N))
	for _, a := range e.Actors {
		b = append(append(b, a...), 0)
	}
	switch {
	case s.record == 0:
		return append(b, 0)
	case s.record <= committed:
		return append(b, 1)
	}
	return append(b, 2)
}
