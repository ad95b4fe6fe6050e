//go:build systems

package main

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// twoServers is the URL of four shards, of which the last two are on a second server.
type twoServers struct {
	url           string // with FIRST and SECOND for the hosts
	first, second string
	killSecond    func()
	startSecond   func(context.Context) error
}

func (s twoServers) with(first, second string) string {
	return strings.NewReplacer("FIRST", first, "SECOND", second).Replace(s.url)
}

func TestTroubleOfShardsOnRealServers(t *testing.T) {
	t.Parallel()
	const shards = "shards=4&host.2=SECOND&host.3=SECOND"
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		first, second := rig.Postgres(t, ""), rig.Postgres(t, "")
		troubleOfShards(t, twoServers{"postgres://postgres@FIRST/postgres?" + shards, first.Addr(), second.Addr(), second.Kill, second.Start})
	})
	t.Run("kafka", func(t *testing.T) {
		t.Parallel()
		first, second := newGoldenKafka(t), rig.Kafka(t, 1)
		troubleOfShards(t, twoServers{
			"kafka://FIRST?redis=" + first.redisURL + "&single.2=yes&single.3=yes&" + shards, strings.Join(first.brokers, ","), second.Brokers(),
			func() { second.Kill(0) }, func(context.Context) error { return second.Start(0) },
		})
	})
}

// slowTill is an actor whose charge lasts until the test lets it end.
type slowTill struct {
	attempts *atomic.Int32
	ends     <-chan struct{}
}

func (*slowTill) ActorType() string { return "SlowTill" }

