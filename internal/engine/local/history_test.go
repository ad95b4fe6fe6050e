package local

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// pastWorld returns an engine whose journal forgets at once, and a clock that can be set ahead.
func pastWorld(t testing.TB, parameters string) (*world, *atomic.Int64) {
	w, ahead := prepareWorld(t, "durability=process&checkpoint=1GiB&retain=0s&"+parameters), &atomic.Int64{}
	w.opts.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) } //nolint:forbidigo // cycles have the time of the wall clock
	w.open()
	t.Cleanup(func() { w.h.Close() })
	return w, ahead
}

// forget makes calls until the journal has none of the records so far.
func (w *world) forget(s engine.Session) {
	for last := s.Last(); engine.Position(w.e.log.First()) <= last; w.dropOld() {
		w.calls(s, 400)
		w.seal()
	}
}

// paged lists invocations page by page.
func (w *world) paged(q engine.Query) (list []engine.Info) {
	for n := -1; n < len(list); {
		n, q.Limit = len(list), 97
		for in, err := range (operator{e: w.e}).Invocations(bg, q) {
			w.succeeds(err)
			list, q.Behind = append(list, in), in.Cursor
		}
	}
	return list
}

// The history answers as the journal did, about an order whose steps are cycles apart.
func TestOrderOfLastWeek(t *testing.T) {
	w, ahead := pastWorld(t, "cycle=64KiB")
	s, _ := w.join("c", "A", "Order", "Bank")
	order := call(s, "Order", "17")
	order.Created = w.opts.Now()
	charge, ship := nested(s, order, "Bank", "b"), order.Tail(order.Actor, "Ship", []byte("fast"), true)
	w.send(s, engine.Attempt{}, order)
	w.calls(s, 600)
	w.send(s, attempt(order, 1), charge)
	w.calls(s, 600)
	w.finish(s, attempt(charge, 1), nil, &engine.Outcome{Failure: &engine.Failure{Message: "declined"}})
	wrote := w.finish(s, attempt(order, 1), &engine.Effects{Writes: []engine.Write{entry("cards", "s3cret", "s3cret")}}, &engine.Outcome{Tail: ship})
	w.calls(s, 600)
	w.finish(s, attempt(ship, 1), nil, value("shipped"))
	end := engine.Cursor{At: s.Last() + 1}
	answers := func() []any {
		in, err := operator{e: w.e}.Invocation(bg, order.ID)
		w.succeeds(err)
		h, err := w.e.views.History(bg, charge.ID)
		w.succeeds(err)
		all := []any{in, h.Steps, h.Partial}
		for _, q := range []engine.Query{
			{Type: "Order", ID: "17"},
			{Since: order.Created, Status: engine.StatusFailed},
			{Since: order.Created},
			{Until: order.Created.Add(1), Method: "Ship"},
		} {
			q.Behind = end
			if all = append(all, w.paged(q)); len(w.paged(q)) == 0 {
				t.Errorf("nothing fits %+v", q)
			}
		}
		return all
	}
	want, _ := json.Marshal(answers())
	w.forget(s)
	ahead.Store(int64(6 * 24 * time.Hour))
	w.dropOld()
	w.crash()
	if got, _ := json.Marshal(answers()); !bytes.Equal(got, want) {
		t.Errorf("the history says\n%.3000s\nand the journal said\n%.3000s", got, want)
	}
	if b, err := w.e.views.ReadRecord(wrote); err != nil || bytes.Contains(b, []byte("s3cret")) {
		t.Errorf("the history has state: %q, %v", b, err)
	}
	if n := len(w.paged(engine.Query{Type: "Order"})) + len(w.paged(engine.Query{ID: "17", Until: order.Created})); n != 0 {
		t.Errorf("%d invocations fit a query that does not look back, or ends too early", n)
	}
	w.lookFor([]engine.ID{order.ID}, false) // keys do not depend on the history

	ahead.Store(int64(8 * 24 * time.Hour))
	w.dropOld()
	files, _ := os.ReadDir(filepath.Join(w.dir, historyName))
	if _, err := (operator{e: w.e}).Invocation(bg, order.ID); !errors.Is(err, engine.ErrNotFound) || len(files) > 0 {
		t.Errorf("after eight days: %v, %d files", err, len(files))
	}
}

