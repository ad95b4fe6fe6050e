package local

import (
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// roomy is a journal that calls a function instead of waiting for room.
type roomy struct {
	Journal
	await func()
}

func (j roomy) AwaitRoom(int) { j.await() }

// Another call is recorded while the writer of a large record waits for the journal.
func TestLargeRecordsWaitWithoutTheMutex(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	waits := 0
	w.e.mu.Lock()
	w.e.log = roomy{w.e.log, func() {
		waits++
		w.send(s, engine.Attempt{}, tell(s, "A", "quiet"))
	}}
	w.e.mu.Unlock()
	large := []engine.Write{{Key: engine.Key{Field: "c"}, Value: make([]byte, largeRecord)}}
	for name, record := range map[string]func(by engine.Attempt) (engine.Position, error){
		"send":  func(by engine.Attempt) (engine.Position, error) { return s.Send(by, &engine.Effects{Writes: large}) },
		"begin": func(by engine.Attempt) (engine.Position, error) { return s.Begin(by, by, large) },
		"finish": func(by engine.Attempt) (engine.Position, error) {
			return s.Finish(by, &engine.Effects{Writes: large}, value(""))
		},
		"keys": func(by engine.Attempt) (engine.Position, error) { return s.Finish(by, keysAndReminders(s), value("")) },
		"write": func(engine.Attempt) (engine.Position, error) {
			return 0, s.Operator().Write(bg, engine.Actor{Type: "A", ID: "written"}, large)
		},
	} {
		r := call(s, "A", name)
		w.send(s, engine.Attempt{}, r)
		waits = 0
		_, err := record(attempt(r, 1))
		if w.succeeds(err); waits != 1 {
			t.Errorf("%s has waited %d times, want once", name, waits)
		}
	}
}

// The clock would else compete for the mutex after each of these calls.
func TestWaitingCallsRarelyWakeTheClock(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c")
	wakes := 0
	w.e.mu.Lock()
	w.e.mu.flow.Wake = func() { wakes++ }
	w.e.mu.Unlock()
	for i := range many {
		w.send(s, engine.Attempt{}, call(s, "Absent", fmt.Sprint(i)))
	}
	if wakes == 0 || wakes > 4 {
		t.Errorf("%d calls have woken the clock %d times", many, wakes)
	}
}

func TestPageGivesWay(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c")
	for i := range many {
		w.send(s, engine.Attempt{}, tell(s, "Absent", fmt.Sprint(i)))
	}
	w.e.mu.Waiting.Add(1) // as if a call were always waiting
	defer w.e.mu.Waiting.Add(-1)
	n := 0
	got := w.holds(func() {
		for range s.Operator().Invocations(bg, engine.Query{Limit: 100}) {
			n++
		}
	})
	if n != 100 || got.seen > 2*flow.LeastPerHold {
		t.Errorf("%d invocations, and %d entries in one hold", n, got.seen)
	}
}
