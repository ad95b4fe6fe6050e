//go:build systems

package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/engine/local"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/testkit/rig"
)

// serveWith starts the server of a program, and returns it with its URL.
func serveWith(t *testing.T, program string, flags ...string) (*rig.Process, string) {
	p := rig.Start(t, program, nil, program, slices.Concat([]string{"serve", "--app", "orders", "--listen", "127.0.0.1:0"}, flags)...)
	return p, "pawl://" + p.Line("/ui/ tcp=")
}

// endings are the ways in which a canary is taken back, by the data that its successor reads.
var endings = map[string]func(*rig.Process){"checkpoint": terminate, "journal": (*rig.Process).Kill}

var listedRun = regexp.MustCompile(`(?m)^\w+/\S+`)

// listsRuns waits until the command line of a program lists exactly these runs with a status.
func listsRuns(t *testing.T, program, url, status string, want []string) {
	t.Helper()
	eventually(t, func() error {
		out, err := exec.CommandContext(t.Context(), program, "runs", "ls", "--status", status, "--limit", "0", "--app", "orders", "--engine", url).Output()
		if got := slices.Sorted(slices.Values(listedRun.FindAllString(string(out), -1))); err != nil || !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			return errors.Join(fmt.Errorf("the runs with the status %s are %v, want %v", status, got, want), err)
		}
		return nil
	})
}

const raft pawl.Workflow[int, string] = "raft"

// rafts is an application of edition 1 that knows the status of each of its runs.
type rafts struct {
	t       *testing.T
	older   string // the program of the release
	started int
	runs    map[string][]string
}

func newRafts(t *testing.T, commit string) *rafts {
	return &rafts{t: t, older: rig.Released(t, commit), runs: map[string][]string{}}
}

func hostRafts(t *testing.T, url string, opts ...pawl.TypeOption) *pawl.App {
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	pawl.RegisterWorkflow(app, raft, func(ctx context.Context, n int) (string, error) {
		if n%4 == 0 {
			return "", fmt.Errorf("raft %d has sunk", n)
		}
		return pawl.Receive[string](ctx, "news")
	}, opts...)
	succeeds(t, app.Start(t.Context()))
	return app
}

// work checks the lists of runs, ends the waiting runs, and starts more runs than goldenFlags keep in memory.
func (r *rafts) work(url string) {
	t := r.t
	r.checkLists(url)
	app := hostRafts(t, url)
	defer app.Close()
	ctx := app.Context(t.Context())
	for _, run := range r.runs["waiting"] {
		succeeds(t, pawl.Offer(ctx, raft.Ref(strings.TrimPrefix(run, "raft/")), "news", "landed"))
	}
	r.runs["done"], r.runs["waiting"] = append(r.runs["done"], r.runs["waiting"]...), nil
	for range 12 {
		status := "waiting"
		if r.started++; r.started%4 == 0 {
			status = "parked"
		}
		succeeds(t, raft.Start(ctx, fmt.Sprint(r.started), r.started).Err())
		r.runs[status] = append(r.runs[status], fmt.Sprint("raft/", r.started))
	}
	r.checkLists(url)
}

func (r *rafts) checkLists(url string) {
	for status, runs := range r.runs {
		listsRuns(r.t, r.older, url, status, runs)
	}
}

// TestRollBackOfCanary lets this build keep the data of a release for a while. Then the real program of that release takes over.
func TestRollBackOfCanary(t *testing.T) {
	t.Parallel()
	eachRelease(t, local.OldestFormat, func(t *testing.T, commit string, _ int) {
		t.Run("directory", func(t *testing.T) { canaryInDirectory(newRafts(t, commit)) })
		t.Run("hosts", func(t *testing.T) { canaryAmongHosts(newRafts(t, commit)) })
		t.Run("postgres", func(t *testing.T) {
			url := rig.Postgres(t, "").URL()
			canaryOnShared(newRafts(t, commit), url+"?", func() { awaitRings(t, url) })
		})
		t.Run("kafka", func(t *testing.T) {
			canaryOnShared(newRafts(t, commit), "kafka://"+rig.Kafka(t, 1).Brokers()+"?single=yes&redis="+rig.Redis(t).URL()+"&", func() {})
		})
	})
}

