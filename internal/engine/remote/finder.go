package remote

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/handshake"
)

const (
	probeEvery  = 50 * time.Millisecond // at most, for each host
	probeLeader = 5 * time.Second       // between two probes of the leader
)

// finder is the Dialer for several hosts of which one is the leader. It has a probe waiting
// in the Lobby of each standby, so it learns of a new leader at once, also if the previous
// one hangs. Of two hosts that both answer, the one with the higher epoch is the leader.
type finder struct {
	route Route
	hosts []*probed
	stop  context.CancelFunc
	owned sync.WaitGroup

	mu     sync.Mutex
	leader *probed       // nil: none has answered yet
	moved  chan struct{} // closed and replaced when leader changes
}

// probed is a host with the result of its last probe, which finder.mu guards.
type probed struct {
	client *Client
	epoch  uint64
	err    error
}

// openHosts is Open for a URL with several hosts.
func openHosts(ctx context.Context, u *url.URL, o engine.Options) (*Client, error) {
	var clients []*Client
	for host := range strings.SplitSeq(u.Host, ",") {
		one := *u
		one.Host = host
		c, err := newClient(&one, o)
		if err != nil {
			return nil, err
		}
		clients = append(clients, c)
	}
	return find(ctx, clients, o)
}

// ConnectHosts is Connect for several hosts of which one is the leader, each with a dialer
// of its own. It is for the process of one of these hosts, whose client joins whichever data the leader has: the
// first leader that it meets may be one of hosts on the wrong directories.
func ConnectHosts(ctx context.Context, hosts []Dialer, o engine.Options) (*Client, error) {
	var clients []*Client
	for _, d := range hosts {
		c := emptyClient(o)
		c.dialer, c.addr = d, d.String()
		clients = append(clients, c)
	}
	c, err := find(ctx, clients, o)
	if err == nil {
		c.anyOrigin = true
	}
	return c, err
}

// find returns a client of the leader among the servers of clients.
func find(ctx context.Context, clients []*Client, o engine.Options) (*Client, error) {
	life, stop := context.WithCancel(context.Background())
	f := &finder{stop: stop, moved: make(chan struct{})}
	for _, c := range clients {
		f.hosts = append(f.hosts, &probed{client: c, err: unavailable("no answer yet")})
	}
	for _, h := range f.hosts {
		f.owned.Go(func() { f.watch(life, h) })
	}
	if o.NoWait { // but for the first probes
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, helloTimeout)
		defer cancel()
		o.NoWait = false
	}
	c, err := Connect(ctx, f, o)
	if err != nil {
		f.close()
		return nil, err
	}
	c.finder, c.rejoin = f, clients[0].rejoin
	return c, nil
}

func (f *finder) close() {
	f.stop()
	f.owned.Wait()
}

// watch probes a host until ctx ends.
func (f *finder) watch(ctx context.Context, h *probed) {
	for ctx.Err() == nil {
		next, epoch := time.After(probeEvery), uint64(0)
		conn, _, w, err := h.client.greet(ctx, wire.Hello{Probe: true})
		if err == nil {
			epoch, _ = w.Epoch, conn.Close()
		}
		deposed := f.note(h, epoch, err)
		if deposed != nil || err != nil && final(err) {
			next = time.After(probeLeader)
		} else if errors.Is(err, handshake.ErrOlder) {
			next = time.After(olderPause)
		}
		select {
		case <-next:
		case <-deposed:
		case <-ctx.Done():
		}
	}
}

// note records the result of a probe. If the host has answered as the leader, it returns a
// channel that is closed when another one has.
func (f *finder) note(h *probed, epoch uint64, err error) (deposed <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	h.epoch, h.err = epoch, err
	if err == nil && (f.leader == nil || epoch > f.leader.epoch) {
		close(f.moved)
		f.leader, f.moved = h, make(chan struct{})
		f.route.Move(h.client.dial)
	}
	if err != nil || f.leader != h {
		return nil
	}
	return f.moved
}

// Dial implements Dialer.
func (f *finder) Dial(ctx context.Context) (net.Conn, string, error) {
	conn, token, err := f.route.Dial(ctx)
	if errors.Is(err, ErrNoLeader) {
		err = f.explain()
	}
	return conn, token, err
}

// explain returns why no host has answered as the leader. If most hosts reject this client or are too old, it
// is the error of one of those: the others cannot have a leader without them.
func (f *finder) explain() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	rejected := slices.DeleteFunc(slices.Clone(f.hosts), func(h *probed) bool {
		return h.err == nil || !final(h.err) && !errors.Is(h.err, handshake.ErrOlder)
	})
	if 2*len(rejected) > len(f.hosts) {
		return rejected[0].err
	}
	var causes []string
	for _, h := range f.hosts {
		causes = append(causes, fmt.Sprintf("%s: %v", h.client.addr, h.err))
	}
	return fmt.Errorf("no host is the leader; more than half of them must run (%s)", strings.Join(causes, "; "))
}

// String implements Dialer.
func (f *finder) String() string {
	var addrs []string
	for _, h := range f.hosts {
		addrs = append(addrs, h.client.addr)
	}
	return strings.Join(addrs, ",")
}

// Dialer finds the server of an engine that moves from one process to another. Its String says where it looks.
type Dialer interface {
	fmt.Stringer
	// Dial connects to the server as it is now, and returns the token that it wants to see proved.
	Dial(ctx context.Context) (conn net.Conn, token string, err error)
}

// Connect is Open for an engine whose server a dialer finds. When the server ends, or has moved, the worker
// resumes its session at the next one. It waits for that server without a limit: a process that ended would be restarted,
// and would then create empty data in the place of missing ones.
func Connect(ctx context.Context, d Dialer, o engine.Options) (*Client, error) {
	c := dialingClient(d, o)
	if err := c.probe(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

func dialingClient(d Dialer, o engine.Options) *Client {
	c := emptyClient(o)
	c.dialer, c.addr, c.mostPause = d, d.String(), 20*time.Millisecond
	c.rejoin = forever
	return c
}
