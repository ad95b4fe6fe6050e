package ledger

import "github.com/pawl-go/pawl/internal/contract/engine"

// Notes has the invocations that have changed, so that an index of them need not read all again.
// It notes nothing before the first Take. It is not saved.
type Notes[V any] struct {
	byID map[engine.ID]V // nil while nothing is noted
	many chan<- struct{}
}

const (
	manyNotes = 128     // bounds the work that a query finds undone
	mostNotes = 250_000 // bounds the memory. After more changes the reader has to read everything
)

// Take returns the notes since its last call, or nil if some may be missing. Many, which may be nil, gets a signal when there are many new notes.
func (n *Notes[V]) Take(many chan<- struct{}) map[engine.ID]V {
	taken := n.byID
	n.byID, n.many = map[engine.ID]V{}, many
	return taken
}

// Stop ends the notes until the next Take.
func (n *Notes[V]) Stop() { n.byID = nil }

// AreTaken reports whether Add has an effect.
func (n *Notes[V]) AreTaken() bool { return n.byID != nil }

// Add replaces the note about an invocation.
func (n *Notes[V]) Add(id engine.ID, note V) {
	if n.byID == nil {
		return
	}
	switch n.byID[id] = note; len(n.byID) {
	case manyNotes:
		select {
		case n.many <- struct{}{}:
		default:
		}
	case mostNotes:
		n.Stop()
	}
}

// Moved notes the stored invocations and the ended runs whose entries have changed.
type Moved struct{ Stored, Ended Notes[struct{}] }

// noting returns a setter that also takes the notes.
func (m *Moved) noting(set setter) setter {
	return func(field, key string, value []byte) {
		switch {
		case m.Stored.AreTaken() && field == mapStored:
			m.Stored.Add(firstID(key), struct{}{})
		case m.Ended.AreTaken() && (field == mapEndedRuns || field == mapEndedRows):
			m.Ended.Add(firstID(key), struct{}{})
		}
		set(field, key, value)
	}
}
