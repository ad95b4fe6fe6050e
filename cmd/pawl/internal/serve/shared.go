package serve

import (
	"context"
	"errors"
	"net"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/cmd/pawl/internal/databasecmd"
	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// isRelay reports whether --engine names other processes of pawl serve.
func (s *serveCLI) isRelay() bool { return strings.HasPrefix(s.Engine, "pawl://") }

// engineURL returns --engine with the parameters for which there are flags.
func (s *serveCLI) engineURL() string {
	if s.isRelay() {
		return s.Engine
	}
	u := withDefault(s.Engine, "keeper", "prefer")
	u = withDefault(u, "resume_timeout", s.gather.String())
	u = withDefault(withDefault(u, "history", s.history), "history_bytes", s.historyBytes)
	u = withDefault(u, "in_memory", strconv.Itoa(s.inMemory))
	if s.trace != "" {
		u = withDefault(u, "trace", s.trace)
	}
	if s.offers != "" {
		u = withDefault(u, "offers", s.offers)
	}
	if s.keys > 0 {
		u = withDefault(u, "keys", s.keys.String())
	}
	return u
}

// runShared takes part in the engine of --engine until ctx ends.
func (s *serveCLI) runShared(ctx context.Context, tcp net.Listener) error {
	u, api := s.engineURL(), &v1.Relay{}
	if tcp != nil {
		defer s.serveHTTP(tcp, api).Close()
	}
	return s.relay(ctx, func(ctx context.Context) (engine.Engine, error) { return engine.Open(ctx, u, s.options()) }, api, tcp)
}

// withDefault adds a parameter to the URL of an engine, unless the URL has it.
func withDefault(engineURL, name, value string) string {
	_, query, _ := strings.Cut(engineURL, "?")
	if q, _ := url.ParseQuery(query); q.Has(name) { // the engine reports a malformed query
		return engineURL
	}
	return engineURL + separator(engineURL) + name + "=" + url.QueryEscape(value)
}

// relay answers /v1 for an engine whose leader may be another process, until ctx ends. If its
// worker is declared failed, as after this process was stopped for a while, a new one joins.
func (s *serveCLI) relay(ctx context.Context, open func(context.Context) (engine.Engine, error), api *v1.Relay, tcp net.Listener) (err error) {
	eng, err := open(ctx)
	if err != nil {
		return unlessEnded(ctx, err)
	}
	defer func() { err = errors.Join(err, eng.Close()) }()
	defer databasecmd.Relay(ctx, s.outbox, eng, s.app, s.log)()
	defer s.startWebhook(eng, s.app, s.log)()
	var link sync.Once
	for ctx.Err() == nil {
		m, err := cli.Join(ctx, eng, s.app, s.log)
		if err != nil {
			if ctx.Err() != nil || !errors.Is(err, engine.ErrUnavailable) {
				return unlessEnded(ctx, err)
			}
			s.log.Warn("/v1 cannot join the engine, and retries", "error", err) // the others may need this host
			select {
			case <-time.After(time.Second):
			case <-ctx.Done():
			}
			continue
		}
		api.To(m.API)
		link.Do(func() { s.logLink(tcp) })
		s.log.Info("serving", "app", s.app, "console", s.consoleURL(tcp), "tcp", addressOf(tcp))
		s.collectActs(ctx, m.Session())
		select {
		case <-ctx.Done():
		case <-m.Fenced():
		}
		api.To(nil)
		cli.Leave(m)
	}
	return nil
}

// collectActs moves the acts that have repaired the directory of this host into the audit trail.
func (s *serveCLI) collectActs(ctx context.Context, session engine.Session) {
	if len(s.peers) == 0 {
		return
	}
	if err := unlessEnded(ctx, audit.Collect(ctx, session, s.data)); err != nil {
		s.log.Warn("the audit trail lacks a repair of this host until its next start", "error", err)
	}
}

// unlessEnded returns nil for the error of a command that was asked to end.
func unlessEnded(ctx context.Context, err error) error {
	select {
	case <-ctx.Done():
		return nil
	default:
		return err
	}
}
