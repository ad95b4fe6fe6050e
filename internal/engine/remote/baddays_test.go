package remote_test

import (
	"context"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/queue"
)

// virtualSite has servers and workers in memory, on virtual time. It is the remote.Dialer of its newest server.
type virtualSite struct {
	*testing.T
	host    *memnet.Host
	addr    atomic.Value
	options engine.Options
}

func onVirtualSite(t *testing.T, run func(*virtualSite)) {
	synctest.Test(t, func(t *testing.T) {
		s := &virtualSite{T: t, host: memnet.New(func() time.Duration { return time.Millisecond }).Host()}
		s.options = engine.Options{App: "test", Logger: slog.New(slog.DiscardHandler)}
		t.Cleanup(func() {
			s.host.Kill()
			time.Sleep(time.Minute) // for the timers of connections
		})
		run(s)
	})
}

func (s *virtualSite) String() string { return "the site" }

func (s *virtualSite) Dial(ctx context.Context) (net.Conn, string, error) {
	c, err := s.host.Dial(ctx, s.addr.Load().(string))
	return c, "", err
}

func (s *virtualSite) must(err error) {
	if s.Helper(); err != nil {
		s.Fatal(err)
	}
}

func (s *virtualSite) open(d *memdisk.Disk) remote.Host {
	eng, err := d.Open(queue.Process, s.options)
	s.must(err)
	return eng.(remote.Host)
}

func (s *virtualSite) serve(eng remote.Host) (stop func()) {
	server, err := remote.NewServer(eng, remote.ServerConfig{App: s.options.App, Logger: s.options.Logger})
	s.must(err)
	l, err := s.host.Listen(s.Context(), "")
	s.must(err)
	s.addr.Store(l.Addr().String())
	server.Serve(l, "")
	return func() {
		s.must(server.Close())
		s.must(eng.Close())
	}
}

func (s *virtualSite) join(name string, options ...func(*remote.Client)) *dispatch.Worker {
	client, err := remote.Connect(s.Context(), s, s.options)
	s.must(err)
	for _, set := range options {
		set(client)
	}
	c, err := dispatch.New(dispatch.Config{Name: name, Logger: s.options.Logger})
	s.must(err)
	s.must(c.Join(s.Context(), client))
	s.Cleanup(func() {
		_ = c.Close(s.Context())
		_ = client.Close()
	})
	return c
}

// comesBackLate serves the data after twice the default of the parameter rejoin, and requires that the worker joins.
func (s *virtualSite) comesBackLate(d *memdisk.Disk, c *dispatch.Worker) {
	time.Sleep(12 * time.Minute)
	defer s.serve(s.open(d))()
	time.Sleep(time.Minute)
	s.must(c.Session().Operator().Ready(s.Context()))
}

// A process on PostgreSQL or Kafka outlasts any absence of its data, since a restarted process would create empty ones.
func TestWaitForDataHasNoLimit(t *testing.T) {
	onVirtualSite(t, func(s *virtualSite) {
		disk := memdisk.New(1)
		stop := s.serve(s.open(disk))
		worker := s.join("worker")
		stop()
		s.comesBackLate(disk, worker)
	})
}

// A worker that has refused other data keeps waiting while their server is stopped for the repair.
func TestRejoinOutlastsTheRepairOfOtherData(t *testing.T) {
	onVirtualSite(t, func(s *virtualSite) {
		disk := memdisk.New(1)
		stop := s.serve(s.open(disk))
		worker := s.join("worker", remote.RejoinByDefault)
		stop()
		time.Sleep(time.Minute)
		stop = s.serve(s.open(memdisk.New(2)))
		time.Sleep(time.Second)
		stop()
		s.comesBackLate(disk, worker)
	})
}

// blockable is an engine that can give the worker "worker" an answer whose record is never committed.
type blockable struct {
	remote.Host
	remote.Examined
	worker engine.Handler
}

const neverCommitted = engine.Position(1 << 60)

func (b *blockable) JoinLasting(ctx context.Context, c engine.Claim, h engine.Handler) (engine.Lasting, error) {
	if c.Name == "worker" {
		b.worker = h
	}
	return b.Host.JoinLasting(ctx, c, h)
}

func TestStuckConnectionIsReported(t *testing.T) {
	onVirtualSite(t, func(s *virtualSite) {
		inner := s.open(memdisk.New(1))
		eng := &blockable{Host: inner, Examined: inner.(remote.Examined)}
		defer s.serve(eng)()
		s.join("worker")
		doctor := s.join("doctor")
		findings := func() []engine.Finding {
			time.Sleep(11 * time.Second)
			stats, err := doctor.Session().Operator().Stats(s.Context())
			s.must(err)
			return stats.Findings
		}
		if found := findings(); len(found) > 0 {
			s.Errorf("idle connections are reported: %+v", found)
		}
		eng.worker.Respond(engine.Response{Outcome: &engine.Outcome{}, At: neverCommitted})
		if found := findings(); len(found) != 1 || !strings.Contains(found[0].Says, "of worker has been stuck") || !strings.Contains(found[0].Says, "waits for a commit") {
			s.Errorf("the findings are %+v", found)
		}
	})
}
