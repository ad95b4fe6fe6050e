package gosdk

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// Go 1.26 ignored the tag of euroFlat, and so wrote the JSON of untaggedFlat.
type (
	untaggedFlat struct{ Rent int }
	euroFlat     struct {
		Rent int `json:"rent_€"`
	}
)

func TestStateOfGo126(t *testing.T) {
	dir := t.TempDir()
	deployHolder(t, dir, func(r holderRelease[nestedIn[untaggedFlat]]) { r.fill("a", nest(untaggedFlat{900})) })
	deployHolder(t, dir, func(r holderRelease[nestedIn[euroFlat]]) {
		must(t, r.Check(r.ctx))
		r.wantRead("a", nest(euroFlat{900}))
		r.fill("a", nest(euroFlat{}))
		r.wantRead("a", nest(euroFlat{}))
	})
}

// Pawl 0.10 has read the old name as an unknown field, and has kept it beside a zero.
func TestStateOfGo126ThatWasWrittenAgain(t *testing.T) {
	type both struct {
		Zero int `json:"rent_€"`
		Rent int
	}
	dir := t.TempDir()
	deployHolder(t, dir, func(r holderRelease[both]) { r.fill("a", both{0, 900}); r.fill("b", both{50, 900}) })
	for _, want := range []map[string]int{{"a": 900, "b": 50}, {"a": 0, "b": 0}} {
		deployHolder(t, dir, func(r holderRelease[euroFlat]) {
			for id, rent := range want {
				r.wantRead(id, euroFlat{rent})
				r.fill(id, euroFlat{})
			}
		}, withoutField("Rent"))
	}
}

// lease is a workflow with a flat in its input, and in each kind of step. The total is that of the values which it has read.
type lease[T untaggedFlat | euroFlat] struct {
	effects *atomic.Int64
	raise   int // changes the input of a step
}

const (
	leaseName  = "lease"
	letterName = "letter"
)

func (l lease[T]) register(app *pawl.App) {
	rentOf := func(v T) int { return untaggedFlat(v).Rent }
	letter := pawl.Workflow[T, T](letterName)
	pawl.RegisterWorkflow(app, letter, func(_ context.Context, v T) (T, error) { l.effects.Add(1); return v, nil })
	pawl.RegisterWorkflow(app, pawl.Workflow[T, int](leaseName), func(ctx context.Context, in T) (total int, _ error) {
		own, failed := T(untaggedFlat{900 + l.raise}), []error{}
		for range 2 {
			paid, err := pawl.ActOn(ctx, "pay", func(_ context.Context, v nestedIn[T]) (T, error) { l.effects.Add(1); return v.Own, nil }, nest(own))
			total, failed = total+rentOf(paid), append(failed, err)
		}
		_, err := pawl.ActOn(ctx, "file", func(context.Context, map[string]any) (int, error) { return int(l.effects.Add(1)), nil }, map[string]any{"flat": own})
		sent, errOfChild := letter.Start(ctx, "a", own).Wait(ctx)
		deposit, errOfEvent := pawl.Ask[T](ctx, "deposit", own).Wait(ctx)
		last, errOfLast := pawl.Ask[T](ctx, "last", own).Wait(ctx)
		return total + rentOf(in) + rentOf(sent) + rentOf(deposit) + rentOf(last), errors.Join(append(failed, err, errOfChild, errOfEvent, errOfLast)...)
	})
}

// openLease lets the code of Go 1.26 bring a run to its last wait, and then deploys other code.
func openLease(w *pawltest.World, next lease[euroFlat]) {
	register := lease[untaggedFlat]{effects: next.effects}.register
	w.Host(func(app *pawl.App) { register(app) })
	flow := pawl.Workflow[untaggedFlat, int](leaseName)
	flow.Start(w.Context(), "a", untaggedFlat{900})
	w.Advance(time.Hour)
	wantNoError(w, pawl.Answer(w.Context(), flow.Ref("a"), "deposit", untaggedFlat{900}))
	w.Advance(time.Hour)
	register = next.register
	w.Crash()
}

func TestARunOfGo126(t *testing.T) {
	flow := pawl.Workflow[euroFlat, int](leaseName)
	pawltest.Run(t, func(w *pawltest.World) {
		next := lease[euroFlat]{effects: new(atomic.Int64)}
		openLease(w, next)
		wantNoError(w, w.Check(next.register))
		wantNoError(w, pawl.Answer(w.Context(), flow.Ref("a"), "last", euroFlat{900}))
		w.Advance(time.Hour)
		if total, err := flow.Attach(w.Context(), "a").Wait(w.Context()); total != 6*900 || err != nil || next.effects.Load() != 4 {
			w.Errorf("the total is %d, %v, after %d effects", total, err, next.effects.Load())
		}
	})
}

func TestAnotherInputInARunOfGo126Differs(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		same := lease[euroFlat]{effects: new(atomic.Int64)}
		openLease(w, same)
		if err := w.Check(lease[euroFlat]{same.effects, 1}.register); err == nil || !strings.Contains(err.Error(), `"pay"`) {
			w.Errorf("the check of a higher rent returns %v", err)
		}
		wantNoError(w, pawl.Answer(w.Context(), pawl.Workflow[euroFlat, int](leaseName).Ref("a"), "last", euroFlat{900}))
		w.Advance(time.Hour)
	})
}
