package errcodec

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func errorOfStep(n uint64) error {
	err := &engine.Error{Code: engine.ErrExpired}
	NoteSource(err, &engine.Source{Steps: []engine.ID{{Lo: n}}})
	return err
}

func TestStepsFollowTheIdentityOfAnError(t *testing.T) {
	first, second := errorOfStep(1), errorOfStep(2)
	cycle, deep := &engine.Error{}, first
	cycle.Err = cycle
	for range 2 * MaxCauses {
		deep = errors.Join(deep, errors.New("another"))
	}
	runtime.GC()
	for name, c := range map[string]struct {
		err  error
		want []engine.ID
	}{
		"none":      {},
		"wrapped":   {fmt.Errorf("pay: %w", second), []engine.ID{{Lo: 2}}},
		"joined":    {errors.Join(first, second), []engine.ID{{Lo: 1}, {Lo: 2}}},
		"in a loop": {deep, []engine.ID{{Lo: 1}}},
		"flattened": {err: errors.New(first.Error())},
		"equal":     {err: &engine.Error{Code: engine.ErrExpired}},
		"a cycle":   {err: cycle},
	} {
		if got := StepsOf(c.err); !slices.Equal(got, c.want) {
			t.Errorf("%s: the steps are %v, want %v", name, got, c.want)
		}
	}
}

func TestAnErrorInheritsNoStepsWithItsAddress(t *testing.T) {
	for n := range uint64(1000) {
		_ = errorOfStep(n)
	}
	runtime.GC()
	for range 1000 {
		if got := StepsOf(&engine.Error{}); got != nil {
			t.Fatalf("a new error has the steps %v", got)
		}
	}
}
