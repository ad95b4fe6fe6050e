//go:build linux && (systems || packages)

package apart

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

// TestBadDays plays the failures of the database, and the limits of the relay, on the walled network.
func TestBadDays(t *testing.T) {
	needNamespaces(t)
	for _, s := range []scene{
		{"crash-of-database", crashOfDatabase},
		{"absent-replica", absentReplica},
		{"failover", failover},
		{"ended-sessions", endedSessions},
		{"encrypted-shards", encryptedShards},
		{"connection-limit", connectionLimit},
		{"front-first", frontFirst},
		{"check-first", checkFirst},
		{"no-relay", noRelay},
		{"reader", reader},
	} {
		play(t, s.name, walled, shopInGo, s.play)
	}
	playAlone(t, "queue-with-paused-worker", walled, func(p *platform) { notificationQueue(p, false) })
	playAlone(t, "queue-with-paused-keeper", walled, func(p *platform) { notificationQueue(p, true) })
}

// crashOfDatabase lasts longer than the 15 s for which a session outlives its leader.
func crashOfDatabase(p *platform) {
	p.outage(p.startHosts(4), 20*time.Second, p.primary.Kill, func() { must(p.t, p.primary.Start(p.t.Context())) })
}

func absentReplica(p *platform) {
	replica := p.startReplica()
	p.outage(p.startHosts(4), 25*time.Second, replica.Kill, func() { must(p.t, replica.Start(p.t.Context())) })
}

func failover(p *platform) {
	replica := p.startReplica()
	p.outage(p.startHosts(4), 5*time.Second, p.primary.Kill, func() {
		must(p.t, replica.Promote(p.t.Context()))
		p.primary = replica
	})
}

// endedSessions ends all connections of a standby, of a further worker and of the leader, each three times.
func endedSessions(p *platform) {
	all := p.startHosts(4)
	charges := p.beginSlowCharges(all, all)
	customers := p.startTraffic(usualBytes, 0, all...)
	leader, workers := p.roles(all)
	for _, c := range []*process{workers[0], workers[2], leader} {
		for range 3 {
			p.endSessionsOf(c)
			p.order(usualBytes, all...)
			lasts(time.Second)
		}
	}
	lasts(5 * time.Second) // a session that is given up late repeats its charges too
	charges.finish()
	customers.stop()
}

// encryptedShards deploys three instances anew. A further worker never keeps a shard, so all its connections are the relay's.
func encryptedShards(p *platform) {
	const shards = 3
	key := make([]byte, 32)
	rand.Read(key)
	must(p.t, os.WriteFile(p.path("key"), []byte(base64.StdEncoding.EncodeToString(key)), 0o600))
	p.parameters.Set("encryption_key_file", p.path("key"))
	p.parameters.Set("shards", fmt.Sprint(shards))
	instances := p.startHosts(3)
	p.parameters.Set("keeper", "no")
	worker := p.start(host)
	p.parameters.Del("keeper")

	customers := p.startTraffic(usualBytes, 0, instances...)
	for i := range instances {
		p.replace(instances, i, customers, true)
		p.order(usualBytes, worker)
	}
	calm, most := 0, shards*sessionsOfShard+(len(instances)+1)*sessionsOfRelayed
	p.await(fmt.Sprintf("the worker to stay within %d connections, and all processes within %d", sessionsOfRelayed, most), func() bool {
		if calm++; p.sessionsOf(worker) > sessionsOfRelayed || p.sessions() > most {
			calm = 0
		}
		return calm == 30
	})
	p.note("the worker holds %d connections, and all processes %d", p.sessionsOf(worker), p.sessions())
	customers.stop()
}

// connectionLimit kills the leader of processes that have no connection to spare, and replaces it.
func connectionLimit(p *platform) {
	const processes = 6
	p.sql(fmt.Sprintf("ALTER ROLE %s CONNECTION LIMIT %d", owner, sessionsOfShard+processes*sessionsOfRelayed))
	all := p.startHosts(processes)
	leader, workers := p.roles(all)
	charges := p.beginSlowCharges(workers, all)
	customers := p.startTraffic(usualBytes, 0, workers...)
	p.kill(leader)
	p.order(usualBytes, append(workers, p.start(host))...)
	lasts(5 * time.Second) // a session that is given up late repeats its charges too
	charges.finish()
	customers.stop()
}

