package local

import (
	"errors"
	"flag"
	"fmt"
	"math"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

var manyQuestions = flag.Int("questions", 20_000, "open questions of TestQuestionsTakeDisk")

// deaf is a handler that keeps nothing.
type deaf struct{ *probe }

func (deaf) Deliver(engine.Delivery) {}

func askOf(r *engine.Request, name string, expires time.Time) *engine.Ask {
	return &engine.Ask{
		ID: engine.Origin(0).AskID(r.ID, r.Step, name), Name: name, Invocation: r.ID, Actor: r.Actor, Method: r.Method,
		Subject: []byte(`{"amount":1000}`), Expires: expires,
	}
}

func undoOf(action engine.ID, to engine.Actor) *engine.Request {
	return &engine.Request{
		Frame: engine.Frame{ID: engine.Derive("undo", action.String()), Actor: to}, Step: 1, Method: "M", Labels: "k=v", Undo: &engine.Undo{Of: action},
	}
}

func onAnswer(r *engine.Request, a *engine.Ask) *engine.Outcome {
	t := r.Tail(r.Actor, "next", nil, false)
	t.After = &engine.After{Question: a.ID}
	return &engine.Outcome{Tail: t}
}

// sleepers makes n invocations wait for an answer, each with an undo, and returns the last question.
func (w *world) sleepers(s engine.Session, n int, expires time.Time, actor func(int) string) (a *engine.Ask) {
	for i := range n {
		r := tell(s, "A", actor(i))
		w.send(s, engine.Attempt{}, r)
		a = askOf(r, "approval", expires)
		if _, err := s.Send(attempt(r, 1), &engine.Effects{Progress: &engine.Progress{Ask: a, Undo: undoOf(r.ID, r.Actor)}}); err != nil {
			w.t.Fatal(err)
		}
		w.finish(s, attempt(r, 1), &engine.Effects{}, onAnswer(r, a))
		s.Release(r.Actor)
	}
	return a
}

// The next step goes to disk with its outcome, so the record must first say what the ended step has changed.
func TestAStepThatAwaitsAnAnswerKeepsItsEffectOverACrash(t *testing.T) {
	w := newWorld(t, "durability=process")
	s := w.joinAs("c", deaf{newProbe()}, "A")
	r := tell(s, "A", "1")
	w.send(s, engine.Attempt{}, r)
	a := askOf(r, "approval", w.e.set.Now().Add(time.Hour))
	_, err := s.Send(attempt(r, 1), &engine.Effects{Progress: &engine.Progress{Ask: a}})
	w.succeeds(err)
	w.finish(s, attempt(r, 1), &engine.Effects{Writes: []engine.Write{put("n", "1")}}, onAnswer(r, a))
	w.crash() // compares
}

func TestQuestionsTakeDisk(t *testing.T) {
	w, n := newWorld(t, "durability=process"), *manyQuestions
	s := w.joinAs("c", deaf{newProbe()}, "A")
	heap := func() int {
		if err := w.e.checkpoint(); err != nil {
			t.Fatal(err)
		}
		runtime.GC()
		runtime.GC() // empties the pools
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	before := heap()
	last := w.sleepers(s, n, w.e.set.Now().Add(time.Hour), strconv.Itoa)
	grown := heap() - before
	t.Logf("%d open questions: %d KiB more heap, a store of %d MiB", n, grown>>10, w.e.st.DB.Metrics().DiskSpaceUsage()>>20)
	if f := w.e.mu.flow; len(f.Requests)+f.Actors.Len()+len(f.Due.Items)+len(f.Watchers) > 0 || grown > 128<<20 { // the store's caches may be on the heap
		t.Errorf("%d requests and %d actors are in memory, in %d bytes", len(f.Requests), f.Actors.Len(), grown)
	}
	if err := w.h.Close(); err != nil {
		t.Fatal(err)
	}
	began := w.e.set.Now()
	w.open()
	s, p := w.join("c", "A")
	if st, err := s.Operator().Stats(bg); st.Questions != n {
		t.Errorf("%d questions after opening, %v", st.Questions, err)
	}
	if err := s.Operator().Reply(bg, last.ID, []byte("yes")); err != nil {
		t.Fatal(err)
	}
	if d := p.delivery(t, last.Invocation, 1); string(d.Request.Payload) != "yes" || !d.Undos {
		t.Errorf("the next step is %+v", d)
	}
	t.Logf("opened and answered in %v", w.e.set.Now().Sub(began))
}

// sweepNow does all that is due.
func (e *Engine) sweepNow() {
	for due := true; due; runtime.Gosched() {
		e.tick()
		e.mu.Lock()
		next := e.mu.flow.Ledger.Due.Next()
		due = e.mu.flow.Sweeping || next != 0 && next <= record.Nanos(e.set.Now())
		e.mu.Unlock()
	}
}

// Many questions are listed, purged and expire in short holds, and leave nothing behind.
func TestQuestionsEndInShortHolds(t *testing.T) {
	w := newTimed(t)
	s := w.joinAs("asker", deaf{newProbe()}, "A")
	if err := w.s.Leave(bg); err != nil {
		t.Fatal(err)
	}
	op, expires := s.Operator(), w.start.Add(time.Hour)
	w.sleepers(s, many, expires, func(int) string { return "crowd" })
	last := w.sleepers(s, many, expires, strconv.Itoa)
	h := w.holds(func() {
		page, _, err := op.Questions(bg, engine.AskQuery{Type: "A", ID: "crowd", Limit: 2 * many})
		if err = errors.Join(err, op.Purge(bg, engine.Actor{Type: "A", ID: "crowd"}), op.Reply(bg, last.ID, nil)); err != nil || len(page) != many {
			t.Fatal(len(page), err)
		}
		w.set(ledger.KeepAnswersFor)
		w.e.sweepNow()
	})
	st, _ := op.Stats(bg)
	left, _ := op.Maps(bg, ledger.Actor)
	if h.seen > flow.PerHold || st.InFlow != many || st.Questions != 0 || len(left) > 0 {
		t.Errorf("holds %+v, counts %+v, maps of the ledger %q", h, st, left)
	}
}

func (e *Engine) dumpLedger(b *strings.Builder) {
	sizes := map[string]int{}
	for _, field := range []string{"o", "a", "r", "d", "s", "l", "f", "bq", "bd", "br", "bt"} {
		entries, err := e.scan(ledger.Actor, field, "", math.MaxInt)
		sizes[field] = len(entries)
		for _, c := range entries {
			fmt.Fprintf(b, "ledger %s %x %x %v\n", field, c.Entry, c.Value, err)
		}
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.mu.flow.Ledger.CheckCounts(sizes); err != nil {
		panic(err)
	}
}

func (m *machine) act(*rapid.T) {
	n, r, by := m.running(false)
	id := engine.ActionID(r.ID, r.Step, rapid.SampledFrom([]string{"a", "b", "c"}).Draw(m.rt, "action"))
	to := rapid.SampledFrom([]engine.Actor{r.Actor, r.Root().Actor, m.actor()}).Draw(m.rt, "undone by")
	for _, g := range []engine.Progress{{Undo: undoOf(id, to)}, {Results: []engine.Result{{ID: id, Outcome: *m.outcome()}}}} {
		if _, err := n.s.Send(by, &engine.Effects{Progress: &g}); err != nil {
			m.rt.Fatal(err)
		}
	}
}

func (m *machine) ask(*rapid.T) {
	n, r, by := m.running(true)
	a := askOf(r, rapid.SampledFrom([]string{"p", "q"}).Draw(m.rt, "question"), m.now.Add(time.Minute))
	_, err := n.s.Send(by, &engine.Effects{Progress: &engine.Progress{Ask: a}})
	if err == nil && rapid.Bool().Draw(m.rt, "sleeps") {
		_, err = n.s.Finish(by, &engine.Effects{}, onAnswer(r, a))
	}
	if err != nil && !overruled(err) {
		m.rt.Fatal(err)
	}
}

func (m *machine) reply(*rapid.T) {
	o := operator{e: m.e}
	open, _, err := o.Questions(bg, engine.AskQuery{})
	if len(open) > 0 {
		if a := rapid.SampledFrom(open).Draw(m.rt, "question"); rapid.Bool().Draw(m.rt, "cancel") {
			err = o.Cancel(bg, a.Invocation, "", true)
		} else {
			err = o.Reply(bg, a.ID, []byte("yes"))
		}
	}
	if err != nil {
		m.rt.Fatal(err)
	}
}
