package config

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/internal/sys/secret"
	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

// Options are the settings of a host that are not in the file. The zero value is ready for use.
type Options struct {
	// Queue has the settings of each queue, except for its retention. CycleBytes must be the same at all hosts.
	Queue queue.Config
	// Listen is the address at which the host accepts the others; empty: its connectUri.
	Listen string
	// Insecure lets the host start although the file has neither secretFile nor tls.
	Insecure bool
	// Socket is the path of the control socket; empty: ControlPath.
	Socket string
	// AcceptAppends lets `pawl queue append` append through the control socket. Leave it off
	// if the program relies on being the only writer, as a service does for its output.
	AcceptAppends bool
	// Logger and OnEvent are those of replica.Config.
	Logger  *slog.Logger
	OnEvent func(replica.Event)
}

// OpenHost is a running host with its control socket. All methods may be called concurrently.
type OpenHost struct {
	*replica.Host
	// Options are those of Open. service.RunFile uses them for its log, and for the queues that are not replicated.
	Options    Options
	endControl func() error
}

// Open starts the host of that name or id with all its replicated queues, and the control socket at which
// `pawl queue replication` reaches it. Like replica.Open, it returns before the queues have a source.
func (f *File) Open(nameOrID string, o Options) (*OpenHost, error) {
	self, ok := f.Host(nameOrID)
	if !ok {
		return nil, fmt.Errorf("open host: the file has no host %q", nameOrID)
	}
	cfg, err := f.configWithQueues(self, o)
	if err != nil {
		return nil, err
	}
	path := cmp.Or(o.Socket, f.ControlPath(self))
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, fmt.Errorf("open host %s: %w", self.Name, err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	listener, err := socket.Listen(ctx, path)
	if err != nil {
		cancel()
		return nil, fmt.Errorf("open host %s: %w", self.Name, err)
	}
	host, err := replica.Open(cfg)
	if err != nil {
		cancel()
		return nil, errors.Join(err, listener.Close())
	}
	serve := control.Serve
	if o.AcceptAppends {
		serve = control.ServeWithAppends
	}
	served := make(chan error, 1)
	go func() { served <- serve(ctx, listener, host) }()
	return &OpenHost{Host: host, Options: o, endControl: sync.OnceValue(func() error {
		cancel()
		return <-served
	})}, nil
}

// Close closes the control socket, and then the host as replica.Host.Close does.
func (h *OpenHost) Close() error { return errors.Join(h.endControl(), h.Host.Close()) }

// configWithQueues is HostConfig with the queues and the options. It logs the warnings about the host.
func (f *File) configWithQueues(self Host, o Options) (replica.Config, error) {
	cfg, err := f.HostConfig(self)
	if err != nil {
		return cfg, err
	}
	cfg.Listen, cfg.Insecure, cfg.OnEvent = o.Listen, o.Insecure, o.OnEvent
	cfg.Logger = cmp.Or(o.Logger, slog.Default())
	private := []string{f.Context.TLS.KeyFile}
	for _, q := range f.QueuesOf(self.ID) {
		dir := f.Dir(q, self.ID)
		if len(q.Hosts) == 0 {
			cfg.Logger.Info("a queue without replicaSets is opened by the program that appends to it", "queue", q.Name, "dir", dir)
			continue
		}
		settings := o.Queue
		settings.Retain = q.Retain
		cfg.Queues = append(cfg.Queues, replica.QueueConfig{
			Name: q.Name, Dir: dir, Replica: f.Replica(q, self.ID), Queue: settings, Automatic: q.Automatic, HoldForSinks: q.HoldForSinks,
		})
		private = append(private, dir)
	}
	if len(cfg.Queues) == 0 {
		return cfg, fmt.Errorf("open host: host %s has no replicated queue in the file", self.Name)
	}
	for _, path := range private {
		if err := secret.Exposed(path); err != nil {
			cfg.Logger.Warn("other users can read the files of this host", "error", err)
		}
	}
	for _, note := range f.Unused(self) {
		cfg.Logger.Warn(note)
	}
	return cfg, nil
}
