//go:build systems

package postgres_test

import (
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/faultnet"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

func proxyOf(t *testing.T, p *servers.Postgres) *faultnet.Proxy {
	proxy, err := faultnet.Listen(p.Addr())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(proxy.Close)
	return proxy
}

func replicaOf(t *testing.T, addr string) *servers.Postgres {
	replica, err := servers.StartReplica(t.Context(), addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(replica.Close)
	return replica
}

// A reload makes the open sessions adopt a default that would lose the last commits in the crash.
func TestReloadThenCrash(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "", "wal_writer_delay=10s")
	url, sql := emptyURL(p.Addr()), psql(t, p)
	s := leadertest.Open(t, url, 1)
	sql(`ALTER SYSTEM SET synchronous_commit = off`)
	sql(`SELECT pg_reload_conf()`)
	s.Works()
	p.Kill()
	s.Must(p.Start(t.Context()))
	s.Check()
	leadertest.Finds(t, url, "commits", engine.Fine, "Pawl turns it on")
	leadertest.Finds(t, url, "losses", engine.Fine, "none")
}

// The default of this server would lose the last commits in the crash.
func TestServerCrashes(t *testing.T) {
	p := rig.Postgres(t, "", "synchronous_commit=off", "wal_writer_delay=10s")
	s := leadertest.Open(t, emptyURL(p.Addr()), 2)
	p.Kill()
	s.Logs("waiting for PostgreSQL")
	s.Must(p.Start(t.Context()))
	s.Check()
}

func TestConnectionsUsedUp(t *testing.T) {
	p := rig.Postgres(t, "")
	sql := psql(t, p)
	sql(`CREATE ROLE shop LOGIN; CREATE SCHEMA pawl AUTHORIZATION shop`)
	s := leadertest.Open(t, "postgres://shop@"+p.Addr()+"/postgres?schema=pawl", 2)
	sql(`ALTER ROLE shop CONNECTION LIMIT 0`)
	s.Works() // on the connections that it has
	sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'shop'`)
	s.Logs("raise max_connections")
	sql(`ALTER ROLE shop CONNECTION LIMIT -1`)
	s.Check()
}

// The server commits a frame, and the leader does not get the answer.
func TestCutDuringCommit(t *testing.T) {
	p := rig.Postgres(t, "")
	sql, proxy := psql(t, p), proxyOf(t, p)
	s := leadertest.Open(t, "postgres://postgres@"+proxy.Addr()+"/postgres?schema=pawl", 2)
	s.Await("a frame that is there twice", func() bool {
		proxy.Hold(faultnet.Back)
		time.Sleep(100 * time.Millisecond)
		proxy.Break()
		proxy.Release()
		s.Works()
		return sql(`SELECT FROM pawl.log GROUP BY frame HAVING count(*) > 1`) != ""
	})
	s.Leader().Kill()
	s.Check()
}

func TestFailOver(t *testing.T) {
	primary := rig.Postgres(t, "", "synchronous_standby_names=*")
	replica := replicaOf(t, primary.Addr())
	url := emptyURL(primary.Addr() + "," + replica.Addr())
	s := leadertest.Open(t, url, 2)
	leadertest.Finds(t, url, "replicas", engine.Fine, "commits wait for a replica")
	primary.Kill()
	s.Must(replica.Promote(t.Context()))
	s.Check()
}

// The engine stops until an operator accepts the loss, and then continues from the state of the replica. No worker keeps newer
// state in memory, and neither ids nor fence tokens are given out again.
func TestFailOverWithLoss(t *testing.T) {
	t.Parallel()
	primary := rig.Postgres(t, "")
	link := proxyOf(t, primary)
	replica := replicaOf(t, link.Addr())
	url := emptyURL(primary.Addr() + "," + replica.Addr())
	s := leadertest.Open(t, url, 2)
	leadertest.Finds(t, url, "replicas", engine.Warning, "set synchronous_standby_names")
	s.Pause()
	ids := []string{"a", "b", "c", "d", "e", "f"} // some on each worker
	for _, id := range ids {
		s.Counts(id, 1)
	}
	written, onReplica := strings.Trim(psql(t, primary)(`SELECT pg_current_wal_lsn()`), "[]"), psql(t, replica)
	s.Await("the replica", func() bool { return onReplica(`SELECT pg_last_wal_receive_lsn() >= '`+written+`'`) == "[t]" })
	link.Refuse()
	for _, id := range ids {
		s.Counts(id, 2)
	}
	undone := s.Stamp("a")
	primary.Kill()
	s.Must(replica.Promote(t.Context()))
	s.Logs("records at least")
	const command = "pawl accept-loss --engine URL"
	s.Logs(command)
	leadertest.Finds(t, url, "log", engine.Unsafe, command)
	for _, want := range []string{"The loss is recorded", "nothing was changed"} {
		rig.Start(t, "operator", nil, rig.Pawl(t), "accept-loss", "--app", leadertest.App, "--engine", url).Line(want)
	}
	for _, id := range ids {
		s.Counts(id, 2)
	}
	if now := s.Stamp("a"); now.Step == undone.Step || now.Token <= undone.Token {
		t.Errorf("%+v follows %+v", now, undone)
	}
	s.Start("")
	s.Leader().Kill() // the record outlasts the leader that made it
	s.Counts("a", 3)
	s.ReportsLoss()
	leadertest.Finds(t, url, "losses", engine.Warning, "failover")
}
