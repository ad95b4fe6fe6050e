package serve

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"math"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/cmd/pawl/internal/databasecmd"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/sys/human"
	"github.com/pawl-go/pawl/internal/sys/inlet"
	"github.com/pawl-go/pawl/internal/sys/memory"
	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/internal/sys/secret"
	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
)

// serveCLI holds the flags of pawl serve.
type serveCLI struct {
	*commands
	data, listen, app, durability, trace    string
	token                                   secret.Token
	own                                     tlsfiles.Pair
	clients                                 string
	hosts                                   web.Hosts
	heartbeat, grace, gather, missing, keys time.Duration
	offers                                  string
	log                                     *slog.Logger

	history, historyBytes string
	inMemory              int
	pendingBytes          int
	parameters            url.Values // of --engine local:DIR

	alsoTokens string
	tokens     func() []string // the present ones; nil: there is no token

	outboxURL string
	outbox    *sql.DB // nil: this process relays none

	people string
	door   *access.Door // nil: there is no port, or it has only mutual TLS
	owners owner.Token  // of this user; empty unless the port has no other credential

	peers        []string // all hosts
	host, peerCA string
	self         int // index in peers
}

const allowHostHelp = "a host name that a proxy or a web page may use for this server, NAME or NAME:PORT; may be repeated"

// serveCommand hosts the embedded engine for the processes of a machine.
func (c *commands) serveCommand() *cobra.Command {
	s := &serveCLI{commands: c}
	cmd := &cobra.Command{
		Use: "serve", Short: "Run the engine as a server that several processes share", Args: cli.Args(0, 0),
		Long: `Run the engine as a server that several processes share. Its data is in a directory.

Processes of this machine reach it as pawl:DIR, over a socket that only its owner may use.
Other machines reach it as pawl://HOST:PORT, with a token, TLS or both. Both addresses
also serve the HTTP API (/v1) and the web console (/ui/).

If you give no token, the port is on loopback and has the token in ~/.pawl/token, which your
commands and workers find. The server makes that file, and logs a link that opens the console.

With --hosts the server is one of three or more hosts, each with a copy of the data. One is the
leader ("keeper" in pawl ps); if it fails, another takes over. Give your workers all addresses:
pawl://H1:PORT,H2:PORT,H3:PORT.

With --engine local:DIR?PARAMETERS in place of --data, it takes each parameter of that engine,
also with --hosts. A parameter in the URL of an engine replaces the flag for it.

With --engine kafka://... the data is in Kafka and Redis. The process becomes the leader before
the workers do, which open the same URL. Its port serves only /v1.

With --engine pawl://... it is a relay: it serves /v1 of that engine, and follows its leader.`,
		Example: `  pawl serve --app shop
  pawl run --app shop --actors Cart --engine pawl:./data -- node cart.js
  pawl serve --app shop --engine 'local:./data?forget_ids=90d'
  pawl serve --app shop --hosts h1:7070,h2:7070,h3:7070 --host h1 --token-file token
  pawl serve --app shop --engine 'kafka://b1:9092,b2:9092?redis=redis://r1:6379'`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := s.checkFlags(cmd.Flags().Changed); err != nil {
				return err
			}
			defer c.tuneRuntime(memory.Nobody)()
			return s.run(cmd.Context())
		},
	}
	f := cmd.Flags()
	f.StringVar(&s.data, "data", cli.StandardData, "the data directory")
	f.StringVar(&s.listen, "listen", cli.StandardPort, "HOST:PORT for TCP; empty: the sockets in the directory only")
	_ = f.SetAnnotation("listen", cli.MayBeEmpty, []string{"true"}) // it is there
	f.StringVar(&s.app, "app", "main", "name of the application")
	f.StringVar(&s.durability, "durability", "disk", "when a record counts as committed: process (survives a crash of the process) or disk (survives a power loss); with --hosts it is replicated")
	f.StringSliceVar(&s.peers, "hosts", nil, "HOST:PORT of three or more hosts that take over from each other, in the same order on each")
	f.StringVar(&s.host, "host", "", "which of --hosts this is, as HOST or HOST:PORT; it listens on that port (default: the name of the machine)")
	f.StringVar(&s.peerCA, "host-ca", "", "with --hosts and TLS: the file of the authority of their certificates (default: --client-ca, or those of the machine)")
	f.StringVar(&s.token.File, "token-file", "", "a file with the token for TCP, read again when it changes; default $PAWL_TOKEN, or ~/.pawl/token")
	f.StringVar(&s.alsoTokens, "also-tokens", "", "a file with further tokens that are accepted while the token is replaced, one of 16 or more characters on each line; it may be missing")
	f.StringVar(&s.people, "people", "", "a file with NAME ROLE TOKEN on each line, for the console and /v1; roles: operator, viewer, monitor, proxy")
	f.StringVar(&s.own.Cert, "tls-cert", "", "with TLS: the file of the certificate")
	f.StringVar(&s.own.Key, "tls-key", "", "with TLS: the file of its key")
	f.StringVar(&s.clients, "client-ca", "", "with mutual TLS: the file of the authority that signs the clients' certificates")
	f.Var(&s.hosts, "allow-host", allowHostHelp)
	f.StringVar(&s.trace, "trace", "", "write a trace of all events to this file")
	f.DurationVar(&s.heartbeat, "heartbeat-timeout", 3*time.Second, "how long a worker may be silent before it is declared failed")
	f.DurationVar(&s.grace, "grace", 250*time.Millisecond, "how long a worker whose connection ended may take to reconnect")
	f.DurationVar(&s.missing, "missing-timeout", 2*time.Minute, "how long a request waits for a worker that hosts its type")
	f.DurationVar(&s.gather, "resume-timeout", time.Second, "how long a new server waits for the workers of the previous server to reconnect")
	f.StringVar(&s.history, "history", standardHistory, "how long ended invocations can be looked up; 0: only while the journal has them")
	f.IntVar(&s.inMemory, "in-memory", standardInMemory, "number of requests, and of timers, to keep in memory; beyond it, tells that cannot start soon and distant timers wait on disk")
	f.StringVar(&s.historyBytes, "history-bytes", standardHistoryBytes, "maximum size of the history of ended invocations")
	f.Func("pending-bytes", "total `size` of the inputs of pending requests, above which senders get the error overloaded (default: 256MiB, or a quarter of Go's memory limit if that is less)", s.setPendingBytes)
	f.DurationVar(&s.keys, "keys", 0, "how long the idempotency keys of requests are kept (default: 7 days)")
	f.StringVar(&s.offers, "offers", "", "how long Pawl stores an event that no run has received, and the idempotency key of any event (default: 7d)")
	f.StringVar(&s.outboxURL, "outbox", "", outboxHelp)
	return cmd
}

