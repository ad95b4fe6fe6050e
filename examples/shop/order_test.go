package shop

import (
	"errors"
	"testing"
)

func TestPlaceRefusesAnOrderOfNothing(t *testing.T) {
	for _, p := range []Purchase{{}, {Customer: "ann", City: "Oslo"}, {Customer: "ann", City: "Oslo", Amount: -1}, {City: "Oslo", Amount: 1}} {
		if _, err := new(Order).Place(t.Context(), p); !errors.Is(err, ErrNothing) {
			t.Errorf("%+v: %v", p, err)
		}
	}
}
