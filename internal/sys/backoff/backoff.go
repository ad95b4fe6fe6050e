// Package backoff has the waits of Pawl's own retries, such as those of a connection. Package fate has the retry policies
// of actions.
package backoff

import (
	"context"
	"time"
)

// Doubling is a series of waits, each twice as long as the one before, up to Most.
type Doubling struct {
	Wait time.Duration // the next wait; set it to begin anew
	Most time.Duration
}

// Next returns the next wait, and doubles the one after it.
func (d *Doubling) Next() time.Duration {
	wait := d.Wait
	d.Wait = min(2*wait, d.Most)
	return wait
}

// Sleep waits for d. It returns the cause of ctx if that has ended, and else nil.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return context.Cause(ctx)
}
