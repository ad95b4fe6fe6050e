package remote_test

import (
	"bytes"
	"context"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

const burstOfStarts = 3000

// countingHost is an engine that counts the requests of clients, and records none. Requests and commits take virtual time.
type countingHost struct {
	remote.Host
	perRequest, perCommit time.Duration

	taken     atomic.Int64
	placeOf   sync.Map // the count at which the request for an actor's id was taken
	committed atomic.Uint64
	stall     atomic.Int64 // nanoseconds that are added to the next commit
}

func (e *countingHost) Trace() trace.Recorder { return trace.Of(e.Host) }

func (e *countingHost) Resume(ctx context.Context, c engine.Claim, h engine.Handler) (engine.Lasting, error) {
	s, err := e.Host.Resume(ctx, c, h)
	return countingSession{s, e}, err
}

type countingSession struct {
	engine.Lasting
	e *countingHost
}

func (s countingSession) Numbered(_, _ uint64) engine.Session { return s }

func (s countingSession) Send(_ engine.Attempt, sent *engine.Effects) (engine.Position, error) {
	time.Sleep(s.e.perRequest) //nolint:forbidigo // virtual time
	s.e.placeOf.Store(sent.Requests[0].Actor.ID, s.e.taken.Add(1))
	return s.Lasting.Last(), nil
}

func (s countingSession) Last() engine.Position {
	return s.Lasting.Last() + engine.Position(s.e.taken.Load())
}

func (s countingSession) Committed(p engine.Position) bool { return uint64(p) <= s.e.committed.Load() }

func (s countingSession) Wait(context.Context, engine.Position) error {
	defer s.e.committed.Store(uint64(s.Last()))
	time.Sleep(s.e.perCommit + time.Duration(s.e.stall.Swap(0))) //nolint:forbidigo // virtual time
	return nil
}

// withoutProbes drops the beats that have a body, so that no receipt comes.
type withoutProbes struct{ net.Conn }

func (c withoutProbes) Write(b []byte) (int, error) {
	var kept []byte
	for r := bytes.NewReader(b); r.Len() > 0; {
		f, err := wire.Read(r, len(b))
		if err != nil { // the handshake
			return c.Conn.Write(b)
		}
		if f.Kind != wire.KindBeat || len(f.Body) == 0 {
			kept = wire.Append(kept, f)
		}
	}
	_, err := c.Conn.Write(kept)
	return len(b), err
}

// moveTo lets the client continue at a server of that engine.
func (s *stage) moveTo(e *countingHost, losesProbes bool) {
	s.wrapHost = func(h remote.Host) remote.Host { e.Host = h; return e }
	if losesProbes {
		s.wrapConn = func(c net.Conn) net.Conn { return withoutProbes{c} }
	}
	s.restart()
	s.pass(time.Second)
}

// burst sends many starts at once, and returns the counters of their results.
func (s *stage) burst(ctx context.Context) (acknowledged, failed *atomic.Int64) {
	acknowledged, failed = new(atomic.Int64), new(atomic.Int64)
	for i := range burstOfStarts {
		go func() {
			if _, err := s.client.SendStart(ctx, dispatch.Call{To: engine.Actor{Type: "import", ID: strconv.Itoa(i)}, Method: engine.WorkflowMethod}); err != nil {
				failed.Add(1)
			} else {
				acknowledged.Add(1)
			}
		}()
	}
	return acknowledged, failed
}

func TestLatencyDoesNotSlowStarts(t *testing.T) {
	const slow = 250 * time.Millisecond
	for name, c := range map[string]struct {
		commit, network time.Duration
		losesProbes     bool
		roundTrips      time.Duration
	}{
		"commit":               {commit: slow, roundTrips: 4},
		"network":              {network: slow, roundTrips: 5},
		"commit, lost probes":  {commit: slow, losesProbes: true, roundTrips: 9},
		"network, lost probes": {network: slow, losesProbes: true, roundTrips: 6},
	} {
		t.Run(name, func(t *testing.T) {
			perform(t, "closed", func(s *stage) {
				s.moveTo(&countingHost{perRequest: 20 * time.Microsecond, perCommit: c.commit}, c.losesProbes)
				s.detour.Store(int64(c.network / 2))
				acknowledged, _ := s.burst(s.Context())
				if s.pass(c.roundTrips * slow); acknowledged.Load() != burstOfStarts {
					s.Errorf("%d starts are acknowledged after %d round trips", acknowledged.Load(), c.roundTrips)
				}
			})
		})
	}
}

func TestOtherWorkPassesABurstWhileTheEngineLags(t *testing.T) {
	for name, c := range map[string]struct {
		commit      time.Duration
		losesProbes bool
		mostAhead   int64
	}{
		"fast commit": {commit: time.Millisecond, mostAhead: 100},
		"slow commit": {commit: 40 * time.Millisecond, mostAhead: 500},
		"lost probes": {commit: time.Millisecond, losesProbes: true, mostAhead: 1100},
	} {
		t.Run(name, func(t *testing.T) {
			perform(t, "closed", func(s *stage) {
				e := &countingHost{perRequest: time.Millisecond, perCommit: c.commit}
				s.moveTo(e, c.losesProbes)
				acknowledged, _ := s.burst(s.Context())
				var others sync.WaitGroup
				send := func(ctx context.Context, typ, id, method string) {
					before := e.taken.Load()
					_, err := s.client.SendStart(ctx, dispatch.Call{To: engine.Actor{Type: typ, ID: id}, Method: method})
					if place, _ := e.placeOf.Load(id); err != nil || place.(int64)-before > c.mostAhead {
						s.Errorf("%s was sent after %d requests, and taken as number %v: %v", id, before, place, err)
					}
				}
				for i := range 5 {
					s.pass(300 * time.Millisecond)
					n := strconv.Itoa(i)
					others.Go(func() { send(s.Context(), "A", "tell "+n, "add") })
					others.Go(func() { send(s.Context(), "refund", "refund "+n, engine.WorkflowMethod) })
					others.Go(func() {
						send(dispatch.WithLabels(s.Context(), engine.Labels("").With("priority", "high")), "import", "urgent "+n, engine.WorkflowMethod)
					})
				}
				others.Wait()
				if s.pass(time.Minute); acknowledged.Load() != burstOfStarts {
					s.Errorf("%d starts are acknowledged", acknowledged.Load())
				}
			})
		})
	}
}

// Under overload the processor delays single commits. Further starts would take that processor from the open runs.
func TestOneSlowCommitLetsNoBurstIn(t *testing.T) {
	perform(t, "closed", func(s *stage) {
		e := &countingHost{perCommit: 2 * time.Millisecond}
		s.moveTo(e, false)
		acknowledged, _ := s.burst(s.Context())
		s.pass(20 * time.Millisecond)
		e.stall.Store(int64(200 * time.Millisecond))
		for range 300 {
			if s.pass(time.Millisecond); e.taken.Load()-acknowledged.Load() > 100 {
				s.Fatalf("%d starts were taken, and %d are acknowledged", e.taken.Load(), acknowledged.Load())
			}
		}
	})
}

func TestStartsFollowARiseOfTheLatency(t *testing.T) {
	perform(t, "closed", func(s *stage) {
		s.moveTo(&countingHost{}, false)
		acknowledged, _ := s.burst(s.Context())
		s.pass(10 * time.Millisecond)
		s.detour.Store(int64(125 * time.Millisecond))
		if s.pass(3 * time.Second); acknowledged.Load() != burstOfStarts {
			s.Errorf("%d starts are acknowledged", acknowledged.Load())
		}
	})
}

func TestWaitingStartsOutlastTheirServer(t *testing.T) {
	perform(t, "closed", func(s *stage) {
		s.moveTo(&countingHost{}, false)
		s.deafen()
		acknowledged, _ := s.burst(s.Context())
		next := &countingHost{}
		if s.moveTo(next, false); acknowledged.Load() != burstOfStarts || next.taken.Load() != burstOfStarts {
			s.Errorf("%d starts are acknowledged, and %d were taken", acknowledged.Load(), next.taken.Load())
		}
	})
}

func TestWaitingStartsEndWithTheirContext(t *testing.T) {
	perform(t, "closed", func(s *stage) {
		s.moveTo(&countingHost{}, false)
		s.deafen()
		ctx, cancel := context.WithCancel(s.Context())
		_, failed := s.burst(ctx)
		s.stop()
		s.settle()
		cancel()
		if s.pass(2 * time.Second); failed.Load() != burstOfStarts {
			s.Errorf("%d starts have failed", failed.Load())
		}
		s.start()
	})
}
