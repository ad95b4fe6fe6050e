package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/pawl-go/pawl"
)

// harbor is the world outside of the voyages. It notes the idempotency key of each attempt of an action.
type harbor struct {
	heir bool // the code runs on data of an earlier release, and its actions succeed
	mu   sync.Mutex
	keys map[string][]string // by "<actor id> <action>"
}

func (h *harbor) note(ctx context.Context, action string) (attempts int) {
	return h.noteKey(action, pawl.StepID(ctx))
}

func (h *harbor) noteKey(action, key string) (attempts int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.keys[action] = append(h.keys[action], key)
	return len(h.keys[action])
}

func (h *harbor) seen() map[string][]string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return maps.Clone(h.keys)
}

// Voyage is the actor of the golden data for retries, cancels, offers, delegates and the backlog. Its
// names are on record, and must stay.
type Voyage struct {
	diary pawl.Value[[]string]            `pawl:"diary"`
	keys  pawl.Value[map[string][]string] `pawl:"keys"`
	id    string
	h     *harbor
}

var errNoAnswer = fmt.Errorf("the bank does not answer: %w", context.DeadlineExceeded)

func (v *Voyage) other(suffix string) pawl.Ref[*Voyage] { return pawl.Actor[*Voyage](v.id + suffix) }

// act runs an action that fails with err, except for the heir.
func (v *Voyage) act(ctx context.Context, name string, err error, opts ...pawl.ActOption) error {
	_, err = pawl.Act(ctx, name, func(ctx context.Context) (int, error) {
		if v.h.note(ctx, v.id+" "+name); v.h.heir {
			return 1, nil
		}
		return 0, err
	}, opts...)
	return err
}

// later makes a method wait for its next attempt until the heir ends the wait.
func later(err error) error { return pawl.RetryAfter(err, century) }

func (v *Voyage) Write(ctx context.Context, line string) (string, error) {
	v.diary.Update(ctx, func(lines []string) []string { return append(slices.Clip(lines), line) })
	return line, nil
}

func (v *Voyage) Diary(ctx context.Context, _ pawl.None) (string, error) {
	return strings.Join(v.diary.Get(ctx), " "), nil
}

// Keys stores the keys that the recording release has used, or returns them.
func (v *Voyage) Keys(ctx context.Context, keys map[string][]string) (map[string][]string, error) {
	if keys != nil {
		v.keys.Set(ctx, keys)
	}
	return v.keys.Get(ctx), nil
}

// Moor waits for a retry of the method, after an action that has succeeded.
func (v *Voyage) Moor(ctx context.Context, _ pawl.None) (string, error) {
	if err := v.act(ctx, "settled", nil); err != nil {
		return "", err
	}
	if !v.h.heir {
		return "", later(errors.New("no wind"))
	}
	return v.Write(ctx, "moored")
}

// Pay waits for the next attempt of an action in doubt.
func (v *Voyage) Pay(ctx context.Context, _ pawl.None) (string, error) {
	if err := v.act(ctx, "pay", later(errNoAnswer)); err != nil {
		return "", err
	}
	return v.Write(ctx, "paid")
}

// Haggle is Pay after a refusal and a retry of the method, which has given the action a second key.
func (v *Voyage) Haggle(ctx context.Context, _ pawl.None) (string, error) {
	if !v.h.heir && pawl.Attempt(ctx) == 1 {
		return "", pawl.Retry(v.act(ctx, "pay", pawl.Final(errors.New("declined"))))
	}
	return v.Pay(ctx, pawl.None{})
}

// Charge fails with an action that it has given up in doubt.
func (v *Voyage) Charge(ctx context.Context, _ pawl.None) (string, error) {
	if err := v.act(ctx, "pay", errNoAnswer, pawl.Backoff{Attempts: 1}); err != nil {
		return "", err
	}
	return v.Write(ctx, "paid")
}

// Insist waits for a retry of the method, after giving up an action in doubt.
func (v *Voyage) Insist(ctx context.Context, _ pawl.None) (string, error) {
	out, err := v.Charge(ctx, pawl.None{})
	return out, later(err)
}

// Order waits for a retry after its callee has failed with an action in doubt.
func (v *Voyage) Order(ctx context.Context, _ pawl.None) (string, error) {
	if _, err := pawl.Call(ctx, v.other("-bank"), (*Voyage).Charge, pawl.None{}, pawl.Once("charge")); err != nil {
		return "", later(err)
	}
	return v.Write(ctx, "ordered")
}

// Reorder is Order after a first retry, so that its callee has failed twice.
func (v *Voyage) Reorder(ctx context.Context, _ pawl.None) (string, error) {
	if !v.h.heir && pawl.Attempt(ctx) == 1 {
		_, err := pawl.Call(ctx, v.other("-bank"), (*Voyage).Charge, pawl.None{}, pawl.Once("charge"))
		return "", pawl.Retry(err)
	}
	return v.Order(ctx, pawl.None{})
}

