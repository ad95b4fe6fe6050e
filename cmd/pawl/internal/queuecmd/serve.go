package queuecmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/queue/replica/config"
	"github.com/pawl-go/pawl/queue/replica/gauges"
)

type queueServeFlags struct {
	*queues
	where
	listen     string
	insecure   bool
	cycleBytes int64
	metrics    string
}

func (q *queues) serve() *cobra.Command {
	s := queueServeFlags{queues: q}
	c := &cobra.Command{
		Use:     "serve -c FILE --host HOST",
		Short:   "Run a host: keep copies of queues, and take over on request",
		Example: "  pawl queue serve -c file.yaml --host one",
		Long: "Run one of the hosts in the file: open its replicated queues, copy them from and to the other hosts,\n" +
			"and answer `pawl queue append` and `pawl queue replication` on a socket beside them. An interrupt closes\n" +
			"the queues cleanly. A Go program can run its host itself instead (package queue/replica/config).",
		Args: cli.Args(0, 0),
		RunE: func(c *cobra.Command, _ []string) error { return s.run(c) },
	}
	s.add(c)
	fl := c.Flags()
	fl.StringVar(&s.listen, "listen", "", "address to accept other hosts at (the host's connectUri)")
	fl.BoolVar(&s.insecure, "insecure", false, "connect without secretFile and tls: every program that can reach the port can change the queues")
	fl.Int64Var(&s.cycleBytes, "cycle-bytes", 0, "size of new cycle files (0: 64 MiB); must be the same at all hosts")
	fl.StringVar(&s.metrics, "metrics", "", "address at which to serve gauges for Prometheus, under /metrics, with the token $PAWL_TOKEN or ~/.pawl/token (default none)")
	return c
}

func (s *queueServeFlags) run(c *cobra.Command) (err error) {
	file, self, err := s.load()
	if err != nil {
		return err
	}
	options := config.Options{
		Queue: s.config(), Listen: s.listen, Insecure: s.insecure, Socket: s.path(file, self), AcceptAppends: true,
		Logger: slog.New(slog.NewTextHandler(s.Errs, nil)),
	}
	options.Queue.CycleBytes = s.cycleBytes
	host, err := file.Open(s.host, options)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, host.Close()) }()
	for _, service := range file.Services {
		options.Logger.Warn(fmt.Sprintf("line %d: service %s is not started by this command: a Go program runs it, with service.RunFile", service.Line, service.Name))
	}
	metrics := ""
	if s.metrics != "" {
		at, end, err := s.serveMetrics(c.Context(), host.Host, options.Logger)
		if err != nil {
			return err
		}
		defer end()
		metrics = fmt.Sprintf("; metrics http://%v/metrics", at)
	}
	_, err = fmt.Fprintf(s.Out, "host %s (%d) serves %d queues; control socket %s%s\n", self.Name, self.ID, len(host.Queues()), options.Socket, metrics)
	if err == nil {
		<-c.Context().Done()
	}
	return err
}

// serveMetrics serves the gauges of a host at /metrics until stop is called, to callers with the token.
func (s *queueServeFlags) serveMetrics(ctx context.Context, host *replica.Host, log *slog.Logger) (at net.Addr, stop func(), err error) {
	token := s.TokenOfEnvironment()
	ln, err := v1.ListenTCP(ctx, s.metrics, token, nil)
	if err != nil {
		return nil, nil, fmt.Errorf("serve metrics, whose token is $PAWL_TOKEN: %w", err)
	}
	reg := prometheus.NewRegistry()
	reg.MustRegister(gauges.New(host))
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(reg, promhttp.HandlerOpts{}))
	server := web.Serve(ln, v1.Guard(mux, access.DoorOf(ln.Addr(), token, log)), web.Config{AnyHost: true})
	return ln.Addr(), func() { _ = server.Abort() }, nil
}
