package pawltest_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// Script is an actor whose method is the test's.
type Script struct {
	run   func(context.Context, *Script) (string, error)
	notes pawl.Value[string]
}

var script = pawl.Actor[*Script]("s")

func (s *Script) Run(ctx context.Context, _ pawl.None) (string, error) { return s.run(ctx, s) }

func (s *Script) Note(ctx context.Context, text string) (string, error) {
	return s.notes.Update(ctx, func(notes string) string { return notes + text }), nil
}

func begin(w *pawltest.World, run func(context.Context, *Script) (string, error)) *pawl.Future[string] {
	w.Host(func(app *pawl.App) { pawl.RegisterFunc(app, func(string) *Script { return &Script{run: run} }) })
	return pawl.Go(w.Context(), script, (*Script).Run, pawl.None{})
}

func notes(w *pawltest.World) string {
	w.Settle()
	return strings.Trim(string(pawltest.State(w, script)["notes"]), `"`)
}

func stepID(ctx context.Context) (string, error) { return pawl.StepID(ctx), nil }

var undone = pawl.Undo(script, (*Script).Note, "undone")

// Two charges of one method have two keys, and the first is not repeated once the second has begun.
func TestTwoCharges(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		var mu sync.Mutex
		var keys []string
		charge := func(ctx context.Context) (string, error) {
			mu.Lock()
			defer mu.Unlock()
			keys = append(keys, pawl.StepID(ctx))
			return pawl.StepID(ctx), nil
		}
		got, err := begin(w, func(ctx context.Context, s *Script) (string, error) {
			_, _ = s.Note(ctx, "once")
			goods, _ := pawl.Act(ctx, "goods", charge, undone)
			fee, err := pawl.Act(ctx, strings.Repeat("fee", 300), charge)
			return goods + " " + fee, err
		}).Wait(w.Context())
		seen := slices.Compact(slices.Clone(keys))
		if err != nil || len(seen) != 2 || got != strings.Join(seen, " ") || len(seen[1]) > 64 || notes(w) != "once" {
			w.Errorf("result %q, %v; the bank has seen %q; notes %q", got, err, keys, notes(w))
		}
	}, pawltest.Failures(2))
}

func TestErrorsOfActions(t *testing.T) {
	_, noFile := os.Open("no such file")
	for name, c := range map[string]struct {
		err      error
		attempts int
		notes    string
	}{
		"refusal":  {errNoFunds, 1, ""},
		"file":     {noFile, 3, ""},
		"final":    {pawl.Final(io.ErrUnexpectedEOF), 1, ""},
		"network":  {&net.OpError{Err: errors.New("refused")}, 3, "undone"},
		"time-out": {context.DeadlineExceeded, 3, "undone"},
		"marked":   {pawl.Retry(errNoFunds), 3, "undone"},
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			var keys []string
			_, err := begin(w, func(ctx context.Context, _ *Script) (string, error) {
				return pawl.Act(ctx, "a", func(ctx context.Context) (string, error) {
					keys = append(keys, pawl.StepID(ctx))
					return "", c.err
				}, undone, pawl.Backoff{Attempts: 3})
			}).Wait(w.Context())
			if err == nil || len(keys) != c.attempts || len(slices.Compact(keys)) != 1 || notes(w) != c.notes {
				w.Errorf("%s: %v after the tries %q, notes %q", name, err, keys, notes(w))
			}
		})
	}
}

func TestMistakesInFlows(t *testing.T) {
	for want, run := range map[string]func(context.Context, *Script) (string, error){
		`has the action "a" twice`: func(ctx context.Context, _ *Script) (string, error) {
			_, _ = pawl.Act(ctx, "a", stepID)
			return pawl.Act(ctx, "a", stepID)
		},
		`action "a" tried to change`: func(ctx context.Context, s *Script) (string, error) {
			return pawl.Act(ctx, "a", func(ctx context.Context) (string, error) { return s.Note(ctx, "x") })
		},
		`action "a" called Script/s.Note, which is not a read-only method`: func(ctx context.Context, _ *Script) (string, error) {
			return pawl.Act(ctx, "a", func(ctx context.Context) (string, error) { return pawl.Call(ctx, script, (*Script).Note, "") })
		},
		`this call cannot have an Undo`: func(ctx context.Context, _ *Script) (string, error) {
			return pawl.Call(pawl.Detach(ctx), script, (*Script).Note, "", undone)
		},
		`is sent only when the method ends`: func(ctx context.Context, _ *Script) (string, error) {
			_ = pawl.Tell(ctx, script, (*Script).Note, "")
			return pawl.Ask[string](ctx, "q", nil).Wait(ctx)
		},
		`32 open waits for events`: func(ctx context.Context, _ *Script) (_ string, err error) {
			for name := "q"; err == nil; name += "q" {
				err = pawl.Ask[int](ctx, name, nil).Err()
			}
			return "", err
		},
		`send it inside Act`: func(ctx context.Context, _ *Script) (string, error) { return "", pawl.Answer(ctx, script, "q", "") },
		`its result cannot be recorded`: func(ctx context.Context, _ *Script) (string, error) {
			if pawl.Attempt(ctx) == 1 {
				_, _ = pawl.Act(ctx, "a", func(context.Context) (int, error) { return 1, nil })
				return "", pawl.Retry(errNoFunds)
			}
			return pawl.Act(ctx, "a", stepID)
		},
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			if _, err := begin(w, run).Wait(w.Context()); err == nil || !strings.Contains(err.Error(), want) {
				w.Errorf("got %v, want %s", err, want)
			}
		})
	}
}

