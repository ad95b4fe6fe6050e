package ledger

import "github.com/pawl-go/pawl/engine"

// Moved notes the invocations whose rows have changed, so that a copy of these need not read the whole ledger again.
// It notes nothing before the first Take. It is not saved.
type Moved struct {
	ids map[engine.ID]struct{} // nil while nothing is noted
}

// mostMoved bounds the memory of Moved. After more changes the reader has to read the whole ledger.
const mostMoved = 250_000

// Take returns the ids since its last call, or nil if some may be missing.
func (m *Moved) Take() map[engine.ID]struct{} {
	ids := m.ids
	m.ids = map[engine.ID]struct{}{}
	return ids
}

// Stop ends the notes until the next Take.
func (m *Moved) Stop() { m.ids = nil }

// noting returns a setter that also takes the notes.
func (m *Moved) noting(set setter) setter {
	return func(cell, key string, value []byte) {
		if m.ids != nil && cell == mapStored {
			if m.ids[firstID(key)] = struct{}{}; len(m.ids) > mostMoved {
				m.Stop()
			}
		}
		set(cell, key, value)
	}
}