// Drift has an undo, and runs until its process ends. So a cancel is recorded, and has no effect yet.
func (v *Voyage) Drift(ctx context.Context, _ pawl.None) (string, error) {
	if err := v.act(ctx, "settled", nil, pawl.Undo(pawl.Self(ctx, v), (*Voyage).Write, "undone")); err != nil {
		return "", err
	}
	if !v.h.heir {
		v.h.note(ctx, v.id+" adrift")
		<-ctx.Done()
		return "", ctx.Err()
	}
	if err := v.act(ctx, "forbidden", nil); err != nil {
		return "", err
	}
	return v.Write(ctx, "not cancelled")
}

// Book waits for an answer. Its undo is Pay, so a cancel leaves an undo with an action in doubt.
func (v *Voyage) Book(ctx context.Context, _ pawl.None) (string, error) {
	if err := v.act(ctx, "settled", nil, pawl.Undo(pawl.Self(ctx, v), (*Voyage).Pay, pawl.None{})); err != nil {
		return "", err
	}
	return v.Listen(ctx, pawl.None{})
}

// Listen writes down the answer to a question.
func (v *Voyage) Listen(ctx context.Context, _ pawl.None) (string, error) {
	news, err := pawl.Receive[string](ctx, "news", pawl.Within(century))
	return v.Heard(ctx, pawl.Result[string]{Value: news, Err: err})
}

// Heard is also a stored continuation.
func (v *Voyage) Heard(ctx context.Context, news pawl.Result[string]) (string, error) {
	if news.Err != nil {
		return "", news.Err
	}
	return v.Write(ctx, news.Value)
}

// Gathered is the stored continuation of two voyages. Convoy waits for a delegate that has ended, one that retries, and one
// that waits for an answer. Recall is canceled, and waits for a delegate that has ended, and one that drifts.
func (v *Voyage) Gathered(ctx context.Context, results []pawl.Result[string]) (string, error) {
	var words []string
	for _, r := range results {
		if errors.Is(r.Err, pawl.ErrCanceled) {
			r.Value = "cancelled"
		}
		words = append(words, r.Name+"="+r.Value)
	}
	return v.Write(ctx, strings.Join(words, ","))
}

// Signal writes a line into the diary of another voyage.
func (v *Voyage) Signal(ctx context.Context, to string) (pawl.None, error) {
	return pawl.None{}, pawl.Tell(ctx, pawl.Actor[*Voyage](to), (*Voyage).Write, "signal-of-"+v.id)
}

// fleet is a worker that hosts voyages, charters, ferries or tankers.
type fleet struct {
	*pawl.App
	t      *testing.T
	ctx    context.Context
	harbor *harbor
	prefix string // of the ids of the actors
}

func hostVoyages(t *testing.T, engineURL string, heir bool) *fleet {
	app, err := pawl.Open(t.Context(), engineURL, pawl.Config{App: "orders", Component: "voyages", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	pawl.DefaultPolicy(app, pawl.Backoff{KeyLife: century})
	h := &harbor{heir: heir, keys: map[string][]string{}}
	pawl.RegisterFunc(app, func(id string) *Voyage { return &Voyage{id: id, h: h} }, pawl.ReadOnly((*Voyage).Diary))
	succeeds(t, app.Start(t.Context()))
	return &fleet{App: app, t: t, ctx: app.Context(t.Context()), harbor: h}
}

func (f *fleet) ref(name string) pawl.Ref[*Voyage] { return pawl.Actor[*Voyage](f.prefix + name) }

func (f *fleet) tell(name, method string) {
	f.t.Helper()
	succeeds(f.t, pawl.TellRaw(f.ctx, "Voyage", f.prefix+name, method, []byte("{}")))
}

// await waits for an invocation of an actor that has a status and fits.
func (f *fleet) await(name string, status pawl.Status, fits func(pawl.Invocation) bool) pawl.Invocation {
	f.t.Helper()
	return f.awaitOf("Voyage", f.prefix+name, status, fits)
}

func (f *fleet) awaitOf(typ, id string, status pawl.Status, fits func(pawl.Invocation) bool) (found pawl.Invocation) {
	f.t.Helper()
	eventually(f.t, func() error {
		var others []string
		for inv, err := range f.Admin().Invocations(f.ctx, pawl.Query{Type: typ, ID: id}) {
			if err != nil {
				return err
			}
			if found = inv; inv.Status == status && (fits == nil || fits(inv)) {
				return nil
			}
			others = append(others, fmt.Sprintf("%s is %s: %s", inv.Method, inv.Status, inv.Why))
		}
		return fmt.Errorf("%s/%s has no fitting invocation that is %s: %q", typ, id, status, others)
	})
	return found
}

// reads waits until the diary of an actor has a text.
func (f *fleet) reads(name, want string) {
	f.t.Helper()
	eventually(f.t, func() error {
		if got, err := pawl.Call(f.ctx, f.ref(name), (*Voyage).Diary, pawl.None{}); err != nil || got != want {
			return fmt.Errorf("the diary of Voyage/%s%s is %q, want %q: %w", f.prefix, name, got, want, err)
		}
		return nil
	})
}
