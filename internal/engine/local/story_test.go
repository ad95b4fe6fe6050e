package local

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
	"github.com/pawl-go/pawl/internal/report"
)

func (w *world) story(id engine.ID) *report.History {
	w.t.Helper()
	h, err := w.e.views.Story(bg, id)
	w.succeeds(err)
	return h
}

func outline(h *report.History) (text string) {
	for _, s := range h.Steps {
		text += fmt.Sprintf("%d %s %s/%s %s; ", s.Depth, s.Link, s.Type, s.Actor, s.Status)
	}
	return text
}

// billingRun ends a run that sends n tells, and returns them.
func (w *world) billingRun(s engine.Session, n int) (run *engine.Request, tells []*engine.Request) {
	run = call(s, "Run", "may")
	w.send(s, engine.Attempt{}, run)
	for i := range n {
		tells = append(tells, tell(s, "A", fmt.Sprint("customer", i)))
	}
	w.finish(s, attempt(run, 1), &engine.Effects{Requests: append(tells, tell(s, "Run", "report"))}, value("1"))
	return run, tells
}

func TestManyTellsFoldIntoOneStep(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "durability=process")
	s, p := w.join("c", "A", "Run")
	run, tells := w.billingRun(s, 5000)
	p.delivery(t, tells[4999].ID, 1)
	for _, r := range tells[:4120] {
		w.finish(s, attempt(r, 1), nil, value("1"))
	}
	w.finish(s, attempt(tells[4500], 1), nil, &engine.Outcome{Failure: &engine.Failure{Message: "no address"}})
	h := w.story(run.ID)
	if got := outline(h); got != "0  Run/may done; 1 tell A/ running; 1 tell Run/report queued; " {
		t.Fatal(got)
	}
	if f := h.Steps[1].Fold; f.Count != 5000 || fmt.Sprint(f.Ended) != "map[done:4120 parked:1]" || f.Trouble[0].Actor != "customer4500" || f.First[9].Actor != "customer9" {
		t.Errorf("the fold is %+v", f)
	}
	w.succeeds(operator{e: w.e}.Skip(bg, tells[4500].ID))
	if f := w.story(run.ID).Steps[1].Fold; fmt.Sprint(f.Ended) != "map[canceled:1 done:4120 parked:0]" || len(f.Trouble) != 1 {
		t.Errorf("after a skip the fold is %+v", f)
	}
	if from := w.story(tells[77].ID).Steps[0].Caller; from == nil || *from != report.NameOf(run) {
		t.Errorf("a tell comes from %+v", from)
	}
}

// The story, the list and the search find a quiet actor in few blocks, and the history answers as the journal did.
func TestStoryAmongOtherTraffic(t *testing.T) {
	t.Parallel()
	w, _ := pastWorld(t, "cycle=64KiB")
	s, _ := w.join("c", "A", "Order", "Mail")
	order, mail := call(s, "Order", "17"), tell(s, "Mail", "ann")
	order.ID, order.Keyed = w.e.origin.KeyID(order.Actor, "basket-4"), true
	charge := engine.ActionID(order.ID, 1, "charge")
	w.calls(s, 2000)
	w.send(s, engine.Attempt{}, order)
	_, err := s.Send(attempt(order, 1), &engine.Effects{Progress: &engine.Progress{Results: []engine.Result{{ID: charge, Name: "charge", Outcome: *value(`"ch_1"`)}}}})
	w.succeeds(err)
	w.calls(s, 2000)
	w.finish(s, attempt(order, 1), &engine.Effects{Requests: []*engine.Request{mail}}, value("1"))
	w.calls(s, 2000)
	w.finish(s, attempt(mail, 1), nil, value("1"))
	w.calls(s, 2000)

	count := func(key chronicle.Key) (n int) {
		for _, err := range w.e.views.JournalBlocks(bg, chronicle.Scan{Wants: views.Marked(key)}) {
			w.succeeds(err)
			n++
		}
		return n
	}
	if quiet, busy := count(views.KeyOfID(order.ID)), count(views.KeyOfActorID("1")); quiet > 5 || busy < 12 {
		t.Errorf("%d blocks are read for the order, and %d for the busy actor", quiet, busy)
	}
	for q, want := range map[engine.Query]int{{Key: "basket-4"}: 1, {Type: "Mail"}: 1, {ID: "17"}: 1, {Status: engine.StatusFailed}: 0, {Type: "A"}: 8000} {
		examined := 0
		for range w.e.views.EndedInJournal(bg, &q) {
			examined++
		}
		if n := len(w.paged(q)); n != want || want <= 1 && examined > 3000 {
			t.Errorf("%+v selects %d of the %d that it examines, want %d", q, n, examined, want)
		}
	}
	for _, where := range []string{"journal", "history"} {
		h, err := w.e.views.ActorStory(bg, order.Actor)
		w.succeeds(err)
		if got := outline(h); got != "0  Order/17 done; 1 tell Mail/ann done; " || string(h.Steps[0].Actions[0].Value) != `"ch_1"` || h.Partial || h.Older {
			t.Errorf("%s: %s %+v", where, got, h)
		}
		for text, want := range map[string]string{"basket-4": "key", charge.String(): "action", order.ID.String(): "id", "17": "actor", "Order/17": "actor", "basket": ""} {
			found, err := w.e.views.Search(bg, text, true)
			w.succeeds(err)
			var got []string
			for _, m := range found.Items {
				got = append(got, strings.TrimPrefix(m.Type+"/"+m.Actor+m.By, "Order/17"))
			}
			if strings.Join(got, ",") != want {
				t.Errorf("%s: the search for %s finds %v, want %q", where, text, got, want)
			}
		}
		w.forget(s)
		w.e.views.ForgetAll()
	}
}

// BenchmarkStory measures the first view of a story with many tells, and each later one.
func BenchmarkStory(b *testing.B) {
	for _, n := range []int{5000, 50_000} {
		w := newWorld(b, "durability=process")
		s, p := w.join("c", "A", "Run")
		run, tells := w.billingRun(s, n)
		p.delivery(b, tells[n-1].ID, 1)
		for _, r := range tells[1:] {
			w.finish(s, attempt(r, 1), nil, value("1"))
		}
		for _, view := range []string{"first", "later"} {
			b.Run(fmt.Sprint(n, "/", view), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					if view == "first" {
						w.e.openViews()
					}
					if f := w.story(run.ID).Steps[1].Fold; f.Ended[engine.StatusDone] != n-1 {
						b.Fatalf("the fold is %+v", f)
					}
				}
			})
		}
	}
}
