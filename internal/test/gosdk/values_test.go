package gosdk

import (
	"context"
	"errors"
	"math/big"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

type (
	wei          struct{ Wei big.Int }
	sealedTicket struct{ id string }
)

type treasury struct {
	held  pawl.Value[wei]
	loose pawl.Value[any]
	books pawl.Map[string, any]
	rank  pawl.Value[int] `pawl:"rank,index"`
}

func (x *treasury) Swap(ctx context.Context, in wei) (wei, error) {
	acted, err := pawl.Act(ctx, "copy", func(context.Context) (wei, error) { return in, nil })
	was := x.held.Get(ctx)
	x.held.Set(ctx, acted)
	x.rank.Set(ctx, 1)
	return was, err
}

func (x *treasury) Lose(ctx context.Context, where any) (any, error) {
	ticket := sealedTicket{"ch_1"}
	switch where {
	case "cell":
		x.loose.Set(ctx, ticket)
	case "map":
		x.books.Set(ctx, "k", ticket)
	case "result":
		return ticket, nil
	case "argument":
		return nil, pawl.Tell(ctx, pawl.Actor[*treasury]("b"), (*treasury).Lose, any(ticket))
	case "event":
		return nil, pawl.Publish(ctx, pawl.Topic[any]("tickets"), any(ticket))
	case "subject":
		return nil, pawl.Ask[bool](ctx, "q", ticket).Err()
	}
	return nil, nil
}

func TestValuesTravelWhole(t *testing.T) {
	_, ctx := open(t, func(app *pawl.App) { pawl.Register[treasury](app) })
	a, in := pawl.Actor[*treasury]("a"), wei{*new(big.Int).Lsh(big.NewInt(1), 80)}
	_, first := pawl.Call(ctx, a, (*treasury).Swap, in)
	if got, err := pawl.Call(ctx, a, (*treasury).Swap, wei{}); first != nil || err != nil || got.Wei.Cmp(&in.Wei) != 0 {
		t.Errorf("%v, %v, %v", &got.Wei, first, err)
	}
	refusals := map[string]error{"answer": pawl.Answer(ctx, a, "q", sealedTicket{"ch_1"})}
	for where := range strings.FieldsSeq("cell map result argument event subject") {
		_, refusals[where] = pawl.Call(ctx, a, (*treasury).Lose, any(where))
	}
	for where, err := range refusals {
		if !errors.Is(err, pawl.ErrBadPayload) || !strings.Contains(err.Error(), "id: the unexported field") {
			t.Errorf("%s: %v", where, err)
		}
	}
}

func TestNilPointerIsAnOpenBound(t *testing.T) {
	_, ctx := open(t, func(app *pawl.App) { pawl.Register[treasury](app) })
	if _, err := pawl.Call(ctx, pawl.Actor[*treasury]("a"), (*treasury).Swap, wei{}); err != nil {
		t.Fatal(err)
	}
	var none *int
	found := 0
	for _, err := range pawl.Find[*treasury](ctx, "rank", pawl.Range{From: none, To: none}) {
		if found++; err != nil {
			t.Fatal(err)
		}
	}
	if found != 1 {
		t.Errorf("found %d actors", found)
	}
}
