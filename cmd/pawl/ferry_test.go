package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

// The workflows of the golden data for parked callees, actions in doubt and held starts. Their names are on record, and must stay.
const (
	ferry     pawl.Workflow[string, string]    = "ferry"
	passenger pawl.Workflow[int, string]       = "passenger"
	repay     pawl.UndoFunc[string, pawl.None] = "repay"
)

// passengers is the number of starts behind a worker that lags. With goldenFlags all but the first few are held on disk.
const passengers = 40

// ferries has the status in which each run is left, by the end of its id.
var ferries = map[string]pawl.Status{
	"parked":   "parked",   // its action is in doubt after an undeclared error
	"retrying": "retrying", // its action is in doubt, and the heir's attempt is refused
	"doubting": "waiting",  // it has caught a refusal that followed an unanswered attempt
	"parent":   "waiting",  // its child is like the run "parked"
	"catching": "waiting",  // it has caught the error of a parked callee
	"passing":  "failed",   // it has passed that error on, or else given up with noBerth, and its fare is repaid
}

// noBerth is the message of a run that gives up at a parked callee.
const noBerth = "no berth"

// Pier is the actor that ferries call.
type Pier struct {
	keys pawl.Value[map[string][]string] `pawl:"keys"`
	h    *harbor
}

// Dock is parked until the heir resumes it.
func (p *Pier) Dock(ctx context.Context, run string) (string, error) {
	return "docked", p.h.payInOutage(ctx, run)
}

// Keys stores the keys that the recording release has used, or returns them.
func (p *Pier) Keys(ctx context.Context, keys map[string][]string) (map[string][]string, error) {
	if keys != nil {
		p.keys.Set(ctx, keys)
	}
	return p.keys.Get(ctx), nil
}

// pay runs an action with an undo. The function answer returns the error of each attempt of this process.
func (h *harbor) pay(ctx context.Context, run, debt string, answer func(attempt int) error, opts ...pawl.ActOption) error {
	_, err := pawl.ActOn(ctx, debt, func(ctx context.Context, action string) (pawl.None, error) {
		return pawl.None{}, answer(h.note(ctx, action))
	}, run+" "+debt, append(opts, repay.Undo())...)
	return err
}

// payInOutage parks its invocation with an action in doubt, except for the heir.
func (h *harbor) payInOutage(ctx context.Context, run string) error {
	return h.pay(ctx, run, "toll", func(int) error {
		if h.heir {
			return nil
		}
		return errors.New("503")
	}, pawl.Backoff{Attempts: 1})
}

// payAndLoseAnswer ends the first attempt of the recording release with the error lost, and refuses every other attempt.
func (h *harbor) payAndLoseAnswer(ctx context.Context, run string, lost error) error {
	return h.pay(ctx, run, "toll", func(attempt int) error {
		if attempt == 1 && !h.heir {
			return lost
		}
		return pawl.Final(errors.New("declined"))
	})
}

// ferry pays a fare, and then meets the trouble that its id names.
func (h *harbor) ferry(ctx context.Context, run string) (string, error) {
	err := h.pay(ctx, run, "fare", func(int) error { return nil })
	if err != nil {
		return "", err
	}
	group, trouble, _ := strings.Cut(run, ":")
	switch trouble {
	case "parked", "child":
		return "crossed", h.payInOutage(ctx, run)
	case "retrying":
		return "", h.payAndLoseAnswer(ctx, run, later(errNoAnswer))
	case "doubting":
		doubt := h.payAndLoseAnswer(ctx, run, errNoAnswer)
		if _, err := pawl.Receive[string](ctx, "news"); err != nil {
			return "", err
		}
		return "", doubt
	case "parent":
		return pawl.Delegate(ctx, "child", ferry.Ref(group+":child"), ferry.Run, group+":child").Wait(ctx)
	}
	_, err = pawl.Call(ctx, pawl.Actor[*Pier](run), (*Pier).Dock, run)
	if trouble == "catching" && errors.Is(err, pawl.ErrParked) {
		return pawl.Receive[string](ctx, "news")
	}
	if errors.Is(err, pawl.ErrParked) { // the error itself would park the run
		return "", pawl.Final(errors.New(noBerth))
	}
	return "", err
}

// board is the code of passenger. It records nothing, except for the heir. The last passenger gets an event while its start is held.
func (h *harbor) board(ctx context.Context, seat int) (string, error) {
	if !h.heir {
		<-ctx.Done()
		return "", ctx.Err()
	}
	if seat == passengers-1 {
		return pawl.Receive[string](ctx, "seat")
	}
	return fmt.Sprint("seat ", seat), nil
}

