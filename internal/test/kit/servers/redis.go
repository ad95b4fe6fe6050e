package servers

import (
	"context"
	"fmt"
	"net"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// Redis is a server, a process.
type Redis struct {
	dir, addr string
	args      []string
	running   *spawn.Process
}

// StartRedis starts a Redis that saves its data in a directory. Args are settings, such as "--maxmemory", "1mb".
func StartRedis(ctx context.Context, dir string, args ...string) (*Redis, error) {
	addrs, err := ports.Addresses(1)
	if err != nil {
		return nil, err
	}
	r := &Redis{dir: dir, addr: addrs[0], args: args}
	return r, r.Start(ctx)
}

// URL is that of the server.
func (r *Redis) URL() string { return "redis://" + r.addr }

// PID is that of the running server.
func (r *Redis) PID() int { return r.running.PID() }

// Start starts the server if it does not run, and waits until it listens.
func (r *Redis) Start(ctx context.Context) (err error) {
	host, port, err := net.SplitHostPort(r.addr)
	if err != nil {
		return err
	}
	args := append([]string{"--bind", host, "--port", port, "--dir", r.dir, "--appendonly", "yes", "--save", ""}, r.args...)
	if r.running, err = spawn.Start("Redis", nil, "redis-server", args...); err != nil {
		return fmt.Errorf("start Redis: %w", err)
	}
	return r.running.Listening(ctx, r.addr)
}

// Kill ends the server as kill -9 does.
func (r *Redis) Kill() { r.running.Kill() }
