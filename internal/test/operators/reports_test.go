package operators

import (
	"cmp"
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/messages"
)

func callsAnn(method func(*Account, context.Context, int) (int, error)) func(*shop) {
	return func(s *shop) { _, _ = pawl.Call(s.Context(), ann, method, 100) } // its error is the situation
}

func cancels(s *shop) { s.must(s.start().Cancel(s.Context(), "the customer withdrew")) }

func startsWelcome(ctx context.Context, cents int) (string, error) {
	return "done", welcome.Start(ctx, "ann", cents).Err()
}

func chargesAndWaits(ctx context.Context, cents int) (string, error) {
	if err := cmp.Or(act(ctx, "reserve"), act(ctx, "charge")); err != nil {
		return "", err
	}
	return awaitsPayment(ctx, cents)
}

func declines(context.Context, int) (string, error) { return "", errDeclined }

// reports has the ways to leave a report, each with the code of the workflow order.
var reports = map[string]struct {
	code  flow
	cause func(*shop)
}{
	"A method debits its actor, wires money, and then fails":              {nil, callsAnn((*Account).Wire)},
	"A method debits its actor, and its tail call to another actor fails": {nil, callsAnn((*Account).Transfer)},
	"An event arrives after its run ended": {shipsAtOnce, func(s *shop) {
		s.start()
		s.must(pawl.Offer(s.Context(), order.Ref("1"), "paid", "visa", pawl.Key("evt-7")))
	}},
	"A workflow starts a run whose id belongs to an ended run": {startsWelcome, func(s *shop) {
		s.start()
		order.Start(s.Context(), "2", 990)
	}},
	"A run is canceled while an action without an undo is in progress": {
		func(ctx context.Context, _ int) (string, error) {
			return pawl.Act(ctx, "ship", func(context.Context) (string, error) { return "", pawl.RetryAfter(context.DeadlineExceeded, time.Hour) })
		}, cancels,
	},
	"A run is canceled, and the provider of an action with an undo never answers": {
		func(ctx context.Context, _ int) (string, error) { return hangingAct(ctx, "charge", refund.Undo()) },
		func(s *shop) { cancels(s); s.Advance(24 * time.Hour) },
	},
	"A run that is parked for a panic is canceled": {
		func(ctx context.Context, _ int) (string, error) {
			if err := act(ctx, "reserve"); err != nil {
				return "", err
			}
			panic("a typo")
		}, cancels,
	},
	"A release renames an action without an undo, and an operator accepts the new code": {chargesAndWaits, func(s *shop) {
		run := s.start()
		s.code = func(ctx context.Context, cents int) (string, error) {
			if err := cmp.Or(act(ctx, "reserve"), act(ctx, "collect")); err != nil {
				return "", err
			}
			return awaitsPayment(ctx, cents)
		}
		s.Crash()
		s.must(pawl.Offer(s.Context(), order.Ref("1"), "paid", "visa"))
		s.Advance(time.Minute)
		s.must(s.Admin().ResumeAccepting(s.Context(), run.ID(), pawl.AcceptNew))
	}},
	"A client sends a request for which the run never waits": {awaitsPayment, func(s *shop) {
		s.start()
		ctx, cancel := context.WithTimeout(s.Context(), time.Minute)
		defer cancel()
		_, _ = pawl.Request[string](ctx, order.Ref("1"), "address", "Vienna", pawl.Key("req-7")) // it times out
		s.Advance(8 * 24 * time.Hour)
	}},
	"A scheduled run fails with a declared error": {declines, func(s *shop) {
		s.must(pawl.Schedule(s.Context(), order.Ref("acme"), "hourly", order.Run, 0, pawl.Every(time.Hour)))
		s.Advance(90 * time.Minute)
		s.must(pawl.Unschedule(s.Context(), order.Ref("acme"), "hourly"))
	}},
	"A schedule skips firings while a backfill runs": {
		func(ctx context.Context, _ int) (string, error) {
			return "sent", pawl.Sleep(ctx, "work", 50*time.Minute)
		},
		func(s *shop) {
			s.must(pawl.Schedule(s.Context(), order.Ref("acme"), "hourly", order.Run, 0, pawl.Every(time.Hour).Overlap(pawl.OverlapSkip)))
			_, _, err := s.Admin().BackfillSchedule(s.Context(), "order", "acme", "hourly", time.Now().Add(-4*time.Hour), time.Now()) //nolint:forbidigo // virtual time
			s.must(err)
			s.Advance(210 * time.Minute)
			s.must(pawl.Unschedule(s.Context(), order.Ref("acme"), "hourly"))
		},
	},
	"An event starts the next run, and the last run with that id failed": {
		func(ctx context.Context, cents int) (string, error) {
			card, err := awaitsPayment(ctx, cents)
			if card == "expired" {
				return "", errDeclined
			}
			return card, err
		},
		func(s *shop) {
			for _, card := range []string{"expired", "visa"} {
				s.must(pawl.Offer(s.Context(), order.Ref("1"), "paid", card, pawl.Key(card), order.OrStart(4200), pawl.NextRun()))
				s.Advance(time.Minute)
			}
		},
	},
}

func TestMessagesOfReports(t *testing.T) {
	golden := messages.Open(t, "reports")
	for situation, c := range reports {
		t.Run(situation, func(t *testing.T) {
			golden.Message(situation, inShop(t, c.code, func(s *shop) string {
				c.cause(s)
				return s.report().Why
			}))
		})
	}
}
