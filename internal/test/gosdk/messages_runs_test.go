package gosdk

import (
	"context"
	"errors"
	"maps"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/messages"
)

const (
	shopOrder  pawl.Workflow[int, string]    = "order"
	shopParcel pawl.Workflow[int, string]    = "parcel"
	shopRefund pawl.UndoFunc[string, string] = "refund"
)

var errShopDeclined = errors.New("card declined")

func init() { pawl.RegisterError("shop_declined", errShopDeclined) }

type orderStep func(context.Context) error

// shopOf returns a release whose workflow order takes some steps. Its undo function always fails.
func shopOf(steps ...orderStep) func(*pawl.App) {
	return func(app *pawl.App) {
		pawl.RegisterUndo(app, shopRefund, func(context.Context, string, string, *string) error { return errors.New("503") }, pawl.Backoff{Attempts: 2})
		pawl.RegisterWorkflow(app, shopParcel, func(ctx context.Context, _ int) (string, error) { return pawl.Receive[string](ctx, "delivered") })
		pawl.RegisterWorkflow(app, shopOrder, func(ctx context.Context, _ int) (string, error) {
			for _, step := range steps {
				if err := step(ctx); err != nil {
					return "", err
				}
			}
			return "done", nil
		})
	}
}

func acting(name, input string, opts ...pawl.ActOption) orderStep {
	return func(ctx context.Context) error {
		_, err := pawl.ActOn(ctx, name, func(context.Context, string) (string, error) { return "ok", nil }, input, opts...)
		return err
	}
}

func shipping(code orderStep, opts ...pawl.ActOption) orderStep {
	return func(ctx context.Context) error {
		_, err := pawl.Act(ctx, "ship", func(ctx context.Context) (string, error) { return "", code(ctx) }, opts...)
		return err
	}
}

func returning(err error) orderStep { return func(context.Context) error { return err } }

func awaiting(event string, opts ...pawl.AskOption) orderStep {
	return func(ctx context.Context) error {
		_, err := pawl.Receive[string](ctx, event, opts...)
		return err
	}
}

func sleeping(name string) orderStep {
	return func(ctx context.Context) error { return pawl.Sleep(ctx, name, time.Minute) }
}

// start starts order/1 with some steps.
func (s *userSite) start(steps ...orderStep) *userSite {
	s.deploy("", shopOf(steps...))
	shopOrder.Start(s.Context(), "1", 0)
	s.Settle()
	return s
}

// wake sends the event for which the run waits.
func (s *userSite) wake() *userSite {
	s.Advance(time.Hour)
	wantNoError(s.World, pawl.Offer(s.Context(), shopOrder.Ref("1"), "paid", "yes"))
	s.Settle()
	return s
}

// change replaces the steps of the open run.
func (s *userSite) change(steps ...orderStep) *userSite {
	s.Advance(time.Hour)
	s.deploy("", shopOf(steps...))
	return s.wake()
}

func (s *userSite) outcome() string {
	return errorOf(shopOrder.Attach(s.Context(), "1").Wait(s.Context()))
}

func failingWith(steps ...orderStep) func(*userSite) string {
	return func(s *userSite) string { return s.start(steps...).outcome() }
}

func TestMessagesOfRuns(t *testing.T) {
	all := changedWorkflows()
	maps.Copy(all, failedWorkflows())
	maps.Copy(all, misusedWorkflows())
	all.addTo(t, messages.Open(t, "runs").Message)
}

func changedWorkflows() situations {
	charge, paid := acting("charge", "120 EUR"), awaiting("paid")
	changedTo := func(steps ...orderStep) func(*userSite) string {
		return func(s *userSite) string { return s.start(charge, paid).change(steps...).outcome() }
	}
	return situations{
		"A release renames a step of an open run":             changedTo(acting("collect", "120 EUR"), paid),
		"A release adds a step before the run's open wait":    changedTo(charge, acting("screen", ""), paid),
		"A release removes a step that an open run has made":  changedTo(paid),
		"A release changes the input of a recorded step":      changedTo(acting("charge", "150 EUR"), paid),
		"A release renames the event for which a run waits":   changedTo(charge, awaiting("settled")),
		"A release fails before a step that the run has made": changedTo(returning(errors.New("no such tariff")), charge, paid),
		"A release renames a sleep": func(s *userSite) string {
			return s.start(sleeping("grace"), paid).change(sleeping("delay"), paid).outcome()
		},
		"The log, after a release renames a step": func(s *userSite) string {
			return s.start(charge, paid).change(acting("collect", "120 EUR"), paid).logged("is parked")
		},
		"The status of a run, after a release renames a step": func(s *userSite) string {
			return s.start(charge, paid).change(acting("collect", "120 EUR"), paid).listed("charge")
		},
		"A workflow passes a value that differs in each replay to a step": func(s *userSite) string {
			var replays atomic.Int32
			s.deploy("v1", shopOf(func(ctx context.Context) error {
				return acting("charge", strings.Repeat("1", int(replays.Add(1))))(ctx)
			}, paid))
			shopOrder.Start(s.Context(), "1", 0)
			return s.wake().outcome()
		},
	}
}

