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
		doubtful  bool
	}{
		"at the top":          {"paid nap sent", "new paid nap sent", true},
		"before two waits":    {"paid nap sent nap", "new paid nap sent nap", true},
		"behind the frontier": {"paid nap sent", "paid nap new sent", false},
		"the first of a name": {"nap", "new nap", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pawltest.Run(t, func(w *pawltest.World) {
				startFlow(w, chargingFlow(&outside{}, c.old), pawl.Checked())
				w.Advance(time.Duration(strings.Count(c.old, "nap"))*day - time.Hour)
				got := w.Rehearse(nextRelease(chargingFlow(&outside{}, c.next), pawl.Checked()), pawl.RehearseOptions{})
				if found := got.Verdicts[0].Forecast == "differs" && strings.Contains(fmt.Sprint(got.Misfits), "without an input"); found != c.doubtful {
					w.Errorf("the rehearsal gives %+v", got)
				}
			})
		})
	}
}

// The test needs a real engine, since the report fails a test of pawltest.
func TestAnAddedNamesakeWithoutAnInputIsReported(t *testing.T) {
	t.Parallel()
	ctx, dir, o := t.Context(), t.TempDir(), &outside{}
	deploy := func(script string, asked chan<- bool) *pawl.App {
		app, err := pawl.Open(ctx, "local:"+dir+"?durability=process", pawl.Config{App: "shop"})
		must(t, err)
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, n int) (string, error) {
			if _, err := chargingFlow(o, script)(ctx, n); err != nil {
				return "", err
			}
			question := pawl.Ask[string](ctx, "go", nil)
			select {
			case asked <- true:
			default:
			}
			return question.Wait(ctx)
		}, pawl.Checked())
		must(t, app.Start(ctx))
		return app
	}
	asked := make(chan bool, 1)
	app := deploy("paid", asked)
	aFlow.Start(app.Context(ctx), "a", 0)
	<-asked
	must(t, app.Close())

	app = deploy("paid sent", nil)
	defer app.Close()
	must(t, pawl.Offer(app.Context(ctx), aFlow.Ref("a"), "go", "done"))
	_, err := aFlow.Attach(app.Context(ctx), "a").Wait(ctx)
	must(t, err)
	var reports []string
	for in, err := range app.Admin().Invocations(ctx, pawl.Query{Status: pawl.StatusParked}) {
		must(t, err)
		reports = append(reports, in.Why)
	}
	if len(reports) != 1 || !strings.Contains(reports[0], "without an input") || fmt.Sprint(o.done) != "[paid sent]" {
		t.Errorf("the outside has seen %q, and the reports are %q", o.done, reports)
	}
}
