package gosdk

import (
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// userSite is a world in which a test reads what a user would read.
type userSite struct {
	*pawltest.World
	worker *pawltest.Component

	mu  sync.Mutex
	log strings.Builder
}

// situations has, by its description, the function that causes each situation and returns its message.
type situations map[string]func(s *userSite) string

var (
	idInMessage = regexp.MustCompile(`\b(?:[0-9a-z]{26}|[0-9a-z]{13}-[0-9a-f]+)\b`)
	// valuesInTests matches the values of a difference, which only a worker in pawltest adds to the message.
	valuesInTests  = regexp.MustCompile(`\. The values: .*?(\. Nothing ran twice)`)
	clockInMessage = regexp.MustCompile(`\d\d:\d\d:\d\d [A-Z+-][A-Z\d]*`)
)

func (all situations) addTo(t *testing.T, add func(situation, text string)) {
	for name, meet := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pawltest.Run(t, func(w *pawltest.World) {
				text := idInMessage.ReplaceAllString(meet(&userSite{World: w}), "tc6ngkr8rhgwf-1")
				text = valuesInTests.ReplaceAllString(text, "$1")
				add(name, clockInMessage.ReplaceAllString(text, "12:00:00 UTC"))
			})
		})
	}
}

func (s *userSite) Write(line []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log.Write(line)
}

// deploy replaces the worker. The version may be empty.
func (s *userSite) deploy(version string, register func(*pawl.App)) {
	if s.worker != nil {
		s.worker.Drain()
	}
	logger := slog.New(slog.NewTextHandler(s, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey || a.Key == "component" || a.Key == "stack" {
			return slog.Attr{}
		}
		return a
	}}))
	s.worker = s.Component(func(ctx context.Context, engine string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, engine, pawl.Config{App: "shop", Version: version, Logger: logger})
		if err != nil {
			return nil, err
		}
		register(app)
		return app, app.Start(ctx)
	})
}

// logged returns the first line of the log that contains a fragment.
func (s *userSite) logged(fragment string) string {
	s.Advance(time.Hour)
	s.mu.Lock()
	defer s.mu.Unlock()
	for line := range strings.Lines(s.log.String()) {
		if strings.Contains(line, fragment) {
			return line
		}
	}
	s.Errorf("no line of the log contains %q:\n%s", fragment, s.log.String())
	return ""
}

// listed returns the explanation of the first open invocation or report that contains a fragment.
func (s *userSite) listed(fragment string) string {
	s.Advance(time.Minute)
	for _, in := range s.Pending() {
		if strings.Contains(in.Why, fragment) {
			return in.Why
		}
	}
	s.Errorf("nothing is listed with %q: %+v", fragment, s.Pending())
	return ""
}

// errorOf returns the text of the error of a call.
func errorOf[T any](_ T, err error) string { return fmt.Sprint(err) }
