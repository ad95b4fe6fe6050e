package starts

import (
	"context"
	"crypto/rand"
	"errors"

	"github.com/pawl-go/pawl"
)

func (*clerkOfV1) Stamp(context.Context, map[string]string) (string, error) {
	return rand.Text(), nil
}

// repeatWithEmptyField repeats each request with a key as a release would whose input has one more field.
func (s *site) repeatWithEmptyField() {
	ctx := s.clientOf("v1", "shop")
	sends := map[string]func(in map[string]string) (any, error){
		"call": func(in map[string]string) (any, error) {
			return pawl.Call(ctx, pawl.Actor[*clerkOfV1]("keyed"), (*clerkOfV1).Stamp, in, pawl.Key("call"))
		},
		"tell": func(in map[string]string) (any, error) {
			return nil, pawl.Tell(ctx, pawl.Actor[*clerkOfV1]("keyed"), (*clerkOfV1).Stamp, in, pawl.Key("tell"))
		},
		"start": func(in map[string]string) (any, error) {
			return anyFee.Start(ctx, "keyed", in, pawl.Key("start")).Wait(ctx)
		},
		"new run": func(in map[string]string) (any, error) {
			return anyFee.Start(ctx, "new", in, pawl.NewRun("start")).Wait(ctx)
		},
	}
	for kind, send := range sends {
		first, err := send(feeIn(kind))
		s.must(err)
		if again, err := send(feeIn(kind, "Currency", "")); again != first || err != nil {
			s.Errorf("a %s with an empty field gives %v, %v; want %v", kind, again, err, first)
		}
		if _, err := send(feeIn(kind, "Currency", "JPY")); !errors.Is(err, pawl.ErrKeyReused) {
			s.Errorf("a %s with a further value gives %v", kind, err)
		}
	}
	s.must(errors.Join(s.hasBooked("start", "USD"), s.hasBooked("new run", "USD")))
}
