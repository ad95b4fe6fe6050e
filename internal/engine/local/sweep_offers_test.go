package local

import (
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// deletions counts the entries of the ledger that the next checkpoint deletes from the store.
func (w *world) deletions() (n int) {
	w.e.mu.Lock()
	defer w.e.mu.Unlock()
	for _, x := range w.e.mu.flow.Actors.Get(ledger.Actor).Changes.Writes() {
		if x.Op == engine.Delete {
			n++
		}
	}
	return n
}

func TestATakenOfferIsDeletedOnlyIfTheStoreHasIt(t *testing.T) {
	for stored, want := range map[bool]int{false: 0, true: 2} { // the offer, and its time in Due
		w := newWorld(t, "durability=process")
		s, _ := w.join("c", "A")
		r := tell(s, "A", "a")
		w.send(s, engine.Attempt{}, r)
		_, err := s.Send(engine.Attempt{}, &engine.Effects{Offers: []engine.Offer{{Actor: r.Actor, Name: "paid", Value: []byte("1")}}})
		w.succeeds(err)
		if w.swept(); stored {
			w.succeeds(w.e.checkpoint())
		}
		question := askOf(r, "paid", w.e.set.Now().Add(time.Hour))
		_, err = s.Send(attempt(r, 1), &engine.Effects{Progress: &engine.Progress{Ask: question, Waits: true}})
		w.succeeds(err)
		w.swept()
		if _, same, err := w.e.ledger.Answered(question.ID, []byte("1")); !same {
			t.Errorf("a question that is asked with its wait has not taken the offer: %v", err)
		}
		if got := w.deletions(); got != want {
			t.Errorf("with a checkpoint in between (%t), the store gets %d deletions, want %d", stored, got, want)
		}
	}
}
