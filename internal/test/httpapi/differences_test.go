package httpapi_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/webhook"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

// The first release gives its steps the first secret, and the next release the second. Both contain the marker.
const (
	marker       = "zanzibar"
	firstSecret  = "ann@" + marker + ".example"
	secondSecret = "bob@" + marker + ".example"
)

type letter struct {
	Text string
	To   struct{ Address string }
}

func letterTo(address, text string) (l letter) {
	l.Text, l.To.Address = text, address
	return l
}

type postbox struct{}

func (*postbox) Drop(context.Context, letter) (int, error) { return 1, nil }

func (*postbox) Echo(_ context.Context, text string) (string, error) { return text, nil }

// nextPostbox has another type for a result.
type nextPostbox struct{}

func (*nextPostbox) ActorType() string { return "postbox" }

func (*nextPostbox) Echo(context.Context, string) (time.Time, error) { return time.Time{}, nil }

const (
	aCourier pawl.Workflow[letter, int] = "courier"
	aPayment pawl.Workflow[int, int]    = "payment"
)

func payNewAddress(_ context.Context, address string) (int, error) {
	if address == firstSecret {
		return 0, pawl.Retry(errors.New("the bank does not answer"))
	}
	return 1, nil
}

func post[T any](ctx context.Context, in T, opts ...pawl.ActOption) error {
	_, err := pawl.ActOn(ctx, "post", func(context.Context, T) (int, error) { return 1, nil }, in, opts...)
	return err
}

func lookUp[T any](ctx context.Context, result T) error {
	_, err := pawl.Act(ctx, "look up", func(context.Context) (T, error) { return result, nil })
	return err
}

// differences has a workflow for each way in which a value makes a replay differ.
var differences = map[string]struct {
	step  func(ctx context.Context, secret string) error
	names string // is in the error
	shows string // the secrets that a reader of the run sees
}{
	"scalar": {func(ctx context.Context, s string) error { return post(ctx, s) }, "a different input", "ann bob"},
	"member": {func(ctx context.Context, s string) error { return post(ctx, letterTo(s, "")) }, "To.Address", "ann bob"},
	"key":    {func(ctx context.Context, s string) error { return post(ctx, map[string]int{s: 1}) }, "the field *", "ann bob"},
	"large": {func(ctx context.Context, s string) error {
		return post(ctx, letterTo(s, strings.Repeat(marker, 1000)))
	}, "To.Address", "ann bob"},
	"undo": {func(ctx context.Context, s string) error {
		return post(ctx, s, pawl.Undo(pawl.Actor[*postbox]("1"), (*postbox).Drop, letterTo(s, "")))
	}, "a different input", "ann bob"},
	"call": {func(ctx context.Context, s string) error {
		_, err := pawl.Call(ctx, pawl.Actor[*postbox]("1"), (*postbox).Drop, letterTo(s, ""))
		return err
	}, "To.Address", "ann bob"},
	"tell": {func(ctx context.Context, s string) error {
		return pawl.Tell(ctx, pawl.Actor[*postbox]("1"), (*postbox).Drop, letterTo(s, ""))
	}, "To.Address", "ann bob"},
	"delegate": {func(ctx context.Context, s string) error {
		_, err := pawl.Delegate(ctx, "courier", aCourier.Ref("1"), aCourier.Run, letterTo(s, "")).Wait(ctx)
		return err
	}, "To.Address", "ann bob"},
	"subject": {func(ctx context.Context, s string) error {
		return pawl.Ask[bool](ctx, "approve", letterTo(s, "")).Err()
	}, "To.Address", "ann bob"},
	"callresult": {func(ctx context.Context, s string) (err error) {
		if s == firstSecret {
			_, err = pawl.Call(ctx, pawl.Actor[*postbox]("1"), (*postbox).Echo, s)
		} else {
			_, err = pawl.Call(ctx, pawl.Actor[*nextPostbox]("1"), (*nextPostbox).Echo, firstSecret)
		}
		return err
	}, "parsing time", "ann"},
	"result": {func(ctx context.Context, s string) error {
		if s == firstSecret {
			return lookUp(ctx, s)
		}
		return lookUp(ctx, time.Time{})
	}, "parsing time", "ann"},
}

// outlet collects text that must have no payload.
type outlet struct {
	mu   sync.Mutex
	text strings.Builder
}

func (o *outlet) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(b)
}

func (o *outlet) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

func wantNoMarker(t *testing.T, where, text string) {
	t.Helper()
	if i := strings.Index(text, marker); i >= 0 {
		t.Errorf("%s has a payload: %s", where, text[max(0, i-150):min(len(text), i+50)])
	}
}

