package outboxfeed

import (
	"context"
	"database/sql"
	"errors"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

const (
	lookEvery     = 10 * time.Millisecond
	relayPatience = 30 * time.Second
)

// Relay sends the announced rows for a test's engine that runs on the real clock. It is safe for concurrent use.
type Relay struct {
	mu     sync.Mutex
	watch  Watch
	client *dispatch.Worker
	warn   func(error) // of the last announcement
	timer  *time.Timer // nil while no row is waiting
}

// NewRelay returns a relay that sends as a client.
func NewRelay(client *dispatch.Worker, open func(url string) (*sql.DB, error)) *Relay {
	return &Relay{client: client, watch: Watch{Open: open}}
}

// Announce is [Watch.Announce]. Warn gets all that keeps a row from being sent.
func (r *Relay) Announce(receipt string, urls []string, warn func(error)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.watch.Announce(context.Background(), receipt, urls); err != nil {
		warn(err)
	} else if r.warn = warn; r.timer == nil {
		r.timer = time.AfterFunc(lookEvery, r.look)
	}
}

func (r *Relay) look() {
	r.Send(false)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.timer = nil; !r.watch.IsIdle() {
		r.timer = time.AfterFunc(lookEvery, r.look)
	}
}

// Send returns when the engine has the rows that are committed by now. isAwaited is that of [Watch.Take].
func (r *Relay) Send(isAwaited bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.watch.IsIdle() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), relayPatience)
	defer cancel()
	rows, err := r.watch.Take(ctx, isAwaited)
	for i := range rows {
		err = errors.Join(err, rows[i].Send(ctx, r.client))
	}
	if err != nil {
		r.warn(err)
	}
}
