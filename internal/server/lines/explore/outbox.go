package explore

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/worker/outboxfeed"
)

// databasePatience bounds a statement on the outbox, in real time.
const databasePatience = 30 * time.Second

// outbox is the application's outbox. Its pool outlives the runs, so a goroutine outside of the bubbles makes all statements.
type outbox struct {
	db   *sql.DB
	work chan func(context.Context) error
	done chan error
	feed *outboxfeed.Feed // of the present run
}

// newOutbox returns nil for a nil db. Its goroutine ends with the process.
func newOutbox(db *sql.DB) *outbox {
	if db == nil {
		return nil
	}
	o := &outbox{db: db, work: make(chan func(context.Context) error), done: make(chan error)}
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

// begin is called before each run. The outbox may be nil.
func (o *outbox) begin() error {
	if o == nil {
		return nil
	}
	return o.do(func(ctx context.Context) (err error) {
		o.feed, err = outboxfeed.Open(ctx, o.db)
		return err
	})
}

// relay sends the rows that the application has committed since the last call. All its code waits.
func (w *world) relay() error {
	w.mayHaveRows = false
	var rows []outboxfeed.Row
	err := w.outbox.do(func(ctx context.Context) (err error) {
		rows, err = w.outbox.feed.Take(ctx)
		return err
	})
	for i := 0; i < len(rows) && err == nil; i++ {
		w.story.event(fmt.Sprintf("the outbox sends its row for %v", rows[i].To))
		err = rows[i].Send(w.life.ctx, w.life.client)
	}
	return err
}
