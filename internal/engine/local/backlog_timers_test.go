package local

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// newPaged returns a timed world that keeps two timers in memory.
func newPaged(t *testing.T) *timed {
	w := newTimed(t)
	w.url += "&in_memory=2&checkpoint=4KiB"
	w.reopen()
	w.s, w.p = w.join("c", "A")
	return w
}

// settle lets pager and clock work until both have nothing to do, and returns the number of timers in memory.
func (w *timed) settle() int {
	w.e.mu.Lock()
	defer w.e.mu.Unlock()
	for last := engine.Position(0); last != w.e.mu.flow.Last || w.e.mu.flow.Pages.SetBack; {
		last = w.e.mu.flow.Last
		w.e.mu.Unlock()
		w.e.tick()
		if _, err := w.e.page(); err != nil {
			w.t.Error(err)
		}
		w.e.tick()
		w.e.mu.Lock()
	}
	return len(w.e.mu.flow.Due.Items)
}

func (w *timed) delay(method string, d time.Duration) {
	r := tell(w.s, "A", "1")
	r.Method, r.Created, r.NotBefore, r.Relative = method, w.start, w.start.Add(d), true
	w.send(w.s, engine.Attempt{}, r)
}

func (w *timed) methods() (all []string) {
	w.p.mu.Lock()
	defer w.p.mu.Unlock()
	for _, d := range w.p.deliveries {
		all = append(all, d.Request.Method)
	}
	return all
}

// runAll ends n requests as they are delivered, and returns their methods.
func (w *timed) runAll(n int) []string {
	for i := range n {
		var r *engine.Request
		w.p.until(w.t, "a firing", func() bool {
			if len(w.p.deliveries) > i {
				r = w.p.deliveries[i].Request
			}
			return r != nil
		})
		w.finish(w.s, attempt(r, 1), nil, value(""))
	}
	return w.methods()
}

func TestFarTimersWaitOnDisk(t *testing.T) {
	t.Parallel()
	w, a := newPaged(t), engine.Actor{Type: "A", ID: "1"}
	var want []string
	for i := range 60 {
		n := i * 37 % 60
		if name, due := fmt.Sprintf("t%02d", n), time.Duration(n+1)*time.Hour; n%2 == 0 {
			w.remind(name, due, 0, engine.FireOnce)
		} else {
			w.delay(name, due)
		}
		want = append(want, fmt.Sprintf("t%02d", i))
	}
	if n := w.settle(); n > 2 {
		t.Errorf("%d timers are in memory", n)
	}
	w.crash()
	w.moveTo(filepath.Join(t.TempDir(), "moved"))
	w.s, w.p = w.join("c", "A")
	for _, q := range []engine.Query{{Limit: 5}, {Limit: 5, Type: "A", ID: "1"}} {
		all, err := engine.Inquire[report.Schedules](bg, w.s.Operator(), engine.Inquiry{Subject: engine.SubjectSchedules, Query: q})
		if err != nil || all.Reminders != 30 || all.Tells != 30 || len(all.Items) != 5 || all.Items[4].Method != "t04" {
			t.Errorf("schedules of %+v: %+v, %v", q, all, err)
		}
	}
	w.remind("t40", 100*time.Hour, 0, engine.FireOnce)
	_, err := w.s.Send(engine.Attempt{}, &engine.Effects{Reminders: []engine.ReminderChange{{Reminder: engine.Reminder{Actor: a, Name: "t42"}, Remove: true}}})
	if err != nil {
		t.Fatal(err)
	}
	if err := w.s.Operator().PauseReminder(bg, a, "t44", true); err != nil {
		t.Fatal(err)
	}
	w.settle()
	if list, err := w.s.Reminders(bg, a); len(list) != 29 || err != nil {
		t.Errorf("%d reminders, %v", len(list), err)
	}
	want = append(slices.DeleteFunc(want, func(s string) bool { return s == "t40" || s == "t42" || s == "t44" }), "t40")
	w.set(200 * time.Hour)
	w.settle()
	if got := w.runAll(len(want)); !slices.Equal(got, want) {
		t.Errorf("fired %v", got)
	}
}