// awaitRings waits until the keeper appends to a table that the releases do not know.
func awaitRings(t *testing.T, url string) {
	const inRing = `SELECT tableoid <> 'pawl.log'::regclass FROM pawl.log ORDER BY place DESC LIMIT 1`
	eventually(t, func() error {
		if got := postgresTool(t, "psql", nil, "-Atc", inRing, url); string(got) != "t\n" {
			return fmt.Errorf("the newest frame is in a ring: %s", got)
		}
		return nil
	})
}

func canaryInDirectory(r *rafts) {
	t, dir := r.t, r.t.TempDir()
	flags := append([]string{"--data", dir + "/data"}, goldenFlags...)
	older, url := serveWith(t, r.older, flags...)
	r.work(url)
	for name, end := range endings {
		terminate(older)
		canary, canaryURL := serveWith(t, "pawl", flags...)
		r.work(canaryURL)
		backup := dir + "/" + name
		prints(t, v1.ExitDone, "orders", "backup", backup, "--engine", canaryURL)
		if out, err := exec.CommandContext(t.Context(), r.older, "restore", backup, "--to", "local:"+backup+"-restored").CombinedOutput(); err != nil {
			t.Fatalf("restore the backup of the canary: %v\n%s", err, out)
		}
		end(canary)
		older, url = serveWith(t, r.older, flags...)
		r.work(url)
	}
	if _, err := os.Stat(dir + "/data/state-unusable"); err == nil {
		t.Error("the checkpoint was put aside")
	}
}

func canaryAmongHosts(r *rafts) {
	h := newTrio(r.t, "", goldenFlags...)
	h.program = r.older
	h.start(0, 1, 2)
	h.keeper(2)
	r.work(h.url())
	load := startTakers(r.t, h.url())
	defer load.end()
	for _, end := range endings {
		h.upgrade(0)
		h.makeKeeper(0)
		r.work(h.url())
		end(h.hosts[0])
		load.after("the canary is gone")
		r.work(h.url())
		h.program = r.older
		h.start(0)
		h.makeKeeper(0)
		r.work(h.url())
	}
	h.allRun()
}

func canaryOnShared(r *rafts, url string, awaitMigration func()) {
	t, client := r.t, url+"keeper=no"
	flags := append([]string{"--engine", url + "lost=stop"}, goldenFlags...)
	older, _ := serveWith(t, r.older, flags...)
	r.work(client)
	load := startTakers(t, client)
	defer load.end()
	for _, end := range endings {
		canary := goldenKeeper(t, url)
		terminate(older)
		canary.Line("this process keeps the engine")
		awaitMigration()
		older, _ = serveWith(t, r.older, flags...)
		r.work(client)
		end(canary)
		load.after("the canary is gone")
		r.work(client)
	}
}

// TestRollBackOfGoldenWork lets the server of each release since 0.8 finish the work of the golden data, as this build leaves it.
func TestRollBackOfGoldenWork(t *testing.T) {
	t.Parallel()
	eachRelease(t, 46, func(t *testing.T, commit string, format int) {
		older, flags := rig.Released(t, commit), append([]string{"--data", t.TempDir() + "/data"}, goldenFlags...)
		if format < local.Format { // otherwise the release also takes data that this build has begun
			founder, _ := serveWith(t, older, flags...)
			terminate(founder)
		}
		for _, ending := range []string{"checkpoint", "journal"} {
			canary, url := serveWith(t, "pawl", flags...)
			bequeath(t, url, ending)
			endings[ending](canary)
		}
		_, url := serveWith(t, older, flags...)
		inherit(t, url, "checkpoint", "journal")
	})
}

