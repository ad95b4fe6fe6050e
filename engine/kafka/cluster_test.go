//go:build systems

package kafka_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles/tlstest"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

func freePort(t *testing.T) string {
	addrs, err := ports.Addresses(1)
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(addrs[0])
	return port
}

// answers waits until the answer of a Redis to a command contains a text.
func answers(t *testing.T, r *servers.Redis, text string, args ...any) {
	t.Helper()
	for began := time.Now(); !strings.Contains(command(t, r, args...), text); time.Sleep(20 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatalf("%v does not answer with %q", args, text)
		}
	}
}

// primaryOfAll starts a cluster of one node, and returns it with the port of its bus.
func primaryOfAll(t *testing.T, settings ...string) (*servers.Redis, string) {
	bus := freePort(t)
	r := rig.Redis(t, append([]string{"--cluster-enabled", "yes", "--cluster-port", bus, "--repl-diskless-sync-delay", "0"}, settings...)...)
	command(t, r, "CLUSTER", "ADDSLOTSRANGE", 0, 16383)
	answers(t, r, "cluster_state:ok", "CLUSTER", "INFO")
	return r, bus
}

// shelfAt returns the shelf of a URL. It waits while Redis is away, as that of a leader does.
func shelfAt(t *testing.T, url string) shelf.Shelf {
	s, err := leadertest.System(t, url).Shelf(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return shelf.Patient(s, slog.New(slog.DiscardHandler))
}

func takes(t *testing.T, s shelf.Shelf, tenure uint64) {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), 50*time.Second) // less than the minute after which the client reloads the slots anyway
	defer stop()
	if _, err := s.Take(ctx, tenure); err != nil {
		t.Fatal(err)
	}
}

func TestClusterWithOnePrimaryFailsOver(t *testing.T) {
	t.Parallel()
	first, bus := primaryOfAll(t)
	second := rig.Redis(t, "--cluster-enabled", "yes", "--cluster-port", freePort(t), "--repl-diskless-sync-delay", "0")
	host, port, _ := net.SplitHostPort(address(first))
	id := command(t, first, "CLUSTER", "MYID")
	command(t, second, "CLUSTER", "MEET", host, port, bus)
	answers(t, second, id, "CLUSTER", "NODES")
	command(t, second, "CLUSTER", "REPLICATE", id)
	answers(t, second, "master_link_status:up", "INFO")
	answers(t, first, "slave "+id, "CLUSTER", "NODES")
	s := shelfAt(t, fake(t)+"?redis="+first.URL())
	takes(t, s, 1)

	command(t, second, "CLUSTER", "FAILOVER", "TAKEOVER")
	answers(t, first, "master_link_status:up", "INFO")
	takes(t, s, 2)

	second.Kill()
	command(t, first, "CLUSTER", "FAILOVER", "TAKEOVER")
	takes(t, s, 3)
}

// Behind a forwarded port, the address that a node announces cannot be reached.
func TestClusterNodeBehindAnotherAddress(t *testing.T) {
	t.Parallel()
	r, _ := primaryOfAll(t, "--cluster-announce-port", freePort(t))
	url := fake(t) + "?redis=" + r.URL()
	leadertest.Finds(t, url, "cluster", engine.Warning, "stops at a fail-over")
	takes(t, shelfAt(t, url), 1)
}

// The certificate is for the host of the URL, and not for the address that the cluster and the sentinel announce.
func TestTLSToAnnouncedAddresses(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has a second address on the loopback")
	}
	t.Parallel()
	const announced = "127.0.0.2"
	ca := tlstest.New(t, "ca")
	own, brokers := ca.Pair(t, "server"), fake(t)
	secured := func(port string) []string {
		return []string{
			"--bind", "127.0.0.1", announced, "--tls-port", port, "--tls-cert-file", own.Cert, "--tls-key-file", own.Key,
			"--tls-ca-cert-file", string(ca.Authority()), "--tls-auth-clients", "no",
		}
	}
	at := func(port, query string) string {
		return brokers + "?redis_ca=" + string(ca.Authority()) + "&redis=" + url.QueryEscape("rediss://localhost:"+port+query)
	}

	node := freePort(t)
	primaryOfAll(t, append(secured(node), "--tls-cluster", "yes", "--cluster-announce-ip", announced)...)
	takes(t, shelfAt(t, at(node, "?addr=localhost:"+node)), 1)

	primary, sentinel, config := freePort(t), freePort(t), filepath.Join(t.TempDir(), "sentinel")
	rig.Redis(t, secured(primary)...)
	os.WriteFile(config, fmt.Appendf(nil, "port 0\ntls-replication yes\nsentinel monitor m %s %s 1\n", announced, primary), 0o600)
	rig.Start(t, "Sentinel", nil, "redis-server", append([]string{config, "--sentinel"}, secured(sentinel)...)...).Listening("127.0.0.1:" + sentinel)
	takes(t, shelfAt(t, at(sentinel, "?master_name=m")), 1)
}
