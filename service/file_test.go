package service_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/queue/replica/config"
	"github.com/pawl-go/pawl/service"
)

const gatewayFile = `
context: { baseSourcePath: %[1]q, baseSinkPath: %[1]q }
hosts: { a: { hostId: 1, connectUri: "a:1" }, b: { hostId: 2, connectUri: "b:1" }, c: { hostId: 3, connectUri: "c:1" } }
replicaSets: { all: [ a, b, c ], far: [ b, c ] }
queues:
  trades: { sourceId: 1, replicaSets: [ all ], acknowledge: true }
  sent:   { sourceId: 2, replicaSets: [ all ], acknowledge: true }
  failed: { replicaSets: [ all ], acknowledge: true }
  own:    { sourceId: 3 }
  more:   { sourceId: 4 }
  last:   { sourceId: 5 }
  away:   { sourceId: 6, replicaSets: [ far ] }
services:
`

const gatewayServices = `
  count: { inputs: [ { input: trades } ], output: sent, deadLetters: failed, startFromStrategy: LAST_WRITTEN, implClass: Count }
  send:  { inputs: [ sent ] }
`

// counter numbers the trades. It fails on a negative id.
type counter struct{ trader }

func (n *counter) Trade(c *service.Context, t Trade) error {
	if t.ID < 0 {
		return errors.New("no such trade")
	}
	n.Count++
	return c.Send(Trade{t.ID, n.Count})
}

// sender takes the trades to the exchange.
type sender struct{ to *exchange }

func (s sender) Trade(_ *service.Context, t Trade) error {
	s.to.take(t)
	return nil
}

// gateway runs a file on three hosts.
type gateway struct {
	*hosts
	file     *config.File
	exchange exchange
	placed   int
	stops    map[replica.HostID]func() error

	mu  sync.Mutex
	log strings.Builder
}

func newGateway(t *testing.T, services string, tune func(*replica.QueueConfig)) *gateway {
	g := &gateway{hosts: newHosts(t, 3, tune, "trades", "sent", "failed"), stops: map[replica.HostID]func() error{}}
	var err error
	g.file, err = config.Parse("file.yaml", fmt.Appendf(nil, gatewayFile+services, filepath.Join(t.TempDir(), "host$hostId")))
	g.must(err)
	g.awaitCopies(1)
	t.Cleanup(func() {
		for id, stop := range g.stops {
			if err := stop(); err != nil {
				t.Errorf("host %d: %v", id, err)
			}
		}
	})
	return g
}

func (g *gateway) Write(line []byte) (int, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.log.Write(line)
}

func (g *gateway) awaitLog(q *replica.Queue, text string) {
	g.Helper()
	g.eventually(q, text, func() bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		return strings.Contains(g.log.String(), text)
	})
}

func (g *gateway) handlers() map[string]func(*service.Config) any {
	return map[string]func(*service.Config) any{
		"count": func(cfg *service.Config) any {
			cfg.Snapshots.Every, cfg.HoldBack = 50, true
			return &counter{}
		},
		"send": func(cfg *service.Config) any {
			cfg.Stateless, cfg.HoldBack = true, true
			return sender{&g.exchange}
		},
	}
}

func (g *gateway) host(id replica.HostID) *config.OpenHost {
	return &config.OpenHost{Host: g.up[id], Options: config.Options{Logger: slog.New(slog.NewTextHandler(g, nil))}}
}

func (g *gateway) serve(handlers map[string]func(*service.Config) any, ids ...replica.HostID) {
	for _, id := range ids {
		ctx, stop := context.WithCancel(context.WithoutCancel(g.ctx))
		ended, host := make(chan error, 1), g.host(id)
		go func() { ended <- service.RunFile(ctx, g.file, host, handlers) }()
		g.stops[id] = func() error {
			stop()
			return <-ended
		}
	}
}

func (g *gateway) lose(id replica.HostID) {
	g.kill(id)
	_ = g.stops[id]() // its queues are gone
	delete(g.stops, id)
}

func (g *gateway) entries(ids ...int) (batch [][]byte) {
	for _, id := range ids {
		b, err := service.NewPublisher(nil, service.PublisherConfig{}).Encode(nil, Trade{ID: id})
		g.must(err)
		batch = append(batch, b)
	}
	return batch
}

