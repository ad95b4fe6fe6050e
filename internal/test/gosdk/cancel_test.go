package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// Talk has turns, each a chain that defers its end.
type Talk struct {
	busy pawl.Value[bool]
	said pawl.Value[[]string]
}

var talk = pawl.Actor[*Talk]("t")

func (t *Talk) Turn(ctx context.Context, how string) (string, error) {
	pawl.Defer(ctx, (*Talk).Ended)
	t.busy.Set(ctx, true)
	return pawl.TailSelf(ctx, (*Talk).Think, how)
}

func (t *Talk) Think(ctx context.Context, how string) (string, error) {
	if how == "ask" {
		return pawl.Receive[string](ctx, "ok")
	}
	text, err := pawl.Act(ctx, "reply", func(ctx context.Context) (string, error) {
		switch how {
		case "quick":
			return "all", nil
		case "busy":
			return "", pawl.RetryAfter(errors.New("busy"), time.Hour)
		}
		if <-ctx.Done(); how == "keep" {
			return "half: " + context.Cause(ctx).Error(), nil
		}
		return "", errors.New("aborted") // not a refusal, since the cancel has caused it
	}, pawl.Undo(talk, (*Talk).Say, "undone"), pawl.Backoff{ProgressTimeout: time.Hour})
	switch {
	case how == "catch":
		return fmt.Sprint(errors.Is(err, pawl.ErrCanceled), pawl.OutcomeUnknown(err)), nil
	case how == "retry":
		return "", pawl.Retry(err)
	case err != nil:
		return "", fmt.Errorf("think: %w", err)
	}
	return text, nil
}

func (t *Talk) Say(ctx context.Context, text string) (pawl.None, error) {
	t.said.Set(ctx, append(t.said.Get(ctx), text))
	return pawl.None{}, nil
}

func (t *Talk) Ended(ctx context.Context, r pawl.Result[pawl.None]) (pawl.None, error) {
	t.busy.Set(ctx, false)
	return t.Say(ctx, fmt.Sprint("ended ", errors.Is(r.Err, pawl.ErrCanceled), pawl.UndoneID(ctx)))
}

func (t *Talk) Show(ctx context.Context, _ pawl.None) (string, error) {
	return fmt.Sprint(t.busy.Get(ctx), t.said.Get(ctx)), nil
}

// Hush cancels the turn of talk.
func (t *Talk) Hush(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.None{}, pawl.Cancel(ctx, talk, "hush")
}

// Race cancels a nested call of its own, and reports whether that has ended it. After a crash
// before the cancel, the next attempt waits for the deadline of the call.
func (t *Talk) Race(ctx context.Context, _ pawl.None) (string, error) {
	loser := pawl.Go(ctx, pawl.Actor[*Talk]("other"), (*Talk).Turn, "ask", pawl.Within(time.Hour))
	if err := loser.Cancel(ctx, "lost"); err != nil {
		return "", err
	}
	_, err := loser.Wait(ctx)
	// After a crash before the cancel, the next attempt waits for the call, which then ends by its deadline.
	return fmt.Sprint(errors.Is(err, pawl.ErrCanceled) && (strings.Contains(err.Error(), "lost") || pawl.Attempt(ctx) > 1)), nil
}

func hostTalk(w *pawltest.World) context.Context {
	w.Host(func(app *pawl.App) { pawl.Register[Talk](app) })
	return w.Context()
}

func wantTalk(w *pawltest.World, want ...string) {
	w.Helper()
	got, err := pawl.Call(w.Context(), talk, (*Talk).Show, pawl.None{})
	if err != nil || !strings.Contains("|"+strings.Join(want, "|")+"|", "|"+got+"|") {
		w.Errorf("the talk is %q, %v; want one of %q", got, err, want)
	}
}

func TestCancel(t *testing.T) {
	t.Parallel()
	for how, want := range map[string]struct {
		value  string
		status pawl.Status
		talk   string
	}{
		"keep":  {"half: pawl: canceled: stopped", pawl.StatusDone, "false [ended false]"},
		"catch": {"true true", pawl.StatusDone, "false [undone ended false]"},
		"fail":  {"", pawl.StatusCanceled, "false [undone ended true]"},
		"retry": {"", pawl.StatusCanceled, "false [undone ended true]"},
		"busy":  {"", pawl.StatusCanceled, "false [undone ended true]"},
		"ask":   {"", pawl.StatusCanceled, "false [ended true]"},
	} {
		t.Run(how, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				ctx := hostTalk(w)
				turn := pawl.Go(ctx, talk, (*Talk).Turn, how)
				time.Sleep(time.Minute)
				began := time.Now()
				if err := pawl.Cancel(ctx, talk, "stopped"); err != nil {
					w.Fatal(err)
				}
				got, err := turn.Wait(ctx)
				if canceled := want.status == pawl.StatusCanceled; !strings.HasPrefix(got, want.value) || errors.Is(err, pawl.ErrCanceled) != canceled || time.Since(began) > 0 {
					w.Errorf("%q, %v after %v", got, err, time.Since(began))
				}
				if inv, err := turn.Status(ctx); inv.Status != want.status || err != nil {
					w.Errorf("the status is %q, %v", inv.Status, err)
				}
				wantTalk(w, want.talk)
				if err := errors.Join(turn.Cancel(ctx, "again"), pawl.Cancel(ctx, talk, "")); err != nil {
					w.Error(err)
				}
			})
		})
	}
}

