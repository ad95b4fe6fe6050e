package leader

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// The successors have the default lease, and wait for the longer one of the first leader.
func TestLongLeaseIsOutwaited(t *testing.T) {
	long := Config{Log: tape.Config{Lease: 5 * time.Second}}
	inMemory(t, func(t *testing.T, m *memory) {
		m.succeeds(t, long, tape.Seen{})
		died := time.Now()
		if e, p := m.candidate(t, Config{}, tape.Seen{}); !claims(t, e, p) || time.Since(died) < long.Log.Lease {
			t.Errorf("a candidate claims after %v", time.Since(died))
		}
		m.succeeds(t, Config{}, tape.Seen{}) // it dies before the first lease is over
		died = time.Now()
		_, p := m.candidate(t, Config{}, tape.Seen{})
		if err := p.log.Claim(t.Context(), nil); err != nil || p.log.WaitLease(t.Context()) != nil || time.Since(died) < long.Log.Lease {
			t.Errorf("the third keeper acts after %v: %v", time.Since(died), err)
		}
	})
}

// slow is a system whose commits take 0.8 s.
type slow struct{ *memory }

type slowTape struct{ tape.Tape }

func (s slow) Tape(context.Context) (tape.Tape, error) { return slowTape{s.log.Open()}, nil }

func (s slowTape) Append(frame []byte, done func(int64, error)) {
	s.Tape.Append(frame, func(at int64, err error) {
		time.Sleep(800 * time.Millisecond)
		done(at, err)
	})
}

func TestSlowCommits(t *testing.T) {
	for lease, answers := range map[time.Duration]bool{0: false, 3 * time.Second: true} {
		inMemory(t, func(t *testing.T, m *memory) {
			var logged strings.Builder
			e := newEngine(slow{m}, Config{Log: tape.Config{Lease: lease}}, engine.Options{Logger: slog.New(slog.NewTextHandler(&logged, nil))})
			p, err := e.part(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if err := p.log.Claim(t.Context(), e.succeed(p.log.Leader(), home{Addr: "here"}).encode()); err != nil {
				t.Fatal(err)
			}
			ctx, stop := context.WithTimeout(t.Context(), 10*time.Second)
			defer stop()
			time.Sleep(5 * time.Second)
			answered := p.log.WaitLease(ctx) == nil
			p.close()
			found, err := examineData(t.Context(), m, Config{}, engine.Options{Now: time.Now})
			var advised bool
			for _, f := range found {
				advised = advised || f.Level == engine.Warning && strings.Contains(f.Says, "about 800ms") && strings.Contains(f.Says, "lease=3s")
			}
			if answered != answers || advised == answers || strings.Contains(logged.String(), "lease=3s") == answers || err != nil {
				t.Errorf("lease %v: answered %v; %v, %v; logged %s", lease, answered, found, err, &logged)
			}
		})
	}
}
