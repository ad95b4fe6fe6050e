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
	"github.com/pawl-go/pawl/pawltest"
)

const (
	mailingRun  pawl.Workflow[string, string]    = "mailing"
	mailingUndo pawl.UndoFunc[pawl.None, string] = "apology"
)

type mailingDesk struct {
	mail func(context.Context) (string, error)
}

func (d *mailingDesk) Mail(ctx context.Context, _ pawl.None) (string, error) { return d.mail(ctx) }

// mailingPlaces has the places in which a program runs its action.
var mailingPlaces = []string{"run", "method", "called method", "undo"}

// mailing is a release of a program with one action.
type mailing struct {
	action  func(context.Context) (string, error)
	options []pawl.ActOption
}

func (m mailing) deploy(w *pawltest.World, version string) *pawltest.Component {
	mail := func(ctx context.Context) (string, error) { return pawl.Act(ctx, "mail", m.action, m.options...) }
	return w.Component(func(ctx context.Context, engine string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, engine, pawl.Config{App: "pawltest", Version: version, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			return nil, err
		}
		pawl.RegisterFunc(app, func(string) *mailingDesk { return &mailingDesk{mail} })
		pawl.RegisterUndo(app, mailingUndo, func(ctx context.Context, _ pawl.None, _ string, _ *string) error {
			_, err := m.action(ctx)
			return err
		})
		pawl.RegisterWorkflow(app, mailingRun, func(ctx context.Context, place string) (string, error) {
			switch place {
			case "called method":
				return pawl.Call(ctx, pawl.Actor[*mailingDesk]("a"), (*mailingDesk).Mail, pawl.None{})
			case "undo":
				_, _ = pawl.Act(ctx, "book", func(context.Context) (string, error) { return "", nil }, mailingUndo.Undo())
				return "", pawl.Final(errors.New("sold out"))
			}
			receipt, err := mail(ctx)
			if err != nil {
				return "the code has got " + err.Error(), nil //nolint:nilerr // the test reads the error in the result
			}
			_, err = pawl.Receive[string](ctx, "read")
			return receipt, err
		})
		return app, app.Start(ctx)
	})
}

func startMailing(w *pawltest.World, place string) {
	if place == "method" {
		wantNoError(w, pawl.Tell(w.Context(), pawl.Actor[*mailingDesk]("a"), (*mailingDesk).Mail, pawl.None{}))
	} else {
		wantNoError(w, mailingRun.Start(w.Context(), "a", place).Err())
	}
	w.Advance(30 * time.Second)
}

func wantMailingParked(w *pawltest.World, why string) {
	w.Helper()
	parked := parkedNow(w)
	if isParked := slices.ContainsFunc(parked, func(in pawl.Invocation) bool { return strings.Contains(in.Why, why) }); isParked != (why != "") {
		w.Errorf("the parked invocations are %+v, want the reason %q", parked, why)
	}
}

func TestABugInAnActionWithoutAKeyWaitsForTheNextRelease(t *testing.T) {
	for _, place := range mailingPlaces {
		t.Run(place, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				mails := 0
				buggy := mailing{action: func(context.Context) (string, error) { mails++; panic("a bug") }}
				first := buggy.deploy(w, "v1")
				startMailing(w, place)
				wantMailingParked(w, "a bug")
				first.Restart()
				if w.Advance(time.Hour); mails != 1 {
					w.Fatalf("the first release has sent %d mails", mails)
				}
				first.Kill()
				mailing{action: func(context.Context) (string, error) { mails++; return "sent", nil }}.deploy(w, "v2")
				w.Advance(time.Minute)
				if wantMailingParked(w, ""); mails != 2 {
					w.Errorf("both releases have sent %d mails", mails)
				}
			})
		})
	}
}

func TestAnActionThatIsSafeToRepeatIsRetried(t *testing.T) {
	panics := func(context.Context) (string, error) { panic("a bug") }
	for name, m := range map[string]mailing{
		"with a key":    {action: func(ctx context.Context) (string, error) { panic("a bug after " + pawl.StepID(ctx)) }},
		"a read":        {panics, []pawl.ActOption{pawl.ReadStep}},
		"repeatable":    {panics, []pawl.ActOption{pawl.RepeatStep}},
		"a plain error": {action: func(context.Context) (string, error) { return "", errors.New("503") }},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				m.deploy(w, "v1")
				startMailing(w, "run")
				if in := w.Pending()[0]; in.Status != pawl.StatusRetrying || in.Tries < 2 {
					w.Errorf("the run is %s after %d attempts", in.Status, in.Tries)
				}
			})
		})
	}
}

func TestAnAtMostOnceActionNeedsATimeout(t *testing.T) {
	for _, place := range mailingPlaces[:3] {
		t.Run(place, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				mails := 0
				untimed := mailing{func(context.Context) (string, error) { mails++; return "sent", nil }, []pawl.ActOption{pawl.AtMostOnce}}
				timed := mailing{untimed.action, []pawl.ActOption{pawl.AtMostOnce, pawl.Backoff{Timeout: time.Minute}}}
				worker := untimed.deploy(w, "v1")
				startMailing(w, place)
				if wantMailingParked(w, "has no timeout"); mails != 0 {
					w.Fatalf("%d mails are sent", mails)
				}
				// The last release only replays the action, as one does with a run that an earlier Pawl has stored.
				for i, release := range []mailing{timed, untimed} {
					worker.Kill()
					worker = release.deploy(w, "v2."+strings.Repeat("1", i+1))
					w.Advance(time.Minute)
					if wantMailingParked(w, ""); mails != 1 {
						w.Fatalf("%d mails are sent", mails)
					}
				}
				if place != "run" {
					return
				}
				wantNoError(w, pawl.Offer(w.Context(), mailingRun.Ref("a"), "read", "yes"))
				if got, err := mailingRun.Attach(w.Context(), "a").Wait(w.Context()); got != "sent" {
					w.Errorf("the run ends with %q, %v", got, err)
				}
			})
		})
	}
}