// openMail opens a release that has all differences as workflows.
func openMail(t *testing.T, dir, secret string, logs io.Writer) (*pawl.App, engine.Engine) {
	log := slog.New(slog.NewTextHandler(logs, &slog.HandlerOptions{Level: slog.LevelDebug}))
	eng, err := engine.Open(t.Context(), "local:"+dir+"?durability=process", engine.Options{App: "mail", Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	made, err := probe.NewApp(eng, pawl.Config{App: "mail", Version: secret[:3], Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	app := made.(*pawl.App)
	pawl.Register[postbox](app)
	pawl.RegisterWorkflow(app, aCourier, func(context.Context, letter) (int, error) { return 1, nil })
	pawl.RegisterWorkflow(app, aPayment, func(ctx context.Context, _ int) (int, error) {
		return pawl.ActOn(ctx, "pay", payNewAddress, secret)
	})
	for name, d := range differences {
		pawl.RegisterWorkflow(app, pawl.Workflow[int, bool](name), func(ctx context.Context, _ int) (bool, error) {
			if err := d.step(ctx, secret); err != nil {
				return false, err
			}
			return pawl.Ask[bool](ctx, "ready", nil).Wait(ctx)
		})
	}
	return app, eng
}

// readAs returns the answer to a GET of somebody with a role.
func readAs(t *testing.T, app *pawl.App, role, path string) string {
	t.Helper()
	w := httptest.NewRecorder()
	console := app.Console(pawl.WithLogin(func(*http.Request) (string, string) { return "eve", role }))
	console.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), "GET", "/v1/"+path, nil))
	if w.Code != http.StatusOK {
		t.Fatalf("%s gives %d: %s", path, w.Code, w.Body)
	}
	return w.Body.String()
}

// poll waits for a condition that only a request shows.
func poll(t *testing.T, what string, holds func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), rig.Patience)
	defer cancel()
	for ; !holds(); time.Sleep(time.Millisecond) { //nolint:forbidigo // the API has no signal for it
		if ctx.Err() != nil {
			t.Fatalf("%s has not come", what)
		}
	}
}

// beginMail leaves a run of each workflow of the first release waiting for an event.
func beginMail(t *testing.T, dir string, logs io.Writer) {
	app, _ := openMail(t, dir, firstSecret, logs)
	defer app.Close()
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	for name := range differences {
		pawl.Workflow[int, bool](name).Start(app.Context(t.Context()), "1", 0)
		poll(t, "the question of "+name, func() bool { return strings.Contains(readAs(t, app, "viewer", "questions?type="+name), `"ready"`) })
	}
}

func TestADifferingReplayShowsValuesOnlyToReadersOfTheRun(t *testing.T) {
	t.Parallel()
	dir, logs, notices := shortDir(t), &outlet{}, &outlet{}
	beginMail(t, dir, logs)
	app, eng := openMail(t, dir, secondSecret, logs)
	defer app.Close()
	misfits, ok := errors.AsType[*pawl.MisfitError](app.Check(t.Context()))
	if err := app.Start(t.Context()); err != nil || !ok {
		t.Fatalf("the check has found %v, and the start %v", misfits, err)
	}
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { io.Copy(notices, r.Body) }))
	defer receiver.Close()
	defer webhook.Start(eng, webhook.Config{URL: receiver.URL, App: "mail", Logger: slog.New(slog.DiscardHandler), Interval: 5 * time.Millisecond})()

	for name, d := range differences {
		if err := pawl.Offer(app.Context(t.Context()), pawl.Workflow[int, bool](name).Ref("1"), "ready", true); err != nil {
			t.Fatal(err)
		}
		poll(t, "the notice of "+name, func() bool { return strings.Contains(notices.String(), name+"/1") })
		stopped := "invocations?status=parked&type=" + name
		if shown := readAs(t, app, "monitor", stopped); !strings.Contains(shown, d.names) || !strings.Contains(misfits.Error(), d.names) {
			t.Errorf("%s: %q is not in both\n%s\n%v", name, d.names, shown, misfits)
		}
		shown := readAs(t, app, "viewer", stopped) + readAs(t, app, "viewer", "invocations/"+name+"%2F1/steps")
		for user := range strings.FieldsSeq(d.shows) {
			if !strings.Contains(shown, user+"@"+marker) {
				t.Errorf("%s: a viewer does not see the address of %s in %s", name, user, shown)
			}
		}
		for _, part := range []string{"", "/steps", "/story", "/tree", "/history"} {
			wantNoMarker(t, "the answer to a monitor for "+name+part, readAs(t, app, "monitor", "invocations/"+name+"%2F1"+part))
		}
	}
	for path := range strings.FieldsSeq("invocations problems waits workflows releases questions events:latest history stats") {
		wantNoMarker(t, "the answer to a monitor for "+path, readAs(t, app, "monitor", path))
	}
	wantNoMarker(t, "the check", misfits.Error())
	wantNoMarker(t, "a notice", notices.String())
	wantNoMarker(t, "the log", logs.String())
}

func TestAKeyWithTwoInputsShowsThemOnlyToReadersOfTheRun(t *testing.T) {
	t.Parallel()
	dir, logs := shortDir(t), &outlet{}
	var app *pawl.App
	for _, release := range [][2]string{{firstSecret, "retrying"}, {secondSecret, "parked"}} {
		if app != nil {
			app.Close()
		}
		app, _ = openMail(t, dir, release[0], logs)
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		aPayment.Start(app.Context(t.Context()), "1", 0)
		poll(t, release[1], func() bool {
			return strings.Contains(readAs(t, app, "viewer", "invocations?status="+release[1]), "payment")
		})
	}
	defer app.Close()
	refusal := app.Admin().ResumeAccepting(t.Context(), aPayment.Start(app.Context(t.Context()), "1", 0).ID(), pawl.AcceptRecorded)
	if !errors.Is(refusal, pawl.ErrBadMethod) {
		t.Fatalf("the acceptance of a second input for a key gives %v", refusal)
	}
	wantNoMarker(t, "the refusal", refusal.Error())
	for _, path := range []string{"invocations?status=parked", "invocations/payment%2F1"} {
		if shown := readAs(t, app, "viewer", path); !strings.Contains(shown, firstSecret) || !strings.Contains(shown, secondSecret) {
			t.Errorf("%s lacks an input: %s", path, shown)
		}
		wantNoMarker(t, "the answer to a monitor for "+path, readAs(t, app, "monitor", path))
	}
	wantNoMarker(t, "the log", logs.String())
}
