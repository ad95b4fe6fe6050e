package manual

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// snippet: trial

const (
	Trial pawl.Workflow[string, string] = "trial"
	Paid  pawl.Event[string]            = "paid"
)

func trial(ctx context.Context, email string) (string, error) {
	if err := pawl.Sleep(ctx, "trial", 3*day); err != nil {
		return "", err
	}
	for range 3 {
		if _, err := pawl.ActOn(ctx, "remind", remind, email); err != nil {
			return "", err
		}
		plan, err := pawl.Receive[string](ctx, Paid, pawl.Within(7*day))
		if !errors.Is(err, pawl.ErrExpired) {
			return plan, err
		}
	}
	return "lapsed", nil
}

// snippet: host

func register(app *pawl.App) {
	pawl.RegisterWorkflow(app, Trial, trial)
}

// snippet: branches

func cheapest(ctx context.Context, carriers []string) (int, error) {
	branches := pawl.Branches[int](ctx, 0) // 0: no limit on parallel branches
	for _, carrier := range carriers {
		branches.Go(func(ctx context.Context) (int, error) {
			return pawl.ActOn(ctx, "quote", quote, carrier)
		})
	}
	prices, err := branches.Wait()
	if err != nil {
		return 0, err
	}
	return slices.Min(prices), nil
}

// snippet: auction

func auction(ctx context.Context, best int) (int, error) {
	closes := pawl.Timer(ctx, "closes", pawl.After(7*day))
	for {
		bid := pawl.Ask[int](ctx, "bid", nil)
		if first, err := pawl.Any(ctx, bid, closes); err != nil || first == closes {
			return best, err
		}
		if cents, err := bid.Wait(ctx); err == nil {
			best = max(best, cents)
		}
	}
}

// snippet: start-in-workflow

func fulfill(ctx context.Context, customer string) (string, error) {
	parcel := Ship.Start(ctx, pawl.UniqueID(ctx), "express")
	isNew, err := Welcome.Start(ctx, customer, pawl.None{}).Began()
	if isNew {
		_, err = pawl.ActOn(ctx, "coupon", sendCoupon, customer)
	}
	if err != nil {
		return "", err
	}
	return parcel.Wait(ctx)
}

// snippet: children

func shipAll(ctx context.Context, parcels []string) ([]string, error) {
	children := pawl.Branches[string](ctx, 0)
	for _, id := range parcels {
		children.Go(Ship.Delegate(ctx, id, "express").Wait)
	}
	return children.Wait()
}

// snippet: finally

const Unlock pawl.UndoFunc[string, string] = "unlock"

func maintain(ctx context.Context, table string) (string, error) {
	if _, err := pawl.ActOn(ctx, "lock", lock, table, Unlock.Finally()); err != nil {
		return "", err
	}
	return pawl.ActOn(ctx, "migrate", migrate, table, pawl.Backoff{Timeout: time.Hour})
}

// snippet: clean-up

func preview(ctx context.Context, server string) (pawl.None, error) {
	defer pawl.CleanUp(ctx, func(ctx context.Context) error {
		_, err := pawl.ActOn(ctx, "delete", deleteServer, server)
		return err
	})
	if _, err := pawl.ActOn(ctx, "create", createServer, server, pawl.RepeatStep); err != nil {
		return pawl.None{}, err
	}
	return pawl.None{}, pawl.Sleep(ctx, "review", 7*day)
}

// snippet: monthly

func monthly(ctx context.Context, month int) (out pawl.None, err error) {
	if _, err := pawl.ActOn(ctx, "charge", chargeMonth, month, Credit.Undo()); err != nil {
		return out, err
	}
	if err := pawl.Sleep(ctx, "month", 30*day); err != nil {
		return out, err // a cancellation refunds only this month
	}
	if err := pawl.DropUndos(ctx); err != nil {
		return out, err
	}
	return pawl.TailSelf(ctx, Monthly.Run, month+1)
}

// snippet: rounds

func boxes(ctx context.Context, month int) (out pawl.None, err error) {
	if _, err := pawl.ActOn(ctx, "charge", chargeMonth, month); err != nil {
		return out, err
	}
	if err := Box.Start(ctx, fmt.Sprint(pawl.UniqueID(ctx), "-", month), pawl.None{}).Err(); err != nil {
		return out, err
	}
	if err := pawl.Sleep(ctx, "month", 30*day); err != nil {
		return out, err
	}
	return pawl.TailSelf(ctx, Boxes.Run, month+1)
}

// snippet: patched

func order(ctx context.Context, cents int) (string, error) {
	if pawl.Patched(ctx, "screening") {
		if ok, err := pawl.ActOn(ctx, "screen", screen, cents); err != nil || !ok {
			return "rejected", err
		}
	}
	return pawl.ActOn(ctx, "charge", chargeCard, cents)
}

// end of snippet

