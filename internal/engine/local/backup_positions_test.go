package local

import (
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// commits fails the test unless the answer about an invocation depends on a record of this journal.
func (w *world) commits(s engine.Session, p *probe, id engine.ID) {
	w.t.Helper()
	w.succeeds(s.Wait(w.t.Context(), p.response(w.t, id).At))
}

func TestAnswerAboutARestoredFailedTell(t *testing.T) {
	w := newWorld(t, "durability=process&cycle=64KiB")
	w.succeeds(w.e.SkipCycles(3))
	s, _ := w.join("c", "A")
	r := keyed(s, "A", "1", "k")
	again := *r
	r.Kind, r.Waiter = engine.KindTell, engine.ID{}
	w.send(s, engine.Attempt{}, r)
	w.finish(s, attempt(r, 1), nil, &engine.Outcome{Failure: &engine.Failure{Message: "declined"}})
	stored := &record.Encoder{}
	stored.IDOp(record.OpStored, r.ID)
	w.e.mu.Lock()
	_, err := w.e.recordOp(stored, func(engine.Position) { w.e.mu.flow.StoreAway(w.e.mu.flow.Requests[r.ID]) })
	w.e.mu.Unlock()
	w.succeeds(err)

	w.moveTo(filepath.Join(t.TempDir(), "moved"))
	s, p := w.join("attaches", "A")
	w.succeeds(s.Attach(r.ID))
	w.commits(s, p, r.ID)
	s, p = w.join("repeats", "A")
	w.send(s, engine.Attempt{}, &again)
	w.commits(s, p, r.ID)
}

// After a restore, a6e1fcd9 loads stored rows with the positions of the old journal, and writes them into its checkpoints.
func TestCheckpointWithPositionsOfAnotherJournal(t *testing.T) {
	w := newWorld(t, "durability=process&cycle=64KiB")
	s, _ := w.join("c", "A")
	r := tell(s, "A", "1")
	w.send(s, engine.Attempt{}, r)
	once := nested(s, r, "A", "2")
	once.ID, once.Once = engine.Derive("once", "pay"), true
	again := *once
	w.send(s, attempt(r, 1), once)
	w.finish(s, attempt(once, 1), nil, value("paid"))
	w.e.mu.Lock()
	w.e.mu.flow.Requests[r.ID].Keeps[0].At += 8 << 32
	w.e.mu.Unlock()
	w.succeeds(w.e.checkpoint())
	w.succeeds(w.h.Close())

	w.open()
	s, p := w.join("c", "A")
	w.send(s, attempt(r, p.delivery(t, r.ID, 1).Attempts+1), &again)
	w.commits(s, p, once.ID)
}
