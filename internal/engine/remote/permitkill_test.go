package remote_test

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

var kills = flag.Int("kills", 20, "kills of TestLimitOverKills")

var (
	bank   = pawl.Limit{Name: "bank", AtOnce: 3}
	silent = slog.New(slog.DiscardHandler)
)

// Teller visits the bank for ever, in a limited method and in a limited action in turn.
type Teller struct{ n pawl.Value[int] }

func visit(context.Context) (pawl.None, error) {
	fmt.Fprintln(os.Stderr, "enters", os.Getpid())
	time.Sleep(10 * time.Millisecond) //nolint:forbidigo // the work
	fmt.Fprintln(os.Stderr, "leaves", os.Getpid())
	return pawl.None{}, nil
}

func (x *Teller) Visit(ctx context.Context, none pawl.None) (pawl.None, error) {
	_, _ = visit(ctx)
	if _, err := pawl.Act(ctx, "visit", visit, bank); err != nil {
		return none, err
	}
	return none, pawl.Tell(ctx, pawl.Self(ctx, x), (*Teller).Visit, none)
}

func (x *Teller) Count(ctx context.Context, _ pawl.None) (int, error) {
	return x.n.Update(ctx, func(n int) int { return n + 1 }), nil
}

func stayReady() error {
	fmt.Fprintln(os.Stdout, "ready")
	_, err := io.Copy(io.Discard, os.Stdin)
	return err
}

// serveLimits serves a directory with a durability. It declares no living worker failed.
func serveLimits(args []string) error {
	eng, err := engine.Open(context.Background(), "local:"+args[0]+"?durability="+args[1], engine.Options{App: "world", Logger: silent})
	if err != nil {
		return err
	}
	s, err := remote.NewServer(eng.(remote.Host), remote.ServerConfig{App: "world", Heartbeat: time.Hour, Gather: time.Hour, Grace: time.Millisecond, Logger: silent})
	if err != nil {
		return err
	}
	l, err := socket.Listen(context.Background(), filepath.Join(args[0], "engine.sock"))
	if err != nil {
		return err
	}
	s.Serve(l, "")
	return stayReady()
}

func startTellers(url string, opts ...pawl.TypeOption) (*pawl.App, error) {
	app, err := pawl.Open(context.Background(), url, pawl.Config{App: "world", Logger: silent})
	if err != nil {
		return nil, err
	}
	pawl.Register[Teller](app, opts...)
	return app, app.Start(context.Background())
}

func hostTellers(args []string) error {
	if _, err := startTellers(args[0], pawl.Limited((*Teller).Visit, bank), pawl.MaxAttempts(1000)); err != nil {
		return err
	}
	return stayReady()
}

// countVisitors reads the lines of all processes in their one order. After the line "fill", it
// signals when the bank is full.
func countVisitors(t *testing.T, r io.Reader, full chan<- struct{}) {
	inside, total, visits, fill := map[string]int{}, 0, 0, false
	for lines := bufio.NewScanner(r); lines.Scan(); {
		verb, pid, _ := strings.Cut(lines.Text(), " ")
		switch {
		case verb == "fill":
			fill = true
		case verb == "dead":
			delete(inside, pid)
		case inside[pid] < 0: // it is being killed
		case verb == "dies":
			total, inside[pid] = total-inside[pid], -1
		case verb == "leaves":
			total, inside[pid] = total-1, inside[pid]-1
		case verb == "enters":
			if total, inside[pid], visits = total+1, inside[pid]+1, visits+1; total > bank.AtOnce {
				t.Errorf("%d at once: %v", total, inside)
			}
			if fill && total >= bank.AtOnce {
				fill = false
				full <- struct{}{}
			}
		default:
			t.Log(lines.Text())
		}
	}
	t.Logf("%d kills, %d visits", *kills, visits)
}

