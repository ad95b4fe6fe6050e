package pawltest_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

var errConflict = &pawl.AppError{Code: "conflict", Message: "409"}

// The first attempt charges and times out, and every later one is refused.
func TestRefusalAfterATimeOut(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		var keys []string
		_, err := begin(w, func(ctx context.Context, _ *Script) (string, error) {
			_, err := pawl.Act(ctx, "charge", func(ctx context.Context) (string, error) {
				if keys = append(keys, pawl.StepID(ctx)); len(keys) == 1 {
					return "", context.DeadlineExceeded
				}
				return "", errConflict
			}, undone)
			if pawl.Attempt(ctx) < 3 {
				return "", pawl.Retry(err)
			}
			return "", err
		}).Wait(w.Context())
		refusal, _ := errors.AsType[*pawl.AppError](err)
		if refusal == nil || refusal.Code != "" || !strings.Contains(refusal.Message, "conflict: 409") {
			w.Errorf("the error is %#v, want only the text of the refusal", err)
		}
		if !pawl.OutcomeUnknown(err) || pawl.Temporary(err) {
			w.Errorf("the error %v must be in doubt, and not temporary", err)
		}
		if len(slices.Compact(keys)) != 1 || notes(w) != "undone" {
			w.Errorf("the bank has seen %q; notes %q", keys, notes(w))
		}
	}, pawltest.Failures(1))
}

func TestOutcomeUnknownOfActions(t *testing.T) {
	for cause, want := range map[error]bool{errConflict: false, context.DeadlineExceeded: true} {
		pawltest.Run(t, func(w *pawltest.World) {
			got, _ := begin(w, func(ctx context.Context, _ *Script) (string, error) {
				_, err := pawl.Act(ctx, "a", func(context.Context) (int, error) { return 0, cause }, pawl.Backoff{Attempts: 1})
				return fmt.Sprint(pawl.OutcomeUnknown(err), pawl.Temporary(err)), nil
			}).Wait(w.Context())
			if got != fmt.Sprint(want, false) {
				w.Errorf("after %v: unknown and temporary are %s", cause, got)
			}
		})
	}
}

func TestResultThatCannotBeEncoded(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		amount, keys := math.NaN(), []string{}
		f := begin(w, func(ctx context.Context, _ *Script) (string, error) {
			_, err := pawl.Act(ctx, "charge", func(ctx context.Context) (float64, error) {
				keys = append(keys, pawl.StepID(ctx))
				return amount, nil
			}, undone)
			if err != nil {
				return "", errNoFunds
			}
			return "shipped", nil
		})
		if _, err := f.Wait(w.Context()); !errors.Is(err, pawl.ErrParked) || notes(w) != "" {
			w.Fatalf("%v, notes %q", err, notes(w))
		}
		amount = 5
		if err := w.Admin().Resume(w.Context(), f.ID()); err != nil || notes(w) != "" || len(w.Pending()) > 0 || len(keys) != 2 || keys[0] != keys[1] {
			w.Errorf("%v; notes %q, keys %q, pending %v", err, notes(w), keys, w.Pending())
		}
	})
}

// Mailer sends one mail under a limit.
type Mailer struct{ sent *atomic.Int32 }

func (m *Mailer) Name(context.Context, pawl.None) (string, error) { return "name", nil }

func (m *Mailer) Send(ctx context.Context, calls bool) (bool, error) {
	if calls {
		_, _ = pawl.Call(ctx, pawl.Self(ctx, m), (*Mailer).Name, pawl.None{})
	}
	return pawl.Act(ctx, "mail", func(context.Context) (bool, error) {
		m.sent.Add(1)
		<-time.After(700 * time.Millisecond)
		return true, nil
	}, pawl.Limit{Name: "mail", AtOnce: 4})
}

