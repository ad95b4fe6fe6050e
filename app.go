package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	_ "github.com/pawl-go/pawl/internal/engine/local"  // the engine in this process
	_ "github.com/pawl-go/pawl/internal/engine/remote" // the engine of a pawl serve
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/member"
	"github.com/pawl-go/pawl/internal/server/webhook"
	"github.com/pawl-go/pawl/internal/sys/memory"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/erasure"
	"github.com/pawl-go/pawl/internal/worker/live"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/internal/worker/recorded"
	"github.com/pawl-go/pawl/internal/worker/testengine"
)

// Config configures an [App]. Zero fields have the defaults that are given below.
type Config struct {
	// App is the name of the application, with at most 128 bytes. It is required. Processes with the same name share
	// their workflows, actors and state.
	App string
	// Component is this worker's name, which must be unique among the running processes. The default consists of the host name, the
	// process id and random digits.
	Component string
	// Version names the build, with at most 128 bytes. `pawl ps` shows it. An actor that ran on a newer version does
	// not move back to an older one while the newer one is up. The default is the environment variable
	// PAWL_APP_VERSION, or else the VCS revision of the build.
	Version string
	// Logger receives warnings, and errors that no caller waits for. The default is slog.Default().
	Logger *slog.Logger
	// Codec encodes arguments and results, and also state, unless the actor type has its own codec ([WithCodec]). All
	// processes must use the same codec. The default is JSON.
	Codec Codec
	// MissingTimeout is how long a call waits for a worker that hosts its type and method, before it fails with
	// [ErrNoHost]. It applies only to calls that have not started. Tells, reminders, tail calls and started calls wait
	// without a limit. The default is 2 minutes.
	MissingTimeout time.Duration
	// DrainTimeout is how long [App.Run] waits for running methods when it shuts down. The default is 7 seconds,
	// because some platforms kill a process 10 seconds after SIGTERM.
	DrainTimeout time.Duration
	// Limits bounds the sizes and numbers of requests.
	Limits Limits
}

// App connects this process to an application. It hosts the workflows and actors that you register, and calls those of
// other workers. Create it with [Open]. Its methods are safe for concurrent use, but [Register] is not.
type App struct {
	misuses sync.Map // the lines of the application whose misuse has been logged

	cfg    Config
	values *recorded.Reader
	eng    engine.Engine
	reg    registry
	hooks  []Hook // the outermost first
	// probe observes methods in tests; nil otherwise.
	probe probe.Probe
	// tails guards the tail calls of attempts, which other goroutines than that of the method may make too.
	tails sync.Mutex
	// liftGuard ends the app's use of memory.Guard.
	liftGuard func()

	joined  atomic.Bool        // whether Start has succeeded
	running atomic.Bool        // whether Run was called
	drain   chan time.Duration // with room for one: an operator's request to Run

	// comp is nil before Start.
	comp atomic.Pointer[dispatch.Worker]
	api  v1.Relay // for Console
	live live.Hub // for Follow and Watch

	mu struct {
		sync.Mutex
		member *member.Member // nil before Start
		closed bool
	}
}

