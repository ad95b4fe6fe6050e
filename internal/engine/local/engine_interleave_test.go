package local

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// interleaver runs a function between the decision of a writer and its record. Every writer asks the brake there, without the mutex.
type interleaver struct{ next atomic.Pointer[func()] }

func (w *world) interleave() *interleaver {
	i := &interleaver{}
	w.alter = func(s *settings) {
		s.brake = &brake{threshold: -1, step: 1, written: func() time.Time {
			if f := i.next.Swap(nil); f != nil {
				(*f)()
			}
			return time.Time{}
		}}
	}
	w.crash()
	return i
}

func (i *interleaver) beforeNextRecord(f func()) { i.next.Store(&f) }

// interleavedTell returns a world with an interleaver, and with a request that a session has sent.
func interleavedTell(t *testing.T) (*world, *interleaver, engine.Session, *engine.Request) {
	w := newWorld(t, "durability=process")
	between := w.interleave()
	s, _ := w.join("c", "A")
	r := tell(s, "A", "a")
	w.send(s, engine.Attempt{}, r)
	return w, between, s, r
}

// waitForAny returns the outcome with which r waits for the first answer to some questions.
func waitForAny(s engine.Session, r *engine.Request, questions ...*engine.Ask) *engine.Outcome {
	next := r.Tail(r.Actor, "Next", nil, false)
	next.After = &engine.After{Question: s.NewID(), Join: &engine.Join{Total: len(questions)}}
	for i, a := range questions {
		next.After.Join.Questions = append(next.After.Join.Questions, engine.Part{ID: a.ID, Name: a.Name, Index: i})
	}
	return &engine.Outcome{Tail: next}
}

func TestAWaitForAnyThatBeginsDuringAMatchTakesTheOldestOffer(t *testing.T) {
	w, between, s, r := interleavedTell(t)
	paid, refused := askOf(r, "paid", time.Time{}), askOf(r, "refused", time.Time{})
	for _, a := range []*engine.Ask{paid, refused} {
		_, err := s.Send(attempt(r, 1), &engine.Effects{Progress: &engine.Progress{Ask: a}})
		w.succeeds(err)
	}
	for _, name := range []string{"paid", "refused"} {
		_, err := s.Send(engine.Attempt{}, &engine.Effects{Offers: []engine.Offer{{Actor: r.Actor, Name: name, Value: []byte("1")}}})
		w.succeeds(err)
	}
	w.swept()
	between.beforeNextRecord(func() { w.finish(s, attempt(r, 1), nil, waitForAny(s, r, refused, paid)) })
	w.nudge(refused)
	if in := w.described(r.ID); in.Request.After.Name != "paid" {
		t.Errorf("the step goes on with %q, and the older offer is \"paid\"", in.Request.After.Name)
	}
}

// nudge makes the sweep look for an offer to a question.
func (w *world) nudge(a *engine.Ask) {
	w.e.mu.Lock()
	defer w.e.mu.Unlock()
	w.e.mu.flow.Await(a)
	delete(w.e.mu.flow.Awaited, a.ID)
}

func TestACancelHoldsForAnInvocationThatIsStoredMeanwhile(t *testing.T) {
	w, between, s, r := interleavedTell(t)
	question := askOf(r, "approved", time.Time{})
	_, err := s.Send(attempt(r, 1), &engine.Effects{Progress: &engine.Progress{Ask: question}})
	w.succeeds(err)
	between.beforeNextRecord(func() { w.finish(s, attempt(r, 1), nil, waitForAny(s, r, question)) })
	w.cancel(s, r.ID)
	if open, err := w.e.ledger.Question(question.ID); open != nil || err != nil {
		t.Errorf("the cancel has returned, and the question can still be answered: %v", err)
	}
}

// readsAfter is a ledger that runs a function before each lookup. No reader holds the mutex there.
type readsAfter struct {
	ledger.State
	do func()
}

func (r readsAfter) Lookup(field, key string) ([]byte, error) {
	r.do()
	return r.State.Lookup(field, key)
}

func TestACancelHoldsForAnInvocationThatIsStoredWhileItSpreads(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	r := tell(s, "A", "a")
	w.send(s, engine.Attempt{}, r)
	question := askOf(r, "approved", time.Time{})
	_, err := s.Send(attempt(r, 1), &engine.Effects{Progress: &engine.Progress{Ask: question}})
	w.succeeds(err)
	w.finish(s, attempt(r, 1), nil, waitForAny(s, r, question))
	w.swept()
	w.e.mu.Lock()
	w.e.ledger = ledger.NewReader(readsAfter{ledgerState{w.e}, func() { _ = sweeper{operator{e: w.e}}.storeAgain(r.ID) }})
	w.e.mu.flow.Sweeping = true // so only the cancel itself reads
	w.e.mu.Unlock()
	w.cancel(s, r.ID)
	open, err := w.e.ledger.Question(question.ID)
	w.e.mu.Lock()
	w.e.mu.flow.Sweeping = false
	w.e.mu.Unlock()
	if open != nil || err != nil {
		t.Errorf("the cancel has returned, and the question can still be answered: %v", err)
	}
}
