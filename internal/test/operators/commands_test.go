package operators

import (
	"context"
	"time"

	"github.com/pawl-go/pawl"
)

// rejections has the commands that the engine rejects, each with the code of the workflow order.
var rejections = map[string]struct {
	code    flow
	command func(*shop) error
}{
	"An operator resumes a run that is only waiting": {awaitsPayment, func(s *shop) error { return s.Admin().Resume(s.Context(), s.start().ID()) }},
	"An operator skips a run that is only waiting":   {awaitsPayment, func(s *shop) error { return s.Admin().Skip(s.Context(), s.start().ID()) }},
	"An operator retries a run that has no error":    {awaitsPayment, func(s *shop) error { return s.Admin().TryNow(s.Context(), s.start().ID()) }},
	"An operator makes a release current, and no worker has a version": {nil, func(s *shop) error {
		return s.Admin().UseRelease(s.Context(), "v42")
	}},
	"An operator resumes a report that has no undo": {nil, func(s *shop) error {
		callsAnn((*Account).Transfer)(s)
		return s.Admin().Resume(s.Context(), s.report().ID)
	}},
	"An operator redoes a run that is not due yet": {shipsAtOnce, func(s *shop) error {
		run := order.Start(s.Context(), "1", 4200, pawl.After(time.Hour))
		_, err := s.Admin().PlanRedo(s.Context(), run.ID(), "ship")
		return err
	}},
	"An operator redoes a run from an action without an undo, and makes no choice": {chargesAndWaits, func(s *shop) error {
		run := s.start()
		plan, err := s.Admin().PlanRedo(s.Context(), run.ID(), "charge")
		s.must(err)
		return s.Admin().Redo(s.Context(), run.ID(), "charge", plan)
	}},
	"An operator purges a run whose action is in progress": {
		func(ctx context.Context, _ int) (string, error) {
			return "shipped", actSlowly(ctx, "ship")
		},
		func(s *shop) error {
			order.Start(s.Context(), "1", 4200)
			s.Advance(time.Second)
			defer s.Advance(time.Minute)
			return s.Admin().Purge(s.Context(), "order", "1")
		},
	},
	"A client answers an event for which the run does not wait": {awaitsPayment, func(s *shop) error {
		s.start()
		return pawl.Answer(s.Context(), order.Ref("1"), "payed", "visa")
	}},
	"A client answers with a value of the wrong type": {awaitsPayment, func(s *shop) error {
		s.start()
		return pawl.Answer(s.Context(), order.Ref("1"), "paid", 42)
	}},
	"A client sends an event without a name": {awaitsPayment, func(s *shop) error { return pawl.Offer(s.Context(), order.Ref("1"), "", "visa") }},
	"A client sends an event with UnlessEnded to an ended run": {shipsAtOnce, func(s *shop) error {
		s.start()
		return pawl.Offer(s.Context(), order.Ref("1"), "paid", "visa", pawl.UnlessEnded())
	}},
	"A client calls an actor type that no worker hosts": {nil, func(s *shop) error {
		_, err := pawl.CallRaw(s.Context(), "Acount", "ann", "Show", []byte("0"))
		return err
	}},
	"A client calls a method that no worker has": {nil, func(s *shop) error {
		_, err := pawl.CallRaw(s.Context(), "Account", "ann", "Shwo", []byte("0"))
		return err
	}},
	"A client uses one idempotency key for two different calls": {nil, func(s *shop) error {
		_, err := pawl.Call(s.Context(), ann, (*Account).Show, 1, pawl.Key("req-7"))
		s.must(err)
		_, err = pawl.Call(s.Context(), ann, (*Account).Show, 2, pawl.Key("req-7"))
		return err
	}},
	"A client schedules a run with a cron expression of three fields": {shipsAtOnce, func(s *shop) error {
		return pawl.Schedule(s.Context(), order.Ref("acme"), "daily", order.Run, 0, pawl.Cron("0 9 *", "UTC"))
	}},
	"A backfill has a time whose run is no longer kept": {shipsAtOnce, func(s *shop) error {
		began := pawl.Now(s.Context())
		s.must(pawl.Schedule(s.Context(), order.Ref("acme"), "daily", order.Run, 0, pawl.Every(24*time.Hour)))
		s.Advance(50 * time.Hour)
		s.must(s.Admin().PauseSchedule(s.Context(), "order", "acme", "daily"))
		s.Advance(8 * 24 * time.Hour)
		_, _, err := s.Admin().BackfillSchedule(s.Context(), "order", "acme", "daily", began, began.Add(5*24*time.Hour))
		return err
	}},
	"A client schedules a run in an unknown time zone": {shipsAtOnce, func(s *shop) error {
		return pawl.Schedule(s.Context(), order.Ref("acme"), "daily", order.Run, 0, pawl.Cron("0 9 * * *", "Europe/Wien"))
	}},
}

func actSlowly(ctx context.Context, name string) error {
	_, err := pawl.Act(ctx, name, func(context.Context) (string, error) {
		time.Sleep(5 * time.Second) //nolint:forbidigo // virtual time
		return "ok", nil
	})
	return err
}
