// Package flood is the load of the benchmark internal/bench/overload, for Pawl and for DBOS: starts that arrive at a fixed rate,
// whether or not earlier runs have ended.
package flood

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/bench/internal/memory"
)

// starters bounds the starts that wait for their acknowledgement, as the connections of a web server would.
const starters = 1000

// probeEvery is the pause between two probes.
const probeEvery = 20 * time.Millisecond

// ErrRefused is the error of a start that the system has turned away for its load.
var ErrRefused = errors.New("the start is refused")

// Load is the rate of the starts, and their duration.
type Load struct {
	PerS     float64       `json:"per_s"`
	Duration time.Duration `json:"duration"`
	// Work is the processor time that each of Pawl's orders spends before its first step.
	Work time.Duration `json:"work"`
	// Hang is the time from the beginning of the load in which none of Pawl's new orders comes to its first step.
	Hang time.Duration `json:"hang"`
}

// Probes returns the largest number of probes that the load makes.
func (l Load) Probes() int { return int(l.Duration/probeEvery) + 1 }

// System is the system under load.
type System struct {
	// Start returns when the start of a run is durable.
	Start func(id string) error
	// Ended counts the runs whose code has ended.
	Ended *atomic.Int64
	// Probe does the nth piece of work that began before the load. It may be nil.
	Probe func(n int) error
}

// Result has the figures of a load.
type Result struct {
	Started float64 `json:"starts_per_s"` // that were acknowledged
	Ended   float64 `json:"ops_per_s"`
	P99     float64 `json:"p99_us,omitempty"` // of the probes
	PeakMiB float64 `json:"peak_mib"`
	// EventP99 and ChildP99 are two parts of Pawl's probes: from an offer, and from the end of a child's code, until the waiting code continues.
	EventP99 float64 `json:"event_p99_us,omitempty"`
	ChildP99 float64 `json:"child_p99_us,omitempty"`
}

// Run sends the starts. It returns at the end of the duration, and leaves the work that is under way to the end of the process.
func (l Load) Run(ctx context.Context, s System) (Result, error) {
	ctx, stop := context.WithTimeout(ctx, l.Duration)
	defer stop()
	var sent, started atomic.Int64
	var failure atomic.Pointer[error]
	fail := func(err error) { failure.CompareAndSwap(nil, &err); stop() }
	began, ended := time.Now(), s.Ended.Load()
	for range starters {
		go func() {
			for ctx.Err() == nil {
				n := sent.Add(1)
				time.Sleep(time.Until(began.Add(time.Duration(float64(n) / l.PerS * float64(time.Second)))))
				if err := s.Start("flood-" + strconv.FormatInt(n, 10)); err == nil {
					started.Add(1)
				} else if !errors.Is(err, ErrRefused) {
					fail(err)
				}
			}
		}()
	}
	probes := &Stopwatch{}
	if s.Probe != nil {
		go probes.run(ctx, s.Probe, fail)
	}
	<-ctx.Done()
	seconds := time.Since(began).Seconds()
	r := Result{Started: float64(started.Load()) / seconds, Ended: float64(s.Ended.Load()-ended) / seconds, P99: probes.P99(), PeakMiB: memory.PeakMiB()}
	return r, *cmp.Or(failure.Load(), new(error))
}

// Stopwatch has the durations of probes that follow each other. It is safe for concurrent use.
type Stopwatch struct {
	mu    sync.Mutex
	took  []time.Duration
	began time.Time // of the probe that is under way; zero for none
}

// Start begins a probe.
func (p *Stopwatch) Start() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.began = time.Now()
}

// Stop ends the probe that is under way, if there is one: a replay may call Stop again.
func (p *Stopwatch) Stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.began.IsZero() {
		p.took, p.began = append(p.took, time.Since(p.began)), time.Time{}
	}
}

func (p *Stopwatch) run(ctx context.Context, probe func(int) error, fail func(error)) {
	for n := 0; ctx.Err() == nil; n++ {
		p.Start()
		if err := probe(n); err != nil {
			fail(err)
		}
		p.Stop()
		time.Sleep(probeEvery)
	}
}

// P99 returns microseconds. A probe that has not ended counts with its time so far.
func (p *Stopwatch) P99() float64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	took := slices.Clone(p.took)
	if !p.began.IsZero() {
		took = append(took, time.Since(p.began))
	}
	if len(took) == 0 {
		return 0
	}
	slices.Sort(took)
	return float64(took[len(took)*99/100].Microseconds())
}
