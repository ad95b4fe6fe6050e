package counter

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

const (
	workerRole  = "counters"
	workerReady = "the worker hosts the counters"
)

// Roles must be passed to spawn.Main by the command pawl, which [StartServed] starts as a worker.
func Roles() spawn.Roles { return spawn.Roles{workerRole: work} }

// work hosts the counters on the engine at the URL args[0], until the process gets a signal to end.
func work(args []string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	app, err := pawl.Open(ctx, args[0], Config("host"))
	if err != nil {
		return err
	}
	defer app.Close()
	pawl.Register[Counter](app)
	if err := app.Start(ctx); err != nil {
		return err
	}
	fmt.Fprintln(os.Stdout, workerReady)
	<-ctx.Done()
	return nil
}

// Served is a client in this process, whose counters are in a second process, and whose engine is in pawl serve.
type Served struct {
	Caller

	server, worker *spawn.Process
}

// StartServed starts the server and the worker with the command pawl at a path. Their data are in dir. The caller must call Close.
func StartServed(ctx context.Context, command, dir, durability string) (*Served, error) {
	data := filepath.Join(dir, durability+"-served")
	engine := "pawl:" + (&url.URL{Path: data}).EscapedPath()
	server, err := StartServer(ctx, command, data, "--durability", durability)
	if err != nil {
		return nil, err
	}
	worker, err := start(ctx, "worker", workerReady, command, spawn.Arguments(workerRole, engine))
	if err != nil {
		server.Stop()
		return nil, err
	}
	app, err := Join(ctx, engine)
	if err != nil {
		worker.Stop()
		server.Stop()
		return nil, err
	}
	return &Served{Caller{app, map[string]int{"host": worker.PID(), "server": server.PID()}}, server, worker}, nil
}

// Close ends the client, the worker and the server.
func (s *Served) Close() {
	_ = s.App.Close() // the data are not used again
	s.worker.Stop()
	s.server.Stop()
}

// StartServer starts pawl serve on a data directory, with further flags, and waits until it serves. The caller must end the process.
func StartServer(ctx context.Context, command, data string, flags ...string) (*spawn.Process, error) {
	args := []string{"serve", "--app", "bench", "--data", data, "--listen", ""}
	return start(ctx, "pawl serve", "msg=serving", command, slices.Concat(args, flags))
}

// start starts a process, and waits for a line that contains ready.
func start(ctx context.Context, name, ready, command string, args []string) (*spawn.Process, error) {
	p, err := spawn.Start(name, nil, command, args...)
	if err != nil {
		return nil, err
	}
	if _, err := p.Line(ctx, ready); err != nil {
		p.Stop()
		return nil, err
	}
	return p, nil
}
