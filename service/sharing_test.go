package service_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/internal/replica/progress"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/service"
)

// TestFilesOfOneHostAreTakenOver runs each kind as release 0.9 did, which shared nothing. After one start of this release on that host,
// and one further input, the service can move.
func TestFilesOfOneHostAreTakenOver(t *testing.T) {
	platform.SkipUnderWine(t, "has slow sockets, so the thousands of trades take minutes")
	for _, k := range kinds() {
		if k.start != service.Named && k.start != service.LastWritten {
			continue
		}
		t.Run(k.String(), func(t *testing.T) {
			t.Parallel()
			m := newMarket(t, k, 0)
			for _, q := range m.up[1].Queues() {
				progress.Forget(q.Local())
			}
			for _, host := range m.up { // 0.9 did not hold its output back
				kept, err := host.Queue("sent").Local().OpenPosition("kept", queue.PositionOptions{HoldBack: true})
				m.must(err)
				m.must(kept.Close())
			}
			l := m.begin()
			for _, n := range []int{150, 150, 150, 150, 10} {
				m.place(n)
				m.awaitTrade(l)
			}
			m.end(l)
			m.awaitCopies(1)
			m.kill(1)
			m.open(1)
			m.takeOver(1, false)
			m.awaitCopies(1)
			m.release() // only host 1 keeps the inputs behind the snapshot

			l = m.begin()
			m.place(1)
			m.awaitTrade(l)
			m.awaitShared(k)
			m.end(l)
			m.kill(1)
			m.source = 2
			m.takeOver(2, false)
			m.open(1)
			m.awaitCopies(2)
			l = m.begin()
			m.place(5)
			m.awaitTrade(l)
			if k.holding {
				m.awaitRelease(l) // the old position of host 1 holds nothing back any more
			}
			m.end(l)
			m.judge()
		})
	}
}

func (m *market) awaitShared(k kind) {
	if !k.snaps {
		return
	}
	home := m.up[2].Queue("trades")
	if k.hasOutput {
		home = m.up[2].Queue("sent")
	}
	m.eventually(home, "the snapshot arrives", func() bool {
		snapshot, _ := progress.Of(home.Local()).Snapshot("trader")
		return snapshot != nil && !k.holding || strings.Contains(string(snapshot), fmt.Sprintf(`"Count":%d,`, m.placed))
	})
}

// A program that runs a service on each host, as for a cache, wants each input on each host.
func TestAServiceOnEachHostKeepsItsOwnPosition(t *testing.T) {
	t.Parallel()
	m := newMarket(t, kind{start: service.Named, stateless: true}, 0)
	runOn := func(id replica.HostID) {
		m.exchange.trades, m.source = nil, id
		l := m.begin()
		m.awaitTrade(l)
		m.end(l)
	}
	wantAll := func(from int) {
		t.Helper()
		if got := m.exchange.list(); len(got) != m.placed-from+1 {
			t.Fatalf("host %d has handled %d trades, want those from %d to %d", m.source, len(got), from, m.placed)
		}
	}
	m.place(100)
	runOn(1)
	runOn(2)
	wantAll(1)

	m.source = 1
	m.place(100)
	runOn(1)
	m.awaitCopies(1)
	m.takeOver(2, false)
	runOn(2)
	wantAll(101)
}

// After force, the indexes of the lost trades belong to others, which the position of the old source must not cover.
func TestAPositionOfAnotherHistorySkipsNothing(t *testing.T) {
	t.Parallel()
	m := newMarket(t, kind{start: service.Named, stateless: true}, 0)
	m.hosts = newHosts(t, 2, func(q *replica.QueueConfig) {
		q.Replica.Acknowledge, q.Replica.Strategy = false, core.Strategy{}
	}, "trades", "sent")
	l := m.begin()
	m.place(10)
	m.awaitTrade(l)
	m.awaitCopies(1)
	m.cut(1)
	for range 10 { // beyond the cycle that the takeover begins
		m.place(200)
	}
	m.awaitTrade(l)
	m.end(l)

	m.kill(2)
	m.source, m.silence = 2, 300*time.Millisecond
	m.open(2)
	m.takeOver(2, true)
	first := m.placed + 1
	m.place(50)
	m.join(1)
	m.awaitCopies(2)
	for _, id := range []replica.HostID{1, 2} {
		m.must(m.up[id].Queue("trades").WaitStats(m.ctx, func(s replica.Stats) bool { return s.Source == 2 }))
	}
	m.takeOver(1, false)
	m.source, m.exchange.trades = 1, nil
	l = m.begin()
	m.place(1)
	m.awaitTrade(l)
	m.end(l)
	seen := map[int]bool{}
	for _, trade := range m.exchange.list() {
		seen[trade.ID] = true
	}
	for id := first; id <= m.placed; id++ {
		if !seen[id] {
			t.Fatalf("the trade %d is skipped; the exchange has %v", id, m.exchange.list())
		}
	}
}

// A start waits for an input that is late, but reports one that is lost.
func TestAnInputThatForceHasLostIsReported(t *testing.T) {
	t.Parallel()
	m := newMarket(t, kind{start: service.LastWritten, hasOutput: true, stateless: true}, 0)
	l := m.begin()
	m.awaitCopies(1)
	m.kill(2)
	for range 15 { // more cycles than the takeover begins
		m.place(200)
	}
	m.awaitTrade(l)
	m.end(l)
	m.kill(1)
	m.cut(3)
	m.silence = 300 * time.Millisecond
	m.open(2)
	_, err := m.up[2].Queue("trades").TakeOver(m.ctx, true)
	m.must(err)
	m.join(3)
	_, err = m.up[2].Queue("sent").TakeOver(m.ctx, false)
	m.must(err)
	m.source = 2
	if err := <-m.launch().ended; err == nil || !strings.Contains(err.Error(), "which is lost") {
		t.Fatal(err)
	}
}

// With the manual's recipe for two hosts, the source continues alone, also with a backlog and no further append.
func TestAServiceGoesOnWithoutTheSinkOfAPair(t *testing.T) {
	t.Parallel()
	m := newMarket(t, kind{start: service.Named, stateless: true}, 0)
	m.hosts = newHosts(t, 2, func(q *replica.QueueConfig) { q.Replica.Strategy = core.Any().OrFlush(0) }, "trades", "sent")
	m.awaitCopies(1)
	m.place(200)
	m.awaitCopies(1)
	m.kill(2)
	l := m.begin()
	m.awaitTrade(l)
	m.end(l)
	m.judge()
}

// A copy is opened anew when entries are set aside. An acknowledgement from then on is that of another entry with the same index.
func TestAnAcknowledgementOfAnotherEntryHasNoEffect(t *testing.T) {
	t.Parallel()
	m := newMarket(t, kind{}, 0)
	m.place(1)
	in := m.up[1].Queue("trades").Local()
	handler, err := service.Handle(sender{m.exchange})
	m.must(err)
	s, err := service.New(service.Config{Name: "sender", Start: service.FromStart, Logger: quiet(), Inputs: []service.Input{{
		ID: 1, Queue: in, Type: "Trade", Acknowledged: func(context.Context, queue.Index) error {
			progress.Forget(in)
			return nil
		},
	}}}, handler)
	m.must(err)
	if err := s.Run(m.ctx); !errors.Is(err, queue.ErrSetAside) || len(m.exchange.list()) > 0 {
		t.Errorf("%v; the exchange has %v", err, m.exchange.list())
	}
}
