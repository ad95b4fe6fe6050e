package journal

import (
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/spec"
)

// descent says where a request comes from.
type descent struct {
	origin spec.ID // the client's request that has led to it
	// fresh is true if the client has sent that request for the first time, and no crash has
	// happened since.
	fresh bool
	// floor is the record of the request, or for a nested call that of its caller.
	floor int
}

// descentOf returns the descent of a request that a step sends.
func (m *Machine) descentOf(q *spec.Message, s *step) descent {
	if s.event.Rule == spec.RuleSend {
		_, again := m.rests[q.ID]
		return descent{origin: q.ID, fresh: !again, floor: s.record}
	}
	d := m.rests[s.event.By.ID].descent
	if q.Kind != spec.Nested || q.Step > 1 {
		d.floor = s.record
	}
	return d
}

func (m *Machine) actionsOnly(a spec.Actor) bool { return slices.Contains(m.ActionsOnly, a) }

// early reports whether an event is a begin that need not wait, because its method touches the
// outside world only in actions.
func (m *Machine) early(e *spec.Event) bool {
	if e.Rule != spec.RuleBegin {
		return false
	}
	q := m.World.State.Request(e.By.ID)
	return q != nil && m.actionsOnly(q.Actor) && q.Attempts == 0 && (m.rests[q.ID].fresh || m.Mutants&EarlyAgain != 0)
}

// root returns the step of the outermost caller of an invocation.
func (m *Machine) root(i spec.ID) spec.Attempt {
	q := m.World.State.Request(i)
	for q.Kind == spec.Nested && m.World.State.Request(q.Return) != nil {
		q = m.World.State.Request(q.Return)
	}
	return spec.Attempt{ID: q.ID, Step: q.Step}
}

// uncounted notes the early attempts that a crash has lost together with their requests. Such
// an attempt may have caused the crash, so it must not happen again for the same client's request:
// the method would end one process after the other, and never be parked.
func (m *Machine) uncounted(begins []*step, last int) error {
	var origins []spec.ID
	for _, s := range begins {
		if !s.early || s.request <= last {
			continue
		}
		if slices.Contains(m.wiped, s.origin) {
			return &Refuted{s.event, errors.New("a second crash leaves no trace of an attempt for the same request")}
		}
		origins = append(origins, s.origin)
	}
	m.wiped = slices.Compact(slices.Sorted(slices.Values(slices.Concat(m.wiped, origins))))
	return nil
}

// appendDescents appends the part of the key that only early begins depend on.
func (m *Machine) appendDescents(b []byte) []byte {
	for at := range m.World.State.F {
		if m.rests[m.World.State.F[at].ID].fresh {
			b = append(b, byte(at+1))
		}
	}
	for _, i := range m.wiped {
		b = append(append(b, 0), i...)
	}
	return append(b, 0xff)
}
