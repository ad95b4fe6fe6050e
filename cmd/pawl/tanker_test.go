package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// The workflows of the golden data of a patient program. Their names and steps are on record, and must stay.
// The input of a run is its group, a colon, and its name in tankerStories.
const (
	tanker pawl.Workflow[string, string] = "tanker"
	berth  pawl.Workflow[string, string] = "berth" // the same code, with one place for each tenant
	patrol pawl.Workflow[string, string] = "patrol"

	reimburse     pawl.UndoFunc[string, pawl.None] = "reimburse"
	reimburseToll pawl.UndoFunc[string, string]    = "reimburse-toll"
)

const decades = century / 2

var errNoPassage = errors.New("no passage")

func init() { pawl.RegisterError("no_passage", errNoPassage) }

// Logbook has the keys that the recording release has used for the tankers of a group.
type Logbook struct {
	keys pawl.Value[map[string][]string] `pawl:"keys"`
}

// Keys stores the keys, or returns them.
func (l *Logbook) Keys(ctx context.Context, keys map[string][]string) (map[string][]string, error) {
	if keys != nil {
		l.keys.Set(ctx, keys)
	}
	return l.keys.Get(ctx), nil
}

// tankerCode is a release of the application.
type tankerCode struct{ *harbor }

// sail runs the words of a story's code. Its result has the label tenant of its start, and the receipts.
func (c tankerCode) sail(ctx context.Context, run string) (string, error) {
	_, name, _ := strings.Cut(run, ":")
	result := pawl.Label(ctx, "tenant")
	for word := range strings.FieldsSeq(tankerStoryOf(name).code) {
		if strings.HasPrefix(word, "-") {
			continue
		}
		receipt, err := c.step(ctx, run, strings.TrimPrefix(word, "+"))
		if err != nil {
			return "", err
		}
		result = strings.TrimSpace(result + " " + receipt)
	}
	return result, nil
}

func (c tankerCode) step(ctx context.Context, run, word string) (receipt string, err error) {
	switch word {
	case "gate", "news":
		_, err = pawl.Receive[string](ctx, word)
	case "sleep":
		err = pawl.Sleep(ctx, word, decades)
	case "race":
		_, err = pawl.Any(ctx, pawl.Timer(ctx, "sleep", pawl.After(decades)), pawl.Ask[string](ctx, "gate", nil))
	case "drop":
		err = pawl.DropUndos(ctx)
	case "label":
		err = pawl.SetLabel(ctx, "owner", pawl.Label(ctx, "tenant"))
	case "fail":
		err = pawl.Final(errNoPassage)
	case "bug":
		if !c.heir {
			panic("a bug")
		}
	case "toll":
		return c.payToll(ctx, run)
	case "brief-toll":
		return c.payToll(ctx, run, pawl.Backoff{First: 10 * time.Millisecond, KeyLife: time.Millisecond})
	default:
		_, err = pawl.ActOn(ctx, word, func(ctx context.Context, effect string) (pawl.None, error) {
			return pawl.None{}, c.send(ctx, effect)
		}, run+" "+word, reimburse.Undo())
	}
	return "", err
}

// payToll reads its receipt, and takes a detour after a refusal.
func (c tankerCode) payToll(ctx context.Context, run string, opts ...pawl.ActOption) (string, error) {
	receipt, err := pawl.ActOn(ctx, "toll", func(ctx context.Context, effect string) (string, error) {
		return "paid", c.send(ctx, effect)
	}, run+" toll", append(opts, reimburseToll.Undo())...)
	if errors.Is(err, errNoPassage) {
		return c.step(ctx, run, "detour")
	}
	return receipt, err
}

// send notes an attempt. Tolls and dues have an outage, except for the heir.
func (c tankerCode) send(ctx context.Context, effect string) error {
	if c.note(ctx, effect); !c.heir && (strings.HasSuffix(effect, " toll") || strings.HasSuffix(effect, " dues")) {
		return errors.New("503")
	}
	return nil
}

func registerReimbursement[Out any](app *pawl.App, undo pawl.UndoFunc[string, Out], h *harbor) {
	pawl.RegisterUndo(app, undo, func(_ context.Context, effect, key string, _ *Out) error {
		h.noteKey(effect+"-repaid", key)
		return nil
	})
}

// tankers is a worker with a tankerCode.
type tankers struct {
	*fleet
	url string
}

func hostTankers(t *testing.T, engineURL string, c tankerCode) *tankers {
	app, err := pawl.Open(t.Context(), engineURL, pawl.Config{App: "orders", Component: "tankers", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	pawl.DefaultPolicy(app, pawl.Backoff{First: decades, Max: decades, KeyLife: century})
	pawl.Register[Logbook](app)
	pawl.RegisterWorkflow(app, tanker, c.sail, pawl.Keep(century))
	pawl.RegisterWorkflow(app, berth, c.sail, pawl.Keep(century), pawl.LimitRuns(pawl.Limit{Name: "berths", Share: "tenant", Each: 1}))
	pawl.RegisterWorkflow(app, patrol, func(ctx context.Context, _ string) (string, error) {
		if _, err := c.step(ctx, pawl.Self(ctx, patrol).ID, "fare"); err != nil {
			return "", err
		}
		return pawl.Receive[string](ctx, "news")
	}, pawl.Keep(century))
	registerReimbursement(app, reimburse, c.harbor)
	registerReimbursement(app, reimburseToll, c.harbor)
	succeeds(t, app.Start(t.Context()))
	return &tankers{&fleet{App: app, t: t, ctx: app.Context(t.Context()), harbor: c.harbor}, engineURL}
}

// prints repeats a command until it prints a text, and returns the output.
func (f *tankers) prints(text string, args ...string) string {
	f.t.Helper()
	return comesToPrint(f.t, text, append(args, "--app", "orders", "--engine", f.url)...)
}

func (f *tankers) awaitQuestion(q pawl.QuestionQuery) {
	f.t.Helper()
	eventually(f.t, func() error {
		for _, err := range f.Admin().Questions(f.ctx, q) {
			return err
		}
		return fmt.Errorf("%s/%s does not wait for %s", q.Type, q.ID, q.Name)
	})
}

// listed waits until the number of the runs that a query selects fits, and returns their ids.
func (f *tankers) listed(w pawl.Workflow[string, string], prefix string, q pawl.Query, fits func(count int) bool) (ids []string) {
	f.t.Helper()
	eventually(f.t, func() error {
		ids = nil
		for inv, err := range w.Runs(f.ctx, q) {
			if err != nil {
				return err
			}
			if strings.HasPrefix(inv.Actor, prefix) {
				ids = append(ids, inv.Actor)
			}
		}
		if !fits(len(ids)) {
			return fmt.Errorf("the runs of %s/%s* with the status %q and the label %q are %v", w, prefix, q.Status, q.Label, ids)
		}
		return nil
	})
	return ids
}

func exactly(n int) func(int) bool { return func(count int) bool { return count == n } }

func moreThan(n int) func(int) bool { return func(count int) bool { return count > n } }
