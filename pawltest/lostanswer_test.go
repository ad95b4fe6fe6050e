package pawltest_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// paysOnce is a scenario in which exactly the successful payments stand.
func paysOnce(pay func(context.Context, *till) (string, error), doubts *int) func(*pawltest.World) {
	return func(w *pawltest.World) {
		b, _ := newTill(w)
		b.code["pay"] = func(ctx context.Context) (string, error) { return pay(ctx, b) }
		card, err := pawl.Call(w.Context(), payer("a"), (*Payer).Do, "pay")
		if pawl.OutcomeUnknown(err) {
			*doubts++
		} else if err != nil {
			w.Error(err)
		}
		if standing := b.standing(w); standing != card {
			w.Errorf("paid with %q, and the charges of %q stand", card, standing)
		}
	}
}

func TestLostAnswersFindMistakes(t *testing.T) {
	for want, pay := range map[string]func(context.Context, *till) (string, error){
		`"first first" stand`: func(ctx context.Context, b *till) (string, error) {
			return pawl.Act(ctx, "first", func(context.Context) (string, error) {
				b.charges[fmt.Sprint(len(b.charges))] = "first" // without the key
				return "first", nil
			})
		},
		`"first second" stand`: func(ctx context.Context, b *till) (string, error) {
			if card, err := b.charge(ctx, "first", nil); !pawl.OutcomeUnknown(err) {
				return card, err
			}
			return b.charge(ctx, "second", nil)
		},
	} {
		scenario, opts := paysOnce(pay, new(int)), []pawltest.Option{pawltest.Failures(0), pawltest.LostAnswers(1)}
		pawltest.Explore(t, scenario, pawltest.Failures(0))
		report, schedule, _ := pawltest.Find(t, scenario, opts...)
		if !strings.Contains(report, want) || !strings.Contains(report, "hint: the action \"first\"") {
			t.Errorf("want %s in the report:\n%s", want, report)
		}
		if _, again := pawltest.Replay(t, schedule, scenario, opts...); again != report {
			t.Errorf("the schedule %s gives another report:\n%s", schedule, again)
		}
	}
}

func TestLostAnswersPassTheRightProgram(t *testing.T) {
	doubts := 0
	pawltest.Explore(t, paysOnce(func(ctx context.Context, b *till) (string, error) {
		card, err := b.charge(ctx, "first", []error{errDeclined}, refund)
		if err != nil && !pawl.OutcomeUnknown(err) {
			return b.charge(ctx, "second", nil, refund)
		}
		return card, err
	}, &doubts), pawltest.Failures(1), pawltest.LostAnswers(2))
	if doubts == 0 {
		t.Error("no run has ended in doubt")
	}
}

func TestLostAnswersNeedAnAction(t *testing.T) {
	if report, _, _ := pawltest.Find(t, func(*pawltest.World) {}, pawltest.LostAnswers(1)); !strings.Contains(report, "nothing to lose") {
		t.Errorf("the report is %q", report)
	}
}
