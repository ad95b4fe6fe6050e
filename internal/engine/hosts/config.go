package hosts

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/internal/replica/elect"
	"github.com/pawl-go/pawl/queue/replica"
)

// The pace of the hosts. The lease of a leader is over before another host takes its place.
const (
	heartbeat = 250 * time.Millisecond
	timeout   = time.Second
	lease     = 700 * time.Millisecond
)

// Config describes a host.
type Config struct {
	Hosts []string // HOST:PORT of each, in the same order on all of them; the first is the first leader
	Self  int      // index of this host in Hosts
	// Token is known to all hosts and workers. Without one, the caller must pass on only
	// connections that it trusts: those of the loopback, or with mutual TLS.
	Token string
	TLS   *tls.Config // for connections to the hosts; nil: none

	Engine  *url.URL       // local:DIR with its parameters
	Options engine.Options // App and Logger are required
	Server  remote.ServerConfig
}

// Find checks a list of hosts, and returns the index of the one that is named by HOST:PORT or HOST.
func Find(hosts []string, name string) (int, error) {
	if len(hosts) < elect.MinHosts || len(hosts) > core.MaxHosts {
		return 0, fmt.Errorf("%d hosts are named: name %d to %d, since more than half of them must run", len(hosts), elect.MinHosts, core.MaxHosts)
	}
	var found []int
	for i, addr := range hosts {
		host, port, err := net.SplitHostPort(addr)
		switch {
		case err != nil || host == "" || port == "":
			return 0, fmt.Errorf("%q is no address: write HOST:PORT", addr)
		case slices.Index(hosts, addr) != i:
			return 0, fmt.Errorf("%s is named twice", addr)
		case name == addr || name == host:
			found = append(found, i)
		}
	}
	if len(found) != 1 {
		return 0, fmt.Errorf("%q matches %d of the hosts: name this host as one of %s", name, len(found), strings.Join(hosts, ", "))
	}
	return found[0], nil
}

// replica returns the configuration of the replication, to which other hosts connect at l.
func (c *Config) replica(l net.Listener) replica.Config {
	cfg := replica.Config{
		Self: replica.HostID(c.Self + 1), Cluster: c.Options.App,
		Secret: []byte(c.Token), Insecure: c.Token == "", Listener: l, Dial: c.dial, Identify: true,
		HeartbeatInterval: heartbeat, HeartbeatTimeout: timeout, LeaseTimeout: lease,
	}
	journal := core.Config{Master: 1, Acknowledge: true, Strategy: core.Majority(), FlushToCount: true, StoreCounted: 2 * heartbeat}
	for i, addr := range c.Hosts {
		id := replica.HostID(i + 1)
		cfg.Peers = append(cfg.Peers, replica.Peer{ID: id, Name: addr, Addr: addr})
		journal.Hosts = append(journal.Hosts, id)
	}
	cfg.Secrets = c.Server.Tokens
	cfg.Queues = []replica.QueueConfig{{Name: "journal", Replica: journal, Automatic: true}}
	return cfg
}

func (c *Config) dial(ctx context.Context, addr string) (net.Conn, error) {
	if c.TLS != nil {
		return (&tls.Dialer{Config: c.TLS}).DialContext(ctx, "tcp", addr)
	}
	return (&net.Dialer{}).DialContext(ctx, "tcp", addr)
}

// peer is the remote.Dialer and the net.Addr of one host.
type peer struct {
	cfg  *Config
	addr string
}

func (p peer) Network() string { return "tcp" }

func (p peer) String() string { return p.addr }

func (p peer) Dial(ctx context.Context) (net.Conn, string, error) {
	c, err := p.cfg.dial(ctx, p.addr)
	if tokens := p.cfg.Server.Tokens; tokens != nil {
		return c, tokens()[0], err
	}
	return c, p.cfg.Token, err
}