func failedWorkflows() situations {
	soldOut, unavailable, twice := returning(errors.New("sold out")), returning(errors.New("503")), pawl.Backoff{Attempts: 2}
	var tried atomic.Bool
	declinedAfterTimeout := func(context.Context) error {
		if tried.Swap(true) {
			return errShopDeclined
		}
		return syscall.ECONNRESET
	}
	return situations{
		"A workflow returns an error that is not registered":        failingWith(soldOut),
		"A workflow returns a registered error":                     failingWith(returning(errShopDeclined)),
		"A workflow panics":                                         failingWith(func(context.Context) error { panic("no address") }),
		"An action uses up its attempts with an undeclared error":   failingWith(shipping(unavailable, twice)),
		"An action uses up its attempts with errors of the network": failingWith(shipping(returning(syscall.ECONNRESET), twice)),
		"An action is still in doubt after 23 hours":                failingWith(shipping(returning(syscall.ECONNRESET))),
		"An action that happens at most once loses its response":    failingWith(shipping(returning(syscall.ECONNRESET), pawl.AtMostOnce, pawl.Backoff{Timeout: time.Minute})),
		"An action that happens at most once has no timeout":        failingWith(shipping(unavailable, pawl.AtMostOnce)),
		"An action panics, and has not used its key":                failingWith(shipping(func(context.Context) error { panic("no address") })),
		"The log, after an error that is not registered":            func(s *userSite) string { return s.start(soldOut).logged("fix=") },
		"The log, while an action is retried":                       func(s *userSite) string { return s.start(shipping(unavailable)).logged("retried") },
		"The log, when an action keeps failing":                     func(s *userSite) string { return s.start(shipping(unavailable)).logged("keeps failing") },
		"The status of a run whose action is retried": func(s *userSite) string {
			return s.start(shipping(unavailable, pawl.Backoff{First: time.Hour, Max: time.Hour})).listed("503")
		},
		"The log, when a declared error follows a lost response": func(s *userSite) string {
			return s.start(shipping(declinedAfterTimeout)).logged("in doubt")
		},
		"An undo uses up its attempts": func(s *userSite) string {
			s.start(acting("charge", "120 EUR", shopRefund.Undo()), returning(errShopDeclined))
			return errorOf("", shopOrder.WaitUndos(s.Context(), "1"))
		},
		"An event is still unread when its run ends": func(s *userSite) string {
			return s.start(sleeping("grace")).wake().listed("unused_event")
		},
		"A workflow starts a run whose id is taken by a run with a different input": func(s *userSite) string {
			starting := func(input int) orderStep {
				return func(ctx context.Context) error {
					shopParcel.Start(ctx, "7", input)
					return nil
				}
			}
			return s.start(starting(1), starting(2)).listed("dropped_start")
		},
	}
}

func misusedWorkflows() situations {
	return situations{
		"An action starts another action": failingWith(shipping(acting("label", ""))),
		"A workflow sends an event with UnlessEnded": failingWith(func(ctx context.Context) error {
			return pawl.Offer(ctx, shopParcel.Ref("7"), "delivered", "yes", pawl.UnlessEnded())
		}, sleeping("grace")),
		"A workflow returns without waiting for its child": failingWith(func(ctx context.Context) error {
			shopParcel.Delegate(ctx, "7", 0)
			return nil
		}),
		"A workflow calls another workflow like a method": failingWith(func(ctx context.Context) error {
			_, err := pawl.Call(ctx, shopParcel.Ref("7"), shopParcel.Run, 0)
			return err
		}),
		"A workflow waits for the first of no events": failingWith(func(ctx context.Context) error {
			_, err := pawl.Any(ctx)
			return err
		}),
		"An action has a retry policy whose Max is below its First": failingWith(shipping(returning(nil), pawl.Backoff{First: time.Minute, Max: time.Second})),
		"A client waits for a run that does not exist": func(s *userSite) string {
			s.deploy("", shopOf())
			return s.outcome()
		},
	}
}

func TestMessagesOfTheCheck(t *testing.T) {
	charge, paid := acting("charge", "120 EUR"), awaiting("paid")
	checking := func(steps ...orderStep) func(*userSite) string {
		return func(s *userSite) string {
			s.start(charge, paid).Advance(time.Hour)
			return errorOf("", s.Check(func(app *pawl.App) {
				shopOf(steps...)(app)
			}))
		}
	}
	situations{
		"The release renames a step of an open run":        checking(acting("collect", "120 EUR"), paid),
		"The release changes the input of a recorded step": checking(acting("charge", "150 EUR"), paid),
		"The release fails in the replay of an open run":   checking(charge, returning(errors.New("no such tariff"))),
	}.addTo(t, messages.Open(t, "check").Screen)
}