func TestDeadline(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		ctx, began := hostTalk(w), time.Now()
		turn := pawl.Go(ctx, talk, (*Talk).Turn, "ask", pawl.Within(time.Hour), pawl.After(time.Minute))
		time.Sleep(30 * time.Minute)
		w.Crash()
		if inv, err := turn.Status(ctx); inv.Status.Over() || inv.Deadline.Sub(began) != 61*time.Minute {
			w.Errorf("%+v, %v", inv, err)
		}
		if _, err := turn.Wait(ctx); !errors.Is(err, pawl.ErrCanceled) || !strings.Contains(err.Error(), "deadline") || time.Since(began) != 61*time.Minute {
			w.Errorf("%v after %v", err, time.Since(began))
		}
		if got, err := pawl.Call(ctx, talk, (*Talk).Turn, "quick", pawl.Within(time.Second)); got != "all" {
			w.Errorf("%q, %v", got, err)
		}
		wantTalk(w, "false [ended true ended false]")
	})
}

func TestCancelInAMethod(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		ctx := hostTalk(w)
		turn := pawl.Go(ctx, talk, (*Talk).Turn, "ask")
		w.Advance(time.Minute)
		if _, err := pawl.Call(ctx, pawl.Actor[*Talk]("host"), (*Talk).Hush, pawl.None{}); err != nil {
			w.Fatal(err)
		}
		if _, err := turn.Wait(ctx); !errors.Is(err, pawl.ErrCanceled) || !strings.Contains(err.Error(), "hush") {
			w.Errorf("the turn ends with %v", err)
		}
		if got, err := pawl.Call(ctx, talk, (*Talk).Race, pawl.None{}); got != "true" {
			w.Errorf("the race gives %q, %v", got, err)
		}
		wantTalk(w, "false [ended true]")
	}, pawltest.Failures(1))
}

func TestCancelsAtEveryStep(t *testing.T) {
	t.Parallel()
	ends := map[string]int{}
	pawltest.Explore(t, func(w *pawltest.World) {
		ctx := hostTalk(w)
		switch _, err := pawl.Go(ctx, talk, (*Talk).Turn, "quick").Wait(ctx); {
		case err == nil:
			ends["value"]++
			wantTalk(w, "false [ended false]")
		case errors.Is(err, pawl.ErrCanceled):
			ends["canceled"]++
			wantTalk(w, "false []", "false [ended true]", "false [undone ended true]")
		default:
			w.Error(err)
		}
	}, pawltest.Failures(1), pawltest.Cancels(1))
	if ends["value"] == 0 || ends["canceled"] == 0 {
		t.Errorf("the runs have ended with %v", ends)
	}
}

func TestCancelRejects(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		ctx := hostTalk(w)
		turn := pawl.Go(ctx, talk, (*Talk).Turn, "ask")
		if err := turn.Cancel(ctx, strings.Repeat("x", 2000)); !errors.Is(err, pawl.ErrTooLarge) {
			w.Errorf("a long reason: %v", err)
		}
		if err := new(pawl.Future[int]).Cancel(ctx, ""); !errors.Is(err, pawl.ErrNotFound) {
			w.Errorf("a zero future: %v", err)
		}
		if err := pawl.Cancel(ctx, pawl.Actor[*Talk](""), ""); !errors.Is(err, pawl.ErrBadMethod) {
			w.Errorf("an actor without an id: %v", err)
		}
		if err := pawl.Attach[string](ctx, turn.ID()).Cancel(ctx, ""); err != nil {
			w.Error(err)
		}
		if _, err := turn.Wait(ctx); !errors.Is(err, pawl.ErrCanceled) {
			w.Error(err)
		}
	})
}

// endlessTalk is a later release of Talk, which lacks the deferred method.
type endlessTalk struct {
	busy pawl.Value[bool]
}

func (*endlessTalk) ActorType() string { return "Talk" }

func (t *endlessTalk) Think(ctx context.Context, how string) (string, error) {
	t.busy.Set(ctx, false)
	return how, nil
}

func TestCheckKnowsDeferredMethods(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		err := pawl.Tell(hostTalk(w), talk, (*Talk).Turn, "ask")
		w.Advance(time.Hour)
		if err := errors.Join(err, w.Check(func(app *pawl.App) { pawl.Register[Talk](app) })); err != nil {
			w.Fatal(err)
		}
		wantMisfits(w, w.Check(func(app *pawl.App) { pawl.Register[endlessTalk](app) }), "Talk.Ended is gone, but is named in a deferred method")
	})
}
