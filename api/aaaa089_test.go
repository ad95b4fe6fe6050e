//nolint:staticcheck // this file is a program of the release aaaa089, and compiles there too
package api

import (
	"archive/zip"
	"context"
	"errors"
	"flag"
	"log/slog"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

var leave = flag.String("leave", "", "in a checkout of aaaa089: write the data of testdata/aaaa089.zip to this directory, and die")

// century is longer than golden data are kept.
const century = 100 * 365 * 24 * time.Hour

const boxes pawl.Kind[*Box] = "Box"

// Box is the actor of the golden data. Its names are on record, and must stay.
type Box struct {
	sum   pawl.Value[int]
	added pawl.Map[string, bool]
	stuck chan<- struct{} // in the process that leaves the data
}

func (b *Box) Add(ctx context.Context, n int) (int, error) {
	b.added.Set(ctx, strconv.Itoa(n), true)
	return b.sum.Update(ctx, func(sum int) int { return sum + n }), nil
}

func (b *Box) Has(ctx context.Context, n int) (bool, error) {
	has, _, err := b.added.Get(ctx, strconv.Itoa(n))
	return has, err
}

// Pass ends on another actor than its key was sent to.
func (b *Box) Pass(ctx context.Context, to string) (int, error) {
	return pawl.TailCall(ctx, boxes.Actor(to), (*Box).Add, 200)
}

// Repair fails in the process that leaves the data.
func (b *Box) Repair(ctx context.Context, _ pawl.None) (int, error) {
	if b.stuck != nil {
		return 0, errors.New("no tools")
	}
	return b.Add(ctx, 30)
}

// Work adds each digit to another box once, however often it runs. Its own sum is how many attempts have synced.
func (b *Box) Work(ctx context.Context, id string) (int, error) {
	to := boxes.Actor(id)
	_, err := pawl.Call(ctx, to, (*Box).Add, 1, pawl.Once("call"))
	err = errors.Join(err,
		pawl.Tell(ctx, to, (*Box).Add, 10, pawl.WithOutcome()),
		pawl.Tell(ctx, to, (*Box).Add, 100, pawl.Once("ahead")),
		pawl.Tell(ctx, to, (*Box).Add, 1000, pawl.Once("now"), pawl.Immediately()),
		pawl.Tell(ctx, to, (*Box).Add, 10000, pawl.Once("synced")))
	synced := b.sum.Update(ctx, func(n int) int { return n + 1 })
	if err = errors.Join(err, pawl.Sync(ctx)); err == nil && b.stuck != nil {
		b.stuck <- struct{}{}
		<-ctx.Done()
	}
	return synced, err
}

// program is a process with boxes.
type program struct {
	*testing.T
	app *pawl.App
	ctx context.Context
}

func open(t *testing.T, dir string, stuck chan<- struct{}) program {
	app, err := pawl.Open(t.Context(), "local:"+dir+"?retain="+century.String(), pawl.Config{App: "boxes", DrainTimeout: time.Millisecond, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { app.Close() })
	pawl.RegisterFunc(app, func(string) *Box { return &Box{stuck: stuck} }, pawl.Strict())
	p := program{t, app, app.Context(t.Context())}
	p.must(app.Start(t.Context()))
	return p
}

func (p program) must(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

func (p program) adds(id string, n, want int, opts ...pawl.CallOption) {
	p.Helper()
	if got, err := pawl.Call(p.ctx, boxes.Actor(id), (*Box).Add, n, opts...); got != want || err != nil {
		p.Errorf("add %d to %s: %d, %v; want %d", n, id, got, err, want)
	}
}

func (p program) only(q pawl.Query) pawl.Invocation {
	p.Helper()
	var found []pawl.Invocation
	for inv, err := range p.app.Admin().Invocations(p.ctx, q) {
		p.must(err)
		found = append(found, inv)
	}
	if len(found) != 1 {
		p.Fatalf("%+v selects %+v", q, found)
	}
	return found[0]
}

// bequeath leaves state, keys and pending work on actors whose ids begin with id.
func (p program) bequeath(id string) {
	box := boxes.Actor(id)
	p.adds(id, 1000, 1000, pawl.Key(id+" once"))
	_, err := pawl.Call(p.ctx, boxes.Actor(id+" passer"), (*Box).Pass, id, pawl.Key(id+" passed"))
	p.must(err)
	p.must(pawl.Tell(p.ctx, box, (*Box).Repair, pawl.None{}))
	p.must(pawl.Tell(p.ctx, box, (*Box).Add, 0, pawl.After(century)))
	p.must(pawl.Remind(p.ctx, box, "jubilee", (*Box).Add, 0, pawl.Every(century)))
	p.must(p.app.Admin().Pause(p.ctx, "Box", id+" paused"))
	_, err = pawl.Start(p.ctx, boxes.Actor(id+" paused"), (*Box).Add, 4, pawl.Key(id+" waits"))
	p.must(err)
}

// inherit finishes that work, and repeats each keyed request.
func (p program) inherit(id string) {
	box, admin := boxes.Actor(id), p.app.Admin()
	p.adds(id, 1000, 1000, pawl.Key(id+" once"))
	p.adds(id+" other", 5, 5, pawl.Key(id+" once")) // the same key for another actor
	if got, err := pawl.Call(p.ctx, boxes.Actor(id+" passer"), (*Box).Pass, id, pawl.Key(id+" passed")); got != 1200 || err != nil {
		p.Errorf("the key of a tail call: %d, %v", got, err)
	}
	if _, err := pawl.Call(p.ctx, box, (*Box).Add, 7, pawl.Key(id+" once")); !errors.Is(err, pawl.ErrKeyReused) {
		p.Errorf("the key with another argument: %v", err)
	}
	if inv := p.only(pawl.Query{Kind: "Box", ID: id, Key: id + " once"}); inv.Kind != "Box" || inv.ActorID != id || string(inv.Output) != "1000" {
		p.Errorf("%+v", inv)
	}
	if inv := p.only(pawl.Query{ID: id, Status: "scheduled"}); time.Until(inv.NotBefore) < century/2 { //nolint:forbidigo // decades apart
		p.Errorf("%+v", inv)
	}

	waits := p.only(pawl.Query{ID: id + " paused"})
	again, err := pawl.Start(p.ctx, boxes.Actor(id+" paused"), (*Box).Add, 4, pawl.Key(id+" waits"))
	p.must(errors.Join(err, admin.Unpause(p.ctx, "Box", id+" paused")))
	if got, err := again.Wait(p.ctx); got != 4 || err != nil || again.ID() != waits.ID {
		p.Errorf("the key of a pending request: %d, %v, id %s for %s", got, err, again.ID(), waits.ID)
	}

	p.must(admin.Resume(p.ctx, p.only(pawl.Query{ID: id, Method: "Repair"}).ID))
	p.adds(id, 0, 1230)
	if has, err := pawl.Call(p.ctx, box, (*Box).Has, 200); !has || err != nil {
		p.Errorf("the entry of a map: %v, %v", has, err)
	}
	for _, want := range []int{1, 0} {
		if all, err := pawl.Reminders(p.ctx, box); len(all) != want || err != nil {
			p.Errorf("reminders: %+v, %v", all, err)
		}
		p.must(pawl.Unremind(p.ctx, box, "jubilee"))
	}
}

// TestDataOfFirstRelease continues a process of aaaa089 that was killed within Work. Some of its
// data are in a checkpoint, and the rest behind it.
func TestDataOfFirstRelease(t *testing.T) {
	t.Parallel()
	if *leave != "" {
		stuck := make(chan struct{})
		p := open(t, *leave, stuck)
		p.bequeath("saved")
		p.adds("saved", 0, 1200)
		p.must(p.app.Close())
		p = open(t, *leave, stuck)
		p.bequeath("logged")
		p.must(pawl.Tell(p.ctx, boxes.Actor("worker"), (*Box).Work, "digits"))
		<-stuck
		p.adds("digits", 0, 11101)
		self, _ := os.FindProcess(os.Getpid())
		p.must(self.Kill())
	}
	dir := t.TempDir()
	z, err := zip.OpenReader("testdata/aaaa089.zip")
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.CopyFS(dir, z), z.Close()); err != nil {
		t.Fatal(err)
	}
	p := open(t, dir, nil)
	p.inherit("saved")
	p.inherit("logged")
	p.adds("worker", 0, 2)
	p.adds("digits", 0, 11111)
}

// TestTellsBeforeTheOutcome: Immediately and Sync send the earlier tells too, but not those with WithOutcome.
func TestTellsBeforeTheOutcome(t *testing.T) {
	t.Parallel()
	stuck := make(chan struct{})
	p := open(t, t.TempDir(), stuck)
	p.must(pawl.Tell(p.ctx, boxes.Actor("worker"), (*Box).Work, "digits"))
	<-stuck
	p.adds("digits", 0, 11101)
	p.must(pawl.Tell(p.ctx, boxes.Actor("worker"), (*Box).Add, 1))
	if inv := p.only(pawl.Query{ID: "worker", Status: "pending"}); inv.Method != "Add" || inv.Host == "" || inv.Depth != 0 {
		t.Errorf("%+v", inv)
	}
}

// TestRemindReplaces: unlike Schedule, Remind begins an equal reminder anew.
func TestRemindReplaces(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) { pawl.Register[Box](app) })
		var due []time.Time
		for range 2 {
			err := pawl.Remind(w.Context(), boxes.Actor("a"), "hourly", (*Box).Add, 1, pawl.Every(time.Hour))
			all, listed := pawl.Reminders(w.Context(), boxes.Actor("a"))
			if err != nil || listed != nil {
				w.Fatal(err, listed)
			}
			due = append(due, all[0].Next)
			w.Advance(time.Minute)
		}
		if due[1].Sub(due[0]) != time.Minute {
			w.Errorf("due at %v", due)
		}
		err := pawl.Remind(w.Context(), boxes.Actor("a"), "hourly", (*Box).Add, 1, pawl.Every(-time.Hour))
		if all, _ := pawl.Reminders(w.Context(), boxes.Actor("a")); err == nil || len(all) != 1 {
			w.Errorf("a reminder that is refused (%v) leaves %v, want the old one", err, all)
		}
	})
}

// TestFailureAtSync: a crash before Sync loses its write, and one after it does not.
func TestFailureAtSync(t *testing.T) {
	steps := []pawltest.Step{pawltest.BeforeSync, pawltest.AfterSync}
	for _, step := range steps {
		pawltest.Run(t, func(w *pawltest.World) {
			w.Start(func(ctx context.Context, engine string) (*pawl.App, error) {
				app, err := pawl.Open(ctx, engine, pawl.Config{App: "boxes"})
				if err != nil {
					return nil, err
				}
				pawl.Register[Box](app)
				return app, app.Start(ctx)
			})
			w.FailNext(step, (*Box).Work)
			synced, err := pawl.Call(w.Context(), boxes.Actor("worker"), (*Box).Work, "digits")
			sum, again := pawl.Call(w.Context(), boxes.Actor("digits"), (*Box).Add, 0)
			if want := 1 + slices.Index(steps, step); synced != want || sum != 11111 || err != nil || again != nil {
				w.Errorf("%s: %d attempts have synced, want %d; sum %d; %v, %v", step, synced, want, sum, err, again)
			}
		})
	}
}
