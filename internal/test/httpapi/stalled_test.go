package httpapi_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// sluggish is a runtime whose engine takes an hour for its counts.
type sluggish struct {
	*fake
	ready func(context.Context) error
}

func (s sluggish) Session() engine.Session { return sluggishSession{s.fake.Session(), s} }

func (s sluggish) Ready(ctx context.Context) error { return s.ready(ctx) }

func (s sluggish) Stats(ctx context.Context) (engine.Stats, error) {
	if err := takeAnHour(ctx); err != nil {
		return engine.Stats{}, err
	}
	return s.fake.Stats(ctx)
}

type sluggishSession struct {
	engine.Session
	operator sluggish
}

func (s sluggishSession) Operator() engine.Operator { return s.operator }

func takeAnHour(ctx context.Context) error {
	select {
	case <-time.After(time.Hour):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// A read ends when the engine does not answer. It continues when it is only slow.
func TestReadsOfAStalledEngine(t *testing.T) {
	for name, c := range map[string]struct {
		ready  func(context.Context) error
		status int
	}{
		"stalled":   {takeAnHour, 503},
		"busy":      {func(context.Context) error { return nil }, 200},
		"full disk": {func(context.Context) error { return errors.New("no space left on device") }, 200},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := v1.New(v1.Config{Runtime: sluggish{newFake(), c.ready}, Logger: slog.New(slog.DiscardHandler)})
				for _, path := range []string{"/v1/components", "/metrics"} {
					w := ask(h, "GET", path, "")
					if w.Code != c.status || w.Code == 503 && !strings.Contains(w.Body.String(), "more than half of the hosts") {
						t.Errorf("%s: %d %s", path, w.Code, w.Body)
					}
				}
			})
		})
	}
}
