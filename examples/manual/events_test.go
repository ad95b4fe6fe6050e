package manual

import (
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// snippet: reply

const Basket pawl.Workflow[int, int] = "basket"

func basket(ctx context.Context, price int) (int, error) {
	coupon := pawl.Ask[string](ctx, "coupon", nil)
	code, err := coupon.Wait(ctx)
	if err != nil {
		return 0, err
	}
	if code != "SPRING" {
		return price, coupon.Reply(ctx, "unknown code")
	}
	return price - 500, coupon.Reply(ctx, "accepted")
}

// snippet: request-step

const Pickup pawl.Workflow[string, string] = "pickup"

func pickup(ctx context.Context, item string) (string, error) {
	shelf, err := pawl.Request[string](ctx, Stock.Ref("oslo"), "reserve", item, PutBack.Undo())
	if err != nil {
		return "", err
	}
	return pawl.ActOn(ctx, "pick", pick, shelf)
}

// end of snippet

const (
	Stock   pawl.Workflow[string, string] = "stock"
	PutBack pawl.UndoFunc[string, string] = "put-back"
)

const Subscription pawl.Workflow[string, string] = "subscription"

func subscription(ctx context.Context, plan string) (string, error) {
	return plan, pawl.Sleep(ctx, "term", 2*time.Hour)
}

var pick = saying[string]("pick")

func hostPickup(app *pawl.App) {
	pawl.RegisterWorkflow(app, Pickup, pickup)
	pawl.RegisterWorkflow(app, Stock, func(ctx context.Context, shelf string) (string, error) {
		reserve := pawl.Ask[string](ctx, "reserve", nil)
		item, err := reserve.Wait(ctx)
		if err != nil {
			return "", err
		}
		return item, reserve.Reply(ctx, shelf)
	})
	pawl.RegisterUndo(app, PutBack, func(_ context.Context, item, _ string, _ *string) error {
		say("put back", item)
		return nil
	})
}

func (s stage) events() {
	s.play("reply", hosting(Basket, basket), func(ctx context.Context, _ *pawltest.World) {
		clickID := "c1"
		// snippet: request
		verdict, err := pawl.Request[string](ctx, Basket.Ref("b7"), "coupon", "SPRING",
			pawl.Key(clickID), Basket.OrStart(2500))
		// end of snippet
		say(must(verdict, err))
	})
	s.play("request step", hostPickup, func(ctx context.Context, _ *pawltest.World) {
		check(Stock.Start(ctx, "oslo", "A4").Err())
		must(Pickup.Start(ctx, "p1", "lamp").Wait(ctx))
	})
	s.play("new run", hosting(Subscription, subscription), func(ctx context.Context, w *pawltest.World) {
		say(map[bool]string{true: "began", false: "found"}[must(Subscription.Start(ctx, "ann", "basic").Began())])
		w.Advance(time.Hour)
		must(Subscription.Cancel(ctx, "ann", "too small"))
		for _, checkoutID := range []string{"c1", "c1", "c2"} {
			// snippet: new-run
			began, err := Subscription.Start(ctx, "ann", "pro", pawl.NewRun(checkoutID)).Began()
			// end of snippet
			say(map[bool]string{true: "began", false: "found"}[must(began, err)])
		}
		say(must(Subscription.Attach(ctx, "ann").Wait(ctx)))
	})
	s.play("early cancel", hosting(Basket, basket), func(ctx context.Context, _ *pawltest.World) {
		// snippet: early-cancel
		found, err := Basket.Cancel(ctx, "b7", "withdrawn", pawl.OrWait())
		// end of snippet
		check(err)
		if _, err := Basket.Start(ctx, "b7", 2500).Wait(ctx); !found && errors.Is(err, pawl.ErrCanceled) {
			say("canceled")
		}
	})
}
