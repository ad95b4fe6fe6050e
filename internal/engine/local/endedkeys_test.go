package local

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// forgetJournal lets the journal drop all that it has so far, by nothing but traffic and time.
func (w *world) forgetJournal(s engine.Session, after time.Duration) {
	w.t.Helper()
	for cycle := w.e.log.Last().Cycle(); w.e.log.Last().Cycle() == cycle; {
		r := call(s, "A", "1")
		r.Payload = make([]byte, w.e.set.cycleBytes/8)
		w.send(s, engine.Attempt{}, r)
		w.finish(s, attempt(r, 1), nil, value(""))
	}
	w.seal()
	for range 3 { // the earlier states hold their part of the journal
		<-time.After(after / 3)
		w.traffic(s, 1)
		w.dropOld()
	}
	synctest.Wait()
}

// book sends a request with a key, and reports whether it has run. It checks the answer in both cases.
func (w *world) book(s engine.Session, p *probe, r *engine.Request) (hasRun bool) {
	w.t.Helper()
	p.note(func() { clear(p.responses) })
	w.send(s, engine.Attempt{}, r)
	if w.e.mu.read(func() { hasRun = w.e.mu.flow.Requests[r.ID] != nil }); hasRun {
		w.finish(s, attempt(r, 1), nil, value(r.ID.String()))
	}
	if got := p.response(w.t, r.ID); string(got.Outcome.Value) != r.ID.String() {
		w.t.Errorf("the answer is %+v", got.Outcome)
	}
	return hasRun
}

func TestKeyLastsSevenDays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := prepareWorld(t, "")
		w.recover("")
		defer func() { w.h.Close() }()
		s, p := w.join("c", "A")
		webhook := func() *engine.Request { return keyed(s, "A", "1", "payment") }
		w.book(s, p, webhook())
		w.forgetJournal(s, 22*time.Minute)
		w.lookFor([]engine.ID{webhook().ID}, false)
		if w.book(s, p, webhook()) {
			t.Fatal("the request has run again after 22 minutes")
		}

		<-time.After(7*24*time.Hour - 23*time.Minute)
		w.crash()
		s, p = w.join("c", "A")
		if w.book(s, p, webhook()) {
			t.Fatal("the request has run again within 7 days")
		}
		other := webhook()
		other.Payload = []byte("another amount")
		if _, err := s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{other}}); engine.CodeOf(err) != engine.ErrKeyReused {
			t.Errorf("another input: %v", err)
		}
		if err := s.Attach(other.ID); err != nil {
			t.Errorf("its result is lost: %v", err)
		}

		<-time.After(3 * time.Minute)
		if !w.book(s, p, webhook()) {
			t.Error("the key is known after 7 days")
		}
	})
}