// formatRaise is a way in which the data of a release get a higher format.
type formatRaise struct {
	commit string
	to     int
	raise  func(t *testing.T, url string)
}

// TestRaiseOfFormat raises the format of the data of 0.6 to 0.8, after which that release leaves them alone.
func TestRaiseOfFormat(t *testing.T) {
	t.Parallel()
	pg := rig.Postgres(t, "")
	byCommand := func(t *testing.T, url string) {
		prints(t, v1.ExitDone, "raised", "raise-format", "--yes", "--app", "orders", "--engine", url)
	}
	for name, r := range map[string]formatRaise{
		"edition":   {"e06e65ad", 45, func(t *testing.T, url string) { hostFerries(t, url, true).Close() }},
		"command44": {"e06e65ad", local.Format, byCommand},
		"command45": {"ab6a1a8b", local.Format, byCommand},
		"once":      {"cda0bb5d", 47, raiseByPost},
		"limit": {"ab6a1a8b", 46, func(t *testing.T, url string) {
			hostRafts(t, url, pawl.LimitRuns(pawl.Limit{Name: "rafts", AtOnce: 1})).Close()
		}},
		"within": {"cda0bb5d", 47, func(t *testing.T, url string) {
			app := hostRafts(t, url)
			defer app.Close()
			succeeds(t, pawl.Schedule(app.Context(t.Context()), raft.Ref("ferry"), "hourly", raft.Run, 1, pawl.Every(time.Hour).Within(time.Minute)))
		}},
		"overlap": {"ab6a1a8b", 46, func(t *testing.T, url string) {
			app := hostRafts(t, url)
			defer app.Close()
			succeeds(t, pawl.Schedule(app.Context(t.Context()), raft.Ref("ferry"), "hourly", raft.Run, 1, pawl.Every(time.Hour).Overlap(pawl.OverlapSkip)))
		}},
	} {
		t.Run(name+"/directory", r.inDirectory)
		t.Run(name+"/postgres", func(t *testing.T) { r.onShared(t, pg.URL()+"?schema=by_"+name+"&") })
	}
}

// TestSchedulesOnAnOlderServer expects 0.8 to take a backfill, and a refusal of the deadline that 0.8 would ignore.
func TestSchedulesOnAnOlderServer(t *testing.T) {
	t.Parallel()
	_, url := serveWith(t, rig.Released(t, "cda0bb5d"), "--data", t.TempDir()+"/data")
	app := hostRafts(t, url)
	defer app.Close()
	ctx, hourly := app.Context(t.Context()), pawl.Every(time.Hour).Overlap(pawl.OverlapSkip)
	if err := pawl.Schedule(ctx, raft.Ref("ferry"), "hourly", raft.Run, 1, hourly.Within(time.Minute)); err == nil || !strings.Contains(err.Error(), "upgrade it first") {
		t.Errorf("a deadline gives %v", err)
	}
	succeeds(t, pawl.Schedule(ctx, raft.Ref("ferry"), "hourly", raft.Run, 1, hourly))
	for _, want := range []int{2, 0} {
		started, _, err := app.Admin().BackfillSchedule(ctx, string(raft), "ferry", "hourly", time.Unix(0, 0), time.Unix(7200, 0))
		if len(started) != want || err != nil {
			t.Errorf("a backfill starts %v, want %d runs: %v", started, want, err)
		}
	}
}

func raiseByPost(t *testing.T, url string) {
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders"})
	succeeds(t, err)
	defer app.Close()
	const news pawl.Workflow[int, int] = "news"
	pawl.Edition(app, 2)
	pawl.RegisterWorkflow(app, news, func(ctx context.Context, n int) (int, error) {
		return pawl.Act(ctx, "post", func(context.Context) (int, error) { return n, nil }, pawl.AtMostOnce)
	})
	succeeds(t, app.Start(t.Context()))
	_, err = news.Start(app.Context(t.Context()), "today", 1).Wait(t.Context())
	succeeds(t, err)
}

