package backoff

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitsDoubleUpToTheBound(t *testing.T) {
	d := Doubling{Wait: 1, Most: 5}
	got := []time.Duration{d.Next(), d.Next(), d.Next(), d.Next(), d.Next()}
	if want := []time.Duration{1, 2, 4, 5, 5}; !slices.Equal(got, want) {
		t.Errorf("the waits are %v, want %v", got, want)
	}
}

func TestSleepEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cause, began := errors.New("enough"), time.Now()
		ctx, cancel := context.WithTimeoutCause(t.Context(), 90*time.Second, cause)
		defer cancel()
		first, second := Sleep(ctx, time.Minute), Sleep(ctx, time.Minute)
		if first != nil || !errors.Is(second, cause) || time.Since(began) != 90*time.Second {
			t.Errorf("the errors are %v and %v, after %v", first, second, time.Since(began))
		}
	})
}
