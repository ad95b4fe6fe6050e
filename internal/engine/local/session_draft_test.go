package local

import (
	"fmt"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// keysAndReminders returns many keyed tells and many reminders.
func keysAndReminders(s engine.Session) *engine.Effects {
	ef := &engine.Effects{}
	for i := range many {
		ef.Requests = append(ef.Requests, keyedTell(s, "A", "told", fmt.Sprint(i)))
		ef.Reminders = append(ef.Reminders, farReminder(fmt.Sprint(i), "ring"))
	}
	return ef
}

func farReminder(name, method string) engine.ReminderChange {
	return engine.ReminderChange{Reminder: engine.Reminder{
		Actor: engine.Actor{Type: "A", ID: "reminded"}, Name: name, Method: method, Due: time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC),
	}}
}

func TestKeysAndRemindersTakeShortHolds(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	for _, round := range []string{"new", "known"} {
		sender := call(s, "A", "sender")
		w.send(s, engine.Attempt{}, sender)
		w.isShort(round, func() { w.finish(s, attempt(sender, 1), keysAndReminders(s), value("")) })
		if st, _ := s.Operator().Stats(bg); st.InFlow != many || st.Reminders != many {
			t.Errorf("%s: %d invocations and %d reminders, want %d of each", round, st.InFlow, st.Reminders, many)
		}
	}
	w.crash()
}

// finishBeside finishes an invocation with large effects, and calls other while they are a draft. If
// the draft is over too soon, other comes after the record.
func (w *world) finishBeside(s engine.Session, ef *engine.Effects, other func(sender engine.ID)) (engine.Position, error) {
	sender := call(s, "A", "sender")
	w.send(s, engine.Attempt{}, sender)
	due := func() bool {
		w.e.mu.Lock()
		defer w.e.mu.Unlock()
		return len(w.e.mu.flow.Drafts) > 0 || w.e.mu.flow.Requests[sender.ID] == nil
	}
	var beside sync.WaitGroup
	defer beside.Wait()
	beside.Go(func() {
		for !due() {
			runtime.Gosched()
		}
		other(sender.ID)
	})
	return s.Finish(attempt(sender, 1), ef, value(""))
}

func TestDraftSeesOtherRecords(t *testing.T) {
	const n = 8 * many
	reminders := func() *engine.Effects {
		ef := &engine.Effects{}
		for i := range n {
			ef.Reminders = append(ef.Reminders, farReminder(fmt.Sprint(i), "ring"))
		}
		return ef
	}
	change := func(s engine.Session, c engine.ReminderChange) engine.Position {
		at, err := s.Send(engine.Attempt{}, &engine.Effects{Reminders: []engine.ReminderChange{c}})
		if err != nil {
			t.Error(err)
		}
		return at
	}
	// Each case returns the number of invocations and reminders that must exist afterwards.
	for name, run := range map[string]func(w *world, s engine.Session) int{
		"keys are used": func(w *world, s engine.Session) int {
			ef := &engine.Effects{}
			for i := range n {
				ef.Requests = append(ef.Requests, keyedTell(s, "A", "told", fmt.Sprint(i)))
			}
			_, err := w.finishBeside(s, ef, func(engine.ID) {
				for i := range n {
					_, _ = s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{keyedTell(s, "A", "told", fmt.Sprint(i))}})
				}
			})
			w.succeeds(err)
			return n
		},
		"a reminder that is set again is removed": func(w *world, s engine.Session) int {
			ef := reminders()
			ef.Reminders[0].Declared = 1 // setting it again is no change, and is not recorded
			change(s, ef.Reminders[0])
			var removed engine.Position
			at, err := w.finishBeside(s, ef, func(engine.ID) {
				removed = change(s, engine.ReminderChange{Reminder: ef.Reminders[0].Reminder, Remove: true})
			})
			if w.succeeds(err); removed > at {
				return n - 1
			}
			return n
		},
		"the sender is cancelled": func(w *world, s engine.Session) int {
			var cancelled bool
			_, err := w.finishBeside(s, reminders(), func(id engine.ID) { cancelled = s.Operator().Cancel(bg, id, "", true) == nil })
			if cancelled {
				return 0
			}
			w.succeeds(err)
			return n
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "durability=process")
			s, _ := w.join("c", "A")
			want := run(w, s)
			if st, _ := s.Operator().Stats(bg); st.InFlow+st.Reminders != want {
				t.Errorf("%d invocations and %d reminders, want %d together", st.InFlow, st.Reminders, want)
			}
			w.crash()
		})
	}
}

// A record is made although one of its reminders changes during each draft.
func TestDraftsAreGivenUp(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	sender, drafts := call(s, "A", "sender"), 0
	w.send(s, engine.Attempt{}, sender)
	w.e.mu.Lock()
	w.e.log = roomy{w.e.log, func() { // called between the check of a draft and its record
		if drafts++; drafts > mostDrafts {
			return
		}
		_, err := s.Send(engine.Attempt{}, &engine.Effects{Reminders: []engine.ReminderChange{farReminder("7", "other")}})
		w.succeeds(err)
	}}
	w.e.mu.Unlock()
	ef := keysAndReminders(s)
	w.finish(s, attempt(sender, 1), ef, value(""))
	list, err := s.Reminders(bg, ef.Reminders[0].Actor)
	w.succeeds(err)
	if drafts != mostDrafts || len(list) != many || slices.ContainsFunc(list, func(r engine.Reminder) bool { return r.Method != "ring" }) {
		t.Errorf("%d drafts and %d reminders, want %d and the %d of the record", drafts, len(list), mostDrafts, many)
	}
	w.crash()
}

// A later change of a reminder is not overwritten by the late one.
func TestLateRemindersKeepTheirOrder(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	last := farReminder("last", "early")
	w.e.mu.Lock()
	w.e.mu.flow.LateReminders = &flow.LateReminders{Changes: []engine.ReminderChange{last}, Keys: map[flow.ReminderKey]bool{{Actor: last.Actor, Name: last.Name}: true}}
	w.e.mu.Mutex.Unlock()
	_, err := s.Send(engine.Attempt{}, &engine.Effects{Reminders: []engine.ReminderChange{farReminder("last", "later")}})
	w.succeeds(err)
	if list, _ := s.Reminders(bg, last.Actor); len(list) != 1 || list[0].Method != "later" {
		t.Errorf("reminders: %+v", list)
	}
}
