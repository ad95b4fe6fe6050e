// Package member makes a process, or a part of one, a worker of an application, in
// one way for the Go SDK, pawl run and pawl serve.
//
// A [Member] hosts actor types, and with them those of topics. It joins an engine, answers
// /v1 at the control socket in the engine's data directory, is told when an operator wants
// it drained, and leaves.
package member

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/lines"
	"github.com/pawl-go/pawl/internal/server/webhook"
	"github.com/pawl-go/pawl/internal/sys/release"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/live"
	"github.com/pawl-go/pawl/internal/worker/outboxfeed"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// VersionVariable is the environment variable that names the build of an application.
const VersionVariable = "PAWL_APP_VERSION"

// Config describes a member.
type Config struct {
	// Worker describes the dispatcher. The default of Name is made of the names of host
	// and process, and a random part.
	Worker dispatch.Config
	// API has the application's name, and the descriptions of the types for /v1. The rest is
	// set by New.
	API v1.Config
	// Drain is called when an operator wants the worker drained, within grace; 0 stands
	// for the worker's own. It returns at once. Without it operators are refused.
	Drain func(grace time.Duration)
	// Hosted is [lines.Config.Hosted] for the applications that connect to /v1.
	Hosted func(context.Context, engine.Session, map[string]*lines.Type)
	// Webhook is the URL of package webhook, which the member serves beside its worker; empty for none.
	Webhook string
	// OpenOutbox opens a database by its URL. It is nil unless the engine is that of a test, which sends the rows that the test announces.
	OpenOutbox func(url string) (*sql.DB, error)

	guest bool // another member speaks for this process
}

// Member is a worker with its control socket.
type Member struct {
	*dispatch.Worker
	Name string
	API  *v1.Handler // answers /v1

	links *links
	eng   engine.Engine
	log   *slog.Logger
	stop  func() error // ends the control socket; nil: there is none

	webhook     webhook.Config
	stopWebhook func()
}

func newName() string {
	host, err := os.Hostname()
	if err != nil {
		host = "host"
	}
	var random [4]byte
	rand.Read(random[:]) // never fails
	return fmt.Sprintf("%s-%d-%s", host, os.Getpid(), hex.EncodeToString(random[:]))
}

// New makes a member of the application whose engine is eng, which stays the caller's.
// Requests come from Join on.
func New(eng engine.Engine, cfg Config) (*Member, error) {
	c := cfg.Worker
	if c.Name == "" {
		c.Name = newName()
	}
	if c.Version == "" && len(c.Types) == 0 && !cfg.guest {
		c.Version = "pawl " + release.Version()
	}
	if err := engine.CheckName("version", c.Version, engine.NameLimit); err != nil {
		return nil, err
	}
	if err := webhook.Check(cfg.Webhook); err != nil {
		return nil, err
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if err := cmp.Or(setSuspendAfter(&c), c.SetGroups(os.Getenv(dispatch.ShardsVariable))); err != nil {
		return nil, err
	}
	if len(c.Types) > 0 {
		c.Types = append(c.Types, topics.Types(c.OutcomeLimit)...)
	}
	c.EndsProcess = c.EndsProcess || !cfg.guest
	answers := map[string]dispatch.Answer{}
	if cfg.Drain != nil {
		answers[v1.QuestionDrain] = v1.AnswerDrain(cfg.Drain)
	}
	if kept, ok := eng.(engine.Kept); ok && !cfg.guest {
		answers[v1.QuestionLeaders] = v1.AnswerLeaders(kept)
		answers[v1.QuestionRelease] = v1.AnswerRelease
	}
	if cfg.API.Schema != nil {
		answers[v1.QuestionSchemas] = v1.AnswerSchemas(cfg.API.Schema)
	}
	maps.Copy(answers, c.Answers)
	c.Answers = answers
	m := &Member{Name: c.Name, eng: eng, log: c.Logger, webhook: webhook.Config{URL: cfg.Webhook, App: cfg.API.App, Logger: c.Logger}, stopWebhook: func() {}}
	var err error
	if m.Worker, err = dispatch.New(c); err != nil {
		return nil, err
	}
	api := cfg.API
	api.Runtime, api.Logger, api.PayloadLimit = v1.Of(m.Worker), c.Logger, int64(c.PayloadLimit)
	api.Archive, _ = eng.(engine.Exporter)
	m.links = newLinks(eng, &cfg, c.Logger)
	if cfg.OpenOutbox != nil {
		m.links.cfg.Outbox = outboxfeed.NewRelay(m.Worker, cfg.OpenOutbox)
	}
	api.Lines, m.links.cfg.Console = m.links.accept, m.relay
	api.Readers = cmp.Or(api.Readers, live.NewMemory())
	m.links.cfg.Readers = api.Readers
	m.API = v1.New(api)
	return m, nil
}

// Join makes the worker a member, and opens the control socket if the engine's data
// are in this process: DIR/pawl.sock (0600). Without it the worker works, and only the
// command line does not reach it, which is logged.
func (m *Member) Join(ctx context.Context) error {
	if err := m.Worker.Join(ctx, m.eng); err != nil {
		return err
	}
	m.stopWebhook = webhook.Start(m.eng, m.webhook)
	data, ok := m.eng.(interface{ DataDir() string })
	if !ok || data.DataDir() == "" {
		return nil
	}
	var err error
	if m.stop, err = v1.ServeShared(ctx, data.DataDir(), m.API); err != nil {
		m.log.Warn("no control socket: the command line will not find this program", "error", err)
	}
	return nil
}

// Close ends the control socket and leaves the application, as [dispatch.Worker.Close]
// does.
func (m *Member) Close(ctx context.Context) error {
	return errors.Join(m.Abandon(), m.Worker.Close(ctx))
}

// Abandon ends only the control socket, the webhook and the connections of applications.
// The worker has failed when its engine is closed.
func (m *Member) Abandon() error {
	m.stopWebhook()
	m.links.close()
	if m.stop == nil {
		return nil
	}
	return m.stop()
}
