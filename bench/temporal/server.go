package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/log"
	"go.temporal.io/sdk/worker"

	"github.com/pawl-go/pawl/bench/measure"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
)

const taskQueue = "bench"

// server is Temporal's server in a process of its own, with a client and a worker in this one.
type server struct {
	dir     string
	process *spawn.Process
	client  client.Client
	worker  worker.Worker
}

var errNoServer = errors.New("the command temporal is missing: run tools/needs temporal, or put it on the PATH")

// program returns the path of the command temporal.
func program() (string, error) {
	home, _ := os.UserHomeDir() // without one, the PATH may have it
	for _, name := range []string{"temporal", filepath.Join(home, ".cache", "pawl", "temporal", "bin", "temporal")} {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", errNoServer
}

// settings make SQLite flush each commit once, and lift the limits on rates that protect a shared server.
var settings = []string{
	"--sqlite-pragma", "journal_mode=WAL", "--sqlite-pragma", "synchronous=FULL",
	"--dynamic-config-value", "system.enableEagerWorkflowStart=true",
	"--dynamic-config-value", "system.enableActivityEagerExecution=true",
	"--dynamic-config-value", "frontend.rps=100000", "--dynamic-config-value", "frontend.namespaceRPS=100000",
	"--dynamic-config-value", "history.rps=100000", "--dynamic-config-value", "matching.rps=100000",
	"--dynamic-config-value", "history.persistenceMaxQPS=100000", "--dynamic-config-value", "matching.persistenceMaxQPS=100000",
	"--dynamic-config-value", "history.maxInFlightUpdates=1024",
	"--dynamic-config-value", "matching.numTaskqueueReadPartitions=1", "--dynamic-config-value", "matching.numTaskqueueWritePartitions=1",
}

// start starts a server with its database in a new directory below dir.
func start(ctx context.Context, dir string) (_ *server, err error) {
	path, err := program()
	if err != nil {
		return nil, err
	}
	port, err := ports.Free(1)
	if err != nil {
		return nil, err
	}
	s := &server{}
	if s.dir, err = os.MkdirTemp(dir, "temporal"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			s.close()
		}
	}()
	s.process, err = spawn.Start("temporal", nil, path, append([]string{
		"server", "start-dev", "--headless", "--log-level", "error", "--disable-config-file", "--disable-config-env",
		"--ip", "127.0.0.1", "--port", strconv.Itoa(port), "--db-filename", filepath.Join(s.dir, "temporal.db"),
	}, settings...)...)
	if err != nil {
		return nil, err
	}
	if _, err := s.process.Line(ctx, "Server:"); err != nil {
		return nil, err
	}
	quiet := log.NewStructuredLogger(slog.New(slog.DiscardHandler))
	if s.client, err = client.DialContext(ctx, client.Options{HostPort: fmt.Sprint("127.0.0.1:", port), Logger: quiet}); err != nil {
		return nil, fmt.Errorf("connect to temporal: %w", err)
	}
	s.worker = worker.New(s.client, taskQueue, worker.Options{MaxConcurrentWorkflowTaskPollers: 16, MaxConcurrentActivityTaskPollers: 16})
	s.worker.RegisterWorkflow(counter)
	s.worker.RegisterWorkflow(order)
	s.worker.RegisterActivity(step)
	return s, s.worker.Start()
}

// settle waits until the server has done the work that a round has left, such as its index, so that
// the next side has the processors.
func (s *server) settle(ctx context.Context) error {
	const look, idle, looks = 200 * time.Millisecond, 20 * time.Millisecond, 100
	for range looks {
		before := measure.CPUOf(s.process.PID())
		select {
		case <-time.After(look):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		if measure.CPUOf(s.process.PID())-before <= idle {
			break
		}
	}
	return nil
}

func (s *server) close() {
	if s.worker != nil {
		s.worker.Stop()
		s.client.Close()
	}
	if s.process != nil {
		s.process.KillGroup()
	}
	_ = os.RemoveAll(s.dir) // a temporary directory
}
