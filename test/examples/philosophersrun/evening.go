package philosophersrun

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"strconv"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/httpapi/web"
)

// guests are the philosophers, in their order around the table.
var guests = []string{"Aristotle", "Hypatia", "Kant", "Plato", "Socrates"}

// Evening is a run of the example. All fields are required, except Kills.
type Evening struct {
	Dir   string // a new directory for the data, with a short path, since it contains a socket
	Pawl  string // path of the command pawl
	Meals int    // number of meals of each philosopher
	Kills int
	Hosts int // number of pairs of a runtime and node that host the actors
	Seed  uint64
	Out   io.Writer // receives a line for each kill
}

// Report holds the counts of an evening with a correct result.
type Report struct {
	Meals int // total number of meals
	Again int // number of meals that began again after a crash
	Kills int
}

// Run starts the processes, kills some while the philosophers dine, and checks the
// result. It returns an error that describes what was wrong. All processes have ended
// when it returns.
func (e *Evening) Run(ctx context.Context) (report Report, err error) {
	if e.Meals < 1 || e.Hosts < 1 || e.Kills < 0 || e.Kills >= e.Meals*len(guests) {
		return report, errors.New("there must be at least one meal and one host, and fewer kills than meals")
	}
	w := newWaiter()
	address, stop, err := serve(ctx, w)
	if err != nil {
		return report, err
	}
	defer stop()
	t := &table{dir: e.Dir, pawl: e.Pawl, waiter: address}
	defer t.clear()
	if err := t.lay(ctx, e.Hosts); err != nil {
		return report, err
	}
	app, err := pawl.Open(ctx, "pawl:"+t.data(), pawl.Config{App: appName, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return report, err
	}
	defer func() { err = errors.Join(err, app.Close()) }()
	if err := app.Start(ctx); err != nil {
		return report, err
	}
	ctx, cancel := context.WithCancelCause(app.Context(ctx))
	defer cancel(nil)
	answers := make(chan error, len(guests))
	for i, g := range guests {
		go func() { answers <- dine(ctx, g, forksOf(i), e.Meals) }()
	}
	killed := make(chan error, 1)
	go func() {
		err := e.kill(ctx, w, t)
		if err != nil {
			cancel(err) // without hosts there is no answer
		}
		killed <- err
	}()
	for range guests {
		if answer := <-answers; answer != nil {
			err = errors.Join(err, answer)
			cancel(answer) // a guest that waits for the forks of a lost dinner would wait for ever
		}
	}
	if err = errors.Join(err, <-killed); err != nil {
		return report, err
	}
	return Report{Meals: e.Meals * len(guests), Again: w.repeats(), Kills: e.Kills}, judge(ctx, w, e.Meals)
}

// serve serves the waiter on a free port of loopback.
func serve(ctx context.Context, w *waiter) (address string, stop func(), err error) {
	var lc net.ListenConfig
	l, err := lc.Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, err
	}
	server := web.Serve(l, w, web.Config{Logger: slog.New(slog.DiscardHandler)})
	return "http://" + l.Addr().String(), func() { _ = server.Abort() }, nil // its clients were killed
}

// forksOf returns the two forks of a guest, the lower one first, so that no circle of
// guests can wait for each other.
func forksOf(i int) [2]string {
	a, b := i, (i+1)%len(guests)
	return [2]string{strconv.Itoa(min(a, b)), strconv.Itoa(max(a, b))}
}

// kill kills hosts as many times as configured, each time after a few more meals, and
// starts each again.
func (e *Evening) kill(ctx context.Context, w *waiter, t *table) error {
	r := rand.New(rand.NewPCG(e.Seed, 0))
	share := e.Meals * len(guests) / max(1, e.Kills)
	for k := range e.Kills {
		at := k*share + r.IntN(share)
		for meals, next := w.served(); meals < at; meals, next = w.served() {
			select {
			case <-next:
			case <-ctx.Done():
				return context.Cause(ctx)
			}
		}
		seat, node := r.IntN(e.Hosts), r.IntN(2) == 0
		which, err := t.kill(ctx, seat, node)
		if err != nil {
			return err
		}
		meals, _ := w.served()
		fmt.Fprintf(e.Out, "kill %d of %d: %s, after %d meals\n", k+1, e.Kills, which, meals)
	}
	return nil
}
