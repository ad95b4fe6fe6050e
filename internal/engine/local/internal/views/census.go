package views

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
)

// watch holds the results that all inquiries share. Its mutex is taken before the engine's mutex, and
// the calls of the application never wait for it.
type watch struct {
	sync.Mutex
	census   report.Census
	acts     uint64           // Source.Acts before the census
	finished time.Time        // is the time at which the census was complete
	waits    *report.Waits    // is the picture of the census; nil until it is computed
	problems *report.Problems // are the problems of the census; nil until they are computed
	past     report.Past
	lags     report.Lags

	ended  []report.Call      // are the newest invocations that have ended, the newest first
	places []completed.Listed // are the records of their outcomes
}

const (
	// A census is used again for reusePerCall times its size, which bounds its share of a core. That time counts from
	// its end, so the inquiries that have waited for a slow census all use it.
	reusePerCall = 100 * time.Microsecond
	smallCensus  = 256 // is the size up to which a census is always taken anew
	longestReuse = 5 * time.Second
	mostEnded    = 2000 // reading so many takes some tens of milliseconds
)

// census returns a recent census. The watch is locked.
func (v *Views) census() *report.Census {
	w, acts := &v.watch, v.src.Acts()
	c := &w.census
	age := v.now().Sub(w.finished)
	if n := len(c.Calls); n > smallCensus && acts == w.acts && age > 0 && age < min(time.Duration(n)*reusePerCall, longestReuse) {
		return c
	}
	n := v.src.Len()
	clear(c.Calls)
	if cap(c.Calls) < n || cap(c.Calls) > 4*n+smallCensus {
		c.Calls = make([]report.Call, 0, n+n/4)
	}
	*c = report.Census{At: v.now(), Calls: c.Calls[:0], Lines: map[string]int{}}
	w.acts, w.waits, w.problems = acts, nil, nil
	v.src.TakeCensus(c)
	w.lags.Update(c)
	w.finished = v.now()
	return c
}

// waits returns the picture of a recent census. The watch is locked.
func (v *Views) waits() *report.Waits {
	w := &v.watch
	if c := v.census(); w.waits == nil {
		w.waits = c.Waits()
		v.src.ExplainHolders(w.waits)
		w.past.Add(w.waits)
	}
	return w.waits
}

// problems returns those of a recent census. The watch is locked.
func (v *Views) problems() *report.Problems {
	w := &v.watch
	if c := v.census(); w.problems == nil {
		w.problems = c.Problems()
	}
	return w.problems
}

// newestEnded returns up to mostEnded invocations that have ended, if q may select such. It reads
// only those that are new since its last call. The watch is locked.
func (v *Views) newestEnded(q *engine.Query) ([]report.Call, error) {
	if !q.HasEnded() {
		return nil, nil
	}
	w := &v.watch
	var calls []report.Call
	var places []completed.Listed
	for x, err := range v.done.NewestFirst(engine.Cursor{}) {
		if err != nil {
			return nil, err
		}
		if len(calls) == mostEnded || len(w.places) > 0 && x == w.places[0] {
			break
		}
		in, ok, err := v.endedInfo(x.Entry)
		if err != nil {
			return nil, err
		}
		if ok {
			in.Request.Payload = nil
			c := report.Call{Request: in.Request, Status: in.Status, Ended: record.Nanos(in.Ended)}
			if in.LastError != nil {
				c.Error = flow.CauseOf(in.LastError)
			}
			calls, places = append(calls, c), append(places, x)
		}
	}
	n, first := min(len(w.ended), mostEnded-len(calls)), engine.Position(v.src.First())
	for n > 0 && w.places[n-1].At < first {
		n--
	}
	w.ended, w.places = slices.Insert(w.ended[:n], 0, calls...), slices.Insert(w.places[:n], 0, places...)
	return w.ended, nil
}

// WaitsAt returns the picture of the waits at a time, or the present picture for the zero time.
func (v *Views) WaitsAt(t time.Time) (*report.Waits, error) {
	w := &v.watch
	w.Lock()
	defer w.Unlock()
	picture := v.waits()
	if !t.IsZero() {
		picture = w.past.At(t)
	}
	if picture == nil {
		return nil, &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("no snapshot of %s is kept: the engine keeps snapshots for 10 minutes, "+
			"and none from before it was opened", t.Format(time.RFC3339))}
	}
	return w.past.Around(picture), nil
}

// DrawWaits draws a picture of the waits for later inquiries, and returns the time until the next picture is due.
func (v *Views) DrawWaits() time.Duration {
	v.watch.Lock()
	defer v.watch.Unlock()
	v.waits()
	return max(report.Interval, 2*reusePerCall*time.Duration(len(v.watch.census.Calls)))
}

// RecentProblems returns the problems of a recent census.
func (v *Views) RecentProblems() *report.Problems {
	v.watch.Lock()
	defer v.watch.Unlock()
	return v.problems()
}

// Totals returns the totals of a reading of the meter and of a recent census.
func (v *Views) Totals(readMeter func() *report.Reading) *report.Totals {
	v.watch.Lock()
	defer v.watch.Unlock()
	t := readMeter().Totals(v.waits(), v.problems())
	t.Runs = v.watch.census.Runs
	return t
}
