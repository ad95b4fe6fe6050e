package sidecar

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/server/member"
	"github.com/pawl-go/pawl/internal/server/sidecar/host"
	"github.com/pawl-go/pawl/internal/server/sidecar/kar"
	"github.com/pawl-go/pawl/internal/server/sidecar/pair"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Config describes a pair. Zero fields take the default.
type Config struct {
	App     string   // the application's name; required
	Actors  []string // the actor types that the command hosts
	Methods []string // "TYPE.METHOD"; a type without one: they are not known
	Service string   // the service that it is; empty: none
	Engine  string   // URL; default "local:./data"
	Command []string // program and arguments; required
	Watcher []string // see pair.Config

	// Grace bounds how long running attempts may continue after the end was asked for; and, after
	// that, how long the command has to end. Default 7 s.
	Grace time.Duration
	// MissingTimeout is how long a request waits for a type that nobody hosts,
	// and for a command that does not listen. Default 2 min.
	MissingTimeout time.Duration
	// RequestTimeout is passed to clients as KAR_REQUEST_TIMEOUT; 0: none.
	RequestTimeout time.Duration
	H2C            bool // speak HTTP/2 without TLS to the command
	// BusyTimeout is how long a call waits for its turn on an actor before it is
	// answered with a possible deadlock. Default 2 min; negative: for ever.
	BusyTimeout time.Duration
	// IdleAfter is how long an actor may be idle before the command is told to let it
	// go. Default 10 s.
	IdleAfter time.Duration

	AppPort, RuntimePort int // 0: a free one
	// Hosts are names by which the runtime may be asked for, beside localhost and addresses.
	Hosts web.Hosts
	// Token is demanded under /v1; empty: that of the user (package owner). KAR's clients send none, so its routes need none.
	Token string

	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Logger         *slog.Logger

	timeouts timeouts // of clients; tests make them short
}

