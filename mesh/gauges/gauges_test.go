package gauges_test

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pawl-go/pawl/mesh"
	"github.com/pawl-go/pawl/mesh/gauges"
	"github.com/pawl-go/pawl/mesh/meshtest"
)

func configure(cfg *mesh.Config) {
	cfg.Messages = []mesh.MessageType{mesh.Message[string]("text")}
	cfg.Logger = slog.New(slog.DiscardHandler)
}

// scrape returns the metrics of nodes that share a registry. A key is the name without its prefix, and the values of the labels.
func scrape(t *testing.T, nodes ...*mesh.Node) map[string]float64 {
	t.Helper()
	reg := prometheus.NewPedanticRegistry()
	for _, n := range nodes {
		reg.MustRegister(gauges.New(n))
	}
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]float64{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if strings.HasSuffix(f.GetName(), "_total") != (m.GetCounter() != nil) {
				t.Errorf("%s is a %v", f.GetName(), f.GetType())
			}
			name := strings.TrimPrefix(f.GetName(), "pawl_mesh_")
			for _, l := range m.GetLabel() {
				name += " " + l.GetValue()
			}
			got[name] = m.GetGauge().GetValue() + m.GetCounter().GetValue()
		}
	}
	return got
}

func expect(t *testing.T, got, want map[string]float64) {
	t.Helper()
	for name, v := range want {
		if have, ok := got[name]; !ok || have != v {
			t.Errorf("%s is %v (present: %t), want %v", name, have, ok, v)
		}
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func at(from *mesh.Node, node, name string) *mesh.Ref[string] {
	return mesh.At(from, mesh.Address[string]{Node: node, Name: name})
}

func start(t *testing.T, id string, peers ...mesh.Peer) *mesh.Node {
	t.Helper()
	cfg := mesh.Config{ID: id, Listen: "127.0.0.1:0", Members: mesh.Static(peers...)}
	configure(&cfg)
	n, err := mesh.Start(cfg)
	check(t, err)
	t.Cleanup(func() { n.Close() })
	return n
}

func TestTwoNodesOnSockets(t *testing.T) {
	a := start(t, "a")
	b := start(t, "b", mesh.Peer{ID: "a", Addr: a.Addr()})
	check(t, a.WaitForMembers(t.Context(), 2))
	check(t, b.WaitForMembers(t.Context(), 2))
	_, err := mesh.Spawn(b, "echo", func(c *mesh.Context, m string) error { return c.Reply(m) })
	check(t, err)

	letters := a.DeadLetters(1)
	defer letters.Close()
	check(t, at(a, "b", "nobody").Cast(t.Context(), "refused"))
	_, err = letters.Next(t.Context())
	check(t, err)
	for range 3 {
		_, err := mesh.Call[string](t.Context(), at(a, "b", "echo"), "handled")
		check(t, err)
	}
	expect(t, scrape(t, a, b), map[string]float64{
		"messages_sent_total a": 4, "messages_sent_total b": 0, "messages_handled_total a": 0, "messages_handled_total b": 3,
		"messages_refused_total b no_such_actor": 1, "messages_refused_total a no_such_actor": 0,
		"casts_refused_elsewhere_total a no_such_actor": 1, "messages_dropped_total a lost": 0,
		"state a up": 1, "actors a": 0, "actors b": 1, "members a": 2, "peer_reachable a b": 1, "peer_reachable b a": 1,
	})

	b.Close()
	expect(t, scrape(t, b), map[string]float64{"state b defunct": 1, "messages_handled_total b": 3})
}

func TestASlowActor(t *testing.T) {
	meshtest.Run(t, meshtest.Seed(t), func(t *testing.T, c *meshtest.Cluster) {
		c.Configure = configure
		a, b := c.Start("a"), c.Start("b", func(cfg *mesh.Config) { cfg.Limits.ActorMessages = 5 })
		c.WaitForMembers(2)
		release := make(chan struct{})
		_, err := mesh.Spawn(b, "slow", func(c *mesh.Context, m string) error {
			<-release
			if c.IsCall() {
				return c.Reply(m)
			}
			return nil
		})
		check(t, err)
		slow := at(a, "b", "slow")
		for _, timeout := range []time.Duration{5 * time.Second, 5 * time.Second, time.Hour} {
			go func() { _, _ = mesh.Call[string](t.Context(), slow, "call", mesh.Timeout(timeout)) }() // the metrics show the result
			c.Sleep(time.Second)
		}
		for range 10 {
			check(t, slow.Cast(t.Context(), "cast"))
		}
		c.Sleep(time.Second)
		expect(t, scrape(t, a, b), map[string]float64{
			"pending_calls a": 3, "waiting_messages b": 5, "messages_handled_total b": 1, "messages_refused_total b overloaded": 7,
		})

		c.Sleep(time.Minute) // the first call times out in its handler, and the second in the mailbox
		close(release)
		c.Sleep(time.Second)
		expect(t, scrape(t, a, b), map[string]float64{
			"pending_calls a": 0, "waiting_messages b": 0, "messages_sent_total a": 13, "messages_handled_total b": 5,
			"messages_dropped_total b expired": 1, "casts_refused_elsewhere_total a overloaded": 7,
			"replies_total b sent": 2, "replies_total a received": 1, "replies_total a stale": 1, "replies_total b undeliverable": 0,
		})
	})
}

func TestAPeerThatIsCutOff(t *testing.T) {
	meshtest.Run(t, meshtest.Seed(t), func(t *testing.T, c *meshtest.Cluster) {
		c.Configure = configure
		a, _ := c.Start("a"), c.Start("b")
		c.WaitForMembers(2)
		c.Partition()
		isFull := func() bool { return errors.Is(at(a, "b", "x").TryCast(strings.Repeat("x", 10_000)), mesh.SendFull) }
		staysFull := func() bool { // the writer empties the lane until the connection is full too
			c.Sleep(time.Millisecond)
			return isFull()
		}
		for sent := 0; !isFull() || !staysFull(); sent++ {
			if sent > 10_000 {
				t.Fatal("the lane is never full")
			}
		}
		if queued := scrape(t, a)["peer_queued_bytes a b"]; queued < 10_000 {
			t.Errorf("%v bytes are queued in a full lane", queued)
		}
		c.Sleep(20 * time.Second)
		expect(t, scrape(t, a), map[string]float64{"members a": 2, "peer_reachable a b": 0, "peer_queued_bytes a b": 0})

		c.Sleep(time.Minute)
		got := scrape(t, a)
		expect(t, got, map[string]float64{"members a": 1, "messages_dropped_total a lost": got["messages_sent_total a"]})
		if _, ok := got["peer_reachable a b"]; ok {
			t.Error("a member that has failed still has its gauge")
		}
	})
}

func TestAWrongSecret(t *testing.T) {
	meshtest.Run(t, meshtest.Seed(t), func(t *testing.T, c *meshtest.Cluster) {
		c.Configure = func(cfg *mesh.Config) { cfg.Secret = []byte(strings.Repeat(cfg.ID, 32)) }
		a, _ := c.Start("a"), c.Start("b")
		c.Sleep(10 * time.Second)
		if got := scrape(t, a); got["handshakes_refused_total a"] == 0 || got["members a"] != 1 {
			t.Errorf("%v handshakes were refused, and there are %v members", got["handshakes_refused_total a"], got["members a"])
		}
	})
}

func TestNamesThatAreNotUTF8(t *testing.T) {
	a := start(t, "\xfe")
	b := start(t, "\xff", mesh.Peer{ID: a.ID(), Addr: a.Addr()})
	check(t, b.WaitForMembers(t.Context(), 2))
	expect(t, scrape(t, a, b), map[string]float64{`peer_reachable "\xff" "\xfe"`: 1})
}
