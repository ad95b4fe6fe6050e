package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMain(m *testing.M) {
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

// street runs a pawl serve, replicas of some releases, and a client in the test.
type street struct {
	*testing.T
	url      string
	releases string // directory of the builds
	replicas []*rig.Process
	ctx      context.Context // context of the client
	admin    *pawl.Admin
}

func open(t *testing.T) *street {
	dir, err := os.MkdirTemp("", "pawl") //nolint:usetesting // a socket's path is short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	s := &street{T: t, url: "pawl:" + filepath.Join(dir, "data"), releases: builds(t)}
	rig.Start(t, "serve", nil, rig.Pawl(t), "serve", "--app", appName, "--data", filepath.Join(dir, "data"), "--listen", "", "--durability", "process")
	app, err := pawl.Open(t.Context(), s.url, pawl.Config{App: appName, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = app.Close() }) // its server may have ended before
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	t.Cleanup(cancel)
	s.ctx, s.admin = app.Context(ctx), app.Admin()
	return s
}

var built struct {
	sync.Once
	dir string
	err error
}

// builds returns the directory of the programs: "first/releases" is the first release,
// and so on.
func builds(t *testing.T) string {
	t.Helper()
	command := rig.Pawl(t)
	built.Do(func() {
		built.dir = filepath.Join(filepath.Dir(command), "releases") // deleted with the program pawl
		for _, release := range []string{"first", "second", "third"} {
			if _, err := spawn.Build(t.Context(), filepath.Join(built.dir, release), "./examples/releases", "-ldflags=-w", "-tags", release); err != nil {
				built.err = errors.Join(built.err, err)
			}
		}
	})
	if built.err != nil {
		t.Fatal(built.err)
	}
	return built.dir
}

// start starts a replica.
func (s *street) start(release string) *rig.Process {
	s.Helper()
	p := rig.Start(s, release, nil, filepath.Join(s.releases, release, "releases"), s.url)
	p.Line("release " + release)
	s.replicas = append(s.replicas, p)
	return p
}

// only replaces all replicas by one.
func (s *street) only(release string) {
	s.Helper()
	for _, p := range s.replicas {
		p.Apply(system.Terminate)
		if code := p.Wait(); code != 0 {
			s.Errorf("a replica ends with code %d", code)
		}
	}
	s.replicas = nil
	s.start(release)
}

func order(id string) pawl.Ref[*Order]  { return pawl.Actor[*Order](id) }
func tea() pawl.Ref[*Stock]             { return pawl.Actor[*Stock]("tea") }
func wanted(wish string) Wanted         { return Wanted{Article: "tea", Wish: Wish{Text: wish}} }
func (s *street) fill(n int)            { try(s, tea(), (*Stock).Fill, n) }
func (s *street) look(id string) View   { return try(s, order(id), (*Order).Look, pawl.None{}) }
func (s *street) place(id, wish string) { try(s, order(id), (*Order).Place, wanted(wish)) }

// try calls a method that must succeed.
func try[A, In, Out any](s *street, to pawl.Ref[A], m func(A, context.Context, In) (Out, error), in In) Out {
	s.Helper()
	out, err := pawl.Call(s.ctx, to, m, in)
	if err != nil {
		s.Fatal(err)
	}
	return out
}

// raw calls a method of an order that the first release does not have.
func (s *street) raw(id, method, in string) string {
	s.Helper()
	out, err := pawl.CallRaw(s.ctx, "Order", id, method, json.RawMessage(in))
	if err != nil {
		s.Fatal(err)
	}
	return string(out)
}

// missing waits until an invocation waits for a method that is missing, and returns its
// id.
func (s *street) missing(method string) (id string) {
	s.Helper()
	for s.ctx.Err() == nil {
		for inv, err := range s.admin.Invocations(s.ctx, pawl.Query{}) {
			if err != nil {
				s.Fatal(err)
			}
			if inv.Missing == method {
				return inv.ID
			}
		}
		time.Sleep(time.Millisecond) //nolint:forbidigo // another process
	}
	s.Fatalf("no invocation waits for %s", method)
	return ""
}

// sound fails the test if an invocation is parked, or a piece was lost or sold twice.
func (s *street) sound(filled, sold int) {
	s.Helper()
	for inv, err := range s.admin.Invocations(s.ctx, pawl.Query{Status: pawl.StatusParked}) {
		s.Errorf("parked: %s/%s.%s: %s, %v", inv.Type, inv.Actor, inv.Method, inv.Why, err)
	}
	if got := try(s, tea(), (*Stock).Count, pawl.None{}); got != [2]int{filled - sold, sold} {
		s.Errorf("the stock has %d pieces and has sold %d, of %d pieces and %d orders", got[0], got[1], filled, sold)
	}
}

// TestReplacedUnderLoad: customers get no errors while replicas are replaced one after
// another: forward by two releases and back by one, once after kill -9.
func TestReplacedUnderLoad(t *testing.T) {
	s := open(t)
	s.start("first")
	s.start("first")
	const pieces = 1_000_000
	s.fill(pieces)

	var placed atomic.Int64
	news, stop := make(chan struct{}, 1), make(chan struct{})
	var customers sync.WaitGroup
	for range 8 {
		customers.Go(func() {
			for {
				select {
				case <-stop:
					return
				default:
				}
				id := fmt.Sprint(placed.Add(1))
				status, err := pawl.Call(s.ctx, order(id), (*Order).Place, wanted(id))
				seen, lerr := pawl.Call(s.ctx, order(id), (*Order).Look, pawl.None{})
				if err != nil || lerr != nil || status != "sold" || seen.Status != "sold" {
					t.Errorf("order %s: %q, %v; then %+v, %v", id, status, err, seen, lerr)
					return
				}
				select {
				case news <- struct{}{}:
				default:
				}
			}
		})
	}
	for i, release := range []string{"third", "third", "second", "second"} {
		for _, step := range []func(){
			func() { s.start(release) },
			func() {
				end := system.Terminate
				if i == 1 {
					end = system.Kill
				}
				s.replicas[0].Apply(end)
				s.replicas[0].Wait()
				s.replicas = s.replicas[1:]
			},
		} {
			step()
			for from := placed.Load(); placed.Load() < from+200 && !t.Failed(); {
				<-news
			}
		}
	}
	close(stop)
	customers.Wait()
	s.sound(pieces, int(placed.Load()))
	t.Logf("%d orders", placed.Load())
}

// TestNewMethod: a request for a method that no replica has yet waits for a replica
// that has it; only a call from outside is rejected.
func TestNewMethod(t *testing.T) {
	s := open(t)
	s.start("first")
	s.fill(1)
	if _, err := pawl.CallRaw(s.ctx, "Order", "1", "Wrap", nil); !errors.Is(err, pawl.ErrNoMethod) {
		t.Errorf("a call: %v", err)
	}
	if err := pawl.Tell(s.ctx, pawl.Type[wrapper]("Order").Actor("1"), wrapper.Wrap, pawl.None{}); err != nil {
		t.Fatal(err)
	}
	id := s.missing("Order.Wrap")
	rig.Start(t, "show", nil, rig.Pawl(t), "invocations", "show", id, "--engine", s.url).Line("no worker has Order.Wrap")
	s.start("third")
	if got := s.raw("1", "Wrapped", ""); got != "true" {
		t.Errorf("wrapped: %s", got)
	}
	s.place("1", "")
	s.sound(1, 1)
}

// wrapper is the type Order in the third release.
type wrapper interface {
	Wrap(context.Context, pawl.None) (bool, error)
}

// TestRenamedMethod: the new release runs pending requests with the old name; and the
// previous release runs those with the new name, when the new one is rolled back.
func TestRenamedMethod(t *testing.T) {
	s := open(t)
	s.start("first")
	s.fill(2)
	for i, step := range []struct{ from, to string }{{"first", "third"}, {"third", "second"}} {
		must(t, s.admin.Pause(s.ctx, "Stock", "tea"))
		id := fmt.Sprint(i)
		status := pawl.Go(s.ctx, order(id), (*Order).Place, wanted(""))
		for s.look(id).Status != "placed" {
			time.Sleep(time.Millisecond) //nolint:forbidigo // another process
		}
		s.only(step.to)
		must(t, s.admin.Unpause(s.ctx, "Stock", "tea"))
		if got, err := status.Wait(s.ctx); got != "sold" || err != nil {
			t.Errorf("placed by the %s release, completed by the %s: %q, %v", step.from, step.to, got, err)
		}
	}
	s.sound(2, 2)
}

// TestTakenBackTooFar: a release that does not know a method cannot run pending
// requests for it. They wait, with the later requests for the same actor, until a
// release that has the method returns.
func TestTakenBackTooFar(t *testing.T) {
	s := open(t)
	s.start("third")
	s.fill(2)
	must(t, s.admin.Pause(s.ctx, "Stock", "tea"))
	first := pawl.Go(s.ctx, order("1"), (*Order).Place, wanted(""))
	for s.look("1").Status != "placed" {
		time.Sleep(time.Millisecond) //nolint:forbidigo // another process
	}
	s.only("first")
	must(t, s.admin.Unpause(s.ctx, "Stock", "tea"))
	s.missing("Stock.Reserve")
	second := pawl.Go(s.ctx, order("2"), (*Order).Place, wanted(""))
	s.start("second")
	for _, f := range []*pawl.Future[string]{first, second} {
		if got, err := f.Wait(s.ctx); got != "sold" || err != nil {
			t.Errorf("after the return of the method: %q, %v", got, err)
		}
	}
	s.sound(2, 2)
}

// TestRenamedCell: the release in between can run with each of the others: both read
// its data, and it reads theirs. The first and the third cannot read each other's cell.
func TestRenamedCell(t *testing.T) {
	s := open(t)
	s.start("first")
	s.fill(10)
	s.place("first", "blue")
	wish := func(release string, want map[string]string) {
		t.Helper()
		s.only(release)
		for id, text := range want {
			if v := s.look(id); v.Release != release || v.Wish.Text != text {
				t.Errorf("data of the %s release are %+v in the %s", id, v, release)
			}
		}
		s.place(release, "blue")
	}
	wish("second", map[string]string{"first": "blue"})
	wish("third", map[string]string{"first": "blue", "second": "blue"})
	wish("second", map[string]string{"first": "blue", "second": "blue", "third": "blue"})
	wish("first", map[string]string{"first": "blue", "second": "blue"})
	if v, err := pawl.Call(s.ctx, order("third"), (*Order).Look, pawl.None{}); !errors.Is(err, pawl.ErrOutcomeUnknown) {
		t.Errorf("the first release reads the data of the third: %+v, %v", v, err)
	}
}

// TestNewCellAndField: an old release does not change a cell that it does not know. It
// leaves a value with a field that it lacks to the newer release.
func TestNewCellAndField(t *testing.T) {
	s := open(t)
	s.start("second")
	s.only("third")
	s.fill(2)
	s.raw("1", "Place", `{"article":"tea","wish":{"text":"soft","color":"blue"}}`)
	s.place("2", "soft")
	s.raw("2", "Wrap", "")
	s.only("second")
	try(s, order("2"), (*Order).Change, "hard")
	if _, err := pawl.Call(s.ctx, order("1"), (*Order).Change, "hard"); !errors.Is(err, pawl.ErrOutcomeUnknown) {
		t.Errorf("the second release has changed the wish: %v", err)
	}
	s.only("third")
	if got := s.raw("2", "Wrapped", ""); got != "true" {
		t.Errorf("the new cell: %s", got)
	}
	if got := s.raw("1", "Change", `"hard"`); got != `{"text":"hard","color":"blue"}` {
		t.Errorf("the new field: %s", got)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestCheckBeforeGoingBack checks two releases against the data of a third one that runs.
func TestCheckBeforeGoingBack(t *testing.T) {
	s := open(t)
	s.start("third")
	s.fill(1)
	s.place("1", "hot")
	for release, want := range map[string]int{"first": 7, "third": 0} {
		if code := rig.Start(t, "check", nil, filepath.Join(s.releases, release, "releases"), "-check", s.url).Wait(); code != want {
			t.Errorf("the check of the %s release ends with %d, want %d", release, code, want)
		}
	}
	rig.Start(t, "ps", nil, rig.Pawl(t), "ps", "--app", appName, "--engine", s.url).Line("third")
}