// Three workers and their server are killed. The bank never has too many visitors, and is full
// again after each kill, so no permit has leaked.
func TestLimitOverKills(t *testing.T) {
	platform.NeedUnixSockets(t)
	r, w, err := os.Pipe()
	check(t, err)
	dir, full := t.TempDir(), make(chan struct{}, 1)
	var counter sync.WaitGroup
	counter.Go(func() { countVisitors(t, r, full) })
	t.Cleanup(func() { w.Close(); counter.Wait(); r.Close() })
	var all [4]*rig.Child
	start := func(i int) {
		cmd := spawn.Command(t.Context(), "teller", "pawl:"+dir)
		if i == 0 {
			cmd = spawn.Command(t.Context(), "server", dir, "process")
		}
		cmd.Stderr = w
		all[i] = rig.StartChild(t, cmd)
		all[i].Says("ready")
	}
	kill := func(i int) {
		fmt.Fprintln(w, "dies", all[i].PID())
		all[i].Kill()
		fmt.Fprintln(w, "dead", all[i].PID())
	}
	for i := range all {
		start(i)
	}
	eng, err := engine.Open(t.Context(), "pawl:"+dir, engine.Options{App: "world", Logger: silent})
	check(t, err)
	defer eng.Close()
	client, err := dispatch.New(dispatch.Config{Name: "client", Logger: silent})
	check(t, err)
	check(t, client.Join(t.Context(), eng))
	defer client.Close(t.Context())
	for i := range 12 {
		_, err := client.Tell(t.Context(), dispatch.Call{To: engine.Actor{Type: "Teller", ID: strconv.Itoa(i)}, Method: "Visit"})
		check(t, err)
	}
	for n := range *kills {
		victim := n % len(all)
		kill(victim)
		for m := client.Session().Members(); victim > 0 && len(m.All()) > 3; m = client.Session().Members() {
			<-m.Changed()
		}
		start(victim)
		check(t, client.Session().Operator().SetLimit(t.Context(), "bank", engine.Override{})) // all have resumed then
		for m := client.Session().Members(); len(m.All()) < 4; m = client.Session().Members() {
			<-m.Changed()
		}
		fmt.Fprintln(w, "fill")
		select {
		case <-full:
		case <-time.After(2 * time.Minute):
			t.Fatalf("the bank is not full after kill %d", n+1)
		}
	}
	for i := range all[1:] {
		kill(i + 1)
	}
}

func check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// BenchmarkLimited compares a counter without a limit, under one that has room, and under one for
// which most clients wait. It takes the three in turn, so that other load affects them alike.
func BenchmarkLimited(b *testing.B) {
	for _, place := range []string{"embedded", "served"} {
		for _, durability := range []string{"process", "disk"} {
			for _, clients := range []int{1, 64} {
				b.Run(fmt.Sprintf("%s/%s/clients=%d", place, durability, clients), func(b *testing.B) {
					dir := b.TempDir()
					url := "local:" + dir + "?durability=" + durability
					if place == "served" {
						rig.Again(b, "server", dir, durability).Says("ready")
						url = "pawl:" + dir
					}
					compareLimits(b, url, clients)
				})
			}
		}
	}
}

func (x *Teller) Roomy(ctx context.Context, n pawl.None) (int, error) { return x.Count(ctx, n) }
func (x *Teller) Tight(ctx context.Context, n pawl.None) (int, error) { return x.Count(ctx, n) }

func compareLimits(b *testing.B, url string, clients int) {
	const round = 100 * time.Millisecond
	app, err := startTellers(url,
		pawl.Limited((*Teller).Roomy, pawl.Limit{Name: "roomy", AtOnce: 100}), pawl.Limited((*Teller).Tight, pawl.Limit{Name: "tight", AtOnce: 10}))
	check(b, err)
	defer app.Close()
	ctx := app.Context(context.WithoutCancel(b.Context()))
	methods := []func(*Teller, context.Context, pawl.None) (int, error){(*Teller).Count, (*Teller).Roomy, (*Teller).Tight}
	var calls [3]atomic.Int64
	for b.Loop() {
		for _, i := range rand.Perm(len(methods)) {
			var wg sync.WaitGroup
			var over atomic.Bool
			time.AfterFunc(round, func() { over.Store(true) })
			for c := range clients {
				wg.Go(func() {
					for to := pawl.Actor[*Teller](strconv.Itoa(c)); !over.Load(); calls[i].Add(1) {
						if _, err := pawl.Call(ctx, to, methods[i], pawl.None{}); err != nil {
							b.Error(err)
							return
						}
					}
				})
			}
			wg.Wait()
		}
	}
	plain := float64(calls[0].Load())
	b.ReportMetric(plain/round.Seconds()/float64(b.N), "unlimited/s")
	b.ReportMetric(float64(calls[1].Load())/plain, "x-at-100")
	b.ReportMetric(float64(calls[2].Load())/plain, "x-at-10")
	b.ReportMetric(0, "ns/op")
}
