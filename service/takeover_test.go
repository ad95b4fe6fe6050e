package service_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/platform"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/service"
)

// kind is a configuration of a service.
type kind struct {
	start                                service.Start
	hasOutput, stateless, snaps, holding bool
}

func (k kind) String() string {
	return fmt.Sprintf("%v,output=%t,stateless=%t,snapshots=%t,retention=%t", k.start, k.hasOutput, k.stateless, k.snaps, k.holding)
}

// kinds returns every configuration that a service accepts. With HoldBack, each host deletes all that it may.
func kinds() (all []kind) {
	for start := service.LastWritten; start <= service.Named; start++ {
		for bits := range 16 {
			k := kind{start, bits&1 != 0, bits&2 != 0, bits&4 != 0, bits&8 != 0}
			cfg := service.Config{
				Name: "any", Start: start, Stateless: k.stateless, HoldBack: k.holding, Inputs: []service.Input{{ID: 1, Queue: new(queue.Queue)}},
			}
			if k.hasOutput {
				cfg.Output.Queue = new(queue.Queue)
			}
			if k.snaps {
				cfg.Snapshots.Dir = "snapshots"
			}
			handler, _ := service.Handle(&trader{})
			if _, err := service.New(cfg, handler); err == nil {
				all = append(all, k)
			}
		}
	}
	return all
}

// TestTakeovers moves each kind of service from host to host, by kills and by switches, and judges it by its effects outside.
// PAWL_SERVICE_ROUNDS is the number of seeds for each kind.
func TestTakeovers(t *testing.T) {
	platform.SkipUnderWine(t, "has slow sockets, so the thousands of trades take minutes")
	rounds, _ := strconv.Atoi(os.Getenv("PAWL_SERVICE_ROUNDS"))
	for _, k := range kinds() {
		for seed := range uint64(max(1, rounds)) {
			t.Run(fmt.Sprint(k, "/", seed), func(t *testing.T) {
				t.Parallel()
				newMarket(t, k, seed).run()
			})
		}
	}
}

// Trade is an input, and with its count an effect.
type Trade struct {
	ID    int
	Count int // of the trades that the service has had, with this one
}

// trader sends each trade to the exchange, or to its output queue.
type trader struct {
	Count   int
	Padding string // makes the snapshot larger than one message between hosts
	life    *life
}

func (t *trader) Trade(c *service.Context, trade Trade) error {
	t.Count++
	trade.Count = t.Count
	isLive := !c.Replaying() && t.life.goesOn()
	if t.life.m.hasOutput {
		return c.Send(trade)
	}
	if isLive {
		t.life.m.exchange.take(trade)
	}
	return nil
}

func (t *trader) Snapshot() ([]byte, error)  { return json.Marshal(t) }
func (t *trader) Restore(state []byte) error { return json.Unmarshal(state, t) }

// exchange is the ledger outside of the hosts.
type exchange struct {
	mu     sync.Mutex
	trades []Trade
}

func (e *exchange) take(t Trade) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.trades = append(e.trades, t)
}

func (e *exchange) list() []Trade {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.trades)
}

// life is one run of the service on a host.
type life struct {
	m       *market
	service *service.Service
	stop    context.CancelFunc
	ended   chan error
	waits   atomic.Bool // its start waits for the copy of the input
	// The handler halts before its live input with the number haltAt, closes halted, and continues without effects when dead is closed.
	handled, haltAt atomic.Int64
	halted, dead    chan struct{}
}

func (l *life) goesOn() bool {
	handled, haltAt := l.handled.Add(1), l.haltAt.Load()
	if handled == haltAt {
		close(l.halted)
		<-l.dead
	}
	return haltAt == 0 || handled < haltAt
}

// market is a replica set with one service.
type market struct {
	*hosts
	kind
	r        *rand.Rand
	exchange *exchange
	padding  string
	source   replica.HostID
	placed   int         // the trades have the ids 1 to placed
	read     queue.Index // the exchange has received the outputs before this one
	moves    int
}

func newMarket(t *testing.T, k kind, seed uint64) *market {
	m := &market{kind: k, r: rand.New(rand.NewPCG(seed, uint64(slices.Index(kinds(), k)))), exchange: &exchange{}, source: 1}
	if m.r.IntN(3) == 0 {
		m.padding = strings.Repeat("x", 600_000)
	}
	m.hosts = newHosts(t, 3, func(q *replica.QueueConfig) {
		if k.holding {
			q.Queue.Retain.Entries = 1
		}
	}, "trades", "sent")
	m.holdOutputs()
	return m
}

