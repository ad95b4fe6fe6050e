//go:build systems

package postgres_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/login"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

type Cart struct {
	owner pawl.Value[string]
	items pawl.Map[string, int]
}

func (c *Cart) Fill(ctx context.Context, owner string) (pawl.None, error) {
	c.owner.Set(ctx, owner)
	c.items.Set(ctx, "tea", 2)
	c.items.Set(ctx, "milk", 1)
	return pawl.None{}, nil
}

func (c *Cart) Remove(ctx context.Context, item string) (pawl.None, error) {
	c.items.Delete(ctx, item)
	return pawl.None{}, nil
}

func TestStateView(t *testing.T) {
	p := rig.Postgres(t, "")
	sql := psql(t, p)
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	app, err := pawl.Open(t.Context(), p.URL()+"?checkpoint_every=50ms", pawl.Config{App: "shop"})
	must(nil, err)
	defer app.Close()
	pawl.Register[Cart](app)
	must(nil, app.Start(t.Context()))
	ctx := app.Context(t.Context())
	shows := func(want string) {
		t.Helper()
		for fresh := `SELECT FROM pawl.state WHERE as_of > '` + time.Now().Format(time.RFC3339Nano) + `'`; sql(fresh) == ""; {
			time.Sleep(10 * time.Millisecond)
		}
		if got := sql(`SELECT type, id, cell, entry, value FROM pawl.state ORDER BY 1, 2, 3, 4`); got != want {
			t.Errorf("the view has\n%s\nwant\n%s", got, want)
		}
	}
	act := httptest.NewRequestWithContext(ctx, http.MethodPost, "http://localhost/v1/actors/Cart/c/unpause", nil) // the view lacks the audit trail
	act.RemoteAddr = "127.0.0.1:1"
	answer := httptest.NewRecorder()
	if app.Console(login.Anyone).ServeHTTP(answer, act); answer.Code != http.StatusNoContent {
		t.Fatal(answer.Body)
	}
	must(pawl.Call(ctx, pawl.Actor[*Cart]("a"), (*Cart).Fill, "Ada"))
	must(pawl.Call(ctx, pawl.Actor[*Cart]("b\x00"), (*Cart).Fill, "jsonb has no \x00"))
	shows(`[Cart a items milk 1]
[Cart a items tea 2]
[Cart a owner  "Ada"]
[Cart b? items milk 1]
[Cart b? items tea 2]
[Cart b? owner  ]`)

	must(pawl.Call(ctx, pawl.Actor[*Cart]("a"), (*Cart).Fill, "Grace"))
	must(pawl.Call(ctx, pawl.Actor[*Cart]("a"), (*Cart).Remove, "milk"))
	must(nil, app.Admin().Purge(ctx, "Cart", "b\x00"))
	shows(`[Cart a items tea 2]
[Cart a owner  "Grace"]`)
}
