package starts

import (
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl"
)

// Await starts two fees in other groups, and waits for the second. Its first attempt then fails.
func (*clerkOfV1) Await(ctx context.Context, id string) (string, error) {
	attempt := pawl.Attempt(ctx)
	if attempt == 1 {
		anyFee.Start(ctx, "not "+id, map[string]string{"Account": "not " + id})
	}
	result, err := anyFee.Start(ctx, id, map[string]string{"Account": id}).Wait(ctx)
	if err == nil && attempt == 1 {
		err = pawl.RetryAfter(errors.New("once more"), time.Millisecond)
	}
	return result, err
}

// awaitInMethod checks that a method gets the result of its start, and that its wait sends no other start.
func (s *site) awaitInMethod() {
	ctx := s.clientOf("v1", "shop")
	for _, id := range []string{"awaited 1", "awaited 2", "awaited 3", "awaited 4"} {
		result, err := pawl.Call(ctx, pawl.Actor[*clerkOfV1]("of "+id), (*clerkOfV1).Await, id)
		if result != "USD" || err != nil {
			s.Errorf("the method that waits for %s gets %q, %v", id, result, err)
		}
		s.must(errors.Join(s.hasBooked(id, "USD"), s.hasBooked("not "+id, ""), s.hasReports(id, "dropped_start", 0)))
	}
}
