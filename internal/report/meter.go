package report

import (
	"math/bits"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The resolution of the statistics: Interval for an hour, longInterval for a day.
const (
	Interval     = 10 * time.Second
	longInterval = 5 * time.Minute
	MaxWindow    = 24 * time.Hour
)

const (
	buckets     = 32
	mostMethods = 500 // further ones are counted together, as Other
	mostPaces   = 1000
	pacePeriod  = 30 * time.Second
)

// Other stands for type and method when an application has too many to count each.
const Other = "(other)"

// Bound returns the upper bound of a bucket: 8 µs, doubled i times. The last bucket has none.
func Bound(i int) time.Duration { return 8 * time.Microsecond << i }

// histogram counts durations. Those of intervals are many, and have small counters.
type histogram[N uint32 | uint64] struct {
	counts [buckets]N
	sum    float64 // nanoseconds
	max    time.Duration
}

func (h *histogram[N]) observe(d time.Duration) {
	h.counts[min(bits.Len64(uint64(max(d-1, 0)/Bound(0))), buckets-1)]++
	h.sum += float64(d)
	h.max = max(h.max, d)
}

// The histograms of a tally.
const (
	inLine = iota
	atWork
	whole
	outside
	histograms
)

// tally counts the steps of one method in a time.
type tally[N uint32 | uint64] struct {
	start          int64 // Unix nanoseconds
	count, errors  N
	failedAttempts N // of actions, and attempts, after which another follows
	times          [histograms]histogram[N]
}

func (t *tally[N]) add(x *tally[uint32]) {
	t.count += N(x.count)
	t.errors += N(x.errors)
	t.failedAttempts += N(x.failedAttempts)
	for i := range t.times {
		h, from := &t.times[i], &x.times[i]
		h.sum, h.max = h.sum+from.sum, max(h.max, from.max)
		for b, n := range &from.counts {
			h.counts[b] += N(n)
		}
	}
}

// Method holds the counts of one method. A copy does not change when the Meter counts on.
type Method struct {
	name      methodName
	now       tally[uint32] // the newest interval, which the other fields lack
	long      tally[uint32] // the newest long interval
	total     tally[uint64]
	hour, day []*tally[uint32] // earlier intervals and long intervals; only appended to
}

type methodName struct{ typ, method string }

// turn begins the interval of a time.
func (m *Method) turn(at int64) {
	if m.now.count > 0 || m.now.failedAttempts > 0 {
		m.total.add(&m.now)
		m.long.add(&m.now)
		m.hour = keep(m.hour, m.now, time.Hour)
	}
	m.now = tally[uint32]{start: at - at%int64(Interval)}
	if start := at - at%int64(longInterval); start != m.long.start {
		m.day, m.long = keep(m.day, m.long, MaxWindow), tally[uint32]{start: start}
	}
}

func keep(list []*tally[uint32], t tally[uint32], window time.Duration) []*tally[uint32] {
	for len(list) > 0 && (list[0].start < t.start-int64(window) || list[0].start > t.start) {
		list = list[1:]
	}
	return append(list, &t)
}

// Meter counts steps as they end. The zero value is empty.
type Meter struct {
	Methods []*Method // only appended to
	Paces   []Pace    // of this period; Before, of the one before
	Before  []Pace

	byName  map[methodName]*Method
	last    *Method
	byActor map[engine.Actor]int // index in Paces
	period  int64
}

// Pace counts the steps of an actor during which others were in line.
type Pace struct {
	Type  string        `json:"type"`
	Actor string        `json:"actor"`
	Count int           `json:"count"`
	Mean  time.Duration `json:"mean_run_ns"`
	Last  time.Time     `json:"last"`
}

// Sample describes a step that has ended. Times are in Unix nanoseconds.
type Sample struct {
	Request      *engine.Request
	Since, Ended int64
	Ran          time.Duration // of the last attempt,
	Waited       time.Duration // and the part of it with callees under way
	Failed       bool
	Final        bool // it is the last step of its invocation
	Crowded      bool // others are in line on its actor
}

// tallyAt returns the counts of the method of r for the interval of a time.
func (m *Meter) tallyAt(r *engine.Request, at int64) *tally[uint32] {
	x := m.method(methodName{r.Actor.Type, r.Method})
	if d := time.Duration(at - x.now.start); d >= Interval || d < -Interval { // or the clock was set back
		x.turn(at)
	}
	return &x.now
}

// ObserveFailedAttempt counts an attempt, or an attempt of an action, that has failed and is repeated.
func (m *Meter) ObserveFailedAttempt(r *engine.Request, at time.Time) {
	m.tallyAt(r, at.UnixNano()).failedAttempts++
}

// Observe counts a step.
func (m *Meter) Observe(s *Sample) {
	r := s.Request
	t, all := m.tallyAt(r, s.Ended), max(time.Duration(s.Ended-s.Since), s.Ran)
	t.count++
	t.times[inLine].observe(all - s.Ran)
	t.times[atWork].observe(max(0, s.Ran-s.Waited))
	t.times[whole].observe(all)
	if s.Failed {
		t.errors++
	}
	if s.Final && !r.Nested() {
		if r.Step > 1 && !r.Created.IsZero() {
			all = max(all, time.Duration(s.Ended-r.Created.UnixNano()))
		}
		t.times[outside].observe(all)
	}
	if s.Crowded && s.Ran > 0 {
		m.pace(s)
	}
}

func (m *Meter) method(name methodName) *Method {
	if m.last != nil && m.last.name == name {
		return m.last
	}
	if m.last = m.byName[name]; m.last != nil {
		return m.last
	}
	if other := (methodName{Other, Other}); len(m.Methods) >= mostMethods && name != other {
		return m.method(other)
	}
	if m.byName == nil {
		m.byName = map[methodName]*Method{}
	}
	m.last = &Method{name: name}
	m.byName[name], m.Methods = m.last, append(m.Methods, m.last)
	return m.last
}

func (m *Meter) pace(s *Sample) {
	if period := s.Ended / int64(pacePeriod); period != m.period || m.byActor == nil {
		m.period, m.Before, m.Paces, m.byActor = period, m.Paces, nil, map[engine.Actor]int{}
	}
	a := s.Request.Actor
	i, ok := m.byActor[a]
	if !ok {
		if i = len(m.Paces); i == mostPaces {
			return
		}
		m.byActor[a], m.Paces = i, append(m.Paces, Pace{Type: a.Type, Actor: a.ID})
	}
	p := &m.Paces[i]
	p.Count++
	p.Mean += (s.Ran - p.Mean) / time.Duration(p.Count)
	p.Last = time.Unix(0, s.Ended)
}

// Estimate sets the time in which a running holder will have worked off its line.
func (m *Meter) Estimate(h *Holder) {
	if i, ok := m.byActor[engine.Actor{Type: h.Type, ID: h.Actor}]; ok && h.State == string(engine.StatusRunning) {
		h.DoneIn = m.Paces[i].Mean * time.Duration(h.root.Line.Count)
	}
}
