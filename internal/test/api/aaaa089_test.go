package api

import (
	"archive/zip"
	"context"
	"errors"
	"log/slog"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// century is longer than golden data are kept.
const century = 100 * 365 * 24 * time.Hour

const boxes pawl.Type[*Box] = "Box"

// Box is the actor of the golden data. Its names are on record, and must stay.
type Box struct {
	sum   pawl.Value[int]
	added pawl.Map[string, bool]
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

// Repair has failed in the process that left the data.
func (b *Box) Repair(ctx context.Context, _ pawl.None) (int, error) { return b.Add(ctx, 30) }

// Work adds each digit to another box once, however often it runs. The killed attempt had sent all digits but 10, and
// had recorded a 1 in its own sum, which counts the attempts.
func (b *Box) Work(ctx context.Context, id string) (int, error) {
	to := boxes.Actor(id)
	_, err := pawl.Call(ctx, to, (*Box).Add, 1, pawl.Once("call"))
	err = errors.Join(err,
		pawl.Tell(ctx, to, (*Box).Add, 10),
		pawl.Tell(ctx, to, (*Box).Add, 100, pawl.Once("ahead")),
		pawl.Tell(ctx, to, (*Box).Add, 1000, pawl.Once("now")),
		pawl.Tell(ctx, to, (*Box).Add, 10000, pawl.Once("synced")))
	return b.sum.Update(ctx, func(n int) int { return n + 1 }), err
}

// program is a process with boxes.
type program struct {
	*testing.T
	app *pawl.App
	ctx context.Context
}

func open(t *testing.T, dir string) program {
	app, err := pawl.Open(t.Context(), "local:"+dir+"?retain="+century.String(), pawl.Config{App: "boxes", DrainTimeout: time.Millisecond, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { app.Close() })
	pawl.Register[Box](app)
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

// inherit finishes the work on the actors whose ids begin with id, and repeats each keyed request. The data hold state, the keys
// of a call and of a tail call, a parked and a delayed tell, a reminder, and a keyed request to a paused actor.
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
	if inv := p.only(pawl.Query{Type: "Box", ID: id, Key: id + " once"}); inv.Type != "Box" || inv.Actor != id || string(inv.Value) != "1000" {
		p.Errorf("%+v", inv)
	}
	if inv := p.only(pawl.Query{ID: id, Status: "scheduled"}); time.Until(inv.Due) < century/2 { //nolint:forbidigo // decades apart
		p.Errorf("%+v", inv)
	}

	waits := p.only(pawl.Query{ID: id + " paused"})
	again := pawl.Go(p.ctx, boxes.Actor(id+" paused"), (*Box).Add, 4, pawl.Key(id+" waits"))
	p.must(errors.Join(again.Err(), admin.Unpause(p.ctx, "Box", id+" paused")))
	if got, err := again.Wait(p.ctx); got != 4 || err != nil || again.ID() != waits.ID {
		p.Errorf("the key of a pending request: %d, %v, id %s for %s", got, err, again.ID(), waits.ID)
	}

	p.must(admin.Resume(p.ctx, p.only(pawl.Query{ID: id, Method: "Repair"}).ID))
	p.adds(id, 0, 1230)
	if has, err := pawl.Call(p.ctx, box, (*Box).Has, 200); !has || err != nil {
		p.Errorf("the entry of a map: %v, %v", has, err)
	}
	for _, want := range []int{1, 0} {
		if all, err := pawl.Schedules(p.ctx, box); len(all) != want || err != nil {
			p.Errorf("reminders: %+v, %v", all, err)
		}
		p.must(pawl.Unschedule(p.ctx, box, "jubilee"))
	}
}

// TestDataOfFirstRelease continues a process of aaaa089 that was killed within Work. Some of its
// data are in a checkpoint, and the rest behind it.
func TestDataOfFirstRelease(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	z, err := zip.OpenReader("testdata/aaaa089.zip")
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.CopyFS(dir, z), z.Close()); err != nil {
		t.Fatal(err)
	}
	p := open(t, dir)
	p.inherit("saved")
	p.inherit("logged")
	p.adds("worker", 0, 2)
	p.adds("digits", 0, 11111)
}