func (s *slowTill) Charge(ctx context.Context, _ int) (int, error) {
	return pawl.Act(ctx, "charge", func(ctx context.Context) (int, error) {
		s.attempts.Add(1)
		select {
		case <-s.ends:
			return 1, nil
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	})
}

// Pass tells a till to add 1.
func (*slowTill) Pass(ctx context.Context, to string) (int, error) {
	return 0, pawl.Tell(ctx, pawl.Actor[*tenantTill](to), (*tenantTill).Add, 1)
}

func tenantOf(shard int) string {
	for i := 0; ; i++ {
		if id := fmt.Sprint("t", i); (engine.Actor{ID: id}).Shard(4) == shard {
			return id
		}
	}
}

// Two charges run from before a deployment until after an outage of the other shards, and begin once. The work that the outage holds up
// ends when the server is back.
func troubleOfShards(t *testing.T, s twoServers) {
	// A short lease and a short wait for sessions would make the verdict depend on the load of the machine.
	s.url += "&lease=2s&resume_timeout=10s"
	url, ends := s.with(s.first, s.second), make(chan struct{})
	var attempts atomic.Int32
	patient, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	app, err := pawl.Open(patient, url, pawl.Config{App: "shop", Version: "v1", Logger: slog.New(slog.NewTextHandler(t.Output(), nil))})
	succeeds(t, err)
	defer app.Close()
	pawl.Register[tenantTill](app)
	pawl.RegisterFunc(app, func(string) *slowTill { return &slowTill{&attempts, ends} })
	succeeds(t, app.Start(patient))
	ctx := app.Context(patient)
	var charges []*pawl.Future[int]
	for shard := range 2 {
		charges = append(charges, pawl.Go(ctx, pawl.Actor[*slowTill](tenantOf(shard)), (*slowTill).Charge, 0))
	}

	serve := func(url string) *rig.Process {
		return rig.Start(t, "server", nil, "pawl", "serve", "--app", "shop", "--engine", url, "--listen", "127.0.0.1:0")
	}
	for wrong, advice := range map[string]string{
		strings.Replace(url, "&host.3="+s.second, "", 1): "Check the parameter host.3",
		s.with(s.second, s.first):                        "the URL puts that shard on " + s.second,
	} {
		p := serve(wrong)
		if p.Line(advice); p.Wait() == 0 {
			t.Errorf("a worker with the URL %s has ended without an error", wrong)
		}
		prints(t, v1.ExitFound, "shard 3: ", "doctor", "--app", "shop", "--engine", wrong)
	}

	second := serve(url)
	second.Line("this process keeps the engine")
	s.killSecond()
	second.Kill()
	called := make(chan error, 1)
	go func() {
		_, err := pawl.Call(ctx, pawl.Actor[*tenantTill](tenantOf(3)), (*tenantTill).Add, 1)
		called <- err
	}()
	outage, stop := context.WithTimeout(ctx, 16*time.Second) // on one log, a session lasts 15 s without a leader
	defer stop()
	for tick := time.Tick(200 * time.Millisecond); outage.Err() == nil; <-tick {
		for shard := range 2 {
			_, err := pawl.Call(ctx, pawl.Actor[*tenantTill](tenantOf(shard)), (*tenantTill).Add, 1)
			succeeds(t, err)
		}
	}

	addr := serve(url).Line("/ui/ tcp=")
	comesToPrint(t, "1", "call", "Till/"+tenantOf(1)+":new", "Add", "1", "--engine", "http://"+addr)
	for _, engineURL := range []string{"http://" + addr, url} {
		out := comesToPrint(t, "these shards do not answer: 2, 3", "ps", "--app", "shop", "--engine", engineURL)
		if !strings.Contains(out, "shard 3: does not answer") || !strings.Contains(out, "shard 1: 1 in the flow") {
			t.Errorf("pawl ps prints\n%s", out)
		}
	}
	for _, c := range []struct {
		args  string
		exit  v1.Exit
		texts []string
	}{
		{"events --type Till", v1.ExitDone, []string{"these shards do not answer: 2, 3", "Till/" + tenantOf(1) + ":new"}},
		{"releases", v1.ExitNobody, []string{"v1 may be needed by runs in the shards that do not answer (2, 3)"}},
		{"releases bar v1", v1.ExitNobody, []string{"has changed nothing", "do not answer: 2, 3"}},
		{"audit", v1.ExitNobody, []string{"these shards do not answer: 2, 3", "bar-release"}},
		{"actors erase Till/" + tenantOf(1) + " --yes", v1.ExitNobody, []string{"has changed nothing", "do not answer: 2, 3"}},
		{"invocations cancel --type SlowTill --yes", v1.ExitNobody, []string{"has changed nothing", "do not answer: 2, 3"}},
	} {
		out, exit := command(t, append(strings.Fields(c.args), "--engine", "http://"+addr)...)
		if exit != c.exit || slices.ContainsFunc(c.texts, func(text string) bool { return !strings.Contains(out, text) }) {
			t.Errorf("pawl %s: exit %d, want %d and %q:\n%s", c.args, exit, c.exit, c.texts, out)
		}
	}
	close(ends)
	for _, charged := range charges {
		_, err := charged.Wait(ctx)
		succeeds(t, err)
	}
	if int(attempts.Load()) != len(charges) {
		t.Errorf("%d charges have had %d tries", len(charges), attempts.Load())
	}

	passed := pawl.Go(ctx, pawl.Actor[*slowTill](tenantOf(1)), (*slowTill).Pass, tenantOf(2))
	succeeds(t, s.startSecond(patient))
	_, err = passed.Wait(ctx)
	succeeds(t, err)
	succeeds(t, <-called)
	for shard := 2; shard < 4; shard++ {
		if sum, err := pawl.Call(ctx, pawl.Actor[*tenantTill](tenantOf(shard)), (*tenantTill).Add, 0); sum != 1 || err != nil {
			t.Errorf("after the outage, the till of shard %d has %d, want 1: %v", shard, sum, err)
		}
	}
}

func TestDryRunNamesADominantGroup(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, addr := goldenServer(t, dir+"/data")
	app, err := pawl.Open(t.Context(), "pawl://"+addr, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	defer app.Close()
	succeeds(t, app.Start(t.Context()))
	for round, format := range []string{"order-%d", "order:%d"} {
		for i := range 120 * (1 + 2*round) {
			succeeds(t, pawl.TellRaw(app.Context(t.Context()), "Order", fmt.Sprintf(format, i), "Place", []byte("1")))
		}
		backup := fmt.Sprint(dir, "/backup", round)
		prints(t, v1.ExitDone, "orders", "backup", backup, "--engine", "pawl://"+addr)
		out, exit := command(t, "restore", backup, "--to", "postgres://127.0.0.1:1/shop?shards=4", "--dry-run")
		if exit != v1.ExitDone || strings.Contains(out, `the group "order" has 7`) != (round == 1) {
			t.Errorf("with ids such as %s: exit %d, %s", format, exit, out)
		}
	}
}
