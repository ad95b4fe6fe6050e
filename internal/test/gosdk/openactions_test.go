package gosdk

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
	"github.com/pawl-go/pawl/pawltest"
)

// checkout runs the test's function, which gets the undo of a charge.
type checkout struct {
	run    func(context.Context, *pawl.UndoOption) error
	events chan string
}

func (c *checkout) Run(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.None{}, c.run(ctx, pawl.Undo(aCheckout, (*checkout).Note, "refund"))
}

func (c *checkout) Note(_ context.Context, event string) (pawl.None, error) {
	c.events <- event
	return pawl.None{}, nil
}

var aCheckout, errSoldOut = pawl.Actor[*checkout]("c"), errors.New("sold out")

// wantEvents runs a method, then the actor's next one, and compares what has happened within an hour.
func wantEvents(t *testing.T, run func(ctx context.Context, undo *pawl.UndoOption, events chan<- string) error, want ...string) {
	t.Helper()
	pawltest.Run(t, func(w *pawltest.World) {
		events := make(chan string, 100)
		w.Host(func(app *pawl.App) {
			pawl.RegisterFunc(app, func(string) *checkout {
				return &checkout{func(ctx context.Context, undo *pawl.UndoOption) error { return run(ctx, undo, events) }, events}
			})
		})
		_, _ = pawl.Call(w.Context(), aCheckout, (*checkout).Run, pawl.None{})
		if _, err := pawl.Call(w.Context(), aCheckout, (*checkout).Note, "next"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour) //nolint:forbidigo // virtual time
		var got []string
		for len(events) > 0 {
			got = append(got, <-events)
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestAStepEndsAfterItsOpenActions(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		end  func() error
		want []string
	}{
		"error":   {func() error { return errSoldOut }, []string{"charge", "refund", "next"}},
		"panic":   {func() error { panic("a bug") }, []string{"charge", "next"}},       // it is parked, and keeps its undo
		"success": {func() error { return nil }, []string{"charge", "refund", "next"}}, // the action is in doubt
	} {
		t.Run(name, func(t *testing.T) {
			wantEvents(t, func(ctx context.Context, undo *pawl.UndoOption, events chan<- string) error {
				begun := make(chan struct{})
				go pawl.Act(ctx, "charge", func(ctx context.Context) (int, error) {
					close(begun)
					<-ctx.Done()
					time.Sleep(time.Second) //nolint:forbidigo // virtual time, in which the bank has the request already
					events <- "charge"
					return 0, pawl.Retry(errBusy)
				}, undo)
				<-begun
				return c.end()
			}, c.want...)
		})
	}
}

func TestAnActionThatWaitsForItsNextAttemptDoesNotHoldTheStep(t *testing.T) {
	t.Parallel()
	wantEvents(t, func(ctx context.Context, undo *pawl.UndoOption, events chan<- string) error {
		go pawl.Act(ctx, "charge", func(context.Context) (int, error) {
			events <- "try"
			return 0, pawl.RetryAfter(errBusy, time.Minute)
		}, undo)
		time.Sleep(time.Second) //nolint:forbidigo // virtual time
		return errSoldOut
	}, "try", "refund", "next")
}

// An errgroup ends the context of the charge when the reservation is refused, and gRPC reports that with an error of its own.
func TestAnErrorAfterTheEndOfItsContextIsNoRefusal(t *testing.T) {
	t.Parallel()
	wantEvents(t, func(ctx context.Context, undo *pawl.UndoOption, events chan<- string) error {
		group, cancel := context.WithCancel(ctx)
		_, err := pawl.Act(group, "charge", func(context.Context) (int, error) {
			events <- "charge"
			cancel()
			return 0, errors.New("rpc error: code = Canceled")
		}, undo)
		return errors.Join(errSoldOut, err)
	}, "charge", "refund", "next")
}

func TestTheTextOfAnActionThatOutlivesItsMethodIsNotFinal(t *testing.T) {
	t.Parallel()
	wantEvents(t, func(ctx context.Context, _ *pawl.UndoOption, events chan<- string) error {
		if pawl.Attempt(ctx) > 1 {
			text, err := pawl.Act(ctx, "write", func(context.Context) (string, error) { return "whole", nil })
			events <- text
			return err
		}
		go pawl.Act(ctx, "write", func(ctx context.Context) (string, error) {
			<-ctx.Done()
			return "half", nil
		})
		time.Sleep(time.Second) //nolint:forbidigo // virtual time
		return errors.Join(errSoldOut, pawl.Retry(errBusy))
	}, "whole", "next")
}

func TestASwallowedMisuseIsLogged(t *testing.T) {
	platform.NeedUnixSockets(t) // the missing socket is a further warning
	t.Parallel()
	log := make(logLines, 100)
	cfg := pawl.Config{Logger: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))}
	_, ctx := openIn(t, t.TempDir(), cfg, func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *job {
			return &job{func(ctx context.Context) (string, error) {
				return pawl.Act(ctx, "model", func(ctx context.Context) (string, error) {
					_, _ = pawl.Act(ctx, "tool", func(context.Context) (int, error) { return 0, nil })
					return "", nil
				})
			}}
		})
	})
	_, err := pawl.Call(ctx, aJob, (*job).Run, pawl.None{})
	if err != nil || len(log) != 1 || !strings.Contains(<-log, "misuses Pawl\" at=gosdk/openactions_test.go:") {
		t.Errorf("the misuse is not logged: %v", err)
	}
}
