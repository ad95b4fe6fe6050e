package philosophersrun

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"path/filepath"
	"strconv"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/crash"
)

const appName = "philosophers"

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
	cast := &crash.Cast{Kills: e.Kills, Seed: e.Seed, Unit: "meals", Units: e.Meals * len(guests), Out: e.Out}
	w := newWaiter(cast.Advance)
	address, stop, err := serve(ctx, w)
	if err != nil {
		return report, err
	}
	defer stop()
	if cast.Members, cast.Victims, err = e.table(ctx, address); err != nil {
		return report, err
	}
	cast.Work = e.joined(func(ctx context.Context, _ *pawl.App) error {
		var dinners []func(context.Context) error
		for i, g := range guests {
			dinners = append(dinners, func(ctx context.Context) error { return dine(ctx, g, forksOf(i), e.Meals) })
		}
		return crash.All(ctx, dinners...)
	})
	cast.Audit = e.joined(func(ctx context.Context, _ *pawl.App) error { return judge(ctx, w, e.Meals) })
	result, err := cast.Run(ctx)
	return Report{Meals: result.Answered, Again: w.repeats(), Kills: len(result.Kills)}, err
}

func (e *Evening) data() string { return filepath.Join(e.Dir, "data") }

// joined returns a function that runs a task as a worker of the application.
func (e *Evening) joined(task func(context.Context, *pawl.App) error) func(context.Context) error {
	return func(ctx context.Context) error { return crash.Join(ctx, "pawl:"+e.data(), appName, task) }
}

// table installs the dependencies, and returns the server and the hosts. Each host has
// two victims, its runtime and its node; the other of the two must end by itself.
func (e *Evening) table(ctx context.Context, waiter string) (members []*crash.Member, victims []crash.Victim, err error) {
	root, err := spawn.Root()
	if err != nil {
		return nil, nil, err
	}
	dir := filepath.Join(root, "examples", "philosophers")
	server := crash.Server(e.Pawl, appName, e.data())
	members = append(members, server)
	for i := range e.Hosts {
		host := &crash.Member{Name: fmt.Sprint("host ", i+1), Needs: server, Env: []string{"WAITER=" + waiter}, Command: []string{
			e.Pawl, "run", "--app", appName, "--actors", "Philosopher,Fork", "--engine", "pawl:" + e.data(), "--", "node", filepath.Join(dir, "philosophers.js"),
		}}
		members = append(members, host)
		victims = append(victims, crash.Victim{Name: "the runtime of " + host.Name, Kill: host.Kill}, crash.Victim{Name: "node of " + host.Name, Kill: host.KillApp})
	}
	return members, victims, spawn.NPM(ctx, dir)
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
