package gosdk

import (
	"context"
	"errors"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

type verdict struct {
	OK    bool   `json:"ok"`
	By    string `json:"by,omitempty"`
	Cents int    `json:"cents,omitempty"`
}

type petition struct{ links chan string }

func (p *petition) File(ctx context.Context, text string) (string, error) {
	q := pawl.Ask[verdict](ctx, "verdict", text)
	if _, err := pawl.Act(ctx, "mail", func(context.Context) (bool, error) {
		p.links <- pawl.AnswerLink("/answers/", q.ID(), verdict{OK: true})
		return true, nil
	}); err != nil {
		return "", err
	}
	v, err := q.Wait(ctx)
	if err != nil {
		return "", err
	}
	return pawl.TailSelf(ctx, (*petition).Decided, v)
}

func (p *petition) Decided(ctx context.Context, v verdict) (string, error) {
	return v.By + pawl.Label(ctx, "path"), nil
}

// petitioned files a petition, and returns the link in its mail.
func petitioned(t *testing.T, hooks ...pawl.Hook) (*pawl.App, *pawl.Future[string], string) {
	links := make(chan string, 1)
	app, ctx := open(t, func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *petition { return &petition{links} })
		for _, h := range hooks {
			app.Around(h)
		}
	})
	f := pawl.Go(ctx, pawl.Actor[*petition]("<b>"), (*petition).File, "a pony")
	return app, f, <-links
}

func TestAnswerByLink(t *testing.T) {
	app, f, link := petitioned(t)
	for _, c := range []struct {
		method, link, body string
		status             int
		text               string
	}{
		{"GET", link, "", 200, "verdict for petition &lt;b&gt;"},
		{"GET", link + "%3C/textarea%3E", "", 200, "true}&lt;/textarea"},
		{"GET", "/answers/0-0", "", 404, "nothing is waiting for the event"},
		{"PUT", link, "", 405, ""},
		{"POST", link, `{"okk":true}`, 400, "okk: there is no such field"},
		{"POST", link, `{}`, 400, "want at least 1 members"},
		{"POST", link, `{"ok":true,"cents":12.50}`, 400, "cents: want an integer or null, not 12.50"},
		{"POST", link, "answer=" + url.QueryEscape(`{"ok":true,"by":"ann"}`), 200, "is recorded"},
		{"POST", link, `{ "ok": true, "by": "ann" }`, 204, ""},
		{"POST", link, "", 409, "already received a different event"},
	} {
		w := httptest.NewRecorder()
		app.AnswerHandler().ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), c.method, c.link, strings.NewReader(c.body)))
		if w.Code != c.status || !strings.Contains(w.Body.String(), c.text) {
			t.Fatalf("%+v: %d %s", c, w.Code, w.Body)
		}
	}
	if got, err := f.Wait(t.Context()); got != "ann" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestAround(t *testing.T) {
	app, f, _ := petitioned(t, func(ctx context.Context, op pawl.Op, next func(context.Context) error) {
		if err := next(pawl.WithLabel(ctx, "path", pawl.Label(ctx, "path")+"/"+string(op.Form))); err != nil {
			t.Errorf("%+v: %v", op, err)
		}
	}, func(ctx context.Context, op pawl.Op, next func(context.Context) error) {
		_ = next(pawl.WithLabel(ctx, "path", pawl.Label(ctx, "path")+" "+op.Name))
	})
	ctx := app.Context(t.Context())
	for q, err := range app.Admin().Questions(ctx, pawl.QuestionQuery{Name: "verdict"}) {
		if err = errors.Join(err, pawl.AnswerID(ctx, q.ID, verdict{})); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := f.Wait(ctx); got != "/send File/method File/method Decided" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestLimitOfLabels(t *testing.T) {
	_, ctx := open(t, func(*pawl.App) {})
	if err := pawl.TellRaw(pawl.WithLabel(ctx, "k", strings.Repeat("v", 8<<10)), "A", "a", "M", nil); !errors.Is(err, pawl.ErrTooLarge) {
		t.Error(err)
	}
}
