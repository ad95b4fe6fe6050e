// This file has written the archives beside it. It compiles only with the commit eccc8fce, in one folder with ../shop_test.go.
package untidy

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestWrite(t *testing.T) {
	for edition := 1; edition <= 2; edition++ {
		rig.EachGolden(t, "testdata", fmt.Sprint("eccc8fce-edition", edition), func(dir string) {
			for release := 1; release <= 2; release++ {
				play(t, dir, edition, release)
			}
			rig.RemoveLocks(t, dir)
		}, func(*testing.T, string) {})
	}
}

func play(t *testing.T, dir string, edition, release int) {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	app, err := pawl.Open(t.Context(), "local:"+dir+"?offers=876000h&keys=876000h", pawl.Config{App: "shop"})
	must(err)
	defer app.Close()
	s := &shop{release: release, effects: map[string][]string{}}
	pawl.Edition(app, edition)
	s.register(app)
	must(app.Start(t.Context()))
	ctx := app.Context(t.Context())
	for _, habit := range habits {
		awaited := []string{"packed", "approved"}
		if release == 1 {
			must(order.Start(ctx, habit, habit).Err())
		} else if awaited = []string{"collected"}; habit == "skipped-wait" {
			must(pawl.Offer(ctx, order.Ref(habit), "approved", false))
		}
		if release == 2 {
			must(pawl.Offer(ctx, order.Ref(habit), "packed", true))
		}
		for ; ; time.Sleep(50 * time.Millisecond) {
			inv, err := app.Admin().Invocation(ctx, order.Attach(ctx, habit).ID())
			must(err)
			waits := slices.ContainsFunc(awaited, func(event string) bool { return strings.Contains(inv.Why, event) })
			if inv.Status == pawl.StatusParked || inv.Status == pawl.StatusWaiting && waits {
				t.Log(edition, release, habit, inv.Status, inv.Why, s.effectsOf(habit))
				break
			}
		}
	}
}
