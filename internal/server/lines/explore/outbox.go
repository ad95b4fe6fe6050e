package explore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/pawl-go/pawl/internal/server/lines"
	"github.com/pawl-go/pawl/internal/worker/outboxfeed"
)

// databasePatience bounds a statement on the outbox, in real time.
const databasePatience = 30 * time.Second

// outbox is the application's outbox: the table that the test has named, or else the rows that it announces. The pools outlive the
// runs, so a goroutine outside of the bubbles makes all statements.
type outbox struct {
	db    *sql.DB // nil unless the test has named it
	work  chan func(context.Context) error
	done  chan error
	feed  *outboxfeed.Feed // of db, in the present run
	watch outboxfeed.Watch

	warned map[string]bool
}

// newOutbox starts a goroutine that ends with the process.
func newOutbox(options Options) *outbox {
	o := &outbox{
		db: options.Outbox, work: make(chan func(context.Context) error), done: make(chan error),
		watch: outboxfeed.Watch{Open: options.OpenOutbox}, warned: map[string]bool{},
	}
	go func() {
		for f := range o.work {
			ctx, cancel := context.WithTimeout(context.Background(), databasePatience)
			o.done <- f(ctx)
			cancel()
		}
	}()
	return o
}

func (o *outbox) do(f func(context.Context) error) error {
	o.work <- f
	return <-o.done
}

// mayGetRows reports whether code of the application can commit a row to send.
func (o *outbox) mayGetRows() bool { return o.db != nil || !o.watch.IsIdle() }

// begin is called before each run.
func (o *outbox) begin() error {
	if o.watch.Forget(); o.db == nil {
		return nil
	}
	return o.do(func(ctx context.Context) (err error) {
		o.feed, err = outboxfeed.Open(ctx, o.db)
		return err
	})
}

// announceRow answers the op outbox_row at once. The code that has sent it does not wait, so it is no request of a party.
func (w *world) announceRow(m *lines.Message) {
	if o := w.outbox; o.db == nil && o.watch.Open != nil {
		w.warnOfOutbox(o.do(func(ctx context.Context) error { return o.watch.Announce(ctx, m.Text, m.URLs) }))
		w.mayHaveRows = o.mayGetRows()
	}
	w.app.Send(&lines.Message{Op: "done", N: m.N})
}

// warnOfOutbox prints why a row is not sent, once for all runs. A test that fails by its own assertion shows no timeline.
func (w *world) warnOfOutbox(err error) {
	if err == nil {
		return
	}
	if w.story.event(err.Error()); !w.outbox.warned[err.Error()] {
		w.outbox.warned[err.Error()] = true
		fmt.Fprintln(os.Stderr, "pawl: warning:", err)
	}
}

// relayBefore sends the announced rows before a request of the scenario, which may look for their effects.
func (w *world) relayBefore(m *lines.Message) error {
	if m.Run != 0 || m.N == 0 || w.outbox.watch.IsIdle() {
		return nil
	}
	// The fixtures of the other languages advance by themselves, also while a transaction is open.
	return w.relay(m.LooksForRun() || m.Op == "advance" && w.hello.SDK == "python")
}

// relay sends the rows that the application has committed since the last call. isAwaited is that of outboxfeed.Watch.Take.
func (w *world) relay(isAwaited bool) error {
	var rows []outboxfeed.Row
	o := w.outbox
	err := o.do(func(ctx context.Context) (err error) {
		if o.db != nil {
			rows, err = o.feed.Take(ctx)
		} else {
			rows, err = o.watch.Take(ctx, isAwaited)
		}
		return err
	})
	if errors.Is(err, outboxfeed.ErrUncommitted) {
		w.warnOfOutbox(err)
		err = nil
	}
	for i := 0; i < len(rows) && err == nil; i++ {
		w.story.event(fmt.Sprintf("the outbox sends its row for %v", rows[i].To))
		err = rows[i].Send(w.life.ctx, w.life.client)
	}
	return err
}
