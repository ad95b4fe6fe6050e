// Package simulator drives the shipping application from a process that never fails, and
// audits it. Three simulators let days pass, place orders and let containers fail.
//
// An audit asks the actors for their state (census.go), and compares it with the timetable and
// with the answers that customers received (books.go). Orders and anomalies continue meanwhile;
// only the next day waits. [Simulator.Handler] serves the probes of pawl chaos, and the feed
// of the page.
package simulator

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/shipping"
)

// Config describes a simulation.
type Config struct {
	Web   []string      // URLs of the replicas of shipping.Web
	Day   time.Duration // length of a simulated day
	Rate  float64       // orders per second
	Share float64       // of a ship's capacity, up to which orders fill it
	Audit time.Duration // between two audits, besides those after each day and failure; 0: none
	Seed  uint64
	// Provoke begins orders, an anomaly and often a day just before each failure, so that it
	// hits work in progress even at a low rate.
	Provoke bool
}

const (
	warmDays        = 26 // pass at once at the start, after which all ships have sailed
	bookingDays     = 5  // orders are for the sailings of so many days
	anomaliesPerDay = 3
	// standstill is the time after which an order counts as lost, and the calendar as stopped.
	standstill = 90 * time.Second
)

// Simulator drives and audits one application with new data. It is safe for concurrent use.
type Simulator struct {
	cfg   Config
	ctx   context.Context // of the app; ends with Close
	stop  context.CancelFunc
	loops sync.WaitGroup
	soon  chan struct{} // one slot: begin the next day now
	turn  sync.Mutex    // held for a day's advance or an audit, which must not overlap

	mu        sync.Mutex
	random    *rand.Rand
	finished  bool // no more orders and anomalies begin
	dayBegan  time.Time
	offers    []shipping.Sailing
	anomalies int
	books     books
	scene     scene
}

// Start lets the first days pass, and starts the simulators of ships, orders and anomalies.
// ctx comes from App.Context. Close ends them.
func Start(ctx context.Context, cfg Config) (*Simulator, error) {
	s := &Simulator{cfg: cfg, soon: make(chan struct{}, 1), random: rand.New(rand.NewPCG(cfg.Seed, 1)), books: newBooks(), scene: newScene()}
	s.ctx, s.stop = context.WithCancel(ctx)
	if err := s.pass(warmDays); err != nil {
		s.stop()
		return nil, err
	}
	s.every(cfg.Day, s.soon, func() { s.must(calendar, s.pass(1)) })
	s.every(time.Duration(float64(time.Second)/cfg.Rate), nil, func() { s.order(0) })
	s.every(cfg.Day/anomaliesPerDay, nil, s.anomaly)
	if cfg.Audit > 0 {
		s.every(cfg.Audit, nil, func() { s.must(calendar, s.pass(0)) })
	}
	return s, nil
}

// Close ends the simulation.
func (s *Simulator) Close() {
	s.stop()
	s.loops.Wait()
}

// every calls f periodically, and early after a signal.
func (s *Simulator) every(period time.Duration, early <-chan struct{}, f func()) {
	s.loops.Go(func() {
		for tick := time.NewTicker(period); ; f() {
			select {
			case <-tick.C:
			case <-early:
				tick.Reset(period)
			case <-s.ctx.Done():
				return
			}
		}
	})
}

// must breaks an invariant if a request has ended with an error.
func (s *Simulator) must(invariant int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil && s.ctx.Err() == nil {
		s.books.breaks(invariant, "A request has failed: %v.", err)
	}
}

// pass is the simulator of ships: it lets days pass, and audits the application.
func (s *Simulator) pass(days int) error {
	s.turn.Lock()
	defer s.turn.Unlock()
	for range days {
		day, err := call(s.ctx, shipping.Schedule, (*shipping.ScheduleManager).Advance, pawl.None{}, pawl.Key(fmt.Sprint("day ", s.books.day+1)))
		if err != nil {
			return err
		}
		offers, err := call(s.ctx, shipping.Schedule, (*shipping.ScheduleManager).Search, shipping.Query{Days: bookingDays})
		if err != nil {
			return err
		}
		s.mu.Lock()
		s.books.advance(day)
		s.dayBegan, s.offers = time.Now(), offers
		s.mu.Unlock()
	}
	return s.audit()
}

// anomaly is the simulator of anomalies: it lets a container fail.
func (s *Simulator) anomaly() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.finished {
		return
	}
	s.anomalies++
	container, key := s.random.IntN(shipping.Containers), pawl.Key(fmt.Sprint("anomaly ", s.anomalies))
	s.loops.Go(func() {
		_, err := call(s.ctx, shipping.Anomalies, (*shipping.AnomalyManager).Fail, container, key)
		s.must(containers, err)
	})
}

// finish places no more orders, and lets days pass until all have arrived.
func (s *Simulator) finish(ctx context.Context) error {
	s.mu.Lock()
	s.finished = true
	last := s.books.day
	for _, o := range s.books.orders {
		last = max(last, o.Sailing.Arrives)
	}
	days := last - s.books.day
	s.mu.Unlock()
	if err := s.awaitOrders(ctx); err != nil {
		return err
	}
	// The second audit sees the totals after the last deliveries.
	if err := s.pass(days); err != nil {
		return err
	}
	return s.pass(0)
}

// call is pawl.Call for a client whose session may end during an outage. A request that
// changes anything needs a key.
func call[A, In, Out any](ctx context.Context, to pawl.Ref[A], m func(A, context.Context, In) (Out, error), in In, opts ...pawl.CallOption) (Out, error) {
	for {
		out, err := pawl.Call(ctx, to, m, in, opts...)
		if !pawl.Temporary(err) && !pawl.OutcomeUnknown(err) || !pause(ctx) {
			return out, err
		}
	}
}

// pause waits before a request is repeated, and reports whether ctx still lives.
func pause(ctx context.Context) bool {
	select {
	case <-time.After(50 * time.Millisecond):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
