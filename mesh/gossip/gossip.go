package gossip

import (
	"context"
	"crypto/hkdf"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/pawl-go/pawl/internal/sys/backoff"
	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/mesh"
)

// Config configures the gossip of a node. Only Listen is required.
type Config struct {
	// Listen is the address for gossip, UDP and TCP: an IP address or localhost, and
	// a port, which differs from the mesh's; port 0 picks one. An address that is
	// not loopback needs Secret.
	Listen string
	// Advertise is the address at which others reach this node's gossip. Empty: the
	// one it listens on, or with 0.0.0.0 the first private address of this machine.
	Advertise string
	// Seeds are gossip addresses of nodes to join; a host name may resolve to
	// several. Without seeds, this node waits for others to join it, or for
	// Node.Join.
	Seeds []string
	// Secret is shared by all nodes of the mesh and encrypts gossip. It may be the same
	// as mesh.Config.Secret. Without it, only the nodes of the same user can join.
	Secret []byte
	// Logger is slog.Default() if nil.
	Logger *slog.Logger

	transport memberlist.Transport // for tests
}

// seedRetry is the first delay between two attempts to reach the seeds; it doubles
// up to retellTime, the time between two reports of all members to the node.
const (
	seedRetry  = 500 * time.Millisecond
	retellTime = 5 * time.Second
)

// Members is a [mesh.Membership] for one node. Make it with [New], and give it to
// one [mesh.Config]. [mesh.Node.Join] takes peers with the address of their gossip,
// and with their name if the join is to wait until they are linked.
type Members struct {
	cfg   Config
	list  *memberlist.Memberlist
	addr  string
	stop  context.CancelFunc
	ended chan struct{} // closed when tend has returned
	joins sync.WaitGroup

	mu      sync.Mutex // guards what follows
	leaving bool
	stopped bool // joins gets no more
}

// New returns a membership; mesh.Start starts it.
func New(cfg Config) *Members { return &Members{cfg: cfg} }

// Start begins to gossip. It fails if the configuration is invalid or it cannot
// listen on the address. It does not fail if no seed answers: they are tried again.
func (m *Members) Start(self mesh.Member, sink mesh.MemberSink) error {
	conf, err := m.cfg.memberlist()
	if err != nil {
		return fmt.Errorf("gossip: %w", err)
	}
	conf.Name = self.ID
	told := &teller{self: self.ID, sink: sink, log: m.cfg.Logger.With("node", self.ID), meta: appendMeta(nil, self), known: map[string]life{}}
	conf.Events, conf.Delegate, conf.Conflict = told, told, told
	conf.Logger = newLog(told.log)
	if m.list, err = memberlist.Create(conf); err != nil {
		return fmt.Errorf("gossip on %s: %w", m.cfg.Listen, err)
	}
	m.addr = m.list.LocalNode().Address()
	ctx, stop := context.WithCancel(context.Background())
	m.stop, m.ended = stop, make(chan struct{})
	go m.tend(ctx, told)
	return nil
}

// Addr returns the address at which others reach this node's gossip, to be used as
// a seed. It is empty until the node has started.
func (m *Members) Addr() string { return m.addr }

// Join joins the nodes at the given gossip addresses. It fails if none of them
// answers, or when ctx ends.
func (m *Members) Join(ctx context.Context, peers []mesh.Peer) error {
	addrs := make([]string, 0, len(peers))
	for _, p := range peers {
		if p.Addr == "" {
			return fmt.Errorf("gossip: join %q: the address of its gossip is missing", p.ID)
		}
		addrs = append(addrs, p.Addr)
	}
	return m.ask(ctx, addrs)
}

var errStopped = errors.New("gossip: the node has stopped")

// ask calls memberlist's Join, which takes no context: it ends after its connection
// timeout at the latest, and Close waits for it.
func (m *Members) ask(ctx context.Context, addrs []string) error {
	if len(addrs) == 0 {
		return nil
	}
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("gossip: join: %w", err)
	}
	answered := make(chan error, 1) // of size 1: the caller may have stopped waiting
	m.mu.Lock()
	stopped := m.stopped
	if !stopped {
		m.joins.Go(func() {
			_, err := m.list.Join(addrs)
			answered <- err
		})
	}
	m.mu.Unlock()
	if stopped {
		return errStopped
	}
	select {
	case err := <-answered:
		if err != nil {
			return fmt.Errorf("gossip: no seed answers (is it the address of gossip, and the secret the same?): %w", err)
		}
		return nil
	case <-ctx.Done():
		return fmt.Errorf("gossip: join: %w", ctx.Err())
	}
}

