//go:build linux && (systems || packages)

package apart

import (
	"slices"
	"strings"
	"testing"
	"time"
)

type scene struct {
	name string
	play func(*platform)
}

// TestScenes plays the usual days of a deployment on each network.
func TestScenes(t *testing.T) {
	needNamespaces(t)
	for _, n := range []network{open, walled, socket} {
		for _, s := range []scene{
			{"replicas", replicas},
			{"web-and-worker", webAndWorker},
			{"rolling", rolling},
			{"laptop", laptop},
			{"pipeline", pipeline},
			{"killed-keeper", killedLeader},
			{"killed-worker", func(p *platform) { lostWorker(p, p.kill) }},
			{"paused-worker", func(p *platform) { lostWorker(p, p.pause) }},
			{"restart", plannedRestart},
			{"connections", connections},
		} {
			play(t, string(n)+"/"+s.name, n, shopInGo, s.play)
		}
		playAlone(t, string(n)+"/large", n, largeValues)
	}
}

func replicas(p *platform) {
	p.order(usualBytes, slices.Repeat(p.startHosts(3), 20)...)
	for _, command := range []string{"ps", "doctor"} {
		c := p.pawl(owner, command)
		p.exitCode(c) // the doctor may warn of this machine's settings
		isNamed := strings.Contains(c.Output(), "direct connection to the leader: p2, p3.")
		if isRelayed := p.network != open && !*routed; isNamed != isRelayed {
			p.t.Errorf("pawl %s is to name the relayed processes:\n%s", command, c.Output())
		}
	}
}

func webAndWorker(p *platform) {
	web := p.start(front)
	p.start(host)
	for range 20 {
		p.order(usualBytes, web)
	}
}

// rolling deploys a single instance four times. Every other time, charges are under way when the old process is told to end.
func rolling(p *platform) {
	current := p.startHosts(1)
	customers := p.startTraffic(usualBytes, 0, current...)
	for round := range 4 {
		p.replace(current, 0, customers, round%2 == 1)
	}
	p.awaitAnswers(customers, 8)
	customers.stop()
}

// replace deploys one of the instances anew. As on a platform, the old process ends only when the new one has the traffic.
func (p *platform) replace(instances []*process, i int, customers *traffic, withSlowCharges bool) {
	old := instances[i]
	instances[i] = p.start(host)
	customers.routeTo(instances...)
	lasts(time.Second)
	if withSlowCharges {
		charges := p.beginSlowCharges(instances, p.serving())
		p.terminate(old)
		lasts(2 * time.Second)
		charges.finish()
	} else {
		p.terminate(old)
	}
	p.succeeds(old)
	p.awaitAnswers(customers, 8)
}

// laptop runs an operator's commands from a machine that has only a tunnel to the database.
func laptop(p *platform) {
	p.order(usualBytes, p.start(host))
	if runs := p.succeeds(p.pawl(owner, "runs", "ls")); !strings.Contains(runs, p.books.ids[0]) {
		p.t.Errorf("pawl runs ls does not show the order %s:\n%s", p.books.ids[0], runs)
	}
	p.succeeds(p.pawl(owner, "problems"))
	p.succeeds(p.pawl(owner, "backup", p.path("backup")))
}

// pipeline checks a build before its deployment, while the old build runs.
func pipeline(p *platform) {
	p.order(usualBytes, p.start(host))
	p.succeeds(p.launch(check))
}

func killedLeader(p *platform) {
	leader, workers := p.roles(p.startHosts(3))
	customers := p.startTraffic(usualBytes, 0, workers[1])
	lasts(2 * time.Second)
	p.kill(leader)
	lasts(6 * time.Second)
	p.awaitAnswers(customers, 8)
	customers.stop()
}

func lostWorker(p *platform, lose func(*process)) {
	leader, workers := p.roles(p.startHosts(3))
	customers := p.startTraffic(usualBytes, 0, leader)
	lasts(2 * time.Second)
	lose(workers[0])
	lasts(8 * time.Second)
	p.awaitAnswers(customers, 8)
	customers.stop()
}

func plannedRestart(p *platform) {
	p.outage(p.startHosts(3), 5*time.Second,
		func() { must(p.t, p.primary.Stop(p.t.Context())) },
		func() { must(p.t, p.primary.Start(p.t.Context())) })
}

// outage takes the database away for a time, under orders at all processes. In each process one charge ends during the outage,
// and another outlasts it.
func (p *platform) outage(all []*process, length time.Duration, begin, end func()) {
	shorter, longer := p.beginSlowCharges(all, all), p.beginSlowCharges(all, all)
	customers := p.startTraffic(usualBytes, length, all...)
	p.note("the outage begins")
	begin()
	lasts(length / 2)
	shorter.release()
	lasts(length / 2)
	end()
	p.note("the outage is over")
	p.order(usualBytes, all...)
	p.note("all processes answer")
	shorter.finish()
	lasts(5 * time.Second) // a session that is given up only after the outage repeats its charges too
	longer.finish()
	customers.stop()
}

func largeValues(p *platform) {
	p.order(3_000_000, slices.Repeat(p.startHosts(3), 2)...)
}

// The connections that docs/operate/postgres.md asks for.
const (
	sessionsOfShard   = 16 // of its leader and its standbys
	sessionsOfRelayed = 2  // of each relayed process
)

// connections checks that a worker which reaches the leader holds no connection, and a relayed worker only two.
func connections(p *platform) {
	const processes = 12
	p.order(usualBytes, p.startHosts(processes)...)
	lasts(5 * time.Second) // the connections of the starts end
	most := sessionsOfShard
	if p.network != open {
		most += processes * sessionsOfRelayed
	}
	held := p.sessions()
	p.note("%d processes hold %d connections", processes, held)
	if held > most {
		p.t.Errorf("want at most %d connections", most)
	}
}