// Open returns an [App] that uses the engine at engineURL. The engine is the part of Pawl that stores requests and
// state. Register your workflows and actors next, and then call [App.Start] or [App.Run]:
//
//	app, err := pawl.Open(ctx, "local:./data", pawl.Config{App: "shop"})
//	if err != nil {
//		return err
//	}
//	defer app.Close()
//	pawl.RegisterWorkflow(app, Order, order)
//	return app.Run(ctx)
//
// The usual URLs are:
//
//	local:./data                    an embedded engine in this directory
//	local:./data?durability=process the same, which does not flush each record
//	pawl:./data                     the engine of a pawl serve on this machine
//	unix:data/pawl.sock             the same, by its socket
//	pawl://host:7070                the engine of a pawl serve elsewhere
//	pawl://h1:7070,h2:7070,h3:7070  the engine of pawl serve on three hosts
//
// Packages internal/engine/local and internal/engine/remote describe all parameters. If the server is not up yet, Open logs that and
// waits until ctx ends. In tests that use pawltest.Main, Open opens the engine of those tests instead.
// In other tests it fails, unless the engine is in a temporary directory or PAWL_TEST_REAL_ENGINE is 1.
// In any test, an engine in a temporary directory skips its flushes to the disk, unless go test runs with -bench.
func Open(ctx context.Context, engineURL string, cfg Config) (*App, error) {
	if err := cfg.validate(); err != nil {
		return nil, fmt.Errorf("open app: %w", err)
	}
	engineURL = testengine.For(cfg.App, engineURL)
	switch scheme, rest, _ := strings.Cut(engineURL, ":"); scheme { // as the command line and the other languages name a server
	case "unix":
		engineURL = "pawl+unix:" + rest
	case "http", "https":
		return nil, fmt.Errorf("open app %s: a Go program does not join over HTTP: write %s, which has the same port; with TLS, give it the parameter ca",
			cfg.App, engine.Redact("pawl:"+rest))
	}
	if err := testengine.Check(engineURL); err != nil {
		return nil, fmt.Errorf("open app %s: %w", cfg.App, err)
	}
	eng, err := engine.Open(ctx, engineURL, engine.Options{
		App:            cfg.App,
		Logger:         cfg.Logger,
		MissingTimeout: cfg.MissingTimeout,
		Mailbox:        cfg.Limits.Mailbox,
		Pending:        cfg.Limits.Pending,
		PendingBytes:   cfg.Limits.PendingBytes,
		Temporary:      testengine.IsTemporary(engineURL),
	})
	if strings.HasPrefix(engineURL, "local:") && (errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS)) {
		err = fmt.Errorf("%w; this engine needs a writable directory: name another directory, or a database, as in postgres://USER@HOST/DATABASE", err)
	}
	if err != nil {
		return nil, fmt.Errorf("open app %s: %w", cfg.App, err)
	}
	return newApp(eng, cfg), nil
}

// Start connects the app to its engine and returns. From then on you can make calls, and pending work for the
// registered workflows and actors runs in the background. Register everything before you call Start.
//
// If the registrations have mistakes, Start returns all of them, each with its file and line, and does not connect. ctx
// limits only the time for connecting.
func (a *App) Start(ctx context.Context) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.mu.member != nil && !a.mu.closed {
		return fmt.Errorf("start app %s: it has started already; call Start only once", a.cfg.App)
	}
	return a.start(ctx)
}

// Run is the main loop of a worker. It starts the app, unless you called [App.Start], and blocks until ctx ends or an
// operator runs `pawl drain`. It then waits for running methods, closes the app and returns nil. To stop on a signal:
//
//	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
//	defer stop()
//	err := app.Run(ctx)
//
// The wait lasts up to [Config.DrainTimeout], or the time that the operator set. If the engine declares this worker
// failed, Run closes the app and returns [ErrFenced]. While it runs, it logs stored data that this build is not
// compatible with, as [App.Check] finds it. You can call Run only once.
func (a *App) Run(ctx context.Context) error {
	if a.running.Swap(true) {
		return fmt.Errorf("run app %s: it was run before", a.cfg.App)
	}
	if err := a.startOnce(ctx); err != nil {
		return errors.Join(err, a.Close())
	}
	stopCheck := a.checkInBackground(ctx)
	grace := a.cfg.DrainTimeout
	select {
	case <-ctx.Done():
	case asked := <-a.drain:
		if asked > 0 {
			grace = asked
		}
	case <-a.Fenced():
		stopCheck()
		return errors.Join(fmt.Errorf("run app %s: %w", a.cfg.App, ErrFenced), a.Close())
	}
	stopCheck()
	return a.drainAndClose(context.WithoutCancel(ctx), grace)
}

