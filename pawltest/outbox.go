package pawltest

import (
	"context"
	"database/sql"
	"net"
	"sync"

	"github.com/pawl-go/pawl/internal/worker/outboxfeed"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

// Outbox makes the world relay the table pawl_outbox, in place of outbox.Register. Whenever all goroutines wait, the
// world sends and deletes the rows that were committed since this call. So call [World.Settle] before you check their
// effects.
//
// Open db inside the scenario, and close it with [World.Cleanup], because a connection belongs to the virtual clock of
// the run that opened it. For a pool of pgx, pass stdlib.OpenDBFromPool(pool).
func (w *World) Outbox(db *sql.DB) {
	w.Helper()
	feed, err := outboxfeed.Open(background, db)
	if err != nil {
		w.Fatalf("Outbox: %v", err)
	}
	w.outbox.Store(feed)
	w.Cleanup(func() { w.outbox.Store(nil) })
}

// relay sends the new rows of the outbox, and reports whether there are any.
func (w *World) relay() bool {
	feed := w.outbox.Load()
	if feed == nil {
		return false
	}
	rows, err := feed.Take(background)
	for i := 0; i < len(rows) && err == nil; i++ {
		err = rows[i].Send(w.client.ctx, probe.Worker(w.client.app))
	}
	if err != nil {
		w.outbox.Store(nil)
		w.giveUp("Outbox: %v", err)
	}
	return len(rows) > 0 || err != nil
}

// prepareResolver lets package net make its channels outside of a bubble. If the first run made them, as it connects to its database,
// the second run would crash. The context has ended, so no query leaves the process.
var prepareResolver = sync.OnceFunc(func() {
	ended, end := context.WithCancel(background)
	end()
	_, _ = net.DefaultResolver.LookupHost(ended, "localhost")
})

// RelaysOutbox reports whether the scenario has called [World.Outbox].
func (s *session) RelaysOutbox() bool { return s.c.w.outbox.Load() != nil }

// RelaysOutbox does the same for the scenario's own code.
func (c *client) RelaysOutbox() bool { return c.w.outbox.Load() != nil }

// KeyPrefix gives the transactions of each run their own rows: see dispatch.KeyPrefix.
func (s *session) KeyPrefix() string { return s.c.w.keyPrefix }

// KeyPrefix does the same for a method that a test calls directly.
func (r *rig) KeyPrefix() string { return r.keyPrefix }
