package fate

import (
	"cmp"
	"time"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Backoff is the retry policy of a method or an action. A zero field has its default.
//
// Pawl passes only this struct around. Programs write it as a pawl.Backoff, and the other SDKs send it as a lines.Backoff. A test beside
// each of those two forms fails if it lacks a field of this struct, or if its conversion drops a field.
type Backoff struct {
	First, Max time.Duration // of the wait, which doubles; default 100 ms, and LongestWait or First
	Attempts   int           // 0 for no limit
	Timeout    time.Duration // of one attempt; by default none for a method, and DefaultLimit for an action

	// These three are only for actions.
	ProgressTimeout time.Duration // ends an attempt that saves no progress for so long. The binding enforces it, like Timeout
	Patient         bool          // undeclared errors are retried like network errors
	KeyLife         time.Duration // see MayTry

	// On selects further errors to try again. The binding evaluates it.
	On func(error) bool
}

// Under returns the policy of an action with the fields that it leaves to a default policy. A default wait yields to a contradicting own wait.
func (b Backoff) Under(d Backoff) Backoff {
	if b.ProgressTimeout != 0 {
		d.Timeout = 0
	}
	if b.First > d.Max {
		d.Max = 0
	}
	if b.Max != 0 && b.Max < d.First {
		d.First = 0
	}
	b.First, b.Max, b.Attempts = cmp.Or(b.First, d.First), cmp.Or(b.Max, d.Max), cmp.Or(b.Attempts, d.Attempts)
	b.Timeout, b.ProgressTimeout = cmp.Or(b.Timeout, d.Timeout), cmp.Or(b.ProgressTimeout, d.ProgressTimeout)
	b.Patient, b.KeyLife = b.Patient || d.Patient, cmp.Or(b.KeyLife, d.KeyLife)
	if b.On == nil {
		b.On = d.On
	}
	return b
}

// LongestWait is the default of Backoff.Max.
const LongestWait = time.Minute

// Wait returns the time between failure n, counted from 1, and the next attempt.
func (b Backoff) Wait(n int) time.Duration {
	d := cmp.Or(max(b.First, 0), 100*time.Millisecond)
	most := cmp.Or(max(b.Max, 0), max(LongestWait, d))
	if mutant.Is(mutant.FirstBelowMax) {
		most = cmp.Or(b.Max, time.Minute)
	}
	for i := 1; i < n && d < most; i++ {
		d += min(d, most-d)
	}
	return min(d, most)
}

// Spent reports whether failure n is the last one that the policy allows.
func (b Backoff) Spent(n int) bool { return b.Attempts > 0 && n >= b.Attempts }