// perform expects a warning only for format 44, since the later formats withhold nothing.
func (r formatRaise) perform(t *testing.T, url string) {
	warns := func() bool {
		return strings.Contains(comesToPrint(t, "durability", "doctor", "--app", "orders", "--engine", url), "the data has format")
	}
	if format, warned := releases[r.commit], warns(); warned != (format == 44) {
		t.Errorf("pawl doctor warns of format %d: %t", format, warned)
	}
	if r.raise(t, url); warns() {
		t.Error("pawl doctor warns of the raised format")
	}
}

func (r formatRaise) inDirectory(t *testing.T) {
	program, dir := rig.Released(t, r.commit), t.TempDir()+"/data"
	older, _ := serveWith(t, program, "--data", dir)
	terminate(older)
	newer, url := serveWith(t, "pawl", "--data", dir)
	r.perform(t, url)
	terminate(newer)
	rig.Start(t, "older", nil, program, "serve", "--app", "orders", "--data", dir, "--listen", "").Line(fmt.Sprint("wrote format ", r.to))
}

func (r formatRaise) onShared(t *testing.T, url string) {
	program := rig.Released(t, r.commit)
	older, _ := serveWith(t, program, "--engine", url)
	newer := goldenKeeper(t, url)
	terminate(older)
	if releases[r.commit] == 44 {
		newer.Line("the data has format 44")
	}
	newer.Line(fmt.Sprint("format=", releases[r.commit]))
	older, _ = serveWith(t, program, "--engine", url+"keeper=prefer")
	load := startTakers(t, url+"keeper=no")
	defer load.end()
	r.perform(t, url+"keeper=no")
	newer.Line(fmt.Sprint("format=", r.to))
	load.after("the format is raised")
	newer.Kill()
	older.Line("start a newer Pawl")
	goldenKeeper(t, url)
	load.after("a newer keeper is back")
}

// TestFormatThatIsNotKept expects the warnings while a release with such a format is still the keeper.
func TestFormatThatIsNotKept(t *testing.T) {
	t.Parallel()
	url, warning := rig.Postgres(t, "").URL()+"?", fmt.Sprintf("writes only the formats %d to %d", local.OldestFormat, local.Format)
	serveWith(t, rig.Released(t, "ae02bb2f"), "--engine", url)
	comesToPrint(t, warning, "doctor", "--app", "orders", "--engine", url)
	startGoldenKeeper(t, url).Line(warning)
}

// TestARelabeledScheduleGoesBackToAnOlderServer expects 0.9 to keep a label that a release has added, and to take a backfill without a plan.
func TestARelabeledScheduleGoesBackToAnOlderServer(t *testing.T) {
	dir := t.TempDir() + "/data"
	for version, tenant := range []string{"", "acme"} {
		c := openCourt(t, "local:"+dir, fmt.Sprint("v", version))
		succeeds(t, pawl.Schedule(pawl.WithLabel(c.ctx, "tenant", tenant), hearing.Ref("ann"), "leap", hearing.Run, "", pawl.Cron("0 9 29 2 *", "")))
		succeeds(t, c.app.Close())
	}
	_, url := serveWith(t, rig.Released(t, "c8eb7493"), "--data", dir)
	c := openCourt(t, url, "v1")
	const backfill = "schedules backfill hearing/ann leap --from 2020-01-01 --until 2021-01-01"
	c.says("unknown field", backfill+" --dry-run")
	c.says("1 started", backfill)
	c.says("ann@leap@2020-02-29", "runs ls --label tenant=acme")
	started, _, err := c.app.Admin().BackfillSchedule(c.ctx, string(hearing), "ann", "leap", time.Date(2016, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(2021, 1, 1, 0, 0, 0, 0, time.UTC))
	if len(started) != 1 || err != nil {
		t.Errorf("a backfill of the application starts %v: %v", started, err)
	}
}
