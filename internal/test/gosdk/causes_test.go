package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func TestVerdictsAreGroupedByCause(t *testing.T) {
	t.Parallel()
	shipping := func(address string) flowCode {
		return func(ctx context.Context, n int) (string, error) {
			if _, err := pawl.ActOn(ctx, fmt.Sprint("ship/sku", n), (&outside{}).pay, address); err != nil {
				return "", err
			}
			return "", nap(ctx, 1)
		}
	}
	pawltest.Run(t, func(w *pawltest.World) {
		hostFlow(w, new(shipping("old")))
		var names []string
		for n := range 30 {
			aFlow.Start(w.Context(), fmt.Sprint(n), n)
			names = append(names, fmt.Sprint("flow.ship/sku", n))
		}
		w.Advance(time.Hour)
		next := nextRelease(shipping("new"))
		got := w.Rehearse(next, pawl.RehearseOptions{})
		if len(got.Verdicts) != 1 || got.Verdicts[0].Count != 30 || got.Verdicts[0].Step != "ship/*" || !strings.Contains(got.Misfits[0], `"flow.ship/*"`) {
			w.Errorf("the rehearsal gives %+v", got)
		}
		wantNoError(w, errors.Join(w.Check(next, "flow.ship/*"), w.Check(next, names...)))
		if err := w.Check(next, names[1:]...); err == nil || !strings.Contains(err.Error(), "(flow/0: ") {
			w.Errorf("with one step that is not ignored, the check gives %v", err)
		}
	})
}

func TestAReportDoesNotFailTheCheck(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		code := rehearsedFlow(&outside{}, "a")
		wantResult(w, startFlow(w, code), 1, "done")
		wantNoError(w, pawl.Offer(w.Context(), aFlow.Ref("a"), "paid", "too late"))
		w.Advance(time.Hour)
		if reports := w.Pending(); len(reports) != 1 {
			w.Fatalf("the late event has left %+v", reports)
		}
		wantNoError(w, w.Check(nextRelease(code)))
	})
}

var errOverQuota = errors.New("over the quota")

func init() { pawl.RegisterError("gosdk.over_quota", errOverQuota) }

func TestAWrappedErrorEndsARunAsTheBareOne(t *testing.T) {
	for name, c := range map[string]struct {
		err  error
		want pawl.Status
	}{
		"bare":            {errOverQuota, pawl.StatusFailed},
		"wrapped":         {fmt.Errorf("reserve: %w", errOverQuota), pawl.StatusFailed},
		"twice wrapped":   {fmt.Errorf("order: %w", fmt.Errorf("%w: %w", errors.New("status 429"), errOverQuota)), pawl.StatusFailed},
		"only its text":   {errors.New(errOverQuota.Error()), pawl.StatusParked},
		"beside a misuse": {errors.Join(errOverQuota, pawl.ErrTooLarge), pawl.StatusParked},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pawltest.Run(t, func(w *pawltest.World) {
				run := startFlow(w, func(context.Context, int) (string, error) { return "", c.err })
				w.Advance(time.Hour)
				if in, err := run.Status(w.Context()); err != nil || in.Status != c.want || len(w.Pending()) > 0 == (c.want == pawl.StatusFailed) {
					w.Errorf("the run is %s, %v, and %+v is pending; want it %s", in.Status, err, w.Pending(), c.want)
				}
			})
		})
	}
}
