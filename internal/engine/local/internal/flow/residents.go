package flow

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/large"
)

// An open run has its input and all its results in memory, in the engine and in its worker. So a process with a limit on its memory also holds
// a start if the open runs would outgrow their room. Their results are still to come when runs begin, so each run counts with at least
// the size at which the last runs of its workflow have left memory. See decision 243.

const (
	// The room is in bytes of payload, each of which has several copies, and takes about ten bytes of the container. So a run that takes
	// 40 KiB without any payload counts with a tenth of that: for its entries in the engine, and for its goroutines in a worker. The
	// workers share the latter.
	engineOverhead, workerOverhead = 1 << 10, 5 << 9
	// entryOverhead and joinOverhead are the same for a recorded entry, and for a wait for children, which may have a goroutine of its own.
	entryOverhead, joinOverhead = 256, 3 << 9
	// inputWeight multiplies the size of an input, which is not compressed, and is copied by the start, the hold, the wake and the delivery.
	inputWeight = 3
	// largeWeight multiplies the size of a run's largest large value. Only the worker holds such values, and mostly one at a time.
	largeWeight = 2
	// guessedRunBytes is the expected size until a run of the workflow has left memory. The guess halves in each guessHalfLife, since
	// thousands of small runs may wait for slow actions.
	guessedRunBytes, guessHalfLife = 1 << 20, 4 * time.Second
	// runsRemembered is the number of runs over which the expected size is averaged.
	runsRemembered = 8
)

// Residents tracks the size of the runs that execute. None of it is recorded.
type Residents struct {
	// Room returns the bytes that these runs may have. If it is nil, they have no bound and are not tracked.
	Room func() int64
	// MostRequests is the number of requests in the flow from which no further one is let in; 0 for no bound.
	MostRequests int
	// HasWorker is true if the runs may execute in the engine's process.
	HasWorker bool

	runs      map[*Pending]*resident
	workflows map[string]*residents
}

type resident struct {
	of       *residents
	bytes    int64
	largest  int // the size of its largest large value
	isParent bool
}

// load is a number of runs with their bytes.
type load struct{ count, bytes int64 }

// claimed returns the size that the runs are likely to reach.
func (l load) claimed(expected int64) int64 { return max(l.bytes, l.count*expected) }

// residents has the executing runs of one workflow.
type residents struct {
	load
	parents    load      // are those of the runs that have started children
	lacked     time.Time // at which a run last had to wait for memory
	usual      int64     // is the average size at which runs have left; 0 before the first
	first      time.Time // at which the first run entered
	progressed time.Time // at which a run last entered, grew or left
	wanted     bool      // the sweep waits for room
}

// expected returns the size that a new run is likely to reach.
func (w *residents) expected(now time.Time) int64 {
	if w.usual > 0 {
		return w.usual
	}
	return max(engineOverhead, int64(guessedRunBytes)>>(now.Sub(w.first).Abs()/guessHalfLife))
}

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
	f.growResident(p, bytes)
	f.noteLargeValue(p, p.Request.Payload)
	for i := range p.Keeps {
		f.addToResident(p, &p.Keeps[i])
	}
	f.noteJoins(p, len(p.runJoins()))
}

// addToResident counts an entry of p, if p is a resident.
func (f *Flow) addToResident(p *Pending, k *Kept) {
	var value []byte
	if k.Outcome != nil {
		value = k.Outcome.Value
	}
	f.growResident(p, entryOverhead+len(value))
	f.noteLargeValue(p, value)
}

// noteLargeValue counts the value for which a reference of p stands, if that is the largest.
func (f *Flow) noteLargeValue(p *Pending, value []byte) {
	if !f.Residents.HasWorker || !large.Is(value) {
		return
	}
	if r, size := f.Residents.runs[p], large.Size(value); r != nil && size > r.largest {
		f.growResident(p, largeWeight*(size-r.largest))
		r.largest = size
	}
}

// noteJoins notes that p has opened some waits for children, if p is a resident.
func (f *Flow) noteJoins(p *Pending, joins int) {
	f.growResident(p, joins*joinOverhead)
	if r := f.Residents.runs[p]; r != nil && joins > 0 && !r.isParent {
		r.isParent, r.of.parents = true, load{r.of.parents.count + 1, r.of.parents.bytes + r.bytes}
		f.alarmIfWanted(r.of)
	}
}

func (f *Flow) alarmIfWanted(w *residents) {
	if w.wanted {
		w.wanted = false
		f.Alarm()
	}
}

// growResident adds to the size of p, if p is a resident.
func (f *Flow) growResident(p *Pending, bytes int) {
	if r := f.Residents.runs[p]; r != nil {
		if r.bytes += int64(bytes); r.isParent {
			r.of.parents.bytes += int64(bytes)
		}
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
	if w.count, w.bytes, w.progressed = w.count-1, w.bytes-r.bytes, now; r.isParent {
		w.parents = load{w.parents.count - 1, w.parents.bytes - r.bytes}
	}
	f.alarmIfWanted(w)
}
