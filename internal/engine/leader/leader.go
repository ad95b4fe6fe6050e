package leader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/bus"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/relay"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/core"
	budget "github.com/pawl-go/pawl/internal/sys/memory"
)

// System is what an engine stands on. Its String names it in messages.
type System interface {
	fmt.Stringer
	Tape(ctx context.Context) (tape.Tape, error)
	Shelf(ctx context.Context) (shelf.Shelf, error)
}

// Attended is a System that knows which processes work with its data. While one of them runs, the system does
// not replace missing data with empty ones.
type Attended interface {
	// Attend counts this process among them, until leave is called.
	Attend() (leave func())
}

// Role says whether a process may be the leader.
type Role string

// The roles.
const (
	Prefer Role = "prefer" // before those with Yes
	Yes    Role = "yes"
	No     Role = "no"
)

// Config says how a process takes part.
type Config struct {
	Role      Role    // default Yes
	Listen    string  // address on which a leader here takes workers; default: any port of 127.0.0.1
	Advertise string  // host or address that the others use; default: that of Listen
	Network   Network // default: TCP
	Bus       bus.Bus // carries the connections that Network cannot make; nil: there is no relay
	Log       tape.Config
	Engine    url.Values // parameters of the engine: local.SharedParameters

	// ResumeTimeout is how long a new leader waits for the workers of the last one; default 1 s.
	ResumeTimeout time.Duration
	// AcceptLoss lets this process continue from a log that has lost acknowledged records. Without it the
	// engine stops until an operator has called [AcceptLoss].
	AcceptLoss bool
	// History opens a tape for the history. Without it the history is on the shelf.
	History func(context.Context) (tape.Tape, error)
	// Keys encrypt the log, the shelf and the history; nil: the data are plain.
	Keys *encryption.Keys

	relayIsOff bool      // by the URL
	siblings   *siblings // nil without other shards
	process    *process  // is shared with those
}

// Engine is this process's part in an engine. It implements engine.Engine.
type Engine struct {
	*remote.Client
	sys  System
	cfg  Config
	opts engine.Options

	life     context.Context // ends with Close
	stop     context.CancelFunc
	owned    sync.WaitGroup
	handOver chan struct{} // asks the leader to resign in favour of a better process: see resign
	started  chan error    // has the first result of reportStart

	handsOver atomic.Bool // see handOverTo
	scout     *scout
	ways      *ways
	door      *door                         // used by run only; nil: this process does not listen
	raised    raise                         // used by run only
	homes     lastHome                      // used by run only
	watched   atomic.Pointer[tape.Log]      // nil while run does not follow the log
	witnessed atomic.Pointer[witnessed]     // nil: this process has noticed no loss
	server    atomic.Pointer[remote.Server] // nil while this process is not the leader
	giveUp    context.CancelCauseFunc       // ends Open, if it has not returned

	mu        sync.Mutex
	tenure    core.Tenure   // of the leader
	home      home          // how to reach it; empty: it is not known
	err       error         // why this process does not find one
	kept      *local.Shared // nil while this process is not the leader
	complaint string        // the newest error that was logged
	route     remote.Route
}

func newEngine(sys System, cfg Config, o engine.Options) *Engine {
	if cfg.Role == "" {
		cfg.Role = Yes
	}
	if o.Guest {
		cfg.Role = No
	}
	if cfg.Network == nil {
		cfg.Network = &network{}
	}
	if cfg.Listen == "" {
		cfg.Listen = "127.0.0.1:0"
	}
	if cfg.process == nil {
		cfg.process = new(process)
	}
	o = filled(o)
	cfg.Log.CacheBytes = cmp.Or(cfg.Log.CacheBytes, budget.Current().WithNext(o.Shard.Count).Scale(tape.DefaultCacheBytes))
	cfg.Log.Random, cfg.Log.Logger, cfg.Log.LeaseOf = o.Random, o.Logger, leaseOf
	e := &Engine{sys: sys, cfg: cfg, opts: o, started: make(chan error, 1), handOver: make(chan struct{})}
	e.scout, e.ways = newScout(e), &ways{e: e, doors: map[string]*way{}}
	return e
}

// Open takes part in the engine on a system, and finds its leader or becomes it.
func Open(ctx context.Context, sys System, cfg Config, o engine.Options) (*Engine, error) {
	e := newEngine(sys, cfg, o)
	e.life, e.stop = context.WithCancel(context.Background())
	ctx, e.giveUp = context.WithCancelCause(ctx)
	defer e.giveUp(nil)
	if cfg.Bus != nil {
		e.ways.node = e.cfg.process.node(cfg.Bus, &e.opts)
	}
	err := e.start(ctx)
	o.NoWait = o.NoWait && e.cfg.Role == No // else this process becomes the leader if there is none
	if err == nil {
		e.Client, err = remote.Connect(ctx, e, o)
	}
	if err != nil {
		e.end()
		if cause := context.Cause(ctx); errors.Is(cause, errCannotKeep) || errors.Is(cause, errReadOnly) {
			err = cause
		}
		return nil, fmt.Errorf("open engine on %s: %w", sys, err)
	}
	return e, nil
}

