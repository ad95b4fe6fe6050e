package gosdk

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// taxing returns a release whose workflow makes the steps of a script. Its input, the result of "quote" and the event "priced" have the type T.
func taxing[T any](o *outside, script string, quote T) func(*pawl.App) {
	step := func(ctx context.Context, name string) (err error) {
		switch name {
		case "quote":
			_, err = pawl.Act(ctx, name, func(context.Context) (T, error) { return quote, nil })
		case "priced":
			_, err = pawl.Receive[T](ctx, name)
		case "go":
			_, err = pawl.Receive[bool](ctx, name)
		case "nap":
			err = nap(ctx, 1)
		default:
			err = o.act(ctx, name)
		}
		return err
	}
	return func(app *pawl.App) {
		pawl.RegisterWorkflow(app, pawl.Workflow[T, string]("flow"), func(ctx context.Context, _ T) (string, error) {
			for name := range strings.FieldsSeq(script) {
				if err := step(ctx, name); err != nil {
					return "", err
				}
			}
			return "done", nil
		})
	}
}

// The release v2 has added the step "audit" and the field Tax, which is not empty in the values that a case names.
func TestARollBackOverAFieldAndAStepIsAcceptedOnce(t *testing.T) {
	for _, script := range []string{"audit quote priced", "quote audit priced", "quote priced audit", "priced quote audit"} {
		for withTax, plan := range map[string]string{
			"input":              "changed:[@input]",
			"quote":              "causes:[member Tax]",
			"priced":             "changed:[priced]",
			"input quote priced": "causes:[member Tax] changed:[@input priced]",
		} {
			t.Run(script+": "+withTax, func(t *testing.T) {
				t.Parallel()
				pawltest.Run(t, func(w *pawltest.World) { acceptOnce(w, script+" go nap nap ship", withTax, plan) })
			})
		}
	}
}

func acceptOnce(w *pawltest.World, script, withTax, plan string) {
	o, values := &outside{}, map[string]taxed{}
	for name := range strings.FieldsSeq(withTax) {
		values[name] = taxed{Tax: 19}
	}
	old := taxing(o, strings.Replace(script, "audit", "", 1), untaxed{})
	deploy(w, "v1", old).Drain()
	v2 := deploy(w, "v2", taxing(o, script, values["quote"]))
	pawl.Workflow[taxed, string]("flow").Start(v2.App().Context(w.Context()), "a", values["input"])
	wantNoError(w, pawl.Offer(w.Context(), aFlow.Ref("a"), "priced", values["priced"]))
	w.Advance(day)
	v2.Drain()
	v1 := deploy(w, "v1", old)
	offerTo(w, "a", "go")
	run := aFlow.Attach(w.Context(), "a")
	wantParked(w, run, `"audit"`)
	var in struct{ Accept map[string][]string }
	askConsole(w, v1, "/v1/invocations/"+run.ID(), &in)
	if fmt.Sprint(in.Accept) != "map[abandons:[audit] "+plan+"]" {
		w.Errorf("the plan is %v", in.Accept)
	}
	wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptRecorded))
	wantResult(w, aFlow.Attach(w.Context(), "a"), 4, "done")
	o.want(w, "audit", "ship")
}

func TestTheInputOfARunWithoutStepsIsAcceptedOnce(t *testing.T) {
	for next, parked := range map[string]string{"pay go": "", "go": `"pay"`} { // the decision covers no later difference
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			old := taxing(o, "pay go", untaxed{})
			deploy(w, "v1", old).Drain()
			deploy(w, "v2", taxing(o, "pay go", taxed{})).Drain()
			v1, client := deploy(w, "v1", old), deploy(w, "v2", func(*pawl.App) {})
			run := pawl.Workflow[taxed, string]("flow").Start(client.App().Context(w.Context()), "a", taxed{Tax: 19})
			wantParked(w, run, `"Tax"`)
			wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptRecorded))
			w.Advance(day)
			v1.Drain()
			deploy(w, "v1", taxing(o, next, untaxed{}))
			if offerTo(w, "a", "go"); parked != "" {
				wantParked(w, run, parked)
			} else {
				wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
			}
		})
	}
}

type (
	taxed   struct{ Cents, Tax int }
	untaxed struct{ Cents int }
)
