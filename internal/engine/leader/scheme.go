package leader

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// Service is a System that a URL names.
type Service interface {
	System
	// Address returns HOST:PORT of its servers, with commas between them. A leader listens on the interface that
	// reaches them.
	Address() string
	// Prepare creates the places for log and state if they are missing.
	Prepare(ctx context.Context) error
	// Examine checks the settings of the servers, and changes nothing. It may return findings with an error.
	Examine(ctx context.Context) ([]engine.Finding, error)
}

// Parser reads a URL without the parameters of this package. Cfg has their values, and the parser may adjust it.
type Parser func(u *url.URL, cfg *Config, o engine.Options) (Service, error)

var parsers = map[string]Parser{}

// Register makes a URL scheme known to engine.Open and to Examine. It is called from init functions.
func Register(scheme string, p Parser) {
	parsers[scheme] = p
	engine.Register(scheme, openURL)
}

func openURL(ctx context.Context, u *url.URL, o engine.Options) (engine.Engine, error) {
	urls, err := shardURLs(u)
	if err != nil {
		return nil, fmt.Errorf("open engine %s://%s: %w", u.Scheme, u.Host, err)
	}
	if len(urls) > 1 {
		return openShardURLs(ctx, urls, o)
	}
	s, cfg, err := Resolve(ctx, u, o)
	if err != nil {
		return nil, err
	}
	e, err := Open(ctx, s, cfg, o)
	if err != nil {
		return nil, err
	}
	return e, nil
}

// Resolve returns the arguments of Open for a URL of a registered scheme. It waits for the servers, prepares
// them, and rejects settings by which they could lose data.
func Resolve(ctx context.Context, u *url.URL, o engine.Options) (System, Config, error) {
	o = filled(o)
	s, cfg, err := parse(u, o)
	if err == nil && (o.Guest || o.Shard.Exists) { // an operator may also look at an engine with unsafe settings
		err = findData(ctx, s, o.Shard)
	}
	if err == nil && !o.Guest {
		err = awaitService(ctx, s, o)
	}
	if err == nil { // the name of the server resolves by now
		err = cfg.locate(reaching(s.Address()))
	}
	if err != nil {
		return nil, cfg, fmt.Errorf("open engine %s://%s: %w", u.Scheme, u.Host, err)
	}
	return s, cfg, nil
}

// findData returns an error unless the servers have the places for log and state.
func findData(ctx context.Context, s Service, shard engine.Shard) error {
	_, err := s.Examine(ctx)
	if err != nil && shard.Exists && ctx.Err() == nil && (errors.Is(err, tape.ErrMissing) || !isAway(err)) {
		return fmt.Errorf("%w: %w", local.ErrNoShard, err)
	}
	return err
}

func isAway(err error) bool { return errors.Is(err, tape.ErrAway) || errors.Is(err, shelf.ErrAway) }

// ServiceAt returns the service that the URL of an application's engine names. It does not connect to it. With shards it is that of shard 0.
func ServiceAt(engineURL, app string) (Service, error) {
	u, err := engine.ParseURL(engineURL)
	if err != nil {
		return nil, fmt.Errorf("read engine URL: %w", err)
	}
	if parsers[u.Scheme] == nil {
		return nil, fmt.Errorf("read engine URL: an engine of the scheme %q has no leader", u.Scheme)
	}
	urls, err := shardURLs(u)
	if err != nil {
		return nil, fmt.Errorf("read engine URL: %w", err)
	}
	s, _, err := parse(urls[0], filled(engine.Options{App: app}))
	return s, err
}

