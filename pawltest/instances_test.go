package pawltest_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// Quota caches its durable field in a plain field.
type Quota struct {
	used   pawl.Value[int]
	cached int `pawl:"cache"`
}

var (
	quota        = pawl.Actor[*Quota]("q")
	errOverQuota = errors.New("over the quota")
)

func (q *Quota) Activate(ctx context.Context) error {
	q.cached = q.used.Get(ctx)
	return nil
}

// Use writes before it checks, and UseCarelessly only changes the plain field before that.
func (q *Quota) Use(ctx context.Context, n int) (int, error) {
	q.cached += n
	if q.used.Set(ctx, q.cached); n > 100 {
		return 0, errOverQuota
	}
	return q.cached, nil
}

func (q *Quota) UseCarelessly(ctx context.Context, n int) (int, error) {
	if q.cached += n; n > 100 {
		return 0, errOverQuota
	}
	return q.Use(ctx, 0)
}

// Ask lets another actor call back, after it has used some of the quota.
func (q *Quota) Ask(ctx context.Context, n int) (int, error) {
	if n <= 100 {
		_, _ = q.Use(ctx, n)
	}
	_, _ = pawl.Call(ctx, pawl.Actor[*Quota]("shop"), (*Quota).CallBack, n)
	return q.Use(ctx, 0)
}

func (*Quota) CallBack(ctx context.Context, n int) (int, error) {
	if n > 100 {
		return pawl.Call(ctx, quota, (*Quota).Use, n)
	}
	return pawl.Call(ctx, quota, (*Quota).Used, 0)
}

func (q *Quota) Used(ctx context.Context, _ int) (int, error) { return q.used.Get(ctx), nil }

// using calls a method with 10, with the second amount and with 1.
func using(method func(*Quota, context.Context, int) (int, error), second, want int, opts ...pawl.TypeOption) func(*pawltest.World) {
	return func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			pawl.Register[Quota](app, opts...)
		})
		_, _ = pawl.Call(w.Context(), quota, (*Quota).Use, 10)
		_, _ = pawl.Call(w.Context(), quota, method, second)
		if got, err := pawl.Call(w.Context(), quota, (*Quota).Use, 1); got != want || err != nil {
			w.Errorf("%d are used, want %d (%v)", got, want, err)
		}
	}
}

func TestAPlainFieldGoesWithTheDiscardedWriteOfItsField(t *testing.T) {
	summary, failed := pawltest.Summary(t, using((*Quota).Use, 5000, 11))
	if failed || !strings.Contains(summary, "with instances kept in memory") {
		t.Error(summary)
	}
}

func TestExploreFindsAFieldThatARefusalWithoutAWriteHasChanged(t *testing.T) {
	scenario := using((*Quota).UseCarelessly, 5000, 11)
	report, schedule, _ := pawltest.Find(t, scenario)
	const hint = "hint: Quota/q.UseCarelessly failed without a write, so its actor stays in memory, with its change of Quota.cached."
	if !strings.Contains(report, "5011 are used") || !strings.Contains(report, hint) || strings.Contains(report, "is gone when") {
		t.Errorf("the report:\n%s", report)
	}
	if _, again := pawltest.Replay(t, schedule, scenario); again != report || pawltest.CheckSchedule(schedule) != nil {
		t.Errorf("the schedule %s gives:\n%s", schedule, again)
	}
}

func TestExploreFindsAFieldThatAFailedCallBackHasChanged(t *testing.T) {
	report, _, _ := pawltest.Find(t, using((*Quota).Ask, 5000, 11))
	if !strings.Contains(report, "5011 are used") || !strings.Contains(report, "hint: the call back Quota/q.Use failed, but the waiting method still sees its change of Quota.cached.") {
		t.Errorf("the report:\n%s", report)
	}
}

func TestACallBackThatReadsRecordsNoWrite(t *testing.T) {
	pawltest.Explore(t, using((*Quota).Ask, 5, 16), pawltest.Failures(1))
}