func (m *market) run() {
	for range 4 {
		kills := m.r.IntN(4) > 0
		away := m.otherThan(m.source)
		m.live(kills, away)
		next := m.otherThan(m.source)
		if kills {
			m.takeOver(next, false)
			m.open(m.source)
		} else {
			for _, q := range m.up[m.source].Queues() {
				m.must(q.Switch(m.ctx, next))
			}
			m.takeOver(next, false)
		}
		m.source = next
		m.moves++
		m.awaitCopies(m.source)
	}
	last := m.beginOnALateCopy()
	m.place(5)
	m.awaitTrade(last)
	if m.holding {
		m.awaitRelease(last)
	}
	m.end(last)
	m.judge()
}

func (m *market) otherThan(id replica.HostID) replica.HostID {
	return (id+replica.HostID(m.r.IntN(2)))%3 + 1
}

// live runs the service on the source. For a while another host is down. If the source is killed, the service has a backlog.
func (m *market) live(kills bool, away replica.HostID) {
	const backlog = 150
	l := m.begin()
	goesAway := m.r.IntN(2) == 0
	if goesAway {
		m.kill(away)
	}
	for range 3 {
		m.place(50 + m.r.IntN(100))
		m.awaitTrade(l)
	}
	if goesAway {
		m.open(away)
	}
	m.awaitCopies(m.source)
	m.release()
	if !kills {
		m.end(l)
		return
	}
	l.haltAt.Store(l.handled.Load() + 1 + m.r.Int64N(backlog))
	m.place(backlog)
	select {
	case <-l.halted:
	case err := <-l.ended:
		m.Fatalf("the service has ended: %v", err)
	}
	m.kill(m.source)
	l.stop()
	close(l.dead)
	<-l.ended
}

// beginOnALateCopy moves the output to a host that lacks the last inputs, and starts the service before the input has a source.
func (m *market) beginOnALateCopy() *life {
	l := m.begin()
	if !m.hasOutput {
		return l
	}
	late, lost := m.otherThan(m.source), m.source
	m.kill(late)
	m.place(200)
	m.awaitTrade(l)
	m.place(1) // its effect waits until a second host has the position behind the others
	m.awaitTrade(l)
	m.end(l)
	m.kill(lost)
	m.open(late)
	out := m.up[late].Queue("sent")
	_, err := out.TakeOver(m.ctx, false)
	m.must(err)
	_, err = out.Tenure(m.ctx)
	m.must(err)
	m.source = late
	l = m.launch()
	m.eventually(out, "the service starts or waits", func() bool { return l.hasBegun() || l.waits.Load() })
	m.takeOver(late, false)
	m.open(lost)
	m.awaitCopies(late)
	m.eventually(out, "the service starts", l.hasBegun)
	return l
}

func (l *life) hasBegun() bool { return l.service.Stats().Live || len(l.ended) > 0 }

// Write takes the log of the service.
func (l *life) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "the start waits") {
		l.waits.Store(true)
	}
	return len(line), nil
}

// begin starts the service on the source, and waits until it is live.
func (m *market) begin() *life {
	l := m.launch()
	m.eventually(m.up[m.source].Queue("trades"), "the service starts", l.hasBegun)
	return l
}

// launch starts the service on the source as the manual says.
func (m *market) launch() *life {
	l := &life{m: m, ended: make(chan error, 1), halted: make(chan struct{}), dead: make(chan struct{})}
	host := m.up[m.source]
	in, out := host.Queue("trades"), host.Queue("sent")
	cfg := service.Config{
		Name: "trader", Start: m.start, Stateless: m.stateless, HoldBack: m.holding, Logger: slog.New(slog.NewTextHandler(l, nil)),
		Inputs: []service.Input{{ID: 1, Queue: in.Local(), Acknowledged: in.WaitReplicated, Type: "Trade"}},
	}
	if m.hasOutput {
		cfg.Output = service.Output{Queue: out.Local(), Append: out.AppendBatch, Committed: out.WaitReplicated}
	}
	if m.snaps {
		cfg.Snapshots = service.Snapshots{Dir: "snapshots", FS: m.disks[m.source], Every: 40, Keep: 1 + m.r.IntN(2)}
	}
	handler, err := service.Handle(&trader{life: l, Padding: m.padding})
	m.must(err)
	l.service, err = service.New(cfg, handler)
	m.must(err)
	var ctx context.Context
	ctx, l.stop = context.WithCancel(m.ctx)
	go func() { l.ended <- l.service.Run(ctx) }()
	return l
}