// notificationQueue pauses a standby or the leader under large orders. PostgreSQL keeps all notifications of the server from the oldest that some listener has
// not taken, and fails each NOTIFY when they fill its queue of 8 GiB.
func notificationQueue(p *platform, pausesLeader bool) {
	const (
		bytes     = 1_000_000
		answers   = 60 // their values are 360 MB
		mostInUse = 32 << 20
	)
	all := p.startHosts(4)
	leader, workers := p.roles(all)
	paused, others := workers[0], append(workers[1:], leader)
	if pausesLeader {
		paused, others = leader, workers
	}
	charges := p.beginSlowCharges(others, all)
	customers := p.startTraffic(bytes, 0, others...)
	p.pause(paused)

	application := p.connect("shop")
	defer application.Close(p.t.Context())
	_, err := application.Exec(p.t.Context(), "LISTEN application")
	must(p.t, err)
	peak := 0
	for began, first := now(), customers.answered.Load(); customers.answered.Load() < first+answers || now().Sub(began) < 10*time.Second; {
		p.awaitAnswers(customers, 1)
		ctx, cancel := context.WithTimeout(p.t.Context(), 5*time.Second)
		if _, err = application.Exec(ctx, "NOTIFY application"); err == nil {
			_, err = application.WaitForNotification(ctx)
		}
		cancel()
		if err != nil {
			p.t.Fatalf("the application's own notification: %v", err)
		}
		peak = max(peak, p.count("SELECT (pg_notification_queue_usage() * 2 ^ 33)::bigint"))
	}
	p.note("the queue of notifications has held up to %d KiB", peak>>10)
	if peak > mostInUse {
		p.t.Errorf("want at most %d KiB in the queue", mostInUse>>10)
	}
	customers.stop()
	charges.finish()
	must(p.t, paused.Group().Pause(false))
	p.order(usualBytes, paused)
}

func frontFirst(p *platform) {
	web := p.start(front)
	if p.leader() != web {
		p.t.Fatal("the only process is not the keeper")
	}
	p.handsOverToHost(web)
}

func checkFirst(p *platform) {
	checker := p.launch(longCheck)
	p.await("the first check", func() bool { return checker.Output() != "" })
	p.handsOverToHost()
	p.terminate(checker)
	p.succeeds(checker)
}

// handsOverToHost starts the first process that hosts the workflow, which must become the leader under orders.
func (p *platform) handsOverToHost(fronts ...*process) {
	worker := p.start(host)
	all := append(fronts, worker)
	charges := p.beginSlowCharges(all, []*process{worker})
	customers := p.startTraffic(usualBytes, 0, all...)
	p.await(worker.name+" to be the keeper", func() bool { return p.leader() == worker })
	p.note("%s is the keeper", worker.name)
	p.order(usualBytes, all...)
	charges.finish()
	customers.stop()
}

// noRelay also proves that the wall stands: without the relay, a second process does not become ready.
func noRelay(p *platform) {
	p.parameters.Set("relay", "no")
	first := p.startHosts(1)
	charges := p.beginSlowCharges(first, first)
	second := p.launch(host)
	advice := regexp.MustCompile(`relay=no.*advertise|advertise.*relay=no`)
	p.await(second.name+" to log a line that names relay=no and advertise", func() bool { return advice.MatchString(p.read(second.log)) })
	p.note("%s", advice.FindString(p.read(second.log)))
	if _, err := os.Stat(second.socket); err == nil {
		p.t.Errorf("%s is ready, although it cannot reach the keeper", second.name)
	}
	p.order(usualBytes, first...)
	charges.finish()
}

// reader checks that a role for reports, which can read the secret for joining, is still kept out by the wall.
func reader(p *platform) {
	all := p.startHosts(2)
	p.order(usualBytes, all...)
	charges := p.beginSlowCharges(all, all)
	p.sql("CREATE ROLE reader LOGIN", "GRANT USAGE ON SCHEMA pawl TO reader", "GRANT SELECT ON ALL TABLES IN SCHEMA pawl TO reader")
	command := p.pawl("reader", "runs", "ls")
	if code := p.exitCode(command); code == 0 || strings.Contains(command.Output(), p.books.ids[0]) {
		p.t.Errorf("for a role that may only read, pawl runs ls ends with the code %d, and prints:\n%s", code, command.Output())
	}
	p.note("the reader is told: %s", p.read(command.log))
	p.succeeds(p.pawl(owner, "runs", "ls"))
	charges.finish()
}
