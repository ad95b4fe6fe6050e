package gosdk

import (
	"context"
	"fmt"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// silentBank answers no charge until it is up.
type silentBank struct {
	hangs, savesProgress bool
	isUp                 atomic.Bool
	lateAttempts         atomic.Int32
}

func (b *silentBank) charge(ctx context.Context) (string, error) {
	if b.isUp.Load() {
		b.lateAttempts.Add(1)
		return "paid", nil
	}
	if b.savesProgress {
		_ = pawl.SaveProgress(ctx, "job 1")
	}
	if b.hangs {
		<-ctx.Done()
	}
	return "", syscall.ECONNRESET
}

func (b *silentBank) release(policy pawl.Backoff) func(*pawl.App) {
	policy.First, policy.Max = 10*time.Hour, 10*time.Hour
	return withCode(func(ctx context.Context, _ int) (string, error) {
		if err := pawl.Sleep(ctx, "pause", time.Second); err != nil {
			return "", err
		}
		return pawl.Act(ctx, "charge", b.charge, policy)
	})
}

func TestTheLifeOfAKeyOutlastsItsRelease(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		bank     *silentBank
		releases []pawl.Backoff // each is up for a minute, and the next follows after gap
		gap      time.Duration
		attempts int32
	}{
		"parked for its old key":      {&silentBank{}, []pawl.Backoff{{}, {}, {}}, day, 0},
		"still retrying":              {&silentBank{}, []pawl.Backoff{{}, {}}, day, 0},
		"killed in its first try":     {&silentBank{hangs: true}, []pawl.Backoff{{KeyLife: time.Hour}, {}}, 11 * time.Hour, 0},
		"a stated life with progress": {&silentBank{savesProgress: true}, []pawl.Backoff{{KeyLife: time.Hour}, {}}, day, 0},
		"a long life with progress":   {&silentBank{savesProgress: true}, []pawl.Backoff{{KeyLife: 2 * day}, {}}, 3 * day, 0},
		"a long life is taken back":   {&silentBank{}, []pawl.Backoff{{KeyLife: 7 * day}, {}}, day, 0},

		"a young key":                  {&silentBank{}, []pawl.Backoff{{}, {}}, 11 * time.Hour, 1},
		"the usual life with progress": {&silentBank{savesProgress: true}, []pawl.Backoff{{}, {}}, day, 1},
		"a longer life is stated":      {&silentBank{}, []pawl.Backoff{{}, {}, {KeyLife: 7 * day}}, day, 1},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				host := deploy(w, "v0", c.bank.release(c.releases[0]))
				id := aFlow.Start(w.Context(), "a", 0).ID()
				for i, policy := range c.releases[1:] {
					w.Advance(time.Minute)
					host.Kill()
					w.Advance(c.gap)
					c.bank.isUp.Store(true)
					host = deploy(w, fmt.Sprint("v", i+1), c.bank.release(policy))
				}
				w.Advance(time.Minute)
				w.Crash()
				_ = w.Admin().Resume(w.Context(), id) // the run may have ended
				if w.Advance(time.Minute); c.bank.lateAttempts.Load() != c.attempts {
					t.Fatalf("the key was sent %d more times, want %d", c.bank.lateAttempts.Load(), c.attempts)
				}
				if c.attempts == 0 {
					wantParked(w, aFlow.Attach(w.Context(), "a"), "is not retried: its idempotency key is")
				}
			})
		})
	}
}