// A method rests for a drain, also if it has made a call.
func TestDrainBeginsNoAction(t *testing.T) {
	const atDrain = 4
	for _, calls := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			var sent atomic.Int32
			c := w.Host(func(app *pawl.App) { pawl.RegisterFunc(app, func(string) *Mailer { return &Mailer{&sent} }) })
			for i := range 24 {
				_ = pawl.Tell(w.Context(), pawl.Actor[*Mailer](strconv.Itoa(i)), (*Mailer).Send, calls)
			}
			w.Advance(100 * time.Millisecond)
			ctx, cancel := context.WithTimeout(w.Context(), 2*time.Second)
			defer cancel()
			if err := c.App().Drain(ctx); err != nil || sent.Load() != atDrain {
				w.Errorf("the drain ends with %v after %d mails, want %d", err, sent.Load(), atDrain)
			}
			c.Drain()
			c.Restart()
			if w.Advance(time.Minute); sent.Load() != 24 {
				w.Errorf("%d mails", sent.Load())
			}
		})
	}
}

func TestChangedScheduleDoesNotFirePastDays(t *testing.T) {
	const day = 24 * time.Hour
	for name, from := range map[string]func(time.Time) pawl.Periodic{"every": pawl.Every(day).From, "cron": pawl.Cron("@daily", "").From} {
		for _, misfire := range []pawl.Misfire{pawl.FireAll, pawl.FireOnce} {
			pawltest.Run(t, func(w *pawltest.World) {
				w.Host(func(app *pawl.App) { pawl.Register[Script](app) })
				when := from(time.Now().Add(time.Hour)).Misfire(misfire) //nolint:forbidigo // virtual time
				for _, release := range []string{"a", "b"} {
					if err := pawl.Schedule(w.Context(), script, "daily", (*Script).Note, release, when); err != nil {
						w.Fatal(err)
					}
					w.Advance(3*day + time.Minute)
				}
				if got := notes(w); got != "aaabbb" {
					w.Errorf("%s, misfire %d: the runs are %q", name, misfire, got)
				}
			}, pawltest.Within(7*day))
		}
	}
}

// Invoice charges, and then has the bug of its release.
type Invoice struct{ charges, bugs *int }

func (i *Invoice) Collect(ctx context.Context, nested bool) (bool, error) {
	_, _ = pawl.Act(ctx, "charge", func(context.Context) (int, error) { *i.charges++; return 0, nil }, undone)
	if nested {
		_, err := pawl.Call(ctx, pawl.Self(ctx, i), (*Invoice).Book, pawl.None{}, pawl.Once("book"))
		return true, errors.Join(err)
	}
	return i.Book(ctx, pawl.None{})
}

func (i *Invoice) Book(context.Context, pawl.None) (bool, error) {
	if *i.bugs > 0 {
		panic("a bug")
	}
	return true, nil
}

func TestPanicAfterACharge(t *testing.T) {
	for name, c := range map[string]struct {
		nested, skip bool
		notes        string
	}{
		"resumed":     {},
		"in a callee": {nested: true},
		"skipped":     {skip: true, notes: "undone"},
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			charges, bugs, act := 0, 1, w.Admin().Resume
			if c.skip {
				act = w.Admin().Skip
			}
			w.Host(func(app *pawl.App) {
				pawl.Register[Script](app)
				pawl.RegisterFunc(app, func(string) *Invoice { return &Invoice{&charges, &bugs} })
			})
			f := pawl.Go(w.Context(), pawl.Actor[*Invoice]("i"), (*Invoice).Collect, c.nested)
			if _, err := f.Wait(w.Context()); !errors.Is(err, pawl.ErrParked) || notes(w) != "" {
				w.Fatalf("%s: %v, notes %q", name, err, notes(w))
			}
			w.Crash()
			bugs = 0
			if err := act(w.Context(), f.ID()); err != nil || notes(w) != c.notes || charges != 1 || len(w.Pending()) > 0 {
				w.Errorf("%s: %v; %d charges, notes %q, pending %v", name, err, charges, notes(w), w.Pending())
			}
		})
	}
}
