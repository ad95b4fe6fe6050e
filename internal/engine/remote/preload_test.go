package remote_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/remote"
)

// slowHost is an engine whose commits take the time of a message. It calls beforeLoad before it reads a state.
type slowHost struct {
	remote.Host
	beforeLoad func()
}

func (e slowHost) Trace() trace.Recorder { return trace.Of(e.Host) }

func (e slowHost) JoinLasting(ctx context.Context, c engine.Claim, h engine.Handler) (engine.Lasting, error) {
	s, err := e.Host.JoinLasting(ctx, c, h)
	return &slowSession{Lasting: s, beforeLoad: e.beforeLoad}, err
}

type slowSession struct {
	engine.Lasting
	beforeLoad func()
	committed  atomic.Uint64
}

func (s *slowSession) Committed(p engine.Position) bool { return uint64(p) <= s.committed.Load() }

func (s *slowSession) Wait(ctx context.Context, p engine.Position) error {
	time.Sleep(latency) //nolint:forbidigo // virtual time
	s.committed.Store(uint64(p))
	return s.Lasting.Wait(ctx, p)
}

func (s *slowSession) Load(ctx context.Context, a engine.Actor) ([]engine.Field, error) {
	s.beforeLoad()
	return s.Lasting.Load(ctx, a)
}

// loadCounter counts the states that a worker asks for.
type loadCounter struct {
	engine.Session
	loads *atomic.Int32
}

func (s loadCounter) Load(ctx context.Context, a engine.Actor) ([]engine.Field, error) {
	s.loads.Add(1)
	return s.Session.Load(ctx, a)
}

func TestStateComesWithTheFirstDelivery(t *testing.T) {
	large := strings.Repeat("x", 20<<10)
	for name, c := range map[string]struct {
		stored, meanwhile, want string
		read                    time.Duration
		loads                   int32
	}{
		"empty":        {},
		"stored":       {stored: "a", want: "a"},
		"large":        {stored: large, want: large, loads: 1},
		"read slowly":  {stored: "a", want: "a", read: 10 * latency, loads: 1},
		"changed then": {stored: "a", meanwhile: "b", want: "b", loads: 1},
	} {
		t.Run(name, func(t *testing.T) {
			perform(t, "closed", func(s *stage) {
				var operator engine.Operator
				store := func(value string) {
					if value != "" {
						ctx, cancel := context.WithCancel(s.Context())
						cancel() // it does not wait for the worker
						_ = operator.Write(ctx, engine.Actor{Type: "A", ID: "a"}, []engine.Write{{Key: engine.Key{Field: "all"}, Value: []byte(value)}})
					}
				}
				var reads, loads atomic.Int32
				s.wrapHost = func(h remote.Host) remote.Host {
					return slowHost{h, func() {
						if reads.Add(1) == 1 {
							store(c.meanwhile)
							time.Sleep(c.read) //nolint:forbidigo // virtual time
						}
					}}
				}
				s.wrap = func(session engine.Session) engine.Session { return loadCounter{session, &loads} }
				s.restart()
				operator, _ = s.operator()
				store(c.stored)
				s.Node()
				s.settle()
				if got := s.client.Ask("A/a", "get", ""); got != c.want || loads.Load() != c.loads {
					s.Errorf("the method has %.20q after %d loads, want %.20q after %d", got, loads.Load(), c.want, c.loads)
				}
			})
		})
	}
}