const (
	Cheapest pawl.Workflow[[]string, int]        = "cheapest"
	Auction  pawl.Workflow[int, int]             = "auction"
	ShipAll  pawl.Workflow[[]string, []string]   = "ship_all"
	Ship     pawl.Workflow[string, string]       = "ship"
	Fulfill  pawl.Workflow[string, string]       = "fulfill"
	Welcome  pawl.Workflow[pawl.None, pawl.None] = "welcome"
	Maintain pawl.Workflow[string, string]       = "maintain"
	Preview  pawl.Workflow[string, pawl.None]    = "preview"
	Monthly  pawl.Workflow[int, pawl.None]       = "monthly"
	Boxes    pawl.Workflow[int, pawl.None]       = "boxes"
	Box      pawl.Workflow[pawl.None, string]    = "box"
	Purchase pawl.Workflow[int, string]          = "order"
	Credit   pawl.UndoFunc[int, string]          = "credit"
)

func undoing[In any](verb string) func(context.Context, In, string, *string) error {
	return func(_ context.Context, in In, _ string, _ *string) error {
		say(verb, in)
		return nil
	}
}

func (s stage) workflows() {
	s.play("trial", register, func(ctx context.Context, w *pawltest.World) {
		// snippet: start
		run := Trial.Start(ctx, "ann", "ann@example.org")
		// end of snippet
		w.Advance(11 * day)
		eventID := "e1"
		// snippet: offer
		err := pawl.Offer(ctx, Trial.Ref("ann"), Paid, "pro", pawl.Key(eventID))
		// end of snippet
		check(err)
		say(must(run.Wait(ctx)))
	})
	s.play("branches", hosting(Cheapest, cheapest), func(ctx context.Context, _ *pawltest.World) {
		say(must(Cheapest.Start(ctx, "1", []string{"post", "ups"}).Wait(ctx)))
	})
	s.play("auction", hosting(Auction, auction), func(ctx context.Context, w *pawltest.World) {
		run := Auction.Start(ctx, "1", 100)
		check(pawl.Offer(ctx, Auction.Ref("1"), "bid", 300))
		check(pawl.Offer(ctx, Auction.Ref("1"), "bid", 200))
		w.Advance(8 * day)
		say(must(run.Wait(ctx)))
	})
	s.play("children", func(app *pawl.App) {
		pawl.RegisterWorkflow(app, ShipAll, shipAll)
		pawl.RegisterWorkflow(app, Ship, shipByMode)
	}, func(ctx context.Context, _ *pawltest.World) {
		say(strings.Join(must(ShipAll.Start(ctx, "1", []string{"p1", "p2"}).Wait(ctx)), ", "))
	})
	s.play("start-in-workflow", func(app *pawl.App) {
		pawl.RegisterWorkflow(app, Fulfill, fulfill)
		pawl.RegisterWorkflow(app, Ship, shipByMode)
		pawl.RegisterWorkflow(app, Welcome, func(context.Context, pawl.None) (pawl.None, error) { return pawl.None{}, nil })
	}, func(ctx context.Context, _ *pawltest.World) {
		for _, key := range []string{"first", "second"} {
			say(must(Fulfill.Start(ctx, "17", "ann", pawl.NewRun(key)).Wait(ctx)))
		}
	})
	s.play("finally", func(app *pawl.App) {
		pawl.RegisterWorkflow(app, Maintain, maintain)
		pawl.RegisterUndo(app, Unlock, undoing[string]("unlock"))
	}, func(ctx context.Context, _ *pawltest.World) {
		Maintain.Start(ctx, "1", "users")
	})
	s.play("clean-up", hosting(Preview, preview), func(ctx context.Context, w *pawltest.World) {
		run := Preview.Start(ctx, "1", "pr-7")
		w.Advance(time.Hour)
		check(run.Cancel(ctx, "merged"))
	})
	s.play("monthly", func(app *pawl.App) {
		pawl.RegisterWorkflow(app, Monthly, monthly)
		pawl.RegisterUndo(app, Credit, undoing[int]("credit month"))
	}, func(ctx context.Context, w *pawltest.World) {
		run := Monthly.Start(ctx, "ann", 1)
		w.Advance(45 * day)
		check(run.Cancel(ctx, "quit"))
	})
	s.play("rounds", func(app *pawl.App) {
		pawl.RegisterWorkflow(app, Boxes, boxes)
		pawl.RegisterWorkflow(app, Box, sendBox)
	}, func(ctx context.Context, w *pawltest.World) {
		run := Boxes.Start(ctx, "ann", 1)
		w.Advance(75 * day)
		check(run.Cancel(ctx, "quit"))
	})
	s.play("start in a method", func(app *pawl.App) {
		pawl.Register[PostOffice](app)
		pawl.RegisterWorkflow(app, Ship, shipByMode)
	}, func(ctx context.Context, _ *pawltest.World) {
		say(must(pawl.Call(ctx, pawl.Actor[*PostOffice]("1"), (*PostOffice).Send, "17")))
	})
	s.play("patched", hosting(Purchase, order), func(ctx context.Context, _ *pawltest.World) {
		Purchase.Start(ctx, "1", 2500)
	})
}

func shipByMode(ctx context.Context, mode string) (string, error) {
	return pawl.Self(ctx, Ship).ID + " " + mode, nil
}

func sendBox(ctx context.Context, _ pawl.None) (string, error) {
	return pawl.ActOn(ctx, "send", saying[string]("send box"), pawl.Self(ctx, Box).ID)
}

type PostOffice struct{}

func (*PostOffice) Send(ctx context.Context, parcel string) (string, error) {
	return Ship.Start(ctx, parcel, "express").Wait(ctx)
}
