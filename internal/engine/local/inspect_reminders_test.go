package local

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A pause brings a reminder into memory, and the pager stores others meanwhile.
func TestPagesOfRemindersThatMove(t *testing.T) {
	const tenants = 40
	w := newPaged(t)
	actor := func(n int) engine.Actor { return engine.Actor{Type: "A", ID: fmt.Sprintf("%02d", n%tenants)} }
	for n := range tenants {
		r := engine.Reminder{Actor: actor(n), Name: "r", Method: "m", Every: time.Hour, Within: time.Minute, Due: w.start.Add(time.Hour)}
		if _, err := w.s.Send(engine.Attempt{}, &engine.Effects{Reminders: []engine.ReminderChange{{Reminder: r}}}); err != nil {
			t.Fatal(err)
		}
	}
	w.settle()
	var pauser sync.WaitGroup
	var done atomic.Bool
	defer pauser.Wait()
	pauser.Go(func() {
		defer done.Store(true)
		for n := range 20 * tenants {
			if err := w.s.Operator().PauseReminder(t.Context(), actor(n), "r", n/tenants%2 == 0); err != nil {
				t.Error(err)
			}
		}
	})
	for more := true; more; more = !done.Load() {
		for n, cursor := 0, ""; n < tenants; {
			page, err := w.e.pageOfReminders(t.Context(), "A", cursor, 25)
			if len(page) == 0 || err != nil {
				t.Fatalf("the list ends after %d reminders: %v", n, err)
			}
			for _, r := range page {
				if r.Actor != actor(n) || r.Within != time.Minute {
					t.Fatalf("reminder %d is %+v", n, r)
				}
				n, cursor = n+1, r.Cursor
			}
		}
	}
}
