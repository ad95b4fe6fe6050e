package queuecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/httpapi/web"
	"github.com/pawl-go/pawl/internal/sys/secret"
	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/queue/replica/config"
	"github.com/pawl-go/pawl/queue/replica/control"
	"github.com/pawl-go/pawl/queue/replica/gauges"
)

type queueServeFlags struct {
	*queues
	where
	listen     string
	insecure   bool
	cycleBytes int64
	metrics    string
	hosts      web.Hosts
}

func (q *queues) serve() *cobra.Command {
	s := queueServeFlags{queues: q}
	c := &cobra.Command{
		Use:   "serve -c FILE --host HOST",
		Short: "Run a host: keep copies of queues, and take over on request",
		Long: "Run one of the hosts in the file: open its replicated queues, copy them from and to the other hosts,\n" +
			"and answer `pawl queue replication` on a socket beside them. An interrupt closes the queues cleanly.\n" +
			"An application that appends runs its host itself (package queue/replica), instead of this command.",
		Args: cli.Args(0, 0),
		RunE: func(c *cobra.Command, _ []string) error { return s.run(c) },
	}
	s.add(c)
	fl := c.Flags()
	fl.StringVar(&s.listen, "listen", "", "address to accept other hosts at (the host's connectUri)")
	fl.BoolVar(&s.insecure, "insecure", false, "connect without secretFile and tls: every program that can reach the port can change the queues")
	fl.Int64Var(&s.cycleBytes, "cycle-bytes", 0, "size of new cycle files (0: 64 MiB); must be the same at all hosts")
	fl.StringVar(&s.metrics, "metrics", "", "address at which to serve gauges for Prometheus, under /metrics (default none)")
	fl.Var(&s.hosts, "allow-host", "host name that requests for --metrics may use, besides localhost and addresses; can be repeated")
	return c
}

func (s *queueServeFlags) run(c *cobra.Command) (err error) {
	file, self, err := s.load()
	if err != nil {
		return err
	}
	cfg, err := s.hostConfig(file, self, s.Errs)
	if err != nil {
		return err
	}
	path := s.path(file, self)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	ctx := c.Context()
	ln, err := socket.Listen(ctx, path)
	if err != nil {
		return err
	}
	host, err := replica.Open(cfg)
	if err != nil {
		return errors.Join(err, ln.Close())
	}
	where := ""
	if s.metrics != "" {
		at, end, err := serveMetrics(ctx, s.metrics, s.hosts, host)
		if err != nil {
			return errors.Join(err, ln.Close(), host.Close())
		}
		defer end()
		where = fmt.Sprintf("; metrics http://%v/metrics", at)
	}
	_, err = fmt.Fprintf(s.Out, "host %s (%d) serves %d queues; control socket %s%s\n", self.Name, self.ID, len(cfg.Queues), path, where)
	if err == nil {
		err = control.Serve(ctx, ln, host)
	}
	return errors.Join(err, host.Close())
}

// hostConfig builds the configuration of a host from the file.
func (s *queueServeFlags) hostConfig(file *config.File, self config.Host, log io.Writer) (replica.Config, error) {
	cfg, err := file.HostConfig(self)
	if err != nil {
		return cfg, err
	}
	cfg.Listen, cfg.Insecure = s.listen, s.insecure
	cfg.Logger = slog.New(slog.NewTextHandler(log, nil))
	var dirs []string
	for _, q := range file.QueuesOf(self.ID) {
		if len(q.Hosts) == 0 {
			continue // the application that appends to it opens it
		}
		qc := replica.QueueConfig{Name: q.Name, Dir: file.Dir(q, self.ID), Replica: file.Replica(q, self.ID), Queue: s.config(), Automatic: q.Automatic}
		qc.Queue.CycleBytes = s.cycleBytes
		qc.Queue.Durability = queue.Disk
		qc.Queue.Retain, qc.HoldForSinks = q.Retain, q.HoldForSinks
		cfg.Queues, dirs = append(cfg.Queues, qc), append(dirs, qc.Dir)
	}
	if len(cfg.Queues) == 0 {
		return cfg, fmt.Errorf("host %s has no replicated queue in %s", self.Name, s.file)
	}
	for _, path := range append(dirs, file.Context.TLS.KeyFile) {
		if err := secret.Exposed(path); err != nil {
			cfg.Logger.Warn("other users can read the files of this host", "error", err)
		}
	}
	return cfg, nil
}

// serveMetrics serves the gauges of a host at /metrics until stop is called.
func serveMetrics(ctx context.Context, addr string, hosts web.Hosts, host *replica.Host) (at net.Addr, stop func(), err error) {
	var lc net.ListenConfig
	ln, err := lc.Listen(ctx, "tcp", addr)
	if err != nil {
		return nil, nil, fmt.Errorf("serve metrics: %w", err)
	}
	reg := prometheus.NewRegistry()
	reg.MustRegister(gauges.New(host))
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(reg, promhttp.HandlerOpts{}))
	s := web.Serve(ln, mux, web.Config{Hosts: hosts})
	return ln.Addr(), func() { _ = s.Abort() }, nil
}

// where selects a host by a file and a name, or by its control socket.
type where struct {
	file, host, socket string
}

func (w *where) add(c *cobra.Command) {
	fl := c.Flags()
	fl.StringVarP(&w.file, "config", "c", "", "file with the hosts, replica sets and queues")
	fl.StringVar(&w.host, "host", "", "name or id of the host in the file")
	fl.StringVar(&w.socket, "socket", "", "control socket (host<id>.sock below baseSinkPath)")
}

// load reads the file and finds the host in it.
func (w *where) load() (*config.File, config.Host, error) {
	if w.file == "" || w.host == "" {
		return nil, config.Host{}, cli.Usagef("name the file (-c FILE) and the host in it (--host NAME)")
	}
	file, err := config.Load(w.file)
	if err != nil {
		return nil, config.Host{}, err
	}
	h, ok := file.Host(w.host)
	if !ok {
		return nil, h, cli.Usagef("%s has no host %q; it has %s", w.file, w.host, hostNames(file))
	}
	return file, h, nil
}

// hostNames returns the names of the hosts in a file, for an error text.
func hostNames(file *config.File) string {
	var names []string
	for _, h := range file.Hosts {
		names = append(names, h.Name)
	}
	return strings.Join(names, ", ")
}

// path returns the path of the control socket.
func (w *where) path(file *config.File, h config.Host) string {
	if w.socket != "" {
		return w.socket
	}
	return file.ControlPath(h)
}

// client returns a client for the selected host.
func (w *where) client() (*control.Client, error) {
	if w.socket != "" {
		return control.NewClient(w.socket), nil
	}
	file, h, err := w.load()
	if err != nil {
		return nil, fmt.Errorf("%w; or use --socket", err)
	}
	return control.NewClient(w.path(file, h)), nil
}