// A flow waits for an answer while its beginning moves into the history.
func TestFlowThatWaitsForDays(t *testing.T) {
	w, _ := pastWorld(t, "cycle=64KiB")
	s, p := w.join("c", "A")
	question := w.sleepers(s, 1, time.Time{}, func(int) string { return "17" })
	id := p.delivered()[0]
	shows := func(want engine.Status) {
		w.forget(s)
		w.e.views.ForgetAll()
		h, err := w.e.views.History(bg, id)
		if err != nil || h.Partial || len(h.Steps) != 2 || len(h.Steps[0].Notes) == 0 || h.Steps[1].Status != want || len(w.paged(engine.Query{ID: "17"})) != 1 {
			t.Fatalf("want it %s: %+v, %v", want, h, err)
		}
	}
	shows(engine.StatusWaiting)
	w.succeeds(s.Operator().Reply(bg, question.ID, []byte("true")))
	w.finish(s, attempt(p.delivery(t, id, 2).Request, 1), nil, value("shipped"))
	shows(engine.StatusDone)
}

// A standby has its own index and history, and a source that is cut off shows nothing uncommitted.
func TestTakeOverKeepsIndexAndHistory(t *testing.T) {
	h := newThreeHosts(t, cutOffNever)
	h.parameters[2] = "&checkpoint=256KiB&retain=0s"
	hosts := []<-chan *Engine{h.open(t.Context(), 1), h.open(t.Context(), 2), h.open(t.Context(), 3)}
	t.Cleanup(func() {
		for _, host := range hosts {
			for range host { // until it is closed
			}
		}
	})
	w := &world{t: t, tb: t, e: <-hosts[0]}
	w.h = &handle{Engine: w.e}
	w.writeTo("a", put("status", "1"))
	s := w.joinIndexed("c", byStatus)
	first, lost := w.calls(s, 1)[0], call(s, "A", "lost")
	for i := range 30 {
		w.writeTo(fmt.Sprint(i), put("status", "2"), put("ballast", strings.Repeat("x", 100<<10)))
	}
	h.cut(1, true)
	w.send(s, engine.Attempt{}, lost)
	w.finish(s, attempt(lost, 1), &engine.Effects{Writes: []engine.Write{put("status", "3")}}, value(""))
	soon, cancel := context.WithTimeout(bg, 100*time.Millisecond)
	defer cancel()
	if page, err := s.Operator().Find(soon, engine.Search{Type: "A", Index: "status"}); err == nil {
		t.Errorf("a source that is cut off finds %d actors", len(page.Items))
	}

	h.takeOver(t.Context(), 2)
	h.cut(1, false)
	w.e = <-hosts[1]
	w.dropOld()
	if got := w.hits(engine.Search{Count: true}); !slices.Equal(got, []string{"1 1", "2 30"}) {
		t.Errorf("the counts are %q", got)
	}
	w.lookFor([]engine.ID{first}, false)
	_, err := operator{e: w.e}.Invocation(bg, first)
	w.succeeds(err)
}

func TestHistoryIsBounded(t *testing.T) {
	for parameters, most := range map[string]int64{"history=0": 0, "history=1d&history_bytes=50KiB": 50 << 10} {
		w, _ := pastWorld(t, "cycle=64KiB&"+parameters)
		s, _ := w.join("c", "A")
		ids := w.calls(s, 5000)
		w.forget(s)
		r := w.e.views.Retention(w.e.set.history, w.e.set.historyBytes)
		if at, _ := w.e.views.FindEnded(ids[0]); at != 0 || r.Bytes > most || r.Bytes < most/3 || r.Invocations+r.InJournal != len(w.paged(engine.Query{Since: time.Unix(1, 0)})) {
			t.Errorf("%s: %+v, the first call at %d", parameters, r, at)
		}
	}
}

func TestJournalGoesIfTheHistoryCannotBeWritten(t *testing.T) {
	w, _ := pastWorld(t, "cycle=64KiB")
	w.succeeds(os.WriteFile(filepath.Join(w.dir, historyName), nil, 0o600))
	s, _ := w.join("c", "A")
	if w.forget(s); !strings.Contains(w.logs.String(), "missing in the history") {
		t.Errorf("the log: %s", w.logs)
	}
}

// BenchmarkHistory moves a million calls into the history, and looks some of them up.
func BenchmarkHistory(b *testing.B) {
	w, _ := pastWorld(b, "cycle=32MiB")
	s := w.joinAs("c", quiet{}, "A")
	ids := w.calls(s, 1_000_000)
	w.seal()
	began := w.opts.Now()
	w.dropOld()
	took, r := w.opts.Now().Sub(began), w.e.views.Retention(w.e.set.history, w.e.set.historyBytes)
	for i := 0; b.Loop(); i++ {
		_, err := s.Operator().Invocation(bg, ids[i*104729%r.Invocations])
		w.succeeds(err)
	}
	b.ReportMetric(float64(took)/float64(r.Invocations), "ns/kept")
	b.ReportMetric(float64(r.Bytes)/float64(r.Invocations), "B/kept")
}
