package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// backlogTells is far more than goldenFlags let a server keep in memory.
const backlogTells = 40

// retryingVoyages are the actors that are left with an invocation that waits for a retry, and their
// diaries when it has ended.
var retryingVoyages = map[string]string{
	"Moor": "moored", "Pay": "paid", "Haggle": "paid", "Insist": "paid", "Order": "ordered", "Reorder": "ordered",
	"Book": "paid",
}

func waitsLong(inv pawl.Invocation) bool {
	return time.Until(inv.NextAttempt) > time.Hour //nolint:forbidigo // the server is another process, on real time
}

// bequeathVoyages leaves pending retries, cancels, offers and a backlog. Each actor is named
// after the method that it is told.
func bequeathVoyages(t *testing.T, engineURL, id string) {
	f := hostVoyages(t, engineURL, false)
	defer f.Close()
	f.prefix = id + "."
	for _, method := range []string{"Moor", "Pay", "Haggle", "Insist", "Order", "Reorder", "Drift", "Book"} {
		f.tell(method, method)
	}

	eventually(t, func() error {
		for _, err := range f.Admin().Questions(f.ctx, pawl.QuestionQuery{Type: "Voyage", ID: f.prefix + "Book"}) {
			return err
		}
		return errors.New("the voyage Book does not listen")
	})
	eventually(t, func() error {
		if seen := f.harbor.seen(); seen[f.prefix+"Drift adrift"] == nil {
			return fmt.Errorf("the voyage does not drift: %v", seen)
		}
		return nil
	})
	for _, name := range []string{"Drift", "Book"} {
		succeeds(t, pawl.Cancel(f.ctx, f.ref(name), "storm"))
	}
	for name := range retryingVoyages {
		f.await(name, "retrying", waitsLong)
	}

	succeeds(t, pawl.Offer(f.ctx, f.ref("Listen"), "news", "used", pawl.Key("1")))
	f.tell("Listen", "Listen")
	f.reads("Listen", "used")
	succeeds(t, pawl.Offer(f.ctx, f.ref("Listen"), "news", "unused", pawl.Key("2")))

	succeeds(t, f.Admin().Pause(f.ctx, "Voyage", f.prefix+"Queue"))
	for i := range backlogTells {
		n := strconv.Itoa(i)
		succeeds(t, pawl.Tell(f.ctx, f.ref("Queue"), (*Voyage).Write, n, pawl.Key(n)))
		succeeds(t, pawl.Tell(f.ctx, f.ref("Timers"), (*Voyage).Write, n, pawl.After(century)))
		succeeds(t, pawl.Schedule(f.ctx, f.ref("Timers"), n, (*Voyage).Write, n, pawl.Every(century)))
	}

	keys := f.harbor.seen()
	maps.DeleteFunc(keys, func(action string, _ []string) bool { return !strings.HasPrefix(action, f.prefix) })
	_, err := pawl.Call(f.ctx, f.ref("Keys"), (*Voyage).Keys, keys)
	succeeds(t, err)
}

// inheritVoyages finishes the work that bequeathVoyages has left.
func inheritVoyages(t *testing.T, engineURL string, ids ...string) {
	f := hostVoyages(t, engineURL, true)
	defer f.Close()
	for _, id := range ids {
		f.prefix = id + "."
		for name, diary := range retryingVoyages {
			succeeds(t, f.Admin().TryNow(f.ctx, f.await(name, "retrying", waitsLong).ID))
			f.reads(name, diary)
		}
		f.reads("Drift", "undone")
		if hasContinuations(t) {
			f.inheritContinuations()
		}

		for _, key := range []string{"1", "2", "3"} { // the first two keys are known
			succeeds(t, pawl.Offer(f.ctx, f.ref("Listen"), "news", "new"+key, pawl.Key(key)))
		}
		f.tell("Listen", "Listen")
		f.reads("Listen", "used unused")
		f.tell("Listen", "Listen")
		f.reads("Listen", "used unused new3")

		f.inheritBacklog()
		f.compareKeys()
	}
}

func (f *fleet) inheritContinuations() {
	f.reads("Recall-second", "undone")
	f.reads("Recall", "first=arrived,second=cancelled")

	succeeds(f.t, f.Admin().TryNow(f.ctx, f.await("Convoy-second", "retrying", waitsLong).ID))
	succeeds(f.t, pawl.Answer(f.ctx, f.ref("Convoy-third"), "news", "sighted"))
	f.reads("Convoy", "first=arrived,second=paid,third=sighted")
	f.reads("Convoy-first", "arrived")
}

func (f *fleet) inheritBacklog() {
	var want []string
	for i := range backlogTells {
		want = append(want, strconv.Itoa(i))
	}
	succeeds(f.t, pawl.Tell(f.ctx, f.ref("Queue"), (*Voyage).Write, want[9], pawl.Key(want[9]))) // it must not count again
	succeeds(f.t, pawl.Tell(f.ctx, f.ref("Queue"), (*Voyage).Write, "last"))
	succeeds(f.t, f.Admin().Unpause(f.ctx, "Voyage", f.prefix+"Queue"))
	f.reads("Queue", strings.Join(want, " ")+" last")

	delayed := 0
	for _, err := range f.Admin().Invocations(f.ctx, pawl.Query{Type: "Voyage", ID: f.prefix + "Timers", Status: "scheduled"}) {
		succeeds(f.t, err)
		delayed++
	}
	schedules, err := pawl.Schedules(f.ctx, f.ref("Timers"))
	if err != nil || delayed != backlogTells || len(schedules) != backlogTells {
		f.t.Errorf("%d delayed tells and %d schedules, want %d of each: %v", delayed, len(schedules), backlogTells, err)
	}
}

// compareKeys checks that each action in doubt has run once more, with the key of its last attempt, and no other action has.
func (f *fleet) compareKeys() {
	then, err := pawl.Call(f.ctx, f.ref("Keys"), (*Voyage).Keys, nil)
	succeeds(f.t, err)
	want := map[string][]string{}
	names := []string{"Pay", "Haggle", "Insist", "Order-bank", "Reorder-bank", "Book"}
	if hasContinuations(f.t) {
		names = append(names, "Convoy-second")
	}
	for _, name := range names {
		action := f.prefix + name + " pay"
		if len(then[action]) == 0 {
			f.t.Fatalf("the golden data have no key of %s: %v", action, then)
		}
		want[action] = then[action][len(then[action])-1:]
	}
	now := f.harbor.seen()
	maps.DeleteFunc(now, func(action string, _ []string) bool { return !strings.HasPrefix(action, f.prefix) })
	if !maps.EqualFunc(now, want, slices.Equal) {
		f.t.Errorf("the actions have run with the keys\n%v, want\n%v", now, want)
	}
}
