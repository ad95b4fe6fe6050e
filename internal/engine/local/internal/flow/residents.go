package flow

import "time"

// An open run has its input and all its results in memory, in the engine and in its worker. So a process with a limit on its memory also holds
// a start if the open runs would outgrow their room. Their results are still to come when runs begin, so each run counts with at least
// the size at which the last runs of its workflow have left memory. See decision 243.

const (
	// A run without payloads counts for its entries in the engine, and for its goroutines in a worker. The workers share the latter.
	engineOverhead, workerOverhead = 2 << 10, 14 << 10
	// inputWeight multiplies the size of an input, which is not compressed, and is copied by the start, the hold, the wake and the delivery.
	inputWeight = 3
	// guessedRunBytes is the expected size until a run of the workflow has left memory. The guess halves in each guessHalfLife, since
	// thousands of small runs may wait for slow actions.
	guessedRunBytes, guessHalfLife = 1 << 20, 4 * time.Second
	// runsRemembered is the number of runs over which the expected size is averaged.
	runsRemembered = 8
	// residentPatience is the time without any progress of a workflow after which another run begins. The open runs may wait for that run.
	residentPatience = 10 * time.Second
)

// Residents tracks the size of the runs that execute. None of it is recorded.
type Residents struct {
	// Room returns the bytes that these runs may have. If it is nil, they have no bound and are not tracked.
	Room func() int64

	runs      map[*Pending]*resident
	workflows map[string]*residents
}

type resident struct {
	of    *residents
	bytes int64
}

// residents has the executing runs of one workflow.
type residents struct {
	count, bytes int64
	usual        int64     // is the average size at which runs have left; 0 before the first
	first        time.Time // at which the first run entered
	progressed   time.Time // at which a run last entered, grew or left
	wanted       bool      // the sweep waits for room
}

// expected returns the size that a new run is likely to reach.
func (w *residents) expected(now time.Time) int64 {
	if w.usual > 0 {
		return w.usual
	}
	return max(engineOverhead, int64(guessedRunBytes)>>(now.Sub(w.first).Abs()/guessHalfLife))
}

// claimed returns the size that the runs are likely to reach.
func (w *residents) claimed(now time.Time) int64 { return max(w.bytes, w.count*w.expected(now)) }

// reside counts p among the residents, if p is a run and is not counted yet.
func (f *Flow) reside(p *Pending) {
	x := &f.Residents
	if x.Room == nil || !p.Request.IsRun() || x.runs[p] != nil {
		return
	}
	if x.runs == nil {
		x.runs, x.workflows = map[*Pending]*resident{}, map[string]*residents{}
	}
	w := x.workflows[p.Request.Actor.Type]
	if w == nil {
		w = &residents{first: f.Now()}
		x.workflows[p.Request.Actor.Type] = w
	}
	x.runs[p], w.count = &resident{of: w}, w.count+1
	bytes := engineOverhead + workerOverhead/max(1, len(f.Placement.Hosts[p.Request.Actor.Type])) + inputWeight*len(p.Request.Payload)
	for i := range p.Keeps {
		bytes += p.Keeps[i].valueBytes()
	}
	f.growResident(p, bytes)
}

func (k *Kept) valueBytes() int {
	if k.Outcome == nil {
		return 0
	}
	return len(k.Outcome.Value)
}

// growResident adds to the size of p, if p is a resident.
func (f *Flow) growResident(p *Pending, bytes int) {
	if r := f.Residents.runs[p]; r != nil {
		r.bytes += int64(bytes)
		r.of.bytes, r.of.progressed = r.of.bytes+int64(bytes), f.Now()
	}
}

// forgetResident notes that p leaves memory, or ends its step.
func (f *Flow) forgetResident(p *Pending) {
	r := f.Residents.runs[p]
	if r == nil {
		return
	}
	delete(f.Residents.runs, p)
	w, now := r.of, f.Now()
	expected := w.expected(now)
	w.usual = expected + (r.bytes-expected)/runsRemembered
	if w.count, w.bytes, w.progressed = w.count-1, w.bytes-r.bytes, now; w.wanted {
		w.wanted = false
		f.Alarm()
	}
}

// hasMemoryFor reports whether another run of a workflow fits. If not, the clock gets an alarm when a run of that workflow leaves. The
// workflows with open runs have equal rights to half of the room, so large runs do not stop the small runs of another workflow.
func (f *Flow) hasMemoryFor(typ string) bool {
	w := f.Residents.workflows[typ]
	if w == nil || w.count == 0 {
		return true
	}
	now, room := f.Now(), f.Residents.Room()
	var claimed, active int64
	for _, other := range f.Residents.workflows {
		claimed, active = claimed+other.claimed(now), active+min(other.count, 1)
	}
	next := w.expected(now)
	fits := claimed+next <= room || w.claimed(now)+next <= room/2/active
	w.wanted = !fits && now.Sub(w.progressed).Abs() < residentPatience
	return !w.wanted
}
