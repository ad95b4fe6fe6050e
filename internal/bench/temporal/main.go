// Command temporal is Temporal's worker of internal/bench/shapes. It starts the program of the folder server as its child:
//
//	temporal [--local] SERVER SETUP
//
// It is a separate module, so that Pawl does not depend on Temporal. internal/bench/README.md gives the reasons for the settings.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"os/exec"
	"time"

	"go.temporal.io/api/workflowservice/v1"
	"go.temporal.io/sdk/activity"
	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/log"
	"go.temporal.io/sdk/worker"
	"go.temporal.io/sdk/workflow"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/pawl-go/pawl/internal/bench/internal/shape"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

const (
	taskQueue = "bench"
	pollers   = 16
	retention = time.Hour // the least that the server accepts
)

func main() {
	local := flag.Bool("local", false, "use local activities")
	if flag.Parse(); flag.NArg() != 2 {
		fmt.Fprintln(os.Stderr, "this is a worker: go run ./internal/bench/shapes --side temporal")
		os.Exit(2)
	}
	if err := work(context.Background(), flag.Arg(0), flag.Arg(1), *local); err != nil {
		fmt.Fprintln(os.Stderr, "temporal:", err)
		os.Exit(1)
	}
}

func work(ctx context.Context, program, argument string, local bool) error {
	setup, text, err := shape.ReadSetup(argument)
	if err != nil {
		return err
	}
	server, frontend, err := startServer(ctx, program, setup.URL)
	if err != nil {
		return err
	}
	defer server.Kill()
	c, err := connect(ctx, frontend)
	if err != nil {
		return err
	}
	w := worker.New(c, taskQueue, worker.Options{MaxConcurrentWorkflowTaskPollers: pollers, MaxConcurrentActivityTaskPollers: pollers})
	fetch := func(_ context.Context, bytes int) (shape.Page, error) { return text.Page(bytes), nil }
	w.RegisterActivityWithOptions(fetch, activity.RegisterOptions{Name: "fetch"})
	w.RegisterWorkflow(pages)
	if err := w.Start(); err != nil {
		return fmt.Errorf("start the worker: %w", err)
	}
	return shape.Serve(func(id string, s shape.Shape) (sum int, _ error) {
		run, err := c.ExecuteWorkflow(ctx, client.StartWorkflowOptions{ID: id, TaskQueue: taskQueue, EnableEagerStart: true}, pages, s, local)
		if err == nil {
			err = run.Get(ctx, &sum)
		}
		return sum, err
	})
}

// pages is the workflow. The results of local activities are recorded together, at the end of the workflow task: a crash repeats them all.
func pages(ctx workflow.Context, s shape.Shape, local bool) (sum int, _ error) {
	ctx = workflow.WithActivityOptions(ctx, workflow.ActivityOptions{StartToCloseTimeout: time.Minute})
	ctx = workflow.WithLocalActivityOptions(ctx, workflow.LocalActivityOptions{StartToCloseTimeout: time.Minute})
	execute := workflow.ExecuteActivity
	if local {
		execute = workflow.ExecuteLocalActivity
	}
	for range s.Steps {
		var page shape.Page
		if err := execute(ctx, "fetch", s.Bytes).Get(ctx, &page); err != nil {
			return 0, err
		}
		sum += len(page.Text)
	}
	return sum, nil
}

// startServer returns the server when it is ready, and the address for clients.
func startServer(ctx context.Context, program, database string) (*spawn.Child, string, error) {
	postgres, err := url.Parse(database)
	if err != nil {
		return nil, "", err
	}
	addresses, err := ports.Addresses(4)
	if err != nil {
		return nil, "", err
	}
	server, err := spawn.StartChild(exec.CommandContext(ctx, program, append([]string{postgres.Host}, addresses...)...))
	if err != nil {
		return nil, "", err
	}
	for line := range server.Lines {
		if line == "ready" {
			return server, addresses[0], nil
		}
	}
	return nil, "", errors.Join(errors.New("the server has ended"), server.Wait())
}

// connect creates the default namespace, and returns its client.
func connect(ctx context.Context, frontend string) (client.Client, error) {
	quiet := log.NewStructuredLogger(slog.New(slog.DiscardHandler))
	c, err := client.DialContext(ctx, client.Options{HostPort: frontend, Logger: quiet})
	if err != nil {
		return nil, fmt.Errorf("connect to the server: %w", err)
	}
	namespace := &workflowservice.RegisterNamespaceRequest{Namespace: client.DefaultNamespace, WorkflowExecutionRetentionPeriod: durationpb.New(retention)}
	if _, err := c.WorkflowService().RegisterNamespace(ctx, namespace); err != nil {
		return nil, fmt.Errorf("create the namespace: %w", err)
	}
	return c, nil
}