func (s *serveCLI) setPendingBytes(text string) error {
	n, err := human.Size(text)
	if err == nil && n <= 0 {
		err = errors.New("it has to be more than 0")
	}
	s.pendingBytes = int(min(n, math.MaxInt))
	return err
}

// checkFlags rejects flags that are out of range, or do not go together.
func (s *serveCLI) checkFlags(given func(flag string) bool) error {
	if s.missing <= 0 {
		return cli.Usagef("--missing-timeout %v: it has to be more than 0", s.missing)
	}
	if s.keys < 0 {
		return cli.Usagef("--keys %v is negative", s.keys)
	}
	if strings.HasPrefix(s.Engine, "local:") {
		if err := s.takeLocalURL(given); err != nil {
			return err
		}
	}
	for _, flag := range []string{"hosts", "data", "durability", "heartbeat-timeout", "grace"} {
		if s.Engine != "" && given(flag) {
			return cli.Usagef("--%s has no effect with --engine: leave one of them out", flag)
		}
	}
	if s.isRelay() && slices.ContainsFunc([]string{"keys", "offers", "history", "history-bytes", "in-memory", "pending-bytes", "trace", "resume-timeout", "missing-timeout"}, given) {
		return cli.Usagef("a relay has no engine of its own: give --keys, --history, --in-memory, --pending-bytes, --trace and the time-outs to the server")
	}
	switch several := given("hosts"); {
	case s.Engine != "" && !cli.Shared(s.Engine) && !s.isRelay():
		return cli.Usagef("--engine %s: pawl serve takes a URL such as local:./data or kafka://...", engine.Redact(s.Engine))
	case !several && (s.durability == "replicated" || s.host != "" || s.peerCA != ""):
		return cli.Usagef("--durability replicated, --host and --host-ca need --hosts H1:PORT,H2:PORT,H3:PORT")
	case several && given("durability") && s.durability != "replicated":
		return cli.Usagef("--durability %s: with --hosts it is replicated", s.durability)
	case s.peerCA != "" && s.own.Cert == "":
		return cli.Usagef("--host-ca needs --tls-cert and --tls-key")
	case several:
		return s.findSelf(given("listen"))
	}
	return nil
}

// run serves until ctx ends.
func (s *serveCLI) run(ctx context.Context) (err error) {
	s.log = slog.New(slog.NewTextHandler(s.Errs, nil))
	if err := s.checkWebhook(); err != nil {
		return err
	}
	if s.outbox, err = s.openOutbox(ctx, s.outboxURL); err != nil {
		return err
	}
	tcp, err := s.listenTCP(ctx)
	if err != nil {
		return err
	}
	if tcp != nil {
		defer func() { _ = tcp.Close() }()
	}
	switch {
	case s.Engine != "":
		return s.runShared(ctx, tcp)
	case len(s.peers) > 0:
		return s.runHost(ctx, tcp)
	}
	eng, err := s.open(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, eng.Close()) }()
	server, err := remote.NewServer(eng, s.serverConfig())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Close()) }()
	// On a system without Unix sockets the port is enough. The join warns of the missing socket.
	if err := s.serveSocket(ctx, server); err != nil && (tcp == nil || !system.NoSuchSockets(err)) {
		return err
	}
	return s.face(ctx, eng, server, tcp)
}

