package report

import (
	"cmp"
	"slices"
	"time"
)

// Stats describes the steps that have ended in a window of time. The engine counts in memory, so
// the window begins at its opening at the earliest.
type Stats struct {
	At       time.Time     `json:"at"`
	From     time.Time     `json:"from"`
	Interval time.Duration `json:"interval_ns"`
	Outside  Times         `json:"outside"` // from request to outcome, of invocations that are not nested
	Series   []Point       `json:"series"`  // one for each interval; the last one is not over
	Methods  []MethodStats `json:"methods"` // by the sum of the times in line and at work
	Actors   []Pace        `json:"actors"`  // the 100 busiest with a line, in about the last minute
}

// Point sums up all methods for one interval.
type Point struct {
	At             time.Time     `json:"at"`
	Count          uint64        `json:"count"`
	Errors         uint64        `json:"errors"`
	FailedAttempts uint64        `json:"failed_tries"`
	P50            time.Duration `json:"p50_ns,omitempty"` // as in Stats.Outside
	P99            time.Duration `json:"p99_ns,omitempty"`
}

// MethodStats describes the steps of one method.
type MethodStats struct {
	Type           string   `json:"type"`
	Method         string   `json:"method"`
	Count          uint64   `json:"count"`
	Errors         uint64   `json:"errors"`
	FailedAttempts uint64   `json:"failed_tries"`     // attempts of methods and of actions that were repeated
	Rate           float64  `json:"rate"`             // steps a second
	Line           Times    `json:"line"`             // from the request to the beginning of the last attempt
	Work           Times    `json:"work"`             // of that attempt, without the waits for callees
	Whole          Times    `json:"whole"`            // from the request to the outcome
	Counts         []uint32 `json:"counts,omitempty"` // for each point of the series
}

// Times is a histogram. Its quantiles are interpolated within a bucket.
type Times struct {
	P50     time.Duration   `json:"p50_ns"`
	P99     time.Duration   `json:"p99_ns"`
	Sum     float64         `json:"sum_seconds"`
	Buckets [buckets]uint64 `json:"buckets"` // see Bound
}

func timesOf(h *histogram[uint64]) Times {
	return Times{P50: h.quantile(0.5), P99: h.quantile(0.99), Sum: h.sum / 1e9, Buckets: h.counts}
}

func (h *histogram[N]) quantile(q float64) time.Duration {
	rank, low := 0.0, time.Duration(0)
	for _, n := range &h.counts {
		rank += q * float64(n)
	}
	for i, n := range h.counts[:buckets-1] {
		if n > 0 && rank <= float64(n) {
			return low + time.Duration(float64(min(Bound(i), h.max)-low)*rank/float64(n))
		}
		rank, low = rank-float64(n), Bound(i)
	}
	return h.max
}

func (m *Method) stats(t *tally[uint64]) MethodStats {
	return MethodStats{
		Type: m.name.typ, Method: m.name.method, Count: t.count, Errors: t.errors, FailedAttempts: t.failedAttempts,
		Line: timesOf(&t.times[inLine]), Work: timesOf(&t.times[atWork]), Whole: timesOf(&t.times[whole]),
	}
}

// Reading is a copy of a Meter.
type Reading struct {
	Opened, At time.Time
	Methods    []Method
	Paces      []Pace // of two periods
}

// Stats sums up a window, for one type or, if typ is empty, for all.
func (r *Reading) Stats(window time.Duration, typ string) *Stats {
	return r.sumUp(window, typ, func(Times) {})
}

// StatsPart is the Stats of one shard. Quantiles cannot be added, so it has the histogram of each point.
type StatsPart struct {
	Stats
	Points []Times `json:"points"`
}

// StatsPart is Stats for [Merge].
func (r *Reading) StatsPart(window time.Duration, typ string) *StatsPart {
	p := &StatsPart{}
	p.Stats = *r.sumUp(window, typ, func(t Times) { p.Points = append(p.Points, t) })
	return p
}

