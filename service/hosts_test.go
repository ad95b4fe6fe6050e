package service_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/memfs"
	"github.com/pawl-go/pawl/queue/replica"
)

// hosts is a replica set in this process. Each host has a disk in memory, and can be killed.
type hosts struct {
	*testing.T
	ctx    context.Context
	ids    []replica.HostID
	queues []string
	tune   func(*replica.QueueConfig)
	disks  map[replica.HostID]*memfs.FS
	up     map[replica.HostID]*replica.Host
	// silence is the time for which a takeover by force waits, on the hosts that open next; 0: a minute.
	silence time.Duration

	mu    sync.Mutex
	addrs map[replica.HostID]string // of the hosts that can be reached
	conns map[replica.HostID][]net.Conn
}

func newHosts(t *testing.T, n int, tune func(*replica.QueueConfig), queues ...string) *hosts {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	h := &hosts{
		T: t, ctx: ctx, queues: queues, tune: tune, disks: map[replica.HostID]*memfs.FS{}, up: map[replica.HostID]*replica.Host{},
		addrs: map[replica.HostID]string{}, conns: map[replica.HostID][]net.Conn{},
	}
	t.Cleanup(func() {
		cancel()
		for id := range h.up {
			h.kill(id)
		}
	})
	for id := range replica.HostID(n) {
		h.ids, h.disks[id+1] = append(h.ids, id+1), memfs.New()
	}
	for _, id := range h.ids {
		h.open(id)
	}
	for _, q := range h.up[1].Queues() {
		_, err := q.Tenure(ctx)
		h.must(err)
	}
	return h
}

func (h *hosts) must(err error) {
	h.Helper()
	if err != nil {
		h.Fatal(err)
	}
}

func (h *hosts) open(id replica.HostID) {
	cfg := replica.Config{
		Self: id, Insecure: true, Listen: "127.0.0.1:0", Logger: quiet(), BootID: func() string { return "one" },
		HeartbeatInterval: 20 * time.Millisecond, HeartbeatTimeout: time.Minute, LeaseTimeout: time.Minute,
		Dial: func(ctx context.Context, peer string) (net.Conn, error) { return h.dial(ctx, id, peer) },
	}
	for _, peer := range h.ids {
		cfg.Peers = append(cfg.Peers, replica.Peer{ID: peer, Addr: fmt.Sprint(peer)})
	}
	for _, name := range h.queues {
		q := replica.QueueConfig{
			Name: name, Dir: name, Queue: queue.Config{FS: h.disks[id], CycleBytes: 16 << 10, Durability: queue.Process},
			Replica: core.Config{Hosts: h.ids, Master: 1, Acknowledge: true, Strategy: core.Majority()},
		}
		q.Replica.HeartbeatInterval, q.Replica.HeartbeatTimeout = cfg.HeartbeatInterval, cmp.Or(h.silence, cfg.HeartbeatTimeout)
		if h.tune != nil {
			h.tune(&q)
		}
		cfg.Queues = append(cfg.Queues, q)
	}
	host, err := replica.Open(cfg)
	h.must(err)
	h.up[id] = host
	h.join(id)
}

func (h *hosts) dial(ctx context.Context, from replica.HostID, peer string) (net.Conn, error) {
	to, _ := strconv.Atoi(peer)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.addrs[from] == "" || h.addrs[replica.HostID(to)] == "" {
		return nil, errors.New("the host is cut off")
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", h.addrs[replica.HostID(to)])
	if err == nil {
		for _, id := range []replica.HostID{from, replica.HostID(to)} {
			h.conns[id] = append(h.conns[id], conn)
		}
	}
	return conn, err
}

// join lets a host connect.
func (h *hosts) join(id replica.HostID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.addrs[id] = h.up[id].Addr().String()
}

// cut ends the connections of a host, and lets it make no others.
func (h *hosts) cut(id replica.HostID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, conn := range h.conns[id] {
		_ = conn.Close()
	}
	h.addrs[id], h.conns[id] = "", nil
}

// kill ends a host without a word to the others. Later writes of its service do not reach the disk that the host gets next.
func (h *hosts) kill(id replica.HostID) {
	h.cut(id)
	_ = h.up[id].Close() // first, since a copy of mapped files that are being written is no state that a kill can leave
	h.disks[id] = h.disks[id].Kill()
	delete(h.up, id)
}

func (h *hosts) takeOver(id replica.HostID, force bool) {
	h.Helper()
	for _, q := range h.up[id].Queues() {
		_, err := q.TakeOver(h.ctx, force)
		h.must(err)
		_, err = q.Tenure(h.ctx)
		h.must(err)
	}
}

// awaitCopies waits until each running host has all entries of a source, and may take part in a takeover.
func (h *hosts) awaitCopies(source replica.HostID) {
	h.Helper()
	for _, host := range h.up {
		for _, q := range host.Queues() {
			last := h.up[source].Queue(q.Name()).Last()
			h.must(q.WaitStats(h.ctx, func(s replica.Stats) bool { return s.Source == source && s.Counted >= last && s.Trust == "whole" }))
		}
	}
	for _, q := range h.up[source].Queues() { // a switch goes by what the source knows
		h.must(q.WaitStats(h.ctx, func(s replica.Stats) bool {
			return !slices.ContainsFunc(s.Sinks, func(sink replica.SinkStats) bool {
				return h.up[sink.Host] != nil && (sink.State != "live" || sink.Trust != "whole")
			})
		}))
	}
}

// eventually waits for a condition on the files of a host, which no event announces. A host checks its files at each tick.
func (h *hosts) eventually(q *replica.Queue, what string, holds func() bool) {
	h.Helper()
	if err := q.WaitStats(h.ctx, func(replica.Stats) bool { return holds() }); err != nil {
		positions, _ := q.Local().Positions()
		h.Fatalf("%s: %v; the queue has %s to %s, and the positions %+v", what, err, q.Local().First(), q.Last(), positions)
	}
}