// trade places n trades at a host, and waits until the exchange has them.
func (g *gateway) trade(at replica.HostID, n int) {
	g.Helper()
	trades := g.up[at].Queue("trades")
	for range n {
		g.placed++
		_, err := trades.AppendBatch(g.ctx, g.entries(g.placed)...)
		g.must(err)
	}
	g.awaitExchange(trades)
}

func (g *gateway) awaitExchange(clock *replica.Queue) {
	g.Helper()
	g.eventually(clock, "the last trade arrives", func() bool {
		all := g.exchange.list()
		return len(all) > 0 && all[len(all)-1].ID == g.placed
	})
}

// judge checks that each trade has arrived with its number, and that each move has repeated at most the trades of one step.
func (g *gateway) judge(moves int) {
	g.Helper()
	all, next := g.exchange.list(), 1
	for _, t := range all {
		if t.ID > next || t.Count != t.ID {
			g.Fatalf("the exchange has got %+v, and the next trade is %d", t, next)
		}
		next = max(next, t.ID+1)
	}
	if len(all) > g.placed+64*moves {
		g.Errorf("the exchange has got %d trades for %d, after %d moves", len(all), g.placed, moves)
	}
}

func TestRunFileFollowsTheSources(t *testing.T) {
	t.Parallel()
	g := newGateway(t, gatewayServices, func(q *replica.QueueConfig) { q.Queue.Retain.Entries = 1 })
	g.serve(g.handlers(), 1, 2, 3)
	g.trade(1, 200)
	g.lose(1)
	for name, id := range map[string]replica.HostID{"trades": 2, "sent": 3, "failed": 2} { // as elections may end
		_, err := g.up[id].Queue(name).TakeOver(g.ctx, false)
		g.must(err)
	}
	g.trade(2, 5)
	g.judge(1)

	_, err := g.up[2].Queue("trades").AppendBatch(g.ctx, g.entries(-1)...)
	g.must(err)
	g.trade(2, 1)
	var letters []string
	for m, err := range service.Messages(g.up[3].Queue("failed").Local(), 0) {
		g.must(err)
		letters = append(letters, m.Reason)
	}
	if len(letters) != 1 || !strings.Contains(letters[0], "no such trade") {
		t.Errorf("the dead letters are %q", letters)
	}

	g.open(1)
	g.serve(g.handlers(), 1)
	for k, to := range []replica.HostID{1, 3, 2, 3} {
		sent := g.up[2].Queue("sent")
		g.eventually(sent, "the switch", func() bool { return sent.RequestSwitch(g.ctx, to) == nil }) // once the target has caught up
		g.trade(2, 300)
		g.judge(2 + k)
	}
}

// The old source has handled an input that never counts. Its service must forget that input, although its output stays on that host.
func TestRunFileStartsAnewWhenAnInputIsSetAside(t *testing.T) {
	t.Parallel()
	g := newGateway(t, gatewayServices, func(q *replica.QueueConfig) { q.Replica.Strategy = core.Unbounded().Counting(2) })
	g.serve(g.handlers(), 1, 2, 3)
	g.trade(1, 3)
	g.awaitCopies(1)
	g.cut(1)
	_, err := g.up[1].Queue("trades").AppendBatch(g.ctx, g.entries(777)...)
	g.must(err)
	_, err = g.up[2].Queue("trades").TakeOver(g.ctx, false)
	g.must(err)
	g.join(1)
	g.trade(2, 3)
	g.judge(1)
}

func TestRunFileWaitsWhereAppendsFail(t *testing.T) {
	t.Parallel()
	g := newGateway(t, "  count: { inputs: [ own ], output: sent }\n  send: { inputs: [ sent ] }", func(q *replica.QueueConfig) {
		q.Replica.Strategy = core.Majority().OrFail(time.Millisecond)
	})
	own := g.openOwn("own")
	g.serve(g.handlers(), 1)
	g.awaitLog(g.up[1].Queue("sent"), `"service is live" service=count`)
	g.cut(1)
	sent := g.up[1].Queue("sent")
	g.eventually(sent, "appends fail", func() bool {
		sinks := sent.Stats().Sinks
		return sinks[0].State == "down" && sinks[1].State == "down"
	})
	g.placed++
	_, err := own.AppendBatch(g.entries(g.placed)...)
	g.must(err)
	g.join(1)
	g.awaitExchange(sent)
	g.judge(0)
}

