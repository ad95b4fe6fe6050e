package leader

import (
	"testing"

	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// lose makes the log lose its end, and returns what a process had seen of it.
func (m *memory) lose(t *testing.T) tape.Seen {
	log := m.leader(t, local.Format)
	for range 5 {
		i, _ := log.Append([]byte("acknowledged"))
		log.WaitDurable(t.Context(), i)
	}
	log.Close()
	m.log.Lose(2)
	return log.Seen()
}

// succeeds has a new process claim and die, and returns its home.
func (m *memory) succeeds(t *testing.T, cfg Config, seen tape.Seen) home {
	e, p := m.candidate(t, cfg, seen)
	defer p.log.Close()
	h := e.succeed(p.log.Leader(), home{Addr: "here"})
	if err := p.log.Claim(t.Context(), h.encode()); err != nil {
		t.Fatal(err)
	}
	return h
}

func TestLossIsRecordedOnceAndStays(t *testing.T) {
	for _, witnessFirst := range []bool{true, false} {
		inMemory(t, func(t *testing.T, m *memory) {
			seen := m.lose(t)
			if !witnessFirst {
				m.succeeds(t, Config{}, tape.Seen{})
			}
			for _, seen := range []tape.Seen{seen, seen, {}} {
				if h := m.succeeds(t, Config{}, seen); len(h.Losses) != 1 {
					t.Errorf("the witness claims first: %v; the losses are %v", witnessFirst, h.Losses)
				}
			}
		})
	}
}