// tend joins the seeds that are not members, and reports all members to the node, repeatedly.
func (m *Members) tend(ctx context.Context, told *teller) {
	defer close(m.ended)
	defer told.close()
	waits, joined := backoff.Doubling{Wait: seedRetry, Most: retellTime}, false
	for {
		err := m.ask(ctx, m.missing(ctx, told))
		switch {
		case err == nil && len(m.cfg.Seeds) > 0 && !joined:
			joined = true
			told.log.Info("gossip joined", "members", m.list.NumMembers())
		case err != nil && ctx.Err() == nil && !joined:
			told.log.Warn("gossip not joined yet", "err", err)
		}
		if joined || len(m.cfg.Seeds) == 0 {
			waits.Wait = retellTime
		}
		delay := waits.Next()
		if backoff.Sleep(ctx, delay-time.Duration(rand.Int64N(int64(delay/4)))) != nil { // not all at once
			return
		}
		told.retell()
	}
}

// missing returns the seeds that are not known to be members.
func (m *Members) missing(ctx context.Context, told *teller) (addrs []string) {
	known := told.heard()
	known[m.addr] = true
	for _, seed := range m.cfg.Seeds {
		for _, addr := range resolve(ctx, seed) {
			if !known[addr] {
				addrs = append(addrs, addr)
			}
		}
	}
	return addrs
}

// resolve looks up the host name of a seed. It returns a name that cannot be
// resolved unchanged: memberlist then reports the error.
func resolve(ctx context.Context, seed string) (addrs []string) {
	host, port, err := net.SplitHostPort(seed)
	if err != nil || net.ParseIP(host) != nil {
		return []string{seed}
	}
	ips, err := net.DefaultResolver.LookupHost(ctx, host)
	if err != nil {
		return []string{seed}
	}
	for _, ip := range ips {
		addrs = append(addrs, net.JoinHostPort(ip, port))
	}
	return addrs
}

// Leave makes Close announce that the node has left. It announces nothing itself,
// because others would cut the links on which the node still says goodbye.
func (m *Members) Leave(context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.leaving = true
	return nil
}

// leaveTime is the maximum time that Close spends on announcing that the node has left.
const leaveTime = time.Second

// Close ends gossip. After Leave, it first announces that the node has left; otherwise
// others report the node as failed.
func (m *Members) Close() error {
	if m.list == nil {
		return nil
	}
	m.mu.Lock()
	m.stopped = true
	leaving := m.leaving
	m.mu.Unlock()
	m.stop()
	<-m.ended
	var err error
	if leaving {
		err = m.list.Leave(leaveTime)
	}
	err = errors.Join(err, m.list.Shutdown())
	m.joins.Wait()
	return err
}

// memberlist returns the configuration for memberlist. It fills in defaults and
// returns an error for an invalid field.
func (c *Config) memberlist() (*memberlist.Config, error) {
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	host, port, err := split("Listen", c.Listen)
	if err != nil {
		return nil, err
	}
	conf := memberlist.DefaultLANConfig()
	if host.IsLoopback() {
		conf.GossipInterval = 100 * time.Millisecond
		conf.ProbeTimeout = 200 * time.Millisecond
		conf.PushPullInterval = 15 * time.Second
	} else if len(c.Secret) == 0 {
		return nil, fmt.Errorf("config: Listen %q can be reached from other machines: set Secret", c.Listen)
	}
	conf.BindAddr, conf.BindPort, conf.AdvertisePort = host.String(), port, port
	if c.Advertise != "" {
		host, port, err := split("Advertise", c.Advertise)
		if err != nil {
			return nil, err
		}
		conf.AdvertiseAddr, conf.AdvertisePort = host.String(), port
	}
	if len(c.Secret) == 0 {
		token, err := owner.Make()
		if err != nil {
			return nil, fmt.Errorf("config: set Secret: %w", err)
		}
		c.Secret = []byte(token.For("mesh"))
	}
	if conf.SecretKey, err = hkdf.Key(sha256.New, c.Secret, nil, "pawl mesh gossip 1", 32); err != nil {
		return nil, err
	}
	conf.Label = "pawl mesh"          // ignores memberlist clusters that are no mesh
	conf.DeadNodeReclaimTime = 1      // a dead node may return at another address at once
	conf.TCPTimeout = 3 * time.Second // Close may wait for it
	conf.DelegateProtocolMin, conf.DelegateProtocolMax, conf.DelegateProtocolVersion = 1, 1, 1
	conf.Transport = c.transport
	return conf, nil
}

// split parses an address of the configuration.
func split(field, addr string) (net.IP, int, error) {
	host, service, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, 0, fmt.Errorf("config: %s %q: write IP:PORT: %w", field, addr, err)
	}
	if host == "localhost" {
		host = "127.0.0.1"
	}
	ip := net.ParseIP(host)
	port, err := strconv.ParseUint(service, 10, 16)
	if ip == nil || err != nil {
		return nil, 0, fmt.Errorf("config: %s %q: write IP:PORT, with the address in numbers", field, addr)
	}
	return ip, int(port), nil
}