// listenTCP listens, on loopback only unless there is a token or mutual TLS.
func (s *serveCLI) listenTCP(ctx context.Context) (net.Listener, error) {
	if s.token.File == "" {
		s.token.Text = s.TokenOfEnvironment()
	} else if err := s.token.Read(s.token.File); err != nil {
		return nil, cli.Usagef("--token-file: %v", err)
	}
	cfg, err := tlsfiles.Server(s.own, tlsfiles.Authority(s.clients))
	if err != nil {
		return nil, cli.Usagef("--tls-cert, --tls-key and --client-ca: %v", err)
	}
	if err := s.openDoor(s.clients != ""); err != nil {
		return nil, err
	}
	if s.listen == "" {
		return nil, nil
	}
	l, err := v1.ListenTCP(ctx, s.listen, s.token.Text, cfg)
	if err != nil {
		f := &cli.Failure{Exit: v1.ExitFailed, Text: "--listen: " + err.Error()}
		if system.InUse(err) {
			f.Next = "--listen HOST:PORT with another port, or --listen '' for the sockets in the directory only"
		}
		return nil, f
	}
	s.token.Host, _, _ = net.SplitHostPort(s.listen)
	s.token.TLS = cfg != nil
	for _, why := range append(s.token.Exposed(), secret.Exposed(s.own.Key), secret.Exposed(s.people), secret.Exposed(s.alsoTokens)) {
		if why != nil {
			s.log.Warn("others could come in", "error", why)
		}
	}
	s.admitOwner(l)
	return l, nil
}

func (s *serveCLI) options() engine.Options {
	return engine.Options{App: s.app, Logger: s.log, MissingTimeout: s.missing, PendingBytes: s.pendingBytes}
}

func (s *serveCLI) serverConfig() remote.ServerConfig {
	return remote.ServerConfig{App: s.app, Heartbeat: s.heartbeat, Grace: s.grace, Gather: s.gather, Logger: s.log, Tokens: s.tokens}
}

// The bounds of the history, unless flags set others.
const standardHistory, standardHistoryBytes = "7d", "1GiB"

// standardInMemory is the default of the engine's parameter in_memory.
const standardInMemory = 10_000

// open opens the embedded engine.
func (s *serveCLI) open(ctx context.Context) (remote.Host, error) {
	eng, err := local.Open(ctx, s.localURL(s.durability), s.options())
	if err != nil {
		return nil, err
	}
	return eng.(remote.Host), nil
}

// serveSocket offers the engine at the socket in the directory.
func (s *serveCLI) serveSocket(ctx context.Context, server *remote.Server) error {
	l, err := socket.Listen(ctx, filepath.Join(s.data, remote.SocketName))
	if err != nil {
		return err
	}
	server.Serve(l, "")
	return nil
}

// face serves /v1, as a worker that hosts nothing, and waits for the end.
func (s *serveCLI) face(ctx context.Context, eng remote.Host, server *remote.Server, tcp net.Listener) (err error) {
	var requests net.Listener
	if tcp != nil { // before the join, which waits for the workers of the last server
		workers, others := inlet.New(tcp.Addr()), inlet.New(tcp.Addr())
		defer others.Close()
		server.Serve(workers, s.token.Text)
		go Splitter{http: others.Offer, Worker: workers.Offer}.Accept(tcp)
		requests = others
	}
	defer databasecmd.Relay(ctx, s.outbox, eng, s.app, s.log)()
	defer s.startWebhook(eng, s.app, s.log)()
	m, err := cli.Join(ctx, eng, s.app, s.log)
	if err != nil {
		return err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer cancel()
		err = errors.Join(err, m.Close(ctx))
	}()
	if tcp != nil {
		defer s.serveHTTP(requests, m.API).Close()
	}
	s.log.Info("sizing caches and open runs", "memory", memory.Current().String())
	s.logLink(tcp)
	s.log.Info("serving", "app", s.app, "data", s.data, "console", s.consoleURL(tcp), "tcp", addressOf(tcp)) // scripts read the address at the end of this line
	select {
	case <-ctx.Done():
		return nil
	case <-m.Fenced():
		return &cli.Failure{Exit: v1.ExitFailed, Text: "the engine has failed; its log says why"}
	}
}

// serveHTTP serves /v1 over TCP, to callers with the token.
func (s *serveCLI) serveHTTP(l net.Listener, api http.Handler) *web.Server {
	if s.door != nil {
		api = v1.Guard(api, s.door)
	}
	return v1.Serve(l, api, web.Config{Hosts: s.hosts, AnyHost: true, Logger: s.log})
}

func addressOf(tcp net.Listener) string {
	if tcp == nil {
		return "none"
	}
	return tcp.Addr().String()
}
