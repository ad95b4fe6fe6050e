// Package gauges shows the state of a node of the mesh as Prometheus metrics: its
// mesh.Counters, members and links, read at each scrape.
//
//	prometheus.MustRegister(gauges.New(node))
//
// The names begin with pawl_mesh_, and docs/parts/mesh.md lists them. Each metric has
// the label node, so several nodes of a process can share a registry. No metric has
// the name of an actor as a label, since a node may have millions of actors.
package gauges

import (
	"context"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pawl-go/pawl/mesh"
	"github.com/pawl-go/pawl/mesh/internal/wire"
)

// New makes a collector of a node, to be registered once. It may be collected
// concurrently, until the node is closed and after. A scrape sends no message, and
// takes time in proportion to the number of the node's actors.
func New(node *mesh.Node) prometheus.Collector {
	c := &collector{node: node}
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		d := prometheus.NewDesc("pawl_mesh_"+name, help, labels, prometheus.Labels{"node": label(node.ID())})
		c.all = append(c.all, d)
		return d
	}
	c.sent = desc("messages_sent_total", "Casts and calls that have left their sender, to this node or another.")
	c.handled = desc("messages_handled_total", "Messages that an actor of this node started to handle.")
	c.refused = desc("messages_refused_total", "Messages that have reached this node and were refused.", "reason")
	c.dropped = desc("messages_dropped_total", "Messages that this node has dropped on their way or in a mailbox.", "reason")
	c.elsewhere = desc("casts_refused_elsewhere_total", "Casts of this node that other nodes report as refused.", "reason")
	c.replies = desc("replies_total", "Replies between nodes: sent, received, stale or undeliverable.", "result")
	c.malformed = desc("malformed_frames_total", "Frames that could not be parsed.")
	c.handshakes = desc("handshakes_refused_total", "Handshakes that this node has refused.")
	c.state = desc("state", "1 for the state of the node: starting, up, leaving or defunct.", "state")
	c.actors = desc("actors", "Actors of this node.")
	c.waiting = desc("waiting_messages", "Messages in the mailboxes of this node's actors.")
	c.pending = desc("pending_calls", "Calls that wait for another node or for a ReplyTo.")
	c.members = desc("members", "Nodes that this node knows, including itself.")
	c.reachable = desc("peer_reachable", "1 for a reachable node, or 0 after three failed dials in a row.", "peer")
	c.queued = desc("peer_queued_bytes", "Bytes that wait to be written to a node.", "peer")
	return c
}

type collector struct {
	node *mesh.Node
	all  []*prometheus.Desc

	sent, handled, refused, dropped, elsewhere, replies, malformed, handshakes *prometheus.Desc
	state, actors, waiting, pending, members, reachable, queued                *prometheus.Desc
}

// Describe implements prometheus.Collector.
func (c *collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range c.all {
		ch <- d
	}
}

// noActor is a prefix that is longer than any name, so that Inspect sorts and lists no actors.
var noActor = strings.Repeat("-", wire.MaxName+1)

// Collect implements prometheus.Collector.
func (c *collector) Collect(ch chan<- prometheus.Metric) {
	info, err := c.node.Inspect(context.Background(), c.node.ID(), noActor)
	if err != nil {
		ch <- prometheus.NewInvalidMetric(c.state, err)
		return
	}
	c.collectCounters(ch, info.Counters)
	c.collectGauges(ch, info)
}

func (c *collector) collectCounters(ch chan<- prometheus.Metric, k mesh.Counters) {
	counter := func(d *prometheus.Desc, n uint64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, float64(n), labels...)
	}
	byReason := func(d *prometheus.Desc, counts map[mesh.Reason]uint64) {
		for reason, n := range counts {
			counter(d, n, string(reason))
		}
	}
	counter(c.sent, k.Sent)
	counter(c.handled, k.Handled)
	byReason(c.refused, k.Refused)
	byReason(c.dropped, k.Dropped)
	byReason(c.elsewhere, k.RefusedElsewhere)
	counter(c.replies, k.RepliesSent, "sent")
	counter(c.replies, k.RepliesReceived, "received")
	counter(c.replies, k.RepliesStale, "stale")
	counter(c.replies, k.RepliesUndeliverable, "undeliverable")
	counter(c.malformed, k.Malformed)
	counter(c.handshakes, k.HandshakesRefused)
}

func (c *collector) collectGauges(ch chan<- prometheus.Metric, info mesh.NodeInfo) {
	gauge := func(d *prometheus.Desc, n int, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(n), labels...)
	}
	gauge(c.state, 1, string(info.State))
	gauge(c.actors, info.Counters.Actors)
	gauge(c.waiting, info.Counters.Waiting)
	gauge(c.pending, info.Counters.Pending)
	gauge(c.members, len(info.Members))
	queued := map[string]int{} // a peer has two links while one replaces the other
	for _, l := range info.Links {
		queued[l.Peer] += l.Queued
	}
	for _, m := range info.Members[1:] { // the first is this node
		reachable := 0
		if m.Reachable {
			reachable = 1
		}
		gauge(c.reachable, reachable, label(m.ID))
		gauge(c.queued, queued[m.ID], label(m.ID))
	}
}

// label returns the name of a node as the value of a label. A name may have any
// bytes, and Prometheus accepts only UTF-8.
func label(id string) string {
	if utf8.ValidString(id) {
		return id
	}
	return strconv.Quote(id)
}