// Drain prepares a graceful shutdown: it starts no further methods, and waits until the running ones have ended. Each
// actor and run moves to another worker as soon as it has no action running here. If ctx ends first, Drain returns the
// cause. [App.Run] calls Drain for you.
func (a *App) Drain(ctx context.Context) error {
	comp := a.comp.Load()
	if comp == nil {
		return nil
	}
	if err := comp.Drain(ctx); err != nil {
		return fmt.Errorf("drain app %s: %w", a.cfg.App, err)
	}
	return nil
}

// Close disconnects the app and closes the engine. It cancels the contexts of running methods and discards their
// results; they run again on another worker or after a restart. Call [App.Drain] first to let them finish. Further
// calls of Close do nothing.
func (a *App) Close() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.mu.closed {
		return nil
	}
	a.mu.closed = true
	a.api.To(nil)
	var errs []error
	if a.mu.member != nil {
		ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
		defer cancel()
		errs = append(errs, a.mu.member.Close(ctx))
	}
	errs = append(errs, a.eng.Close())
	a.liftGuard()
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("close app %s: %w", a.cfg.App, err)
	}
	return nil
}

// Ready reports whether this worker is connected and takes work. Use it for a readiness probe. It is false before
// [App.Start], while the worker rejoins, and once a drain has started. It does not contact the engine, so it stays true
// during a database outage that the worker survives.
func (a *App) Ready() bool {
	return a.joined.Load() && a.comp.Load().TakesWork()
}

// Fenced returns a channel that is closed when this worker can no longer record anything, because the engine declared
// it failed or because it was closed. It returns nil before [App.Start].
func (a *App) Fenced() <-chan struct{} {
	if comp := a.comp.Load(); comp != nil {
		return comp.Fenced()
	}
	return nil
}

// None is the argument or result type of a method or workflow that needs no argument or returns no result. Pass
// pawl.None{} as its value. Its encoding is empty.
type None struct{}

// Codec encodes and decodes arguments, results and state. Implement it to replace JSON or to encrypt your data, and set
// it as [Config.Codec]. All processes of an application must use the same codec for arguments and results. The methods
// must be safe for concurrent use, must not keep or modify b, and Marshal must return a new slice.
//
// Marshal may return different bytes for the same value, as encryption does, because a replay compares decoded values.
// For that, Unmarshal must be able to decode any value into a [encoding/json.RawMessage] or an any, with the JSON names
// of its fields. If it cannot, as with gob or protobuf, [App.Start] warns. Inputs must then have the same bytes in each
// replay, and a renamed field reads as zero.
type Codec interface {
	// ContentType returns the name of the format, such as "application/json".
	ContentType() string
	// Marshal encodes v, which is never a None.
	Marshal(v any) ([]byte, error)
	// Unmarshal decodes b, which is never empty, into the value to which v points.
	Unmarshal(b []byte, v any) error
}

// validate sets the defaults and returns an error for invalid fields.
func (c *Config) validate() error {
	if c.App == "" {
		return errors.New("no application name (Config.App)")
	}
	if err := engine.CheckName("application name", c.App, engine.NameLimit); err != nil {
		return err
	}
	if c.MissingTimeout < 0 || c.DrainTimeout < 0 {
		return errors.New("a time-out is negative")
	}
	c.Version = cmp.Or(c.Version, os.Getenv(member.VersionVariable), revision())
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Codec == nil {
		c.Codec = exactjson.Codec{}
	}
	if c.MissingTimeout == 0 {
		c.MissingTimeout = 2 * time.Minute
	}
	if c.DrainTimeout == 0 {
		c.DrainTimeout = dispatch.DrainTime
	}
	return c.Limits.validate()
}

// revision returns the commit from which the program was built, or "".
var revision = sync.OnceValue(func() (commit string) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = fmt.Sprintf("%.12s%s", s.Value, commit)
		case s.Key == "vcs.modified" && s.Value == "true":
			commit += "+dirty"
		}
	}
	return commit
})

