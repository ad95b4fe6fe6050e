package gosdk

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// A redo keeps the payment of the rent. The next release pays the rent under another name, and a fee under the old name.
func TestOtherWorkWithItsNameDoesNotStandForAKeptStep(t *testing.T) {
	for isPatched, want := range map[bool]string{true: "rent fee", false: "rent"} {
		t.Run(fmt.Sprint(isPatched), func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				var paid []string
				pay := func(ctx context.Context, name, debt string) (string, error) {
					return pawl.ActOn(ctx, name, func(context.Context, string) (string, error) { paid = append(paid, debt); return "", nil }, debt, pawl.KeepStep)
				}
				release := func(version string, code flowCode) *pawltest.Component {
					return deploy(w, version, func(app *pawl.App) { pawl.RegisterWorkflow(app, aFlow, code) })
				}
				first := release("v1", func(ctx context.Context, _ int) (string, error) {
					_ = pawl.Sleep(ctx, "nap", time.Second)
					_, _ = pay(ctx, "charge", "rent")
					return "", errTokenExpired
				})
				run := aFlow.Start(w.Context(), "a", 0)
				w.Advance(time.Minute)
				first.Drain()
				release("v2", func(ctx context.Context, _ int) (string, error) {
					_ = pawl.Sleep(ctx, "nap", time.Second)
					name := "collect"
					if isPatched && !pawl.Patched(ctx, "collect") {
						name = "charge"
					}
					if _, err := pay(ctx, name, "rent"); err != nil {
						return "", err
					}
					return pay(ctx, "charge", "fee")
				})
				redo(w, run, "nap", "nap:again charge:keeps_result")
				wantEnd(w, run, map[bool]pawl.Status{true: pawl.StatusDone, false: pawl.StatusParked}[isPatched])
				if got := strings.Join(paid, " "); got != want {
					w.Errorf("paid %q, want %q", got, want)
				}
			})
		})
	}
}
