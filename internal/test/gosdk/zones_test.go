package gosdk

import (
	"context"
	"reflect"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/pawltest"
)

const zoned pawl.Workflow[pawl.None, string] = "zoned"

// deployZoned deploys a workflow that gives the zone of its due time to a step, before and after a wait.
func (s *userSite) deployZoned(version string, due func(context.Context) time.Time) {
	s.deploy(version, func(app *pawl.App) {
		pawl.RegisterWorkflow(app, zoned, func(ctx context.Context, _ pawl.None) (zones string, err error) {
			for range 3 {
				zone, err := pawl.ActOn(ctx, "send", func(_ context.Context, zone string) (string, error) { return zone, nil }, due(ctx).Location().String())
				if err != nil {
					return "", err
				}
				zones += zone + " "
				if _, err := pawl.Receive[bool](ctx, "next", pawl.Within(100*day)); err != nil {
					return "", err
				}
			}
			return zones, nil
		})
	})
}

func TestDueIsInUTCUnlessARunHasSeenAnotherZone(t *testing.T) {
	t.Parallel()
	for want, first := range map[string]func(context.Context) time.Time{
		"UTC UTC UTC ":       pawl.Due,
		"Local Local Local ": func(ctx context.Context) time.Time { return dispatch.From(ctx).Request().NotBefore.Local() }, // as in Pawl 0.10
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			s := &userSite{World: w}
			s.deployZoned("v1", first)
			run := zoned.Start(w.Context(), "1", pawl.None{}, pawl.After(time.Minute))
			for _, version := range []string{"v2", "v3", "v4"} {
				w.Advance(time.Hour)
				s.deployZoned(version, pawl.Due)
				must(t, pawl.Offer(w.Context(), zoned.Ref("1"), "next", true))
			}
			if got, err := run.Wait(w.Context()); got != want || err != nil {
				t.Errorf("the run gives %q, %v; want %q", got, err, want)
			}
		})
	}
}

// wantUTC checks the times in the fields of a struct.
func wantUTC[T any](t *testing.T, value T, err error) {
	t.Helper()
	must(t, err)
	for field, v := range reflect.ValueOf(value).Fields() {
		if at, is := reflect.TypeAssert[time.Time](v); is && at.Location() != time.UTC {
			t.Errorf("%T.%s is in the zone %v", value, field.Name, at.Location())
		}
	}
}

func TestDescriptionsAreInUTC(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		s, ctx := &userSite{World: w}, w.Context()
		s.deployZoned("", pawl.Due)
		must(t, pawl.Schedule(ctx, zoned.Ref("2"), "daily", zoned.Run, pawl.None{}, pawl.Every(day)))
		must(t, pawl.Offer(ctx, zoned.Ref("3"), "next", true))
		run := zoned.Start(ctx, "1", pawl.None{}, pawl.After(time.Minute))
		w.Advance(25 * time.Hour)

		status, err := run.Status(ctx)
		wantUTC(t, status, err)
		steps, err := zoned.Steps(ctx, "1")
		for _, step := range steps {
			wantUTC(t, step, err)
		}
		page, err := zoned.Page(ctx, pawl.Query{})
		wantUTC(t, page.Runs[0], err)
		for q, err := range w.Admin().Questions(ctx, pawl.QuestionQuery{}) {
			wantUTC(t, q, err)
		}
		for o, err := range w.Admin().Offers(ctx, pawl.QuestionQuery{}) {
			wantUTC(t, o, err)
		}
		reminders, err := pawl.Schedules(ctx, zoned.Ref("2"))
		wantUTC(t, reminders[0], err)
	})
}
