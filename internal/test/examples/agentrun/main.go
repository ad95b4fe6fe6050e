// Command agentrun serves examples/agent from the checkout, and starts it again whenever it is killed.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func main() {
	port := flag.Int("port", 8096, "the port of the page, on 127.0.0.1")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, *port)
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "agent:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, port int) error {
	root, err := spawn.Root()
	if err != nil {
		return err
	}
	dir := filepath.Join(root, "data", "agent")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	fmt.Println("building the engine, and installing the packages of Python")
	pawl, err := spawn.Pawl(ctx, filepath.Join(root, "bin"))
	if err != nil {
		return err
	}
	for ctx.Err() == nil {
		server, err := serve(ctx, root, pawl, dir, port)
		if err != nil {
			return err
		}
		fmt.Printf("http://127.0.0.1:%d, with its data in %s\n  kill -9 %d     kills the server\n  kill -9 -%[3]d    kills it with its engine\n", port, dir, server.PID())
		select {
		case <-server.Done():
		case <-ctx.Done():
			server.Stop()
		}
	}
	return nil
}

// serve starts the example in a directory, and waits until it listens.
func serve(ctx context.Context, root, pawl, dir string, port int) (*spawn.Process, error) {
	packages, err := spawn.PIP(ctx, filepath.Join(root, "sdk", "python"))
	if err != nil {
		return nil, err
	}
	python, err := spawn.Python()
	if err != nil {
		return nil, err
	}
	env := []string{"PAWL_BIN=" + pawl, spawn.PythonPath(root) + string(filepath.ListSeparator) + packages}
	server, err := spawn.Start("the agent", env, "sh", "-c", `cd "$0" && exec "$@"`, dir, python, "-m", "uvicorn", "app:app",
		"--app-dir", filepath.Join(root, "examples", "agent"), "--port", strconv.Itoa(port), "--timeout-graceful-shutdown", "1")
	if err != nil {
		return nil, err
	}
	if _, err := server.Line(ctx, "Uvicorn running"); err != nil {
		server.KillGroup()
		return nil, err
	}
	return server, nil
}
