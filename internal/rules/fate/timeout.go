package fate

import "time"

// DefaultTimeout is the first time limit of an action whose policy names none.
const DefaultTimeout = 5 * time.Minute

// mostDoublings keeps the default timeout within a time.Duration. It then exceeds a year.
const mostDoublings = 17

// NamesTimeout reports whether the policy limits the time of an attempt.
func (b Backoff) NamesTimeout() bool { return b.Timeout > 0 || b.ProgressTimeout > 0 }

// DefaultLimit returns the time for which the next attempt may run without saving progress, or 0 if the policy names a timeout. Pawl cannot
// tell a call that hangs from long work. So the limit doubles after each expiry, and the work ends in an attempt that is long enough.
func DefaultLimit(p Policy, n Counts) time.Duration {
	if p.NamesTimeout() {
		return 0
	}
	return DefaultTimeout << min(n.Expired, mostDoublings)
}
