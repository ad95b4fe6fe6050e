package main

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/ports"
)

var restarts = flag.Int("restarts", 3, "TestRestartRepeatsNoMethod: restarts after SIGTERM, and as many after SIGKILL")

// Relay is an actor that calls a Meter in another worker.
type Relay struct{}

// Meter is an actor that counts its calls.
type Meter struct{ n pawl.Value[int] }

// runs counts how often the code of the methods has begun. No failure undoes that.
var runs atomic.Int64

// Pass calls a meter.
func (*Relay) Pass(ctx context.Context, meter string) (int, error) {
	runs.Add(1)
	return pawl.Call(ctx, pawl.Actor[*Meter](meter), (*Meter).Tick, pawl.None{})
}

// Tick counts a call.
func (m *Meter) Tick(ctx context.Context, _ pawl.None) (int, error) {
	runs.Add(1)
	return m.n.Update(ctx, func(n int) int { return n + 1 }), nil
}

// TestRestartRepeatsNoMethod restarts pawl serve under load, as a service manager does. Every
// method runs once, and no caller sees an error. It logs the longest call of each restart.
func TestRestartRepeatsNoMethod(t *testing.T) {
	const callers = 8
	runs.Store(0)
	addrs, err := ports.Addresses(1)
	if err != nil {
		t.Fatal(err)
	}
	addr := addrs[0]
	s := newServed(t, "--listen", addr, "--resume-timeout", "1m", "--heartbeat-timeout", "1m")
	start := func(url string, register func(*pawl.App)) *pawl.App {
		app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = app.Close() })
		register(app)
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		return app
	}
	relays := start("pawl:"+s.dir, func(app *pawl.App) { pawl.Register[Relay](app) })
	start("pawl://"+addr, func(app *pawl.App) { pawl.Register[Meter](app) })

	var calls atomic.Int64
	var wg sync.WaitGroup
	took, stop := make(chan time.Duration, 1<<16), make(chan struct{}) // callers do not wait for the test
	for i := range callers {
		wg.Go(func() {
			for n := 1; ; n++ {
				began := time.Now() //nolint:forbidigo // it is reported, not waited for
				got, err := pawl.Call(relays.Context(t.Context()), pawl.Actor[*Relay](fmt.Sprint(i)), (*Relay).Pass, fmt.Sprint(i))
				if calls.Add(1); got != n || err != nil {
					t.Errorf("call %d of caller %d returns %d, %v", n, i, got, err)
				}
				select {
				case took <- time.Since(began): //nolint:forbidigo // see above
				case <-stop:
					return
				}
			}
		})
	}
	longest := func() (d time.Duration) { // of the calls that have ended, and some more
		for range len(took) + 20*callers {
			d = max(d, <-took)
		}
		return d.Round(time.Millisecond)
	}
	longest()
	for signal, end := range map[string]func(){"SIGTERM": func() { quit(t, s.Child) }, "SIGKILL": func() { s.Kill() }} {
		var pauses []time.Duration
		for range *restarts {
			end()
			s.start()
			pauses = append(pauses, longest())
		}
		slices.Sort(pauses)
		t.Logf("%d restarts after %s: the median pause is %v, the longest %v", len(pauses), signal, pauses[len(pauses)/2], pauses[len(pauses)-1])
	}
	close(stop)
	wg.Wait()
	if runs.Load() != 2*calls.Load() {
		t.Errorf("%d calls of two methods each have run %d methods", calls.Load(), runs.Load())
	}
	s.end()
}