func newApp(eng engine.Engine, cfg Config) *App {
	return &App{
		cfg: cfg, values: recorded.NewReader(cfg.Codec, cfg.Logger), eng: eng, probe: probeOf(eng),
		drain: make(chan time.Duration, 1), live: live.Hub{Memory: live.NewMemory()}, liftGuard: memory.Guard(),
	}
}

// start does the work of Start for an app that has not started. mu is held.
func (a *App) start(ctx context.Context) error {
	if a.mu.closed {
		return fmt.Errorf("start app %s: it is closed", a.cfg.App)
	}
	types, err := a.reg.types()
	if err != nil {
		return fmt.Errorf("start app %s:\n%w", a.cfg.App, err)
	}
	cfg := member.Config{
		Worker: dispatch.Config{
			Name:         a.cfg.Component,
			Version:      a.cfg.Version,
			Types:        types,
			Answers:      map[string]dispatch.Answer{v1.QuestionWrites: v1.AnswerWrites(a.reg.checkWrite), engine.InquiryAnswer: tryAnswer, erasure.Question: erasure.Answer(erasure.InPools)},
			Logger:       a.cfg.Logger,
			Depth:        a.cfg.Limits.Depth,
			PayloadLimit: a.cfg.Limits.Payload,
			OutcomeLimit: a.cfg.Limits.Outcome,
			Owner:        a,
			DecodeInput:  a.values.InputDecoder(),
		},
		API:   v1.Config{App: a.cfg.App, Schema: a.schema, Readers: a.live.Memory},
		Drain: a.askDrain,
	}
	if a.probe != nil {
		cfg.Worker.Jitter, cfg.Worker.Linger = a.probe.Jitter, dispatch.LingerInTests
		cfg.Worker.ShowsValues = true
		if p, ok := a.probe.(probe.Resting); ok && p.Rests() {
			cfg.Worker.Sleepers = -1
		}
		if p, ok := a.probe.(probe.Replaying); ok {
			cfg.Worker.OnTestReplay = p.OnTestReplay()
		}
	} else { // a test sends no notice
		cfg.Webhook = os.Getenv(webhook.Variable)
	}
	if slices.ContainsFunc(types, func(t *dispatch.Type) bool { return t.Methods[engine.WorkflowMethod] != nil }) {
		a.values.WarnAtStart()
	}
	m, err := member.New(a.eng, cfg)
	if err != nil {
		return fmt.Errorf("start app %s: %w", a.cfg.App, err)
	}
	a.reg.closed = true
	// Requests may arrive before Join returns, and their methods may call.
	a.comp.Store(m.Worker)
	if err := m.Join(ctx); err != nil {
		a.comp.Store(nil)
		return fmt.Errorf("start app %s: %w", a.cfg.App, err)
	}
	a.mu.member = m
	a.api.To(m.API)
	a.joined.Store(true)
	return nil
}

// startOnce starts the app, unless it has started.
func (a *App) startOnce(ctx context.Context) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.mu.member != nil && !a.mu.closed {
		return nil
	}
	return a.start(ctx)
}

func (a *App) drainAndClose(ctx context.Context, grace time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, grace)
	defer cancel()
	if err := a.Drain(ctx); err != nil {
		a.cfg.Logger.Warn("some methods were still running at the end of the drain; they will be retried", "app", a.cfg.App, "error", err)
	}
	return a.Close()
}

// askDrain drains the worker at the request of an operator. A grace of 0 stands for
// Config.DrainTimeout. If Run does not run, askDrain also closes the app.
func (a *App) askDrain(grace time.Duration) {
	if a.running.Load() {
		select {
		case a.drain <- grace:
		default: // asked for before
		}
		return
	}
	if grace == 0 {
		grace = a.cfg.DrainTimeout
	}
	go func() { // Close ends it, at the latest
		if err := a.drainAndClose(context.Background(), grace); err != nil {
			a.cfg.Logger.Error("drained by an operator", "app", a.cfg.App, "error", err)
		}
	}()
}

// closeTimeout is how long Close waits for methods that ignore the end of their context.
const closeTimeout = 10 * time.Second

func init() { valuecodec.SetNone[None]() }
