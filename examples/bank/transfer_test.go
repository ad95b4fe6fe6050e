package bank

import (
	"errors"
	"maps"
	"testing"

	"github.com/pawl-go/pawl"
)

func TestTransfer(t *testing.T) {
	app, err := Open(t.Context(), "local:"+t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	ctx := app.Context(t.Context())
	alice, bob := pawl.Actor[*Account]("alice"), pawl.Actor[*Account]("bob")
	for _, a := range []pawl.Ref[*Account]{alice, bob, alice} {
		if b, err := pawl.Call(ctx, a, (*Account).Open, 100); b != 100 || err != nil {
			t.Fatalf("Open %v = %d, %v; want 100", a, b, err)
		}
	}
	o := Order{From: alice, To: bob, Amount: 30}
	if b, err := pawl.Call(ctx, pawl.Actor[*Transfer]("rent"), (*Transfer).Begin, o); b != 130 || err != nil {
		t.Errorf("transfer = %d, %v; want bob's 130", b, err)
	}
	o.Amount = 71
	if _, err := pawl.Call(ctx, pawl.Actor[*Transfer]("car"), (*Transfer).Begin, o); !errors.Is(err, ErrNoFunds) {
		t.Errorf("transfer of more than there is: %v, want ErrNoFunds", err)
	}
	s, err := pawl.Call(ctx, alice, (*Account).Statement, pawl.None{})
	if err != nil || s.Balance != 70 || !maps.Equal(s.Moves, map[string]int64{"rent": -30}) {
		t.Errorf("alice's statement %+v, %v", s, err)
	}
}
