package gosdk

import (
	"context"
	"log/slog"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/queue"
)

// The engine of the scheme "jammed" is on a disk in memory. Its sessions hang in some calls, for the time that its URL names.
func init() {
	engine.Register("jammed", func(_ context.Context, u *url.URL, o engine.Options) (engine.Engine, error) {
		jam, err := time.ParseDuration(u.Opaque)
		if err != nil {
			return nil, err
		}
		inner, err := memdisk.New(1).Open(queue.Process, o)
		return jammedEngine{inner, time.Now().Add(jam)}, err //nolint:forbidigo // virtual time
	})
}

type jammedEngine struct {
	engine.Engine
	until time.Time
}

type jammedSession struct {
	engine.Session
	until time.Time
}

func (e jammedEngine) Join(ctx context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	s, err := e.Engine.Join(ctx, c, h)
	return jammedSession{s, e.until}, err
}

func (s jammedSession) wait() { time.Sleep(time.Until(s.until)) } //nolint:forbidigo // virtual time

func (s jammedSession) Detach(id engine.ID)        { s.wait(); s.Session.Detach(id) }
func (s jammedSession) Release(as ...engine.Actor) { s.wait(); s.Session.Release(as...) }

type sharedLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *sharedLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

// onJammedEngine hosts a workflow, calls start, and returns the log after some time.
func onJammedEngine(t *testing.T, jam string, code func(context.Context, int) (string, error), start func(context.Context), wait time.Duration) string {
	t.Helper()
	log := &sharedLog{}
	app, err := pawl.Open(t.Context(), "jammed:"+jam, pawl.Config{App: "shop", Logger: slog.New(slog.NewTextHandler(log, nil))})
	if err != nil {
		t.Fatal(err)
	}
	pawl.RegisterWorkflow(app, aFlow, code)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	start(app.Context(t.Context()))
	time.Sleep(wait) //nolint:forbidigo // virtual time
	if err := app.Close(); err != nil {
		t.Error(err)
	}
	return log.text.String()
}

func TestSlowFirstActionsHoldNoStartBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const runs = 1000
		var begun, ended atomic.Int64
		onJammedEngine(t, "0s", func(ctx context.Context, _ int) (string, error) {
			defer ended.Add(1)
			return pawl.Act(ctx, "think", func(context.Context) (string, error) {
				begun.Add(1)
				time.Sleep(time.Minute) //nolint:forbidigo // virtual time
				return "", nil
			})
		}, func(ctx context.Context) {
			for n := range runs {
				aFlow.Start(ctx, strconv.Itoa(n), n)
			}
			if synctest.Wait(); begun.Load() != runs {
				t.Errorf("%d of %d actions have begun at once", begun.Load(), runs)
			}
		}, time.Minute+time.Second)
		if ended.Load() != runs {
			t.Errorf("%d of %d runs have ended", ended.Load(), runs)
		}
	})
}

func TestRunThatWaitsForTheEngineIsNotBlamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := onJammedEngine(t, "10m", func(ctx context.Context, _ int) (string, error) { return pawl.Receive[string](ctx, "paid") },
			func(ctx context.Context) { aFlow.Start(ctx, "1", 1) }, time.Hour)
		if strings.Contains(log, "is stalled") || !strings.Contains(log, "is overloaded") {
			t.Errorf("the log should blame the load, and not the code:\n%s", log)
		}
	})
}