// sumUp is Stats, and passes on the histogram of each point.
func (r *Reading) sumUp(window time.Duration, typ string, point func(Times)) *Stats {
	s := &Stats{At: r.At, Interval: Interval, Methods: []MethodStats{}, Actors: r.busiest(typ)}
	if window > time.Hour {
		s.Interval = longInterval
	}
	window = max(0, min(window, MaxWindow, r.At.Sub(r.Opened)))
	first := r.At.Add(-window).Truncate(s.Interval)
	if s.From = first; first.Before(r.Opened) {
		s.From = r.Opened
	}
	points := make([]tally[uint64], r.At.Sub(first)/s.Interval+1)
	var all tally[uint64]
	for i := range r.Methods {
		m := &r.Methods[i]
		if typ != "" && typ != m.name.typ {
			continue
		}
		var sum tally[uint64]
		counts := make([]uint32, len(points))
		for _, t := range m.tallies(s.Interval) {
			if d := time.Duration(t.start - first.UnixNano()); d >= 0 && int(d/s.Interval) < len(points) {
				sum.add(t)
				all.add(t)
				points[d/s.Interval].add(t)
				counts[d/s.Interval] += t.count
			}
		}
		if x := m.stats(&sum); x.Count > 0 || x.FailedAttempts > 0 {
			x.Counts, x.Rate = counts, float64(x.Count)/max(1, r.At.Sub(s.From).Seconds())
			s.Methods = append(s.Methods, x)
		}
	}
	for i := range points {
		t := timesOf(&points[i].times[outside])
		point(t)
		s.Series = append(s.Series, Point{first.Add(time.Duration(i) * s.Interval), points[i].count, points[i].errors, points[i].failedAttempts, t.P50, t.P99})
	}
	s.Outside = timesOf(&all.times[outside])
	slices.SortStableFunc(s.Methods, slowestFirst)
	return s
}

func slowestFirst(a, b MethodStats) int {
	return cmp.Compare(b.Line.Sum+b.Work.Sum, a.Line.Sum+a.Work.Sum)
}

func (m *Method) tallies(interval time.Duration) []*tally[uint32] {
	if interval == Interval {
		return append(slices.Clip(m.hour), &m.now)
	}
	return append(slices.Clip(m.day), &m.long, &m.now)
}

func (r *Reading) busiest(typ string) []Pace {
	list, at := []Pace{}, map[[2]string]int{}
	for _, p := range r.Paces {
		key := [2]string{p.Type, p.Actor}
		if i, ok := at[key]; ok {
			x := &list[i]
			x.Count, x.Last = x.Count+p.Count, p.Last
			x.Mean += (p.Mean - x.Mean) * time.Duration(p.Count) / time.Duration(x.Count)
		} else if (typ == "" || typ == p.Type) && r.At.Sub(p.Last) < 2*pacePeriod {
			at[key], list = len(list), append(list, p)
		}
	}
	return busiest(list)
}

func busiest(list []Pace) []Pace {
	return top(list, 100, func(a, b Pace) int { return b.Count - a.Count })
}

// Totals are the figures for a system of metrics.
type Totals struct {
	Replicated bool          // another process can take the engine over
	Methods    []MethodStats // since the engine was opened
	Waiting    int
	Retrying   int
	Attempts   uint32 `json:"Tries"` // the largest Problem.InARow
	InTrouble  int    // see Problem
	Dying      bool   // see Problems
	Faults     int    // see Problems
	Limits     []Limit
	Unhosted   int // calls that are held up because no worker has a type or method
	Longest    time.Duration
	Runs       RunCounts
}

// Totals returns the counts since the engine was opened, with the sums of a picture.
func (r *Reading) Totals(w *Waits, p *Problems) *Totals {
	t := &Totals{Waiting: w.Waiting, Longest: w.Longest, Retrying: p.Retrying, Dying: p.Dying}
	for _, g := range p.Failing {
		t.Attempts, t.InTrouble = max(t.Attempts, g.InARow), t.InTrouble+g.InTrouble
	}
	for _, h := range w.Holders {
		if h.State == NoHost {
			t.Unhosted += h.Held
		}
	}
	for i := range r.Methods {
		m := &r.Methods[i]
		sum := m.total
		sum.add(&m.now)
		t.Methods = append(t.Methods, m.stats(&sum))
	}
	return t
}