func (g *gateway) openOwn(name string) *queue.Queue {
	settings, _ := g.file.Queue(name)
	q, err := queue.Open(g.file.Dir(settings, 1), queue.Config{Logger: quiet()})
	g.must(err)
	g.Cleanup(func() { _ = q.Close() })
	return q
}

func TestRunFileOnQueuesOfOneHost(t *testing.T) {
	t.Parallel()
	g := newGateway(t, `
  send:   { inputs: [ more ] }
  count:  { inputs: [ own ], output: more, deadLetters: last }
  absent: { inputs: [ trades ], output: away }
  lacks:  { inputs: [ away ], output: sent }`, nil)
	own := g.openOwn("own")
	for range 2 {
		g.serve(g.handlers(), 1)
		g.placed++
		_, err := own.AppendBatch(g.entries(g.placed)...)
		g.must(err)
		g.awaitExchange(g.up[1].Queue("sent"))
		g.must(g.stops[1]())
		delete(g.stops, 1)
	}
	g.judge(0)
	g.awaitLog(g.up[1].Queue("sent"), "service=lacks lacks=away")
}

func TestRunFileReturnsTheErrorOfAService(t *testing.T) {
	t.Parallel()
	g := newGateway(t, "  count: { inputs: [ trades ], output: sent }\n  send: { inputs: [ sent ] }", nil)
	_, err := g.up[1].Queue("trades").AppendBatch(g.ctx, g.entries(-1)...)
	g.must(err)
	err = service.RunFile(g.ctx, g.file, g.host(1), g.handlers())
	if failure, ok := errors.AsType[*service.HandlerError](err); !ok || failure.Type != "Trade" {
		t.Fatal(err)
	}
}

// A sink reports the mistakes too, and not only at a takeover.
func TestRunFileNamesMistakes(t *testing.T) {
	t.Parallel()
	g := newGateway(t, gatewayServices, nil)
	const send = "\n  send: { inputs: [ sent ] }"
	for services, want := range map[string]string{
		"  count:" + send:                                                                 "count in line 14 needs inputs",
		"  count: { inputs: trades }" + send:                                              "needs a list of queues",
		"  count: { inputs: [ trade ] }" + send:                                           `names the queue "trade", which is not among the queues`,
		"  count: { inputs: [ failed ] }" + send:                                          "reads the queue failed, which needs a sourceId",
		"  count: { inputs: [ trades ], output: [ sent ] }" + send:                        "needs the name of one queue",
		"  count: { inputs: [ trades ], outptu: sent }" + send:                            `has no key "outptu"`,
		"  count: { inputs: [ trades ], inputs: [ sent ] }" + send:                        `has the key "inputs" twice`,
		"  count: { inputs: [ trades ], startFromStrategy: SNAPSHOT }" + send:             "it must be one of last-written, start, end, named",
		"  count: { inputs: [ trades ], output: sent, deadLetters: sent }" + send:         "which count writes already",
		"  count: { inputs: [ trades ], output: own, deadLetters: failed }" + send:        "need a queue without replicaSets",
		"  count: { inputs: [ trades ] }" + send:                                          "service count in line 14: service: HoldBack",
		"  count: { inputs: [ own ], output: sent }" + send:                               "is created by the program that appends to it",
		"  count: { inputs: [ trades ], output: sent }":                                   "handler send has no service in the file",
		"  count: { inputs: [ trades ], output: sent }\n  x: { inputs: [ sent ] }" + send: "x in line 15 has no handler",
	} {
		file, err := config.Parse("file.yaml", fmt.Appendf(nil, gatewayFile+services, t.TempDir()))
		g.must(err)
		if err := service.RunFile(g.ctx, file, g.host(2), g.handlers()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", services, err, want)
		}
	}
}