func (m *market) end(l *life) {
	l.stop()
	m.must(<-l.ended)
}

func (m *market) place(n int) {
	var batch [][]byte
	for range n {
		m.placed++
		batch = append(batch, fmt.Appendf(nil, `{"ID":%d}`, m.placed))
	}
	_, err := m.up[m.source].Queue("trades").AppendBatch(m.ctx, batch...)
	m.must(err)
}

// awaitTrade waits until the exchange has the last trade.
func (m *market) awaitTrade(l *life) {
	m.Helper()
	out := m.up[m.source].Queue("sent")
	m.eventually(out, "the last trade arrives", func() bool {
		m.readOutputs(out)
		trades := m.exchange.list()
		return len(l.ended) > 0 || len(trades) > 0 && trades[len(trades)-1].ID == m.placed
	})
	if len(l.ended) > 0 {
		m.Fatalf("after %d moves the service ends: %v", m.moves, <-l.ended)
	}
	m.holdOutputs()
}

// readOutputs takes the outputs that count to the exchange.
func (m *market) readOutputs(out *replica.Queue) {
	tailer := out.NewTailer(m.read)
	defer tailer.Close()
	for {
		i, p, ok, err := tailer.TryNext()
		if m.must(err); !ok {
			return
		}
		m.read = i + 1
		e, err := service.Decode(p)
		if m.must(err); e.Kind == service.Message {
			var trade Trade
			m.must(json.Unmarshal(e.Payload, &trade))
			m.exchange.take(trade)
		}
	}
}

// holdOutputs keeps the outputs that the exchange has not got on each host.
func (m *market) holdOutputs() {
	for _, host := range m.up {
		out := host.Queue("sent")
		if p, err := out.Local().OpenPosition("exchange", queue.PositionOptions{HoldBack: true}); err == nil { // else the copy is opened anew, and keeps the old position
			m.must(p.Set(min(m.read, out.Counted())))
			m.must(p.Close())
		}
	}
}

// release lets each host delete what it may at once, and not at its next turn.
func (m *market) release() {
	for _, host := range m.up {
		for _, q := range host.Queues() {
			if m.holding {
				m.must(q.Local().ReleaseBefore(q.Last()))
			}
		}
	}
}

// awaitRelease checks that no host keeps the inputs of an earlier life for ever.
func (m *market) awaitRelease(l *life) {
	lastOfEarlierLives := m.up[m.source].Queue("trades").Last()
	for _, host := range m.up {
		in := host.Queue("trades")
		for rounds := 0; in.Local().First() <= lastOfEarlierLives; rounds++ {
			if rounds == 200 {
				positions, _ := in.Local().Positions()
				m.Fatalf("host %d keeps all from %s of %s: %+v", host.Self(), in.Local().First(), in.Last(), positions)
			}
			m.place(100)
			m.awaitTrade(l)
			m.release()
		}
	}
}

// judge compares the trades at the exchange with the promise of the start.
func (m *market) judge() {
	const underWay = 64 // a service takes so many inputs at a time
	trades, next, repeated := m.exchange.list(), 1, 0
	goesOn := m.start == service.LastWritten || m.start == service.Named
	for k, trade := range trades {
		switch {
		case trade.ID > next && m.start != service.FromEnd:
			m.Fatalf("the trades %d to %d are lost", next, trade.ID-1)
		case trade.ID < next && (m.start == service.LastWritten || m.start == service.FromEnd):
			m.Fatalf("the trade %d comes twice", trade.ID)
		case goesOn && !m.stateless && trade.Count != trade.ID:
			m.Fatalf("the state has counted %d trades at the trade %d", trade.Count, trade.ID)
		case trade.ID < next && (k == 0 || trade.ID <= trades[k-1].ID):
			repeated = max(repeated, next-trade.ID)
		}
		next = max(next, trade.ID+1)
	}
	if m.start == service.Named && repeated > underWay {
		m.Errorf("a takeover has repeated %d trades, want at most %d; the exchange has %d for %d", repeated, underWay, len(trades), m.placed)
	}
}
