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

// chargingFlow has an action without an input for each word but nap. All have the same name.
func chargingFlow(o *outside, script string) flowCode {
	return func(ctx context.Context, _ int) (_ string, err error) {
		for word := range strings.FieldsSeq(script) {
			if word == "nap" {
				err = nap(ctx, 1)
			} else {
				_, err = o.charge(ctx, word)
			}
			if err != nil {
				return "", err
			}
		}
		return "done", nil
	}
}

func TestAnAddedNamesakeWithoutAnInputFailsTheCheck(t *testing.T) {
	for name, c := range map[string]struct {
		old, next string
		want      string
	}{
		"at the top":          {"paid nap sent", "new paid nap sent", "without an input"},
		"before two waits":    {"paid nap sent nap", "new paid nap sent nap", "without an input"},
		"behind the frontier": {"paid nap sent", "paid nap new sent", ""},
		"the first of a name": {"nap", "new nap", "a new step"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pawltest.Run(t, func(w *pawltest.World) {
				startFlow(w, chargingFlow(&outside{}, c.old))
				w.Advance(time.Duration(strings.Count(c.old, "nap"))*day - time.Hour)
				got := w.Rehearse(nextRelease(chargingFlow(&outside{}, c.next)), pawl.RehearseOptions{})
				if parks := got.Verdicts[0].Forecast == "parks"; parks != (c.want != "") || !strings.Contains(fmt.Sprint(got.Misfits), c.want) {
					w.Errorf("the rehearsal gives %+v", got)
				}
			})
		})
	}
}