func hostFerries(t *testing.T, engineURL string, heir bool) *fleet {
	app, err := pawl.Open(t.Context(), engineURL, pawl.Config{App: "orders", Component: "ferries", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	pawl.DefaultPolicy(app, pawl.Backoff{KeyLife: century})
	h := &harbor{heir: heir, keys: map[string][]string{}}
	pawl.RegisterFunc(app, func(string) *Pier { return &Pier{h: h} })
	pawl.RegisterWorkflow(app, ferry, h.ferry, pawl.Keep(century))
	pawl.RegisterUndo(app, repay, func(_ context.Context, action, key string, _ *pawl.None) error {
		h.noteKey(action+" repaid", key)
		return nil
	})
	pawl.RegisterWorkflow(app, passenger, h.board, pawl.Keep(century))
	succeeds(t, app.Start(t.Context()))
	return &fleet{App: app, t: t, ctx: app.Context(t.Context()), harbor: h}
}

// bequeathFerries leaves the runs of the table ferries, and the starts of the passengers, all in the group id.
func bequeathFerries(t *testing.T, engineURL, id string) {
	f := hostFerries(t, engineURL, false)
	defer f.Close()
	for trouble, status := range ferries {
		run := id + ":" + trouble
		succeeds(t, ferry.Start(f.ctx, run, run).Err())
		f.awaitOf("ferry", run, status, nil)
	}
	f.awaitOf("ferry", id+":retrying", "retrying", waitsLong)
	f.awaitOf("ferry", id+":child", "parked", nil)
	for _, trouble := range []string{"doubting", "catching"} {
		comesToPrint(t, "news", "questions", "ferry/"+id+":"+trouble, "--app", "orders", "--engine", engineURL)
	}
	succeeds(t, ferry.WaitUndos(f.ctx, id+":passing"))
	_, err := pawl.Call(f.ctx, pawl.Actor[*Pier](id+":keys"), (*Pier).Keys, f.harbor.seen())
	succeeds(t, err)

	for seat := range passengers {
		succeeds(t, passenger.Start(f.ctx, fmt.Sprint(id, ":", seat), seat).Err())
	}
	succeeds(t, pawl.Offer(f.ctx, passenger.Ref(fmt.Sprint(id, ":", passengers-1)), "seat", fmt.Sprint("seat ", passengers-1)))
	comesToPrint(t, "wait to start", "problems", "--app", "orders", "--engine", engineURL)
}

// inheritFerries finishes the work that bequeathFerries has left.
func inheritFerries(t *testing.T, engineURL string, ids ...string) {
	f := hostFerries(t, engineURL, true)
	defer f.Close()
	for _, id := range ids {
		for seat := range passengers {
			if got, err := passenger.Attach(f.ctx, fmt.Sprint(id, ":", seat)).Wait(f.ctx); err != nil || got != fmt.Sprint("seat ", seat) {
				t.Errorf("the passenger %s:%d ends with %q, %v", id, seat, got, err)
			}
		}
		f.finishFerries(id + ":")
		f.compareTolls(id + ":")
	}
}

func (f *fleet) finishFerries(prefix string) {
	for _, trouble := range []string{"parked", "child"} {
		succeeds(f.t, f.Admin().Resume(f.ctx, f.awaitOf("ferry", prefix+trouble, "parked", nil).ID))
	}
	succeeds(f.t, f.Admin().TryNow(f.ctx, f.awaitOf("ferry", prefix+"retrying", "retrying", waitsLong).ID))
	for _, trouble := range []string{"doubting", "catching"} {
		succeeds(f.t, pawl.Offer(f.ctx, ferry.Ref(prefix+trouble), "news", "crossed"))
	}
	for trouble, want := range map[string]error{
		"parked": nil, "parent": nil, "catching": nil, "passing": pawl.ErrParked, "retrying": pawl.ErrOutcomeUnknown, "doubting": pawl.ErrOutcomeUnknown,
	} {
		got, err := ferry.Attach(f.ctx, prefix+trouble).Wait(f.ctx)
		hasGivenUp := trouble == "passing" && strings.Contains(fmt.Sprint(err), noBerth)
		if !errors.Is(err, want) && !hasGivenUp || err == nil && got != "crossed" {
			f.t.Errorf("the ferry %s ends with %q and the error %v, want %v", prefix+trouble, got, err, want)
		}
		succeeds(f.t, ferry.WaitUndos(f.ctx, prefix+trouble))
	}
	succeeds(f.t, f.Admin().Resume(f.ctx, f.awaitOf("Pier", prefix+"catching", "parked", nil).ID))
	succeeds(f.t, f.Admin().Skip(f.ctx, f.awaitOf("Pier", prefix+"passing", "parked", nil).ID))
}

// compareTolls checks that the heir has made exactly these attempts and undos, each with the key that the recording release gave its action.
func (f *fleet) compareTolls(prefix string) {
	then, err := pawl.Call(f.ctx, pawl.Actor[*Pier](prefix+"keys"), (*Pier).Keys, nil)
	succeeds(f.t, err)
	want := map[string][]string{}
	for _, effect := range []string{
		"parked toll", "child toll", "catching toll", "retrying toll",
		"retrying toll repaid", "retrying fare repaid", "doubting toll repaid", "doubting fare repaid", "passing toll repaid",
	} {
		keys := then[prefix+strings.TrimSuffix(effect, " repaid")]
		if len(keys) == 0 {
			f.t.Fatalf("the golden data have no key for %s: %v", effect, then)
		}
		want[prefix+effect] = keys[:1]
	}
	eventually(f.t, func() error {
		now := f.harbor.seen()
		maps.DeleteFunc(now, func(effect string, _ []string) bool { return !strings.HasPrefix(effect, prefix) })
		if !maps.EqualFunc(now, want, slices.Equal) {
			return fmt.Errorf("the effects have the keys\n%v, want\n%v", now, want)
		}
		return nil
	})
}
