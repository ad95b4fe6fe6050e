package crash

import (
	"slices"
	"time"
)

// Recoveries returns the recovery times, in increasing order.
func (r *Result) Recoveries() []time.Duration {
	var all []time.Duration
	for _, k := range r.Kills {
		if k.Recovery > 0 {
			all = append(all, k.Recovery)
		}
	}
	slices.Sort(all)
	return all
}

// Quantile returns the q-quantile of sorted durations, or 0 if there are none.
func Quantile(sorted []time.Duration, q float64) time.Duration {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[int(q*float64(len(sorted)-1))]
}

// InFlight returns the sum of the units in flight at the kills, and the minimum,
// without kills while the program opened.
func (r *Result) InFlight() (sum, least int) {
	least = -1
	for _, k := range r.Kills {
		sum += k.InFlight
		if !k.Early && (least < 0 || k.InFlight < least) {
			least = k.InFlight
		}
	}
	return sum, max(least, 0)
}
