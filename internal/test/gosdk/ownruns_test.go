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

// withParcels returns a release whose workflow aChild takes as many hours as its input says.
func withParcels(order flowCode) func(*pawl.App) {
	return func(app *pawl.App) {
		withCode(order)(app)
		pawl.RegisterWorkflow(app, aChild, func(ctx context.Context, hours int) (string, error) {
			return fmt.Sprint(hours), pawl.Sleep(ctx, "on the road", time.Duration(hours)*time.Hour)
		})
	}
}

func startsParcel(ctx context.Context, hours int) (string, error) {
	return "started", aChild.Start(ctx, "c", hours).Err()
}

func wantDroppedStarts(w *pawltest.World, why ...string) {
	w.Helper()
	w.Advance(time.Minute)
	reports := parkedNow(w)
	if len(reports) != len(why) {
		w.Fatalf("the reports are %v, want %q", reports, why)
	}
	for i, in := range reports {
		if !strings.Contains(in.Why, "dropped_start") || !strings.Contains(in.Why, why[i]) {
			w.Errorf("the report says %q, want %q", in.Why, why[i])
		}
	}
}

func TestAWaitForAStartOutlastsTheBugOfItsRun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		release := func(hasBug bool) func(*pawl.App) {
			return func(app *pawl.App) {
				withCode(func(ctx context.Context, _ int) (string, error) {
					parcel, err := aChild.Start(ctx, "c", 0).Wait(ctx)
					if err != nil {
						return "", err
					}
					return parcel, pawl.Sleep(ctx, "replay", day)
				})(app)
				pawl.RegisterWorkflow(app, aChild, func(context.Context, int) (string, error) {
					if hasBug {
						panic("a bug")
					}
					return "shipped", nil
				})
			}
		}
		v1 := deploy(w, "v1", release(true))
		order := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		if in, _ := order.Status(w.Context()); in.Status != pawl.StatusWaiting || in.Why != "waits for child/c, which is parked" {
			w.Errorf("the order is %s: %q", in.Status, in.Why)
		}
		v1.Drain()
		deploy(w, "v2", release(false))
		wantResult(w, order, 2, "shipped")
	})
}

func TestAnUnaskedStartThatIsDroppedLeavesAReport(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		first, second int
		why           []string
	}{
		"an ended run":                    {0, 0, []string{"had already ended"}},
		"another input":                   {5, 6, []string{"a different input"}},
		"an open run with the same input": {5, 5, nil},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				deploy(w, "v1", withParcels(startsParcel))
				aFlow.Start(w.Context(), "a", c.first)
				wantDroppedStarts(w)
				second := aFlow.Start(w.Context(), "a", c.second, pawl.NewRun("again"))
				wantDroppedStarts(w, c.why...)
				wantResult(w, second, 30, "started")
				wantDroppedStarts(w, c.why...)
			})
		})
	}
}

func TestAWorkflowLearnsWhetherItsStartHasBegunHoweverLate(t *testing.T) {
	t.Parallel()
	for _, asksNewRun := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			deploy(w, "v1", withParcels(func(ctx context.Context, days int) (string, error) {
				var opts []pawl.TellOption
				if asksNewRun {
					opts = append(opts, pawl.NewRun(fmt.Sprint(days)))
				}
				parcel := aChild.Start(ctx, "c", days, opts...)
				if err := pawl.Sleep(ctx, "before", time.Duration(days)*day); err != nil {
					return "", err
				}
				began, err := parcel.Began()
				return fmt.Sprint(began), errors.Join(err, pawl.Sleep(ctx, "replay", day))
			}))
			first := aFlow.Start(w.Context(), "first", 30)
			w.Advance(time.Minute)
			prompt := aFlow.Start(w.Context(), "prompt", 0)
			wantDroppedStarts(w)
			late := aFlow.Start(w.Context(), "late", 31)
			wantDroppedStarts(w, "a different input")
			wantResult(w, prompt, 2, "false")
			aChild.Start(w.Context(), "c", 0, pawl.NewRun("a later run"))
			wantResult(w, first, 31, "true")
			wantResult(w, late, 0, "false")
			wantDroppedStarts(w)
		})
	}
}

