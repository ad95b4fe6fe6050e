package gosdk

import (
	"context"
	"encoding/json"
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

type route struct {
	Hop struct{ Via netip.Addr }
	TTL int
}

type router struct{}

func (*router) Plan(ctx context.Context, _ pawl.None) (string, error) {
	return pawl.OnAnswer(ctx, pawl.Ask[route](ctx, "route", nil), (*router).Planned)
}

func (*router) Planned(_ context.Context, r pawl.Result[route]) (string, error) {
	return r.Value.Hop.Via.String(), r.Err
}

func (*router) Rest(context.Context, pawl.None) (pawl.None, error) { return pawl.None{}, nil }

func TestTheAskerDecodesAnAnswerFirst(t *testing.T) {
	_, ctx := open(t, func(app *pawl.App) { pawl.Register[router](app) })
	r := pawl.Actor[*router]("a")
	planned := pawl.Go(ctx, r, (*router).Plan, pawl.None{})
	if _, err := pawl.Call(ctx, r, (*router).Rest, pawl.None{}); err != nil { // it runs after Plan
		t.Fatal(err)
	}
	err := pawl.Answer(ctx, r, "route", json.RawMessage(`{"ttl":1,"hop":{"via":"next door"}}`))
	if !errors.Is(err, pawl.ErrBadPayload) || !strings.Contains(err.Error(), "hop.via: ParseAddr") {
		t.Fatal(err)
	}
	if err := pawl.Answer(ctx, r, "route", json.RawMessage(`{"ttl":1,"hop":{"via":"::1"}}`)); err != nil {
		t.Fatal(err)
	}
	if got, err := planned.Wait(ctx); got != "::1" {
		t.Errorf("%q, %v", got, err)
	}
}
