// Package webhook tells a team that invocations are parked or blocked, that reports wait or that an action keeps failing, by a POST to a URL, once for each cause.
//
// Each process with a URL joins the application with a worker of its own, and watches the problems. If their causes have changed,
// it calls one actor, of which these workers host the type. The actor's state has the causes that were announced, so neither a
// restart nor a second process repeats an announcement:
//
//	a cause appears   it is recorded, with the id of its notice
//	                  the notice is sent, until the receiver answers with 2xx; other notices do not wait for it
//	                  that is recorded. A crash before this record sends the notice again, with the same id
//	the cause is gone it is forgotten after 10 minutes, so that a resume that fails again sends nothing
package webhook

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/sys/backoff"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Variable is the environment variable with the URL. There is no default.
const Variable = "PAWL_WEBHOOK"

// Config configures a webhook.
type Config struct {
	URL    string // empty for none
	App    string
	Logger *slog.Logger
	// Interval is the time between two looks at the problems; default 5 s.
	Interval time.Duration
}

// longestPause bounds the time between two attempts of a notice.
const longestPause = time.Minute

// Check returns an error unless a text is empty, or a URL of HTTP. The error does not have the text, which is often a secret.
func Check(text string) error {
	if u, err := url.Parse(text); text != "" && (err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "") {
		return errors.New(Variable + " is not a URL that begins with https:// or http://")
	}
	return nil
}

// Start announces the problems of the application on eng until stop is called. The URL must have passed Check.
func Start(eng engine.Engine, cfg Config) (stop func()) {
	if cfg.URL == "" {
		return func() {}
	}
	if cfg.Interval == 0 {
		cfg.Interval = 5 * time.Second
	}
	ctx, cancel := context.WithCancel(context.Background())
	var watching sync.WaitGroup
	watching.Go(func() {
		for ctx.Err() == nil {
			if err := cfg.watch(ctx, eng); err != nil && ctx.Err() == nil {
				cfg.Logger.Warn("the webhook cannot join the engine, and tries again", "error", err)
			}
			_ = backoff.Sleep(ctx, cfg.Interval) // the loop checks ctx
		}
	})
	return func() { cancel(); watching.Wait() }
}

// watch watches the problems for the life of one worker.
func (cfg *Config) watch(ctx context.Context, eng engine.Engine) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	a := &announcer{Config: cfg, life: ctx}
	c, err := dispatch.New(dispatch.Config{Name: "webhook-" + strings.ToLower(rand.Text()[:8]), Logger: cfg.Logger, Types: []*dispatch.Type{a.actorType()}})
	if err != nil {
		return err
	}
	a.worker = c
	if err := c.Join(ctx, eng); err != nil {
		return err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), postTimeout)
		defer cancel()
		_ = c.Close(ctx) // a worker that cannot leave counts as failed
	}()
	var settled []string // the causes with which the actor has last had nothing to do
	waits := backoff.Doubling{Wait: cfg.Interval, Most: longestPause}
	for looks := ctx.Err() == nil; looks; looks = backoff.Sleep(ctx, waits.Wait) == nil {
		select {
		case <-c.Fenced():
			return nil
		default:
		}
		if settled, err = a.settle(ctx, settled); err == nil {
			waits.Wait = cfg.Interval
		} else if ctx.Err() == nil {
			waits.Next()
			cfg.Logger.Warn("the webhook failed, and will be retried", "in", waits.Wait, "error", err)
		}
	}
	return nil
}

// settle calls the actor until it has nothing to do, unless the causes and their reach are the given ones. It returns the causes, or nil if work is left.
func (a *announcer) settle(ctx context.Context, settled []string) ([]string, error) {
	problems, err := a.problems(ctx)
	if err != nil {
		return nil, err
	}
	causes := []string{}
	for name, p := range subjects(&problems) {
		if reach := reachOf(name, p); reach > 0 { // the actor also follows a count that sinks
			name = fmt.Sprint(name, " ", reach, " ", p.Count)
		}
		causes = append(causes, name)
	}
	if slices.Sort(causes); settled != nil && slices.Equal(causes, settled) {
		return settled, nil
	}
	for {
		o, err := a.worker.Call(ctx, dispatch.Call{To: theActor, Method: announce})
		switch {
		case err != nil:
			return nil, err
		case o.Failure != nil:
			return nil, errors.New(o.Failure.Text())
		case string(o.Value) == later:
			return nil, nil
		case string(o.Value) != atOnce:
			return causes, nil
		}
	}
}

func (a *announcer) problems(ctx context.Context) (report.Problems, error) {
	p, err := engine.Inquire[report.Problems](ctx, a.worker.Session().Operator(), engine.Inquiry{Subject: engine.SubjectProblems})
	if err != nil {
		err = fmt.Errorf("read the problems: %w", err)
	}
	return p, err
}