func TestAHandleBelongsToItsOwnRun(t *testing.T) {
	t.Parallel()
	for _, hoursOfLater := range []int{0, 1000} {
		pawltest.Run(t, func(w *pawltest.World) {
			deploy(w, "v1", withParcels(startsParcel))
			start := func(hours int, opts ...pawl.TellOption) *pawl.Future[string] {
				return aChild.Start(w.Context(), "c", hours, opts...)
			}
			handles := map[string]*pawl.Future[string]{"began": start(1, pawl.NewRun("first")), "found": start(1), "found by a key": start(1, pawl.NewRun("second"))}
			for _, h := range handles {
				wantResult(w, h, 1, "1")
			}
			handles["with another input"] = start(2)
			later := start(hoursOfLater, pawl.NewRun("later"))
			w.Advance(time.Minute)
			handles["repeated"], handles["found and repeated"] = start(1, pawl.NewRun("first")), start(1, pawl.NewRun("second"))
			for name, h := range handles {
				ctx, cancel := context.WithTimeout(w.Context(), time.Minute)
				_, ofWait := h.Wait(ctx)
				_, ofStatus := h.Status(ctx)
				for _, err := range []error{ofWait, ofStatus, h.Cancel(ctx, "by mistake")} {
					if !errors.Is(err, pawl.ErrNotFound) || !strings.Contains(err.Error(), "a later run") {
						w.Errorf("%s: the handle gives %v", name, err)
					}
				}
				cancel()
			}
			wantResult(w, later, hoursOfLater/24+1, fmt.Sprint(hoursOfLater))
		})
	}
}

func TestTheKeyOfAStartComesWithAnotherInput(t *testing.T) {
	t.Parallel()
	for _, key := range []pawl.TellOption{pawl.NewRun("k"), pawl.Key("k")} {
		pawltest.Run(t, func(w *pawltest.World) {
			deploy(w, "v1", withParcels(startsParcel))
			for range 2 { // the run is open, and then it has ended
				if began, err := aChild.Start(w.Context(), "c", 1, key).Began(); !began {
					w.Errorf("the same input has not begun: %v", err)
				}
				if err := aChild.Start(w.Context(), "c", 2, key).Err(); !errors.Is(err, pawl.ErrKeyReused) {
					w.Errorf("another input gives %v", err)
				}
				w.Advance(day)
			}
		})
	}
}

type packer struct{}

// Pack starts one id for each line of an order.
func (*packer) Pack(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.None{}, errors.Join(aChild.Start(ctx, "c", 5).Err(), aChild.Start(ctx, "c", 6).Err())
}

func TestAMethodStartsOneIDTwice(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		deploy(w, "v1", func(app *pawl.App) {
			withParcels(startsParcel)(app)
			pawl.Register[packer](app)
		})
		wantNoError(w, pawl.Tell(w.Context(), pawl.Actor[*packer]("p"), (*packer).Pack, pawl.None{}))
		wantDroppedStarts(w, "a different input")
		wantResult(w, aChild.Attach(w.Context(), "c"), 1, "5")
	})
}

func TestAQuestionTakesBackOnlyTheReportOfItsOwnStart(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		deploy(w, "v1", withParcels(func(ctx context.Context, hours int) (string, error) {
			parcel := aChild.Start(ctx, "c", hours, pawl.NewRun("shared"))
			if hours == 6 {
				return "", nil
			}
			_, err := parcel.Began()
			return fmt.Sprint(errors.Is(err, pawl.ErrKeyReused)), nil
		}))
		aChild.Start(w.Context(), "c", 5)
		careless := aFlow.Start(w.Context(), "careless", 6)
		wantDroppedStarts(w, careless.ID())
		wantResult(w, aFlow.Start(w.Context(), "asks", 7), 1, "true")
		wantDroppedStarts(w, careless.ID())
	})
}

func TestAFiringThatMissesItsDeadlineIsReported(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		deploy(w, "v1", withParcels(startsParcel))
		wantNoError(w, pawl.Schedule(w.Context(), aChild.Ref("c"), "daily", aChild.Run, 5, pawl.Every(day).Within(time.Hour)))
		w.Advance(3 * day)
		if all := parkedNow(w); len(all) != 1 || !strings.Contains(all[0].Why, "failed_firing") || !strings.Contains(all[0].Why, "deadline") {
			w.Errorf("the reports are %v", all)
		}
	})
}