func (c *Config) validate() error {
	switch {
	case c.App == "":
		return errors.New("no application name (--app)")
	case len(c.Command) == 0:
		return errors.New("no command to run: put it after --")
	case c.Grace < 0 || c.MissingTimeout < 0 || c.RequestTimeout < 0 || c.IdleAfter < 0:
		return errors.New("a time-out is negative")
	case c.AppPort != 0 && c.AppPort == c.RuntimePort:
		return fmt.Errorf("the application and the runtime cannot both have port %d", c.AppPort)
	}
	for _, name := range append([]string{c.App, c.Service}, c.Actors...) {
		if err := engine.CheckName("name", name, engine.NameLimit); err != nil {
			return err
		}
	}
	seen := map[string]bool{}
	for _, name := range c.Actors {
		if name == "" || seen[name] {
			return fmt.Errorf("the actor type %q is empty or named twice (--actors)", name)
		}
		seen[name] = true
	}
	for _, name := range c.Methods {
		if !slices.ContainsFunc(c.Actors, func(t string) bool { return len(methodsOf(t, []string{name})) > 0 }) {
			return fmt.Errorf("%q is not a TYPE.METHOD of a type in --actors (--methods)", name)
		}
	}
	if c.Engine == "" {
		c.Engine = "local:./data"
	}
	if c.Grace == 0 {
		c.Grace = dispatch.DrainTime
	}
	if c.MissingTimeout == 0 {
		c.MissingTimeout = 2 * time.Minute
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.timeouts == (timeouts{}) {
		c.timeouts = standardTimeouts
	}
	return nil
}

// methodsOf picks those of an actor type out of names like TYPE.METHOD.
func methodsOf(actorType string, names []string) (methods []string) {
	for _, name := range names {
		if m, ok := strings.CutPrefix(name, actorType+"."); ok && m != "" {
			methods = append(methods, m)
		}
	}
	return methods
}

// sidecar is a running pair.
type sidecar struct {
	cfg      Config
	eng      engine.Engine
	member   *member.Member
	host     *host.Host
	kar      *kar.Handler
	server   *web.Server
	listener net.Listener
	child    *pair.Process
	ending   chan ending // asked for by the application, or by an operator
}

// ending is how the pair is to end.
type ending struct {
	grace    time.Duration // how long it may take; 0: as long as the pair's own
	byItself bool          // the application has asked for it, and will end
}

// Run starts the pair and returns when both have ended, with the exit code of
// the command (128+n if signal n ended it). The end of ctx drains it.
func Run(ctx context.Context, cfg Config) (code int, err error) {
	if err := cfg.validate(); err != nil {
		return 0, fmt.Errorf("run: %w", err)
	}
	s := &sidecar{cfg: cfg, ending: make(chan ending, 1)}
	if err := s.start(ctx); err != nil {
		s.stop(false)
		return 0, fmt.Errorf("run %s: %w", cfg.App, err)
	}
	var how ending
	select {
	case <-s.child.Done():
		s.died(ctx)
		return s.child.Wait(), nil
	case <-s.member.Fenced():
		s.child.Kill()
		s.stop(false)
		return s.child.Wait(), fmt.Errorf("run %s: the engine gave this worker up (the worker was silent for too long, the engine's server did not return in time, "+
			"or the session was lost while methods ran); start it again: %w", cfg.App, engine.ErrFenced)
	case <-ctx.Done():
	case how = <-s.ending:
	}
	if how.grace == 0 {
		how.grace = s.cfg.Grace
	}
	s.drain(context.WithoutCancel(ctx), how)
	return s.child.Wait(), nil
}

// died ends the runtime of a command that has ended. Its running attempts, if any, are
// lost.
func (s *sidecar) died(ctx context.Context) {
	s.host.Died()
	now, cancel := context.WithTimeout(ctx, idleNotice)
	defer cancel()
	s.stop(s.member.Drain(now) == nil)
}

// idleNotice is more than a worker needs to say that nothing runs.
const idleNotice = 10 * time.Millisecond

// start does it all, in order: the runtime listens and is a member before the
// command runs.
func (s *sidecar) start(ctx context.Context) (err error) {
	c := &s.cfg
	appPort := c.AppPort
	if appPort == 0 {
		if appPort, err = ports.Free(1); err != nil {
			return err
		}
	}
	var lc net.ListenConfig
	if s.listener, err = lc.Listen(ctx, "tcp", "127.0.0.1:"+strconv.Itoa(c.RuntimePort)); err != nil {
		return fmt.Errorf("listen for the application (--runtime-port): %w", err)
	}
	s.host = host.New(host.Config{
		Address: "127.0.0.1:" + strconv.Itoa(appPort), H2C: c.H2C, Patience: c.MissingTimeout, Logger: c.Logger,
		BusyTimeout: c.BusyTimeout, IdleAfter: c.IdleAfter,
	})
	s.eng, err = engine.Open(ctx, c.Engine, engine.Options{App: c.App, Logger: c.Logger, MissingTimeout: c.MissingTimeout})
	if err != nil {
		return err
	}
	if err := s.join(ctx); err != nil {
		return err
	}
	s.serve(ctx)
	s.child, err = pair.Start(pair.Config{
		Command: c.Command, Watcher: c.Watcher,
		Stdin: c.Stdin, Stdout: c.Stdout, Stderr: c.Stderr,
		Env: []string{
			"KAR_RUNTIME_PORT=" + strconv.Itoa(s.listener.Addr().(*net.TCPAddr).Port),
			"KAR_APP_PORT=" + strconv.Itoa(appPort),
			"KAR_REQUEST_TIMEOUT=" + requestTimeout(c.RequestTimeout),
		},
	})
	return err
}

// requestTimeout is in ms; KAR's clients take a negative one for none.
func requestTimeout(d time.Duration) string {
	if d == 0 {
		return "-1"
	}
	return strconv.FormatInt(d.Milliseconds(), 10)
}

func (s *sidecar) join(ctx context.Context) error {
	rc := dispatch.Config{
		PayloadLimit: kar.BodyLimit + args.Overhead, Logger: s.cfg.Logger,
		Answers: map[string]dispatch.Answer{host.QuestionLive: host.AnswerLive(s.cfg.Actors)},
	}
	for _, name := range s.cfg.Actors {
		rc.Types = append(rc.Types, s.host.Type(name, methodsOf(name, s.cfg.Methods)))
	}
	if s.cfg.Service != "" {
		rc.Types = append(rc.Types, s.host.Service(s.cfg.Service))
	}
	rc.Version = os.Getenv(member.VersionVariable)
	m, err := member.New(s.eng, member.Config{
		Worker: rc, API: v1.Config{App: s.cfg.App},
		Drain: func(grace time.Duration) { s.end(ending{grace: grace}) },
	})
	if err != nil {
		return err
	}
	m.EndWithLostAttempts() // KAR's tells, reminders and events carry no session
	if err := m.Join(ctx); err != nil {
		return err
	}
	s.member = m
	return nil
}

// end has the pair end soon.
func (s *sidecar) end(how ending) {
	select {
	case s.ending <- how:
	default: // asked for before
	}
}

// drain lets running attempts end, gives the rest back, and then ends the command.
func (s *sidecar) drain(ctx context.Context, how ending) {
	running, cancel := context.WithTimeout(ctx, how.grace)
	defer cancel()
	s.kar.Drain()
	var err error
	drained := make(chan struct{})
	go func() {
		defer close(drained)
		err = s.member.Drain(running)
	}()
	select {
	case <-drained:
	case <-s.child.Done():
		cancel()
		<-drained
		s.died(ctx)
		return
	}
	if err != nil {
		s.cfg.Logger.Warn("not everything ended in time; the rest will be retried", "app", s.cfg.App, "error", err)
	}
	late := time.AfterFunc(closeTimeout, s.host.End)
	s.member.Deactivate() // while state can be written
	late.Stop()
	s.host.End()
	s.stop(true)
	if how.byItself && s.child.Ends(how.grace) {
		return
	}
	s.child.Terminate()
	if !s.child.Ends(how.grace) {
		s.cfg.Logger.Warn("the command did not end in time: it is killed", "pid", s.child.Pid())
		s.child.Kill()
	}
}

// closeTimeout limits the time for closing the runtime itself.
const closeTimeout = 2 * time.Second

// stop ends the runtime. Without leave the worker does not say goodbye: its running
// attempts count as failed.
func (s *sidecar) stop(leave bool) {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	var errs []error
	switch {
	case s.member == nil:
	case leave:
		errs = append(errs, s.member.Close(ctx))
	default:
		errs = append(errs, s.member.Abandon())
	}
	if s.eng != nil {
		errs = append(errs, s.eng.Close())
	}
	switch {
	case s.server != nil:
		errs = append(errs, s.server.Abort())
	case s.listener != nil:
		errs = append(errs, s.listener.Close())
	}
	if err := errors.Join(errs...); err != nil {
		s.cfg.Logger.Warn("end of the runtime", "app", s.cfg.App, "error", err)
	}
}