func TestActionsSideBySide(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.FailNext(pawltest.BeforeOutcome, (*Script).Run)
		ctx, cancel := context.WithTimeout(w.Context(), 90*time.Second) // for one round of actions
		defer cancel()
		got, err := begin(w, func(ctx context.Context, _ *Script) (string, error) {
			q := pawl.Ask[string](ctx, "q", nil)
			var wg sync.WaitGroup
			for _, name := range []string{"a", "b", "c"} {
				wg.Go(func() {
					_, _ = pawl.Act(ctx, name, func(ctx context.Context) (bool, error) {
						<-time.After(time.Minute)
						return true, pawl.AnswerID(ctx, q.ID(), "webhook")
					})
				})
			}
			wg.Wait()
			return q.Wait(ctx)
		}).Wait(ctx)
		if got != "webhook" {
			w.Errorf("%q, %v", got, err)
		}
	})
}

func asksForMonths(ctx context.Context, _ *Script) (string, error) {
	if _, err := pawl.Act(ctx, "a", stepID, undone); err != nil {
		return "", err
	}
	return pawl.Ask[string](ctx, "q", 7, pawl.Within(90*24*time.Hour)).Wait(ctx)
}

func TestMonthsPass(t *testing.T) {
	for days, want := range map[time.Duration]struct {
		answer, end error
		text        string
	}{89: {text: "yes"}, 91: {pawl.ErrNotFound, pawl.ErrExpired, "undone"}} {
		pawltest.Explore(t, func(w *pawltest.World) {
			f := begin(w, asksForMonths)
			w.Advance(time.Hour)
			w.Crash()
			w.Advance(days * 24 * time.Hour)
			answered := pawl.Answer(w.Context(), script, "q", "yes")
			if got, err := f.Wait(w.Context()); !errors.Is(answered, want.answer) || !errors.Is(err, want.end) || got+notes(w) != want.text {
				w.Errorf("after %d days: %v; then %q, %v, notes %q", days, answered, got, err, notes(w))
			}
		}, pawltest.Failures(1))
	}
}

func TestFlowByHand(t *testing.T) {
	s := &Script{run: func(ctx context.Context, _ *Script) (string, error) {
		_, err := pawl.Act(ctx, "a", stepID, undone)
		if err = errors.Join(err, pawl.Ask[string](ctx, "q", 7).Err()); err != nil {
			return "", err
		}
		return pawl.TailSelf(ctx, (*Script).Note, "asked")
	}}
	ctx := pawltest.Context(t, "s", s)
	_, err := s.Run(ctx, pawl.None{})
	pawltest.Tailed(t, err, script, (*Script).Note)
	if undos, subject := pawltest.Undone(ctx, (*Script).Note), pawltest.Asked[int](ctx, "q"); len(undos) != 1 || subject != 7 {
		t.Errorf("undos %q, subject %d", undos, subject)
	}
}

// Lender takes from its caller and from itself, asks, and fails.
type Lender struct{ lent pawl.Value[int] }

func (l *Lender) Add(ctx context.Context, n int) (int, error) {
	return l.lent.Update(ctx, func(lent int) int { return lent + n }), nil
}

func (l *Lender) Lend(ctx context.Context, _ pawl.None) (int, error) {
	self := pawl.Self(ctx, l)
	_, _ = pawl.Call(ctx, script, (*Script).Note, "taken ", pawl.Once("note"), undone)
	_, _ = pawl.Call(ctx, self, (*Lender).Add, 1, pawl.Once("add"), pawl.Undo(self, (*Lender).Add, -1))
	return pawl.Receive[int](ctx, "q", pawl.Within(time.Minute))
}

// After the error of a callee, its caller finds everything undone, whichever worker dies.
func TestUndosComeFirst(t *testing.T) {
	lender := pawl.Actor[*Lender]("l")
	pawltest.Explore(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) { pawl.Register[Lender](app) })
		got, err := begin(w, func(ctx context.Context, _ *Script) (string, error) {
			_, _ = pawl.Call(ctx, lender, (*Lender).Lend, pawl.None{}, pawl.Once("lend"))
			seen, _ := pawl.Call(ctx, script, (*Script).Note, "")
			lent, err := pawl.Call(ctx, lender, (*Lender).Add, 0)
			return fmt.Sprintf("%s %d", seen, lent), err
		}).Wait(w.Context())
		if got != "taken undone 0" {
			w.Errorf("%q, %v", got, err)
		}
	}, pawltest.Schedules(500))
}