func TestStoredTimersFollowTheClock(t *testing.T) {
	t.Parallel()
	w := newPaged(t)
	for i := range 10 {
		w.delay(fmt.Sprint(i), time.Hour)
	}
	w.settle()
	w.at(-1000 * time.Hour)
	w.settle()
	w.set(-999 * time.Hour)
	w.settle()
	w.runAll(10)
}

func TestPurgeTakesStoredTimers(t *testing.T) {
	t.Parallel()
	w := newPaged(t)
	for i := range 10 {
		w.delay("later", time.Hour)
		w.remind(fmt.Sprint(i), time.Hour, time.Hour, engine.FireOnce)
	}
	w.settle()
	if err := w.s.Operator().Purge(bg, engine.Actor{Type: "A", ID: "1"}); err != nil {
		t.Fatal(err)
	}
	w.crash()
	if s, _ := (operator{e: w.e}).Stats(bg); s.Scheduled+s.Reminders != 0 {
		t.Errorf("%d tells and %d reminders are left", s.Scheduled, s.Reminders)
	}
}

// Each sender holds its actor's reminders in memory, and those are the last in the heap.
func TestTimersLeaveBesideManySenders(t *testing.T) {
	t.Parallel()
	w := newPaged(t)
	remind := func(n int) {
		r := engine.Reminder{Actor: engine.Actor{Type: "A", ID: fmt.Sprint(n)}, Name: "r", Method: "r", Due: w.start.Add(time.Duration(n+1) * time.Hour)}
		w.e.pager.pin(r.Actor, 1)
		if _, err := w.s.Send(engine.Attempt{}, &engine.Effects{Reminders: []engine.ReminderChange{{Reminder: r}}}); err != nil {
			t.Fatal(err)
		}
	}
	for n := range 200 {
		remind(n)
	}
	for n := range 100 {
		w.e.pager.pin(engine.Actor{Type: "A", ID: fmt.Sprint(n)}, -1)
	}
	if n := w.settle(); n != 100 {
		t.Errorf("%d timers are in memory, want the 100 that are held", n)
	}
}

// While the pager is behind, only those who add to the backlog do the pager's work.
func TestCallsDoNotWorkForThePager(t *testing.T) {
	t.Parallel()
	const timers = 1000
	w := newTimed(t)
	for range timers {
		w.delay("later", time.Hour)
	}
	w.e.pager.busy <- struct{}{} // stops the pager
	defer func() { <-w.e.pager.busy }()
	w.e.mu.Lock()
	w.e.mu.flow.Pages.Limit = 2
	w.e.mu.Unlock()
	inMemory := func() int {
		w.e.mu.Lock()
		defer w.e.mu.Unlock()
		return len(w.e.mu.flow.Due.Items)
	}

	quiet := call(w.s, "A", "quiet")
	w.send(w.s, engine.Attempt{}, quiet)
	w.p.delivery(t, quiet.ID, 1)
	w.finish(w.s, attempt(quiet, 1), nil, value(""))
	if n := inMemory(); n != timers {
		t.Errorf("a call has stored %d timers", timers-n)
	}
	w.delay("later", time.Hour)
	if n := inMemory(); n >= timers {
		t.Errorf("%d timers are in memory: the sender of a further timer has stored none", n)
	}
}

func TestClosingEngineStoresNoTimers(t *testing.T) {
	t.Parallel()
	w := newTimed(t)
	w.delay("later", time.Hour)
	w.e.mu.Lock()
	defer w.e.mu.Unlock()
	f := w.e.mu.flow
	last, limit := f.Last, f.Pages.Limit
	w.e.mu.closing, f.Pages.Limit = true, 0
	_, err := w.e.storeTimers(w.start)
	if w.e.mu.closing, f.Pages.Limit = false, limit; err == nil || f.Last != last {
		t.Errorf("the journal went from %v to %v; error %v", last, f.Last, err)
	}
}