// start starts the goroutines, and waits until this process has read the log or needs none.
func (e *Engine) start(ctx context.Context) error {
	_ = e.listen() // the leader may have the port; a claim tries again
	e.owned.Go(e.scout.steer)
	e.owned.Go(e.run)
	select {
	case err := <-e.started:
		return err
	case <-ctx.Done():
	}
	e.stop()
	e.owned.Wait()
	e.reportStart(errors.New("no leader answered, and the servers are busy or unreachable: check them with pawl doctor"))
	if why := <-e.started; why != nil {
		return fmt.Errorf("%w: %w", context.Cause(ctx), why)
	}
	return context.Cause(ctx)
}

// reportStart ends the wait of start. Only the first call has an effect.
func (e *Engine) reportStart(err error) {
	select {
	case e.started <- err:
	default:
	}
}

// Close implements engine.Engine. If this process is the leader, it makes a checkpoint and resigns.
func (e *Engine) Close() error {
	defer e.end()
	return e.Client.Close()
}

func (e *Engine) end() {
	e.stop()
	e.owned.Wait()
	if e.cfg.siblings == nil {
		e.cfg.process.close()
	}
}

// Join implements engine.Engine.
func (e *Engine) Join(ctx context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	e.cfg.process.noteJoin(c)
	return e.Client.Join(ctx, c, h)
}

// String implements remote.Dialer.
func (e *Engine) String() string { return e.sys.String() }

// Dial implements remote.Dialer: it connects to the leader.
func (e *Engine) Dial(ctx context.Context) (net.Conn, string, error) {
	e.mu.Lock()
	h, why := e.home, e.err
	e.mu.Unlock()
	if h.Addr == "" {
		return nil, "", cmp.Or(why, errors.New("the engine has no leader: start a process whose URL does not have keeper=no"))
	}
	c, token, err := e.route.Dial(ctx)
	if e.opts.Guest && errors.Is(err, relay.ErrRefused) { // an application waits instead, since a restore may be granting its rights
		e.giveUp(errReadOnly)
	}
	if err != nil {
		return nil, "", cmp.Or(why, e.unanswered(h, err))
	}
	if bus.Carries(c) {
		e.cfg.process.saidRelayed.Do(func() {
			e.opts.Logger.Info("this process cannot connect to the leader, so its messages go through the database. That is slower, and takes one more connection",
				"on", e.sys.String(), "keeper", h.Addr)
		})
	}
	return c, token, nil
}

// Server returns the server of this process, or nil. Its own workers lend it their large results.
func (e *Engine) Server() *remote.Server { return e.server.Load() }

// unanswered adds the remedy to the error of a connection to the leader.
func (e *Engine) unanswered(h home, err error) error {
	remedy := "check its parameters listen and advertise"
	if !h.isCompatible() {
		remedy = "note that it runs an older release of Pawl: back up, stop all processes of that release, and start them with this one"
	} else if e.cfg.Bus != nil && h.Relay == nil {
		remedy += ". It offers no relay through the database, since it has relay=no"
	} else if e.cfg.relayIsOff {
		remedy += ", or remove relay=no from the URLs"
	}
	return fmt.Errorf("the leader at %s does not answer from here; if it is running and can write to its servers (pawl doctor checks them), %s: %w", h.Addr, remedy, err)
}

// moved notes who the leader is. Connections to the last one end.
func (e *Engine) moved(t core.Tenure, h home) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.err = nil
	if e.tenure == t && e.home.Addr == h.Addr {
		return
	}
	e.tenure, e.home, e.complaint = t, h, ""
	e.ways.expectAnswer(h)
	e.route.Move(func(ctx context.Context) (net.Conn, string, error) {
		c, err := e.ways.dial(ctx, h, false, func() {})
		return c, h.Token, err
	})
}

// Leaders implements engine.Kept: each process speaks for itself.
func (e *Engine) Leaders(ctx context.Context) []engine.Leader {
	all := e.leaders(ctx)
	for i := range all {
		all[i].Shard = e.opts.Shard.Index
	}
	return all
}

func (e *Engine) leaders(ctx context.Context) []engine.Leader {
	log := e.watched.Load()
	if plan, h, _ := e.scout.present(); !plan.Read && e.cfg.Role != No {
		return []engine.Leader{{Role: engine.RoleCandidate, Losses: e.losses(h)}}
	}
	if e.cfg.Role == No || log == nil && !e.hasComplained() {
		return nil
	}
	if log == nil {
		return []engine.Leader{{Role: engine.RoleDown}}
	}
	standing := log.Leader()
	h, _ := decodeHome(standing.Home) // there may be none
	if standing.Tenure == log.Claimed() && standing.Tenure != 0 {
		return []engine.Leader{{Role: engine.RoleLeader, Address: h.Addr, Losses: e.losses(h)}}
	}
	k := engine.Leader{Role: engine.RoleDown, Losses: e.losses(h)} // it cannot take over without the log
	if lag, err := log.Lag(ctx); err == nil {
		k.Role, k.Lag = engine.RoleCandidate, &lag
	}
	return []engine.Leader{k}
}

// hasComplained reports whether this process has logged an error since it has found the present leader.
func (e *Engine) hasComplained() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.complaint != ""
}
