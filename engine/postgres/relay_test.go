//go:build systems

package postgres_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/faultnet"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/login"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

const relaySessions = `FROM pg_stat_activity WHERE starts_with(query, '/* pawl relay */')`

func TestRelayedConformance(t *testing.T) {
	p := rig.Postgres(t, "")
	leadertest.RelayedConformance(t, func(*testing.T) string { return emptyURL(p.Addr()) })
}

func TestRelayedBadDays(t *testing.T) {
	p := rig.Postgres(t, "")
	leadertest.BadDays(t, func(*testing.T) string { return emptyURL(p.Addr()) + leadertest.Apart })
	t.Run("encrypted", func(t *testing.T) {
		leadertest.BadDays(t, func(t *testing.T) string {
			return emptyURL(p.Addr()) + leadertest.Apart + "&encryption_key_file=" + leadertest.KeyFile(t)
		})
	})
}

func TestRelayedFailOver(t *testing.T) {
	primary := rig.Postgres(t, "", "synchronous_standby_names=*")
	replica := replicaOf(t, primary.Addr())
	s := leadertest.Open(t, emptyURL(primary.Addr()+","+replica.Addr())+leadertest.Apart, 2)
	s.Logs("its messages go through the database")
	primary.Kill()
	s.Must(replica.Promote(t.Context()))
	s.KeepsSessions()
	s.Check()
}

// The first host falls silent without a reset, and the second one answers all the time.
func TestRelayLeavesASilentHost(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "")
	first := proxyOf(t, p)
	s := leadertest.Open(t, emptyURL(first.Addr()+","+p.Addr())+leadertest.Apart, 2)
	first.Hold(faultnet.Back)
	s.KeepsSessions()
	s.Check()
}

// A transaction of the application notifies, and so holds the server's lock for NOTIFY while it waits for a replica.
func TestRelayOutlastsTheLockForNotify(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "")
	sql := psql(t, p)
	sql(`SET synchronous_commit = local; CREATE TABLE orders ()`)
	s := leadertest.Open(t, emptyURL(p.Addr())+leadertest.Apart, 2)
	sql(`ALTER SYSTEM SET synchronous_standby_names = 'away'`)
	sql(`SELECT pg_reload_conf()`)
	s.Await("a commit that waits", func() bool { return sql(`SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'`) != "" })
	sql(`SET lock_timeout = '10s'; NOTIFY orders`) // Pawl's own commit does not hold the lock
	application, done := psql(t, p), make(chan struct{})
	go func() {
		defer close(done)
		application(`INSERT INTO orders DEFAULT VALUES; NOTIFY orders`)
	}()
	s.Await("a relay that waits", func() bool { return sql(`SELECT pid `+relaySessions+` AND wait_event_type = 'Lock'`) != "" })
	time.Sleep(17 * time.Second) // the length of the outage: more than a session lasts without a leader
	sql(`ALTER SYSTEM RESET synchronous_standby_names`)
	sql(`SELECT pg_reload_conf()`)
	<-done
	s.KeepsSessions()
	s.Check()
}

func TestRelayOutlastsEndedSessions(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "")
	sql := psql(t, p)
	s := leadertest.Open(t, emptyURL(p.Addr())+leadertest.Apart, 2)
	for range 5 {
		if sql(`SELECT pg_terminate_backend(pid) `+relaySessions) == "" {
			t.Fatal("no session is of the relay")
		}
		s.KeepsSessions()
	}
	s.Check()
}

// The sessions of a paused process would keep all later notifications in the server's queue.
func TestPausedProcessHoldsNoNotifications(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "")
	sql := psql(t, p)
	s := leadertest.Open(t, "postgres://postgres@"+p.Addr()+"/postgres?schema=pawl"+leadertest.Apart, 1)
	standby := s.Start("")
	s.Await("three relays", func() bool { return sql(`SELECT count(*) `+relaySessions) == "[3]" })
	s.Must(system.Pause(standby.PID()))
	s.Await("a listener that blocks", func() bool {
		sql(`SELECT count(pg_notify('pawl', n || repeat('!', 7000))) FROM generate_series(1, 200) n`)
		return sql(`SELECT pid FROM pg_stat_activity WHERE wait_event = 'ClientWrite' AND state_change < now() - interval '1 s'`) != ""
	})
	s.Await("an empty queue", func() bool {
		return sql(`SELECT (SELECT count(*) `+relaySessions+`) = 2 AND pg_notification_queue_usage() < 0.00001`) == "[t]"
	})
	s.Must(system.Resume(standby.PID()))
	s.Check()
}

