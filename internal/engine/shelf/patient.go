package shelf

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// Patient returns a shelf whose calls wait, for as long as their context, while s is away or full. It logs the
// cause once a minute.
func Patient(s Shelf, log *slog.Logger) Shelf { return &patient{Shelf: s, log: log} }

type patient struct {
	Shelf
	log    *slog.Logger
	warned atomic.Pointer[time.Time]
}

func (p *patient) Take(ctx context.Context, tenure uint64) ([]File, error) {
	return repeat(ctx, p, func() ([]File, error) { return p.Shelf.Take(ctx, tenure) })
}

func (p *patient) Files(ctx context.Context) ([]File, error) {
	return repeat(ctx, p, func() ([]File, error) { return p.Shelf.Files(ctx) })
}

func (p *patient) Read(ctx context.Context, id string, off int64, n int) ([]byte, error) {
	return repeat(ctx, p, func() ([]byte, error) { return p.Shelf.Read(ctx, id, off, n) })
}

func (p *patient) Write(ctx context.Context, changes []Change) error {
	_, err := repeat(ctx, p, func() (struct{}, error) { return struct{}{}, p.Shelf.Write(ctx, changes) })
	return err
}

func repeat[T any](ctx context.Context, p *patient, call func() (T, error)) (T, error) {
	waits := backoff.Doubling{Wait: 10 * time.Millisecond, Most: 250 * time.Millisecond}
	for {
		v, err := call()
		if !errors.Is(err, ErrAway) && !errors.Is(err, ErrFull) {
			return v, err
		}
		if backoff.Sleep(ctx, waits.Next()) != nil {
			return v, fmt.Errorf("%w: %w", context.Cause(ctx), err)
		}
		last := p.warned.Load()
		if (last == nil || time.Since(*last) > time.Minute) && p.warned.CompareAndSwap(last, new(time.Now())) {
			p.log.Warn("waiting for the server that stores the saved state; actors that are in memory continue", "error", err)
		}
	}
}
