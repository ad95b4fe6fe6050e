package local

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/queue"
)

// flushCounter is a journal that counts who waits for its flushes.
type flushCounter struct {
	Journal
	waits int
}

func (c *flushCounter) WaitDurable(ctx context.Context, i queue.Index) error {
	c.waits++
	return c.Journal.WaitDurable(ctx, i)
}

// A checkpoint costs two flushes of the journal at most, however many actors it saves:
// it would never catch up with many callers else.
func TestCheckpointFlushesTheJournalOnce(t *testing.T) {
	w := newWorld(t, "durability=process&checkpoint=1GiB")
	s, _ := w.join("c", "A")
	name := func(i int) engine.Actor { return engine.Actor{Type: "A", ID: fmt.Sprint(i)} }
	const n = 3*savedAtOnce + 1
	for i := range n {
		if err := s.Operator().Write(t.Context(), name(i), []engine.Write{put("n", fmt.Sprint(i))}); err != nil {
			t.Fatal(err)
		}
	}
	c := &flushCounter{Journal: w.e.log}
	w.e.log = c
	err := w.e.checkpoint()
	w.e.log = c.Journal
	if err != nil || c.waits > 2 {
		t.Errorf("checkpoint of %d actors: %d flushes, %v", n, c.waits, err)
	}
	if left := w.e.mu.flow.Actors.Len(); left != 0 {
		t.Errorf("%d actors are still in memory", left)
	}
	for _, i := range []int{0, n - 1} {
		if v, _, err := s.Lookup(t.Context(), name(i), put("n", "").Key); string(v) != fmt.Sprint(i) || err != nil {
			t.Errorf("actor %d: %q, %v", i, v, err)
		}
	}
}

// A checkpoint taken in many holds of the mutex, beside other work, equals one taken at
// once: with the journal behind its marker it restores the same flow and state.
func TestCheckpointsBesideChanges(t *testing.T) {
	w, s, h, waiting := crowded(t)
	op := s.Operator()
	stop, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		for i := 0; ; i++ {
			select {
			case <-stop:
				return
			default:
			}
			id := engine.Actor{Type: "A", ID: fmt.Sprint(i * 7 % many)}
			r := tell(s, id.Type, id.ID)
			_, err := s.Send(engine.Attempt{}, &engine.Effects{
				Requests: []*engine.Request{r, tell(s, "B", id.ID)},
				Reminders: []engine.ReminderChange{
					{Reminder: engine.Reminder{Actor: id, Name: "r", Method: "ring", Due: w.e.set.Now().Add(time.Hour)}, Remove: i%3 == 0},
				},
			})
			h.delivery(t, r.ID, 1)
			if err == nil {
				_, err = s.Finish(attempt(r, 1), &engine.Effects{Writes: []engine.Write{put("cell", fmt.Sprint(i))}}, value("out"))
			}
			if err == nil && i < len(waiting) {
				err = op.Cancel(bg, waiting[i], "", false)
			}
			if err == nil {
				err = (operator{e: w.e}).pause(bg, id, i%2 == 0)
			}
			if err != nil {
				t.Error(err)
				return
			}
		}
	}()
	for i := range 5 {
		w.e.mu.Lock()
		w.e.mu.flow.Rows.Full = w.e.mu.flow.Rows.Full || i == 2
		w.e.mu.Unlock()
		if err := w.e.checkpoint(); err != nil {
			t.Fatal(err)
		}
	}
	close(stop)
	<-ended
	w.crash()
}