// A role that reads the log has the token. The leader's firewall has stopped it, and so does the relay.
func TestRelayNeedsWriteAccess(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "")
	sql := psql(t, p)
	sql(`CREATE ROLE shop LOGIN; CREATE SCHEMA pawl AUTHORIZATION shop; CREATE ROLE reports LOGIN; CREATE ROLE deputy LOGIN NOINHERIT IN ROLE shop;
		REVOKE SELECT ON pg_stat_activity FROM PUBLIC`)
	as := func(role string) string { return "postgres://" + role + "@" + p.Addr() + "/postgres?schema=pawl" }
	s := leadertest.Open(t, as("shop")+leadertest.Apart, 1)
	sql(`GRANT USAGE ON SCHEMA pawl TO reports; GRANT SELECT ON ALL TABLES IN SCHEMA pawl TO reports`)
	visit := func(url string) error {
		e, err := engine.Open(t.Context(), url, engine.Options{App: leadertest.App, Guest: true, NoWait: true, Logger: slog.New(slog.DiscardHandler)})
		if err == nil {
			e.Close()
		}
		return err
	}
	if err := visit(as("reports")); err == nil || !strings.Contains(err.Error(), "use a role that may insert") {
		t.Errorf("a reader: %v", err)
	}
	if err := visit(as("deputy") + "&role=shop"); err != nil {
		t.Errorf("a member of the owning role: %v", err)
	}
	s.Check()
}

func TestRelayCanBeTurnedOff(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "")
	with, without := emptyURL(p.Addr())+leadertest.Apart, emptyURL(p.Addr())
	leadertest.Open(t, with, 1)
	leadertest.Rejects(t, with+"&keeper=no&relay=no", "remove relay=no")
	leadertest.Rejects(t, with+"&relay=off", "not one of yes, no")
	e, err := engine.Open(t.Context(), without+leadertest.Apart+"&relay=no", engine.Options{App: leadertest.App, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	leadertest.Rejects(t, without+"&keeper=no", "since it has relay=no")
}

// The role's limit has no room for a further worker. That worker waits and says why, and the others outlive their leader.
func TestRelayLeavesRoomForTheNextLeader(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "")
	sql := psql(t, p)
	sql(`CREATE ROLE shop LOGIN; CREATE SCHEMA pawl AUTHORIZATION shop`)
	url := "postgres://shop@" + p.Addr() + "/postgres?schema=pawl" + leadertest.Apart
	s := leadertest.Open(t, url, 3)
	sql(`ALTER ROLE shop CONNECTION LIMIT 26`)
	var refusal error
	for i := 0; refusal == nil; i++ {
		if i == 26 {
			t.Fatal("the limit has refused no worker")
		}
		ctx, stop := context.WithTimeout(t.Context(), 10*time.Second)
		e, err := engine.Open(ctx, url+"&keeper=no", engine.Options{App: leadertest.App, Logger: slog.New(slog.DiscardHandler)})
		if stop(); err == nil {
			defer e.Close()
		}
		refusal = err
	}
	if !strings.Contains(fmt.Sprint(refusal), "raise max_connections") {
		t.Error(refusal)
	}
	s.Leader().Kill()
	s.KeepsSessions()
	s.Check()
}

// While all processes reach each other, the relay has no connection.
func TestNoRelayWithoutNeed(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "")
	sql := psql(t, p)
	s := leadertest.Open(t, emptyURL(p.Addr()), 4)
	s.Leader().Kill()
	s.Works()
	s.Await("no session of the relay", func() bool { return sql(`SELECT count(*) `+relaySessions) == "[0]" })
	s.Check()
}

// Containers share addresses, so a web server of this process's own container may answer at that of the leader.
func TestRelayPassesAStrangerAtTheLeadersAddress(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "")
	stranger := httptest.NewServer(http.NotFoundHandler())
	defer stranger.Close()
	url := emptyURL(p.Addr())
	s := leadertest.Open(t, url+"&listen=127.0.0.1:0&advertise="+stranger.Listener.Addr().String(), 2)
	s.Leader().Kill()
	s.KeepsSessions()
	s.Check()
}

func TestAMetricCountsRelayedWorkers(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "")
	s := leadertest.Open(t, emptyURL(p.Addr())+leadertest.Apart, 2)
	answer, request := httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost/metrics", nil)
	request.RemoteAddr = "127.0.0.1:1"
	s.App.Console(login.Anyone).ServeHTTP(answer, request)
	if text := answer.Body.String(); !strings.Contains(text, "\npawl_components 3\n") || !strings.Contains(text, "\npawl_components_relayed 2\n") {
		t.Errorf("the standby and the caller are relayed:\n%s", text)
	}
}
