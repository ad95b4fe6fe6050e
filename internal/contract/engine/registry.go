package engine

import (
	"context"
	"fmt"
	"log/slog"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/trace"
)

// Options are the options of any engine.
type Options struct {
	App            string // the application's name; the data of an engine belong to one application
	Logger         *slog.Logger
	MissingTimeout time.Duration    // how long a call that has not begun waits for a host of its type; default 2 min
	Mailbox        int              // maximum number of requests from outside that wait for one actor; default 10,000
	Pending        int              // maximum number of requests that wait in the application; default 1,000,000
	PendingBytes   int              // maximum total size of their arguments; default 256 MiB, or less under a limit of memory
	NoWait         bool             // return an error at once if the engine's server is not reachable, instead of waiting for it
	Guest          bool             // for a short visit to an engine that processes take over from each other: create nothing, never become its leader
	Temporary      bool             // the data need not survive a power cut, as in a test: the embedded engine flushes nothing
	Now            func() time.Time // the wall clock; default time.Now
	Random         func() uint64    // source of random bits for ids; default [Random]
	Trace          trace.Recorder   // records all events, for checks and timelines; nil: off
	Shard          Shard            // which log of an application with shards is opened; package leader sets it
	Process        uint64           // is set by a simulation, to tell its processes apart; 0: the process of the operating system
}

// Opener opens an engine by a URL of its scheme. If the same data are opened twice in a
// process, it returns the same engine, which the last Close closes.
type Opener func(ctx context.Context, u *url.URL, o Options) (Engine, error)

var registry struct {
	sync.Mutex
	openers map[string]Opener
}

// Register registers an engine under its URL scheme. The init function of the engine's
// package calls it. It panics if the scheme is already registered.
func Register(scheme string, open Opener) {
	registry.Lock()
	defer registry.Unlock()
	if registry.openers == nil {
		registry.openers = map[string]Opener{}
	}
	if registry.openers[scheme] != nil {
		panic("engine: scheme " + scheme + " registered twice")
	}
	registry.openers[scheme] = open
}

// Registered reports whether an engine is registered under a URL scheme.
func Registered(scheme string) bool {
	registry.Lock()
	defer registry.Unlock()
	return registry.openers[scheme] != nil
}

// Open opens the engine of a URL, for example "local:./data?durability=disk".
func Open(ctx context.Context, rawURL string, o Options) (Engine, error) {
	if err := Mistyped(rawURL); err != nil {
		return nil, fmt.Errorf("open engine: %w", err)
	}
	u, err := ParseURL(rawURL)
	if err != nil {
		return nil, fmt.Errorf("open engine %q: %w", Redact(rawURL), err)
	}
	registry.Lock()
	open := registry.openers[u.Scheme]
	known := make([]string, 0, len(registry.openers))
	for s := range registry.openers {
		known = append(known, s+":")
	}
	registry.Unlock()
	if open == nil {
		slices.Sort(known)
		return nil, fmt.Errorf("open engine %q: unknown scheme %q (known: %s); import the package of the engine, "+
			`as in: import _ "github.com/pawl-go/pawl/engine/kafka"`,
			Redact(rawURL), u.Scheme, strings.Join(known, ", "))
	}
	return open(ctx, u, o)
}