func filled(o engine.Options) engine.Options {
	if o.Logger == nil {
		o.Logger = slog.Default()
	}
	if o.Random == nil {
		o.Random = engine.Random
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	return o
}

// Parameters are those of a URL that have not been read yet.
type Parameters url.Values

// Take removes a parameter and returns its value; "" if there is none.
func (q Parameters) Take(name string) string {
	defer delete(q, name)
	return url.Values(q).Get(name)
}

func parse(u *url.URL, o engine.Options) (_ Service, cfg Config, err error) {
	values, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return nil, cfg, fmt.Errorf("read parameters: %w", err)
	}
	q := Parameters(values)
	cfg = Config{Role: Role(q.Take("keeper")), Listen: q.Take("listen"), Advertise: q.Take("advertise"), Engine: url.Values{}}
	if cfg.Role != "" && cfg.Role != Yes && cfg.Role != No && cfg.Role != Prefer {
		return nil, cfg, fmt.Errorf("parameter keeper=%q is not one of yes, prefer, no", cfg.Role)
	}
	if text := q.Take("resume_timeout"); text != "" {
		if cfg.ResumeTimeout, err = engine.ParseAge(text); err != nil || cfg.ResumeTimeout <= 0 {
			return nil, cfg, fmt.Errorf("parameter resume_timeout is %q, not a time such as 500ms", text)
		}
	}
	if err := takeLog(q, &cfg.Log); err != nil {
		return nil, cfg, err
	}
	if cfg.Keys, err = takeKeys(q); err != nil {
		return nil, cfg, err
	}
	for _, name := range local.SharedParameters {
		if values.Has(name) {
			cfg.Engine.Set(name, q.Take(name))
		}
	}
	if q.Take("shards") == "1" { // the URL of one of several shards has no such parameter
		cfg.Engine.Set("shards", "1")
	}
	if cfg.Log.CycleBytes, err = local.CheckShared(cfg.Engine, o); err != nil {
		return nil, cfg, err
	}
	lost, relay, rest := q.Take("lost"), q.Take("relay"), *u
	rest.RawQuery = strings.Join(slices.DeleteFunc(strings.Split(u.RawQuery, "&"), func(pair string) bool { // the others stay as written
		name, _, _ := strings.Cut(pair, "=")
		name, _ = url.QueryUnescape(name) // ParseQuery has checked it
		return !values.Has(name)
	}), "&")
	s, err := parsers[u.Scheme](&rest, &cfg, o)
	if err == nil {
		err = cfg.setRelay(relay)
	}
	switch {
	case err != nil:
		return nil, cfg, err
	case o.Shard.Count > 1:
		return s, cfg, cfg.forShard(o.Shard.Index, lost)
	case lost == "accept" || lost == "stop":
		cfg.AcceptLoss = lost == "accept"
	case lost != "":
		return nil, cfg, fmt.Errorf("parameter lost is %q, not one of accept, stop", lost)
	}
	return s, cfg, nil
}

// setRelay applies the parameter relay, after the parser has set Bus.
func (c *Config) setRelay(value string) error {
	switch {
	case value != "" && c.Bus == nil:
		return errors.New("parameter relay: only PostgreSQL has a relay")
	case value == "no":
		c.Bus, c.relayIsOff = nil, true
	case value != "" && value != "yes":
		return fmt.Errorf("parameter relay is %q, not one of yes, no", value)
	}
	return nil
}

// takeLog reads the parameters of the log.
func takeLog(q Parameters, c *tape.Config) (err error) {
	if text := q.Take("lease"); text != "" {
		if c.Lease, err = engine.ParseAge(text); err != nil || c.Lease < tape.DefaultLease || c.Lease > time.Hour {
			return fmt.Errorf("parameter lease is %q, not a time from %v to 1h, such as 3s", text, tape.DefaultLease)
		}
	}
	if text := q.Take("damaged"); text != "" {
		place, err := strconv.ParseInt(text, 10, 64)
		if err != nil || place < 0 {
			return fmt.Errorf("parameter damaged is %q, not the place that pawl doctor names", text)
		}
		c.Damaged = &place
	}
	return nil
}

// awaitService prepares a service and waits while it is away, since a process may start before its servers.
func awaitService(ctx context.Context, s Service, o engine.Options) error {
	for attempt := 0; ; attempt++ {
		err := prepare(ctx, s)
		if o.NoWait || !isAway(err) {
			return err
		}
		if attempt%100 == 0 {
			o.Logger.Warn("waiting for the servers of the engine", "on", s.String(), "error", err)
		}
		select {
		case <-time.After(time.Duration(100+o.Random()%400) * time.Millisecond): // processes that have used up the connections together try apart
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", context.Cause(ctx), err)
		}
	}
}

// prepare returns an error for each setting by which the service could lose data.
func prepare(ctx context.Context, s Service) error {
	if err := s.Prepare(ctx); err != nil {
		return err
	}
	found, err := s.Examine(ctx)
	for _, f := range found {
		if f.Level == engine.Unsafe {
			err = errors.Join(err, errors.New(f.Says))
		}
	}
	return err
}
