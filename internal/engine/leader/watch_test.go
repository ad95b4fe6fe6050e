package leader

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/shelf/memshelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
)

// memory is a System whose processes are driven step by step, on virtual time.
type memory struct {
	log   *memtape.Disk
	state *memshelf.Disk
	wire  *memtape.Tape // the newest one
}

func (m *memory) String() string { return "memory" }

func (m *memory) Shelf(context.Context) (shelf.Shelf, error) { return m.state.Open(), nil }

func (m *memory) Tape(context.Context) (tape.Tape, error) {
	m.wire = m.log.Open()
	return m.wire, nil
}

func newMemory() *memory { return &memory{log: memtape.NewDisk(), state: memshelf.NewDisk()} }

func inMemory(t *testing.T, f func(*testing.T, *memory)) {
	synctest.Test(t, func(t *testing.T) { f(t, newMemory()) })
}

var quiet = engine.Options{App: "test", Logger: slog.New(slog.DiscardHandler)}

func (m *memory) candidate(t *testing.T, cfg Config, seen tape.Seen) (*Engine, *part) {
	e := newEngine(m, cfg, quiet)
	e.scout.seen = seen
	p, err := e.part(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.close() })
	return e, p
}

func (m *memory) leader(t *testing.T, format int) *tape.Log {
	_, p := m.candidate(t, Config{}, tape.Seen{})
	if err := p.log.Claim(t.Context(), home{Addr: "there", Format: format}.encode()); err != nil {
		t.Fatal(err)
	}
	return p.log
}

// claims reports whether a candidate decides to claim within ten seconds.
func claims(t *testing.T, e *Engine, p *part) bool {
	ctx, stop := context.WithTimeout(t.Context(), 10*time.Second)
	defer stop()
	return e.watch(ctx, p) == nil
}

func TestLoserFollowsTheWinner(t *testing.T) {
	inMemory(t, func(t *testing.T, m *memory) {
		e, p := m.candidate(t, Config{}, tape.Seen{})
		winner := m.leader(t, local.Format)
		if err := p.log.Claim(t.Context(), nil); !errors.Is(err, tape.ErrRival) {
			t.Fatal(err)
		}
		if claims(t, e, p) {
			t.Error("it deposes a living keeper")
		}
		winner.Close()
		if died := time.Now(); !claims(t, e, p) || time.Since(died) > 1200*time.Millisecond {
			t.Errorf("it has not succeeded a dead keeper for %v", time.Since(died))
		}
	})
}

func TestCandidateCutOffDoesNotClaim(t *testing.T) {
	inMemory(t, func(t *testing.T, m *memory) {
		m.leader(t, local.Format)
		e, p := m.candidate(t, Config{}, tape.Seen{})
		m.wire.Cut(true)
		time.AfterFunc(5*time.Second, func() { m.wire.Cut(false) })
		if claims(t, e, p) {
			t.Error("it deposes a living keeper")
		}
	})
}

func TestOlderVersionDoesNotClaim(t *testing.T) {
	inMemory(t, func(t *testing.T, m *memory) {
		m.leader(t, local.Format+1).Close()
		if e, p := m.candidate(t, Config{}, tape.Seen{}); claims(t, e, p) || !strings.Contains(e.complaint, "start a newer Pawl") {
			t.Errorf("it claims, or complains of %q", e.complaint)
		}
	})
}

// One process that has seen the lost records is enough to stop all, also those that start later.
func TestLostRecordsStopTheEngine(t *testing.T) {
	inMemory(t, func(t *testing.T, m *memory) {
		log := m.leader(t, local.Format)
		for range 5 {
			i, _ := log.Append([]byte("acknowledged"))
			log.WaitDurable(t.Context(), i)
		}
		log.Close()
		m.log.Lose(2)
		for _, seen := range []tape.Seen{log.Seen(), {}} {
			if e, p := m.candidate(t, Config{}, seen); claims(t, e, p) || !strings.Contains(e.complaint, "pawl accept-loss") {
				t.Errorf("it claims, or complains of %q", e.complaint)
			}
		}
		if e, p := m.candidate(t, Config{AcceptLoss: true}, tape.Seen{}); !claims(t, e, p) || p.log.Missing(log.Seen()) != 2 {
			t.Errorf("with lost=accept it does not claim, or misses %d entries", p.log.Missing(log.Seen()))
		}
	})
}

func TestNoAnswerWithoutLease(t *testing.T) {
	inMemory(t, func(t *testing.T, m *memory) {
		j := newJournal(m.leader(t, local.Format), local.Format)
		i, _ := j.Append([]byte("counts"))
		if err := j.WaitDurable(t.Context(), i); err != nil {
			t.Fatal(err)
		}
		m.wire.Cut(true)
		time.Sleep(home{}.silence())
		ctx, stop := context.WithTimeout(t.Context(), time.Second)
		defer stop()
		if j.WaitDurable(ctx, i) == nil {
			t.Error("a keeper that is cut off answers from its old state")
		}
	})
}

func TestIdleLogIsTrimmed(t *testing.T) {
	inMemory(t, func(t *testing.T, m *memory) {
		eng, _, err := Seize(t.Context(), m, Config{}, quiet)
		if err != nil {
			t.Fatal(err)
		}
		defer eng.Close()
		time.Sleep(time.Hour)
		if first, next, _ := m.wire.Ends(t.Context()); first < next/3*2 {
			t.Errorf("after an idle hour the log has the frames from %d to %d", first, next)
		}
	})
}
