package report

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// add adds a histogram. The quantiles come from the sums of the buckets. Times lacks the longest duration, which would bound the
// interpolation in the last bucket, but a quantile of the whole lies between those of its parts.
func (t *Times) add(x *Times) {
	var none [buckets]uint64
	if x.Buckets == none {
		return
	}
	if t.Buckets == none {
		*t = *x
		return
	}
	h := histogram[uint64]{max: Bound(buckets - 1)}
	for i := range buckets {
		t.Buckets[i] += x.Buckets[i]
	}
	h.counts = t.Buckets
	between := func(d, a, b time.Duration) time.Duration { return min(max(d, min(a, b)), max(a, b)) }
	t.P50, t.P99, t.Sum = between(h.quantile(0.5), t.P50, x.P50), between(h.quantile(0.99), t.P99, x.P99), t.Sum+x.Sum
}

func joinMethods(list, more []MethodStats) []MethodStats {
	return join(list, more, func(m MethodStats) methodName { return methodName{m.Type, m.Method} }, func(sum *MethodStats, m MethodStats) {
		sum.Count, sum.Errors, sum.FailedAttempts, sum.Rate = sum.Count+m.Count, sum.Errors+m.Errors, sum.FailedAttempts+m.FailedAttempts, sum.Rate+m.Rate
		sum.Line.add(&m.Line)
		sum.Work.add(&m.Work)
		sum.Whole.add(&m.Whole)
		for i, n := range m.Counts {
			sum.Counts[i] += n
		}
	})
}

// mergeStats adds the points of equal times. The series of the shards differ in length, since each begins when its leader has
// opened the engine.
func mergeStats(_ *engine.Inquiry, parts []StatsPart) *Stats {
	sum := &Stats{Interval: parts[0].Interval, Methods: []MethodStats{}, Actors: []Pace{}}
	var first time.Time
	for _, p := range parts {
		sum.At, sum.From, first = later(sum.At, p.At), earlier(sum.From, p.From), earlier(first, p.Series[0].At)
	}
	// A clock that is far off must not make the series longer than any window.
	first = later(first, sum.At.Add(-MaxWindow-sum.Interval).Truncate(sum.Interval))
	sum.Series = make([]Point, sum.At.Sub(first)/sum.Interval+1)
	times := make([]Times, len(sum.Series))
	for _, p := range parts {
		offset := int(p.Series[0].At.Sub(first) / sum.Interval)
		for i, x := range p.Series {
			if at := offset + i; at >= 0 && at < len(times) {
				s := &sum.Series[at]
				s.Count, s.Errors, s.FailedAttempts = s.Count+x.Count, s.Errors+x.Errors, s.FailedAttempts+x.FailedAttempts
				times[at].add(&p.Points[i])
			}
		}
		for i, m := range p.Methods {
			p.Methods[i].Counts = make([]uint32, len(times))
			addShifted(p.Methods[i].Counts, m.Counts, offset)
		}
		sum.Methods, sum.Actors = joinMethods(sum.Methods, p.Methods), append(sum.Actors, p.Actors...)
		sum.Outside.add(&p.Outside)
	}
	for i := range sum.Series {
		s := &sum.Series[i]
		s.At, s.P50, s.P99 = first.Add(time.Duration(i)*sum.Interval), times[i].P50, times[i].P99
	}
	slices.SortStableFunc(sum.Methods, slowestFirst)
	sum.Actors = busiest(sum.Actors)
	return sum
}

// addShifted adds a series that begins at an index of sum. It leaves out the numbers for which sum has no place.
func addShifted[N int | uint32](sum, series []N, offset int) {
	for i, n := range series {
		if at := offset + i; at >= 0 && at < len(sum) {
			sum[at] += n
		}
	}
}

func mergeTotals(_ *engine.Inquiry, parts []Totals) *Totals {
	sum := &parts[0]
	for _, p := range parts[1:] {
		sum.Limits = joinLimits(sum.Limits, p.Limits)
		sum.Replicated, sum.Dying = sum.Replicated && p.Replicated, sum.Dying || p.Dying
		sum.Methods = joinMethods(sum.Methods, p.Methods)
		sum.Waiting, sum.Retrying, sum.Unhosted = sum.Waiting+p.Waiting, sum.Retrying+p.Retrying, sum.Unhosted+p.Unhosted
		sum.Attempts, sum.InTrouble, sum.Longest = max(sum.Attempts, p.Attempts), sum.InTrouble+p.InTrouble, max(sum.Longest, p.Longest)
		sum.Faults += p.Faults
		r := &sum.Runs
		r.Sleeping, r.Waiting, r.Retrying, r.Overdue = r.Sleeping+p.Runs.Sleeping, r.Waiting+p.Runs.Waiting, r.Retrying+p.Runs.Retrying, r.Overdue+p.Runs.Overdue
		r.Held, r.HeldFor = r.Held+p.Runs.Held, max(r.HeldFor, p.Runs.HeldFor)
	}
	return sum
}
