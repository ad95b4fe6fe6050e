//go:build linux

// Command restate is Restate's worker of internal/bench/shapes. It starts Restate's server as its child:
//
//	restate SERVER SETUP
//
// The server looks for updates on the internet, so this program runs only in a network namespace with nothing but loopback, where all ports are free.
// It is a separate module, so that Pawl does not depend on Restate. internal/bench/README.md gives the reasons for the settings.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"time"

	restate "github.com/restatedev/sdk-go"
	"github.com/restatedev/sdk-go/ingress"
	"github.com/restatedev/sdk-go/server"

	"github.com/pawl-go/pawl/internal/bench/internal/shape"
)

const (
	nodeAddress    = "127.0.0.1:5122"
	ingressAddress = "127.0.0.1:8080"
	adminAddress   = "127.0.0.1:9070"
	workerAddress  = "127.0.0.1:9080"
)

var settings = []string{
	"RESTATE_DISABLE_TELEMETRY=true",
	"RESTATE_LISTEN_MODE=tcp",
	"RESTATE_BIND_ADDRESS=" + nodeAddress,
	"RESTATE_ADVERTISED_ADDRESS=http://" + nodeAddress,
	"RESTATE_INGRESS__BIND_ADDRESS=" + ingressAddress,
	"RESTATE_ADMIN__BIND_ADDRESS=" + adminAddress,
	"RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE=1 GiB",
	"RESTATE_ADMIN__QUERY_ENGINE__MEMORY_SIZE=256 MiB",
	"RESTATE_BIFROST__RECORD_CACHE_MEMORY_SIZE=128 MiB",
	"RESTATE_DEFAULT_NUM_PARTITIONS=1",
}

func main() {
	if len(os.Args) != 3 {
		log.Fatal("this is a worker: go run ./internal/bench/shapes --side restate")
	}
	runtime.LockOSThread() // the server dies with the thread that has started it
	if err := work(context.Background(), os.Args[1], os.Args[2]); err != nil {
		log.Fatal("restate: ", err)
	}
}

func work(ctx context.Context, program, argument string) error {
	setup, text, err := shape.ReadSetup(argument)
	if err != nil {
		return err
	}
	if err := startServer(ctx, program, setup.URL); err != nil {
		return err
	}
	pages := func(ctx restate.WorkflowContext, s shape.Shape) (sum int, _ error) {
		for range s.Steps {
			page, err := restate.Run(ctx, func(restate.RunContext) (shape.Page, error) { return text.Page(s.Bytes), nil }, restate.WithName("fetch"))
			if err != nil {
				return 0, err
			}
			sum += len(page.Text)
		}
		return sum, nil
	}
	endpoint := server.NewRestate().WithLogger(slog.DiscardHandler, true).Bind(restate.NewWorkflow("pages").Handler("run", restate.NewWorkflowHandler(pages)))
	go func() { log.Fatal("restate: ", endpoint.Start(ctx, workerAddress)) }()

	connections := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 1000}}
	client := ingress.NewClient("http://"+ingressAddress, ingress.WithHttpClient(connections))
	run := func(id string, s shape.Shape) (int, error) {
		return ingress.Workflow[shape.Shape, int](client, "pages", id, "run").Request(ctx, s)
	}
	if err := untilReady(func() error { return register(connections) }); err != nil {
		return err
	}
	if err := untilReady(func() error { _, err := run(fmt.Sprint(time.Now().UnixNano()), shape.Empty); return err }); err != nil {
		return err
	}
	return shape.Serve(run)
}

// startServer starts a server with its data in dir. The server ends with this process.
func startServer(ctx context.Context, program, dir string) error {
	links, err := net.Interfaces()
	if err != nil {
		return err
	}
	for _, link := range links {
		if link.Flags&(net.FlagUp|net.FlagLoopback) == net.FlagUp {
			return errors.New("this program needs a network namespace with only loopback: go run ./internal/bench/shapes --side restate")
		}
	}
	cmd := exec.CommandContext(ctx, program, "--base-dir", dir, "--no-logo", "--log-filter", "error")
	cmd.Env, cmd.Stdout, cmd.Stderr = settings, os.Stderr, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start the server: %w", err)
	}
	go func() { log.Fatal("restate: the server has ended: ", cmd.Wait()) }()
	return nil
}

// register tells the server the address of this worker.
func register(c *http.Client) error {
	reply, err := c.Post("http://"+adminAddress+"/deployments", "application/json", strings.NewReader(`{"uri": "http://`+workerAddress+`"}`))
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	if reply.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("register the worker: %s", reply.Status)
	}
	return nil
}

// untilReady repeats a request while the server starts, for up to a minute.
func untilReady(request func() error) error {
	for end := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		if err := request(); err == nil || time.Now().After(end) {
			return err
		}
	}
}
