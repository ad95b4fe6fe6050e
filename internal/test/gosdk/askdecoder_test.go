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

type router struct{ asked chan struct{} }

func (r *router) Plan(ctx context.Context, _ pawl.None) (string, error) {
	q := pawl.Ask[route](ctx, "route", nil)
	if _, err := pawl.Act(ctx, "mail", func(context.Context) (bool, error) { close(r.asked); return true, nil }); err != nil {
		return "", err
	}
	planned, err := q.Wait(ctx)
	return planned.Hop.Via.String(), err
}

func TestTheAskerDecodesAnAnswerFirst(t *testing.T) {
	asked := make(chan struct{})
	_, ctx := open(t, func(app *pawl.App) { pawl.RegisterFunc(app, func(string) *router { return &router{asked} }) })
	r := pawl.Actor[*router]("a")
	planned := pawl.Go(ctx, r, (*router).Plan, pawl.None{})
	<-asked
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
