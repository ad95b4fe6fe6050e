package keeper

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

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local"
	"github.com/pawl-go/pawl/engine/remote"
	"github.com/pawl-go/pawl/engine/shelf"
	"github.com/pawl-go/pawl/engine/tape"
	"github.com/pawl-go/pawl/engine/tape/core"
)

// System is what an engine stands on. Its String names it in messages.
type System interface {
	fmt.Stringer
	Tape(ctx context.Context) (tape.Tape, error)
	Shelf(ctx context.Context) (shelf.Shelf, error)
}

// Attended is a System that knows which processes have worked with its data. While one of them runs, the system does
// not replace missing data with empty ones.
type Attended interface {
	// Attend counts this process among them, until leave is called.
	Attend() (leave func())
}

// Role says whether a process may be the keeper.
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
	Listen    string  // address on which a keeper here takes components; default: any port of 127.0.0.1
	Advertise string  // host or address that the others use; default: that of Listen
	Network   Network // default: TCP
	Log       tape.Config
	Engine    url.Values // parameters of the engine: local.SharedParameters

	// ResumeTimeout is how long a new keeper waits for the components of the last one; default 1 s.
	ResumeTimeout time.Duration
	// AcceptLoss lets this process continue from a log that has lost acknowledged records. Without it the
	// engine stops until an operator has decided.
	AcceptLoss bool
	// History opens a tape for the history. Without it the history is on the shelf.
	History func(context.Context) (tape.Tape, error)
}

// Engine is this process's part in an engine. It implements engine.Engine.
type Engine struct {
	*remote.Client
	sys  System
	cfg  Config
	opts engine.Options

	life context.Context // ends with Close
	stop context.CancelFunc
	done chan struct{} // closed when run has returned

	seen      tape.Seen                 // the newest frame that run has read
	homes     lastHome                  // used by run only
	watched   atomic.Pointer[tape.Log]  // nil while run does not follow the log
	witnessed atomic.Pointer[witnessed] // nil: this process has noticed no loss
	giveUp    context.CancelCauseFunc   // ends Open, if it has not returned

	mu        sync.Mutex
	tenure    core.Tenure   // of the keeper
	home      home          // how to reach it; empty: it is not known
	err       error         // why this process does not find one
	kept      *local.Shared // nil while this process is not the keeper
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
	o = filled(o)
	cfg.Log.Random, cfg.Log.Logger, cfg.Log.LeaseOf = o.Random, o.Logger, leaseOf
	return &Engine{sys: sys, cfg: cfg, opts: o, done: make(chan struct{})}
}

// Open takes part in the engine on a system, and finds its keeper or becomes it.
func Open(ctx context.Context, sys System, cfg Config, o engine.Options) (*Engine, error) {
	e := newEngine(sys, cfg, o)
	e.life, e.stop = context.WithCancel(context.Background())
	p, err := e.part(ctx)
	if err != nil {
		e.stop()
		return nil, fmt.Errorf("open engine on %s: %w", sys, err)
	}
	e.note(p.log.Keeper())
	ctx, e.giveUp = context.WithCancelCause(ctx)
	defer e.giveUp(nil)
	go e.run(p)
	o.NoWait = o.NoWait && e.cfg.Role == No // else this process becomes the keeper if there is none
	if e.Client, err = remote.Connect(ctx, e, o); err != nil {
		e.stop()
		<-e.done
		if cause := context.Cause(ctx); errors.Is(cause, errCannotKeep) {
			err = cause
		}
		return nil, fmt.Errorf("open engine on %s: %w", sys, err)
	}
	return e, nil
}

// Close implements engine.Engine. If this process is the keeper, it makes a checkpoint and resigns.
func (e *Engine) Close() error {
	err := e.Client.Close()
	e.stop()
	<-e.done
	return err
}

// String implements remote.Dialer.
func (e *Engine) String() string { return e.sys.String() }

// Dial implements remote.Dialer: it connects to the keeper.
func (e *Engine) Dial(ctx context.Context) (net.Conn, string, error) {
	e.mu.Lock()
	h, why := e.home, e.err
	e.mu.Unlock()
	if h.Addr == "" {
		return nil, "", cmp.Or(why, errors.New("no process keeps the engine: start one without keeper=no"))
	}
	c, token, err := e.route.Dial(ctx)
	if err != nil {
		return nil, "", cmp.Or(why, fmt.Errorf("the keeper at %s does not answer from here; if it lives, check its parameters listen and advertise: %w", h.Addr, err))
	}
	return c, token, nil
}

// moved notes who the keeper is. Connections to the last one end.
func (e *Engine) moved(t core.Tenure, h home) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.err = nil
	if e.tenure == t && e.home.Addr == h.Addr {
		return
	}
	e.tenure, e.home, e.complaint = t, h, ""
	e.route.Move(func(ctx context.Context) (net.Conn, string, error) {
		c, err := h.dial(ctx, e.cfg.Network)
		return c, h.Token, err
	})
}

// Keepers implements engine.Kept: each process speaks for itself.
func (e *Engine) Keepers(ctx context.Context) []engine.Keeper {
	log := e.watched.Load()
	if log == nil || e.cfg.Role == No {
		return nil
	}
	standing := log.Keeper()
	h, _ := decodeHome(standing.Home) // there may be none
	if standing.Tenure == log.Claimed() && standing.Tenure != 0 {
		return []engine.Keeper{{Role: engine.RoleKeeper, Address: h.Addr, Losses: e.losses(h)}}
	}
	k := engine.Keeper{Role: engine.RoleCandidate, Losses: e.losses(h)}
	if lag, err := log.Lag(ctx); err == nil {
		k.Lag = &lag
	}
	return []engine.Keeper{k}
}
