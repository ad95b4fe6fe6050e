package local

import (
	"runtime"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
)

// order sends a request with a key, and ends it in its second step. It returns the key of the action
// "charge" there. If charges is set, it performs that action, after a crash.
func (w *world) order(key string, charges bool) engine.ID {
	w.t.Helper()
	s, p := w.join("c", "A")
	id := keyed(s, "A", "1", key).ID
	w.send(s, engine.Attempt{}, keyed(s, "A", "1", key))
	r := p.delivery(w.t, id, 1).Request
	w.finish(s, attempt(r, 1), nil, &engine.Outcome{Tail: r.Tail(r.Actor, "next", nil, true)})
	if charges {
		w.crash()
		s, p = w.join("c", "A")
		r = p.delivery(w.t, id, 1).Request
	} else {
		r = p.delivery(w.t, id, 2).Request
	}
	charge := engine.ActionID(r.Scope(), r.Step, "charge")
	if charges {
		if _, err := s.Send(attempt(r, 2), &engine.Effects{Progress: &engine.Progress{Results: []engine.Result{{ID: charge}}}}); err != nil {
			w.t.Fatal(err)
		}
	}
	w.finish(s, attempt(r, 2), nil, value(""))
	for range 2 { // the key is forgotten
		w.traffic(s, 40)
		w.seal()
		w.dropOld()
	}
	w.lookFor([]engine.ID{id}, false)
	for w.storedKeys() > 0 {
		<-time.After(time.Millisecond)
	}
	w.reopen()
	return charge
}

func TestGenerationsOfAKey(t *testing.T) {
	t.Parallel()
	const parameters = "durability=process&cycle=64KiB&retain=0s&keys=0s"
	w := newWorld(t, parameters)
	first := w.order("k", true)
	if id := w.e.origin.KeyID(engine.Actor{Type: "A", ID: "1"}, "k"); first != engine.ActionID(id, 2, "charge") {
		t.Error("the first run has another key than in earlier releases")
	}
	backup := w.export()
	w.order("other", true)
	second, third := w.order("k", true), w.order("k", true)
	if first == second || second == third || first == third {
		t.Errorf("three runs have the keys %v, %v and %v", first, second, third)
	}
	if plain := w.order("plain", false); plain != w.order("plain", false) {
		t.Error("a key without actions has left a trace")
	}

	restored := newWorld(t, parameters)
	if err := restored.e.Import(t.Context(), listed(backup)); err != nil {
		t.Fatal(err)
	}
	restored.reopen()
	if again := restored.order("k", true); again != second {
		t.Errorf("after a restore has undone the run with the key %v, its repetition has %v", second, again)
	}
}

// KeysAtRest counts the keys of the store by their first bytes, except for the counts of generations, once the flow is empty and nothing is due.
func KeysAtRest(t *testing.T, opened engine.Engine) map[string]int {
	w := &timed{world: &world{t: t, e: opened.(*handle).Engine}}
	for w.awake() > 0 {
		runtime.Gosched()
	}
	w.succeeds(w.e.checkpoint())
	it, err := w.e.st.DB.NewIter(nil)
	w.succeeds(err)
	defer it.Close()
	counts := map[string]int{}
	for it.First(); it.Valid(); it.Next() {
		if _, key, _ := keys.CutState(it.Key()); key.Field == "g" {
			continue
		}
		counts[strconv.Quote(string(it.Key()[:min(len(it.Key()), 22)]))]++
	}
	return counts
}

// runOnce starts and ends a run, and returns the id from which its keys are derived.
func (w *timed) runOnce(typ, id string) engine.ID {
	r := w.suspendedRun(w.s, typ, id, "", 0)
	w.p.note(func() { w.p.deliveries = nil })
	w.offerTo(r)
	w.finishRuns(w.s, w.p, 1)
	return w.p.delivery(w.t, r.ID, 1).Request.Scope()
}

// A copy is restored although later backups were begun, and although runs have lapsed since.
func TestRunsKeepTheirKeysOverARestore(t *testing.T) {
	t.Run("new data", func(t *testing.T) { runsKeepTheirKeys(t, false) })
	t.Run("data with an era", func(t *testing.T) { runsKeepTheirKeys(t, true) })
}

func runsKeepTheirKeys(t *testing.T, hasEra bool) {
	const day = 24 * time.Hour
	w := newTimed(t)
	if hasEra {
		w.succeeds(w.e.SkipFirstEra("A"))
	}
	on := func(d time.Duration) {
		w.set(d * day)
		w.awake()
		w.crash()
		w.s, w.p = w.join("c", "A", "B")
	}
	first := w.runOnce("A", "reused")
	on(6)
	backup := w.export()
	before := w.runOnce("A", "before")
	on(8)      // the first run has lapsed
	w.export() // this backup fails, or is too new to be of use
	after, second := w.runOnce("A", "after"), w.runOnce("A", "reused")
	on(30)
	late := w.runOnce("A", "late")
	if third := w.runOnce("A", "reused"); first == second || second == third || first == third {
		t.Errorf("three runs have the keys %v, %v and %v", first, second, third)
	}

	now := w.opts.Now
	w.set(9 * day)
	w.succeeds(w.h.Close())
	w.world = prepareWorld(t, "durability=process")
	w.opts.Now = now
	w.open()
	defer func() { w.h.Close() }()
	w.succeeds(w.e.Import(bg, listed(backup)))
	w.reopen()
	on(9)
	w.export() // the hourly backup runs before the lost orders are sent again
	for id, want := range map[string]engine.ID{"before": before, "after": after, "reused": second, "late": late} {
		if got := w.runOnce("A", id); got != want {
			t.Errorf("the run %s, which the restore has undone, has the keys of %v when it is repeated, and had those of %v", id, got, want)
		}
	}
}

func TestForgottenIDsLeaveNothingAndSendNoOldKey(t *testing.T) {
	const day = 24 * time.Hour
	w, sent := newTimed(t), map[engine.ID]bool{}
	w.url += "&forget_ids=30d"
	on := func(d time.Duration) {
		w.set(d * day)
		w.awake()
		w.crash()
		w.s, w.p = w.join("c", "A")
	}
	run := func(ids ...string) {
		for _, id := range ids {
			key := w.runOnce("A", id)
			if sent[key] {
				t.Errorf("on day %d the run %s has the keys of an earlier run", w.e.set.Now().Sub(w.start)/day, id)
			}
			sent[key] = true
		}
	}
	wantCounters := func(want ...string) {
		t.Helper()
		for _, id := range []string{"once", "twice", "late"} {
			n, err := w.e.ledger.Generation(w.s.Origin().RunID(engine.Actor{Type: "A", ID: id}))
			if w.succeeds(err); (n > 0) != slices.Contains(want, id) {
				t.Errorf("on day %d the counter of %s is %d", w.e.set.Now().Sub(w.start)/day, id, n)
			}
		}
	}
	on(0)
	run("once", "twice", "late")
	on(8)
	run("twice")
	on(29)
	wantCounters("once", "twice", "late")
	run("late") // has its id when the counter of its predecessor is due
	on(31)
	wantCounters("twice", "late")
	on(60)
	wantCounters()
	run("once", "twice", "late")
}
