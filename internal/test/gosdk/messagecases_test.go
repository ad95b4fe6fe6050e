package gosdk

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl"
)

type Basket struct{}

type Scale struct{}

func (*Scale) Weigh(context.Context, int) error { return nil }

type secretOrder struct{ cents int }

var mistakesOfRegistration = map[string]func(*pawl.App){
	"an actor has plain data without a tag": func(app *pawl.App) { pawl.Register[Jar](app) },
	"an actor has no methods":               func(app *pawl.App) { pawl.Register[Basket](app) },
	"a method returns only an error":        func(app *pawl.App) { pawl.Register[Scale](app) },
	"an actor is not a pointer":             func(app *pawl.App) { pawl.RegisterFunc(app, func(string) Basket { return Basket{} }) },
	"an actor is registered twice": func(app *pawl.App) {
		pawl.Register[Till](app)
		pawl.Register[Till](app)
	},
	"two workflows have the same name": func(app *pawl.App) {
		pawl.RegisterWorkflow(app, mistakenOrder, shipOrder)
		pawl.RegisterWorkflow(app, mistakenOrder, shipOrder)
	},
	"a workflow's input has only unexported fields": func(app *pawl.App) {
		pawl.RegisterWorkflow(app, "order", func(_ context.Context, o secretOrder) (int, error) { return o.cents, nil })
	},
	"an actor gets the option Keep":         func(app *pawl.App) { pawl.Register[Till](app, pawl.Keep(time.Hour)) },
	"an option names another type's method": func(app *pawl.App) { pawl.Register[Till](app, pawl.ReadOnly((*counter).Get)) },
	"the app calls an actor": func(app *pawl.App) {
		panic(onlyError(pawl.Call(app.Context(context.Background()), barTill, (*Till).Add, 1)))
	},
}

var mistakesOfClients = map[string]func(context.Context, *pawl.App) error{
	"a call has a plain context": func(context.Context, *pawl.App) error {
		return onlyError(pawl.Call(context.Background(), barTill, (*Till).Add, 1)) //nolint:contextcheck // the mistake
	},
	"a call names a closure": func(ctx context.Context, _ *pawl.App) error {
		return onlyError(pawl.Call(ctx, barTill, func(*Till, context.Context, int) (int, error) { return 0, nil }, 1))
	},
	"a call has an empty id": func(ctx context.Context, _ *pawl.App) error {
		return onlyError(pawl.Call(ctx, pawl.Actor[*Till](""), (*Till).Add, 1))
	},
	"a method is called directly": func(ctx context.Context, _ *pawl.App) error { return onlyError(new(Till).Add(ctx, 1)) },
	"an action is started": func(ctx context.Context, _ *pawl.App) error {
		return onlyError(pawl.ActOn(ctx, "ship", shipOrder, 1))
	},
	"a call has Once": func(ctx context.Context, _ *pawl.App) error {
		return onlyError(pawl.Call(ctx, barTill, (*Till).Add, 1, pawl.Once("add")))
	},
	"a tell has an undo": func(ctx context.Context, _ *pawl.App) error {
		return pawl.Tell(ctx, barTill, (*Till).Add, 1, pawl.Undo(barTill, (*Till).Add, -1))
	},
	"a tell has NewRun": func(ctx context.Context, _ *pawl.App) error {
		return pawl.Tell(ctx, barTill, (*Till).Add, 1, pawl.NewRun("k"))
	},
	"a tell goes to a read-only method": func(ctx context.Context, _ *pawl.App) error { return pawl.Tell(ctx, barTill, (*Till).Peek, 1) },
	"a read-only method is called that writes": func(ctx context.Context, _ *pawl.App) error {
		return onlyError(pawl.Call(ctx, barTill, (*Till).Peek, 1))
	},
	"an event has a delay": func(ctx context.Context, _ *pawl.App) error {
		return pawl.Offer(ctx, mistakenOrder.Ref("1"), "paid", 1, pawl.After(time.Hour))
	},
	"a workflow is registered after Start": func(_ context.Context, app *pawl.App) error {
		pawl.RegisterWorkflow(app, "trial", shipOrder)
		return nil
	},
	"Start is called twice": func(ctx context.Context, app *pawl.App) error { return app.Start(ctx) },
}

var mistakesOfMethods = map[string]func(context.Context, *Till) error{
	"an action changes a durable field": func(ctx context.Context, t *Till) (err error) {
		_, _ = pawl.Act(ctx, "count", func(ctx context.Context) (int, error) {
			err = errorOrPanic(func() error { return onlyError(t.Add(ctx, 1)) })
			return 0, nil
		}, pawl.ReadStep)
		return errors.New(err.Error())
	},
	"a tail call is not returned": func(ctx context.Context, _ *Till) error {
		_, _ = pawl.TailSelf(ctx, (*Till).Add, 1)
		return nil
	},
	"the error of a tail call is wrapped": func(ctx context.Context, _ *Till) error {
		return fmt.Errorf("add: %w", onlyError(pawl.TailSelf(ctx, (*Till).Add, 1)))
	},
	"a call has a delay": func(ctx context.Context, _ *Till) error {
		return onlyError(pawl.Call(ctx, barTill, (*Till).Add, 1, pawl.After(time.Hour)))
	},
	"a detached call has an undo": func(ctx context.Context, _ *Till) error {
		return onlyError(pawl.Call(pawl.Detach(ctx), barTill, (*Till).Add, 1, pawl.Undo(barTill, (*Till).Add, -1)))
	},
	"Answer is called outside of an action": func(ctx context.Context, _ *Till) error {
		return pawl.Answer(ctx, mistakenOrder.Ref("1"), "paid", 1)
	},
	"DropUndos is called": func(ctx context.Context, _ *Till) error { return pawl.DropUndos(ctx) },
	"SetLabel is called":  func(ctx context.Context, _ *Till) error { return pawl.SetLabel(ctx, "customer", "ann") },
	"Branches is called":  func(ctx context.Context, _ *Till) error { return onlyError(pawl.Branches[int](ctx, 0).Wait()) },
}

// insideAction makes a mistake in the action "ship".
func insideAction(mistake func(context.Context) error) func(context.Context, func(error)) {
	return func(ctx context.Context, found func(error)) {
		_, _ = pawl.Act(ctx, "ship", func(ctx context.Context) (int, error) {
			found(mistake(ctx))
			return 0, nil
		})
	}
}

var mistakesOfWorkflows = map[string]func(ctx context.Context, found func(error)){
	"an action starts an action": insideAction(func(ctx context.Context) error { return onlyError(pawl.ActOn(ctx, "label", shipOrder, 1)) }),
	"an action calls an actor":   insideAction(func(ctx context.Context) error { return onlyError(pawl.Call(ctx, barTill, (*Till).Add, 1)) }),
	"an action sleeps":           insideAction(func(ctx context.Context) error { return pawl.Sleep(ctx, "pause", time.Hour) }),
	"an undo function has other types than its step": func(ctx context.Context, found func(error)) {
		found(onlyError(pawl.ActOn(ctx, "ship", shipOrder, 1, mistakenRefund.Undo())))
	},
	"a wait has a context with a timeout": func(ctx context.Context, found func(error)) {
		ctx, cancel := context.WithTimeout(ctx, time.Hour)
		defer cancel()
		found(onlyError(pawl.Receive[int](ctx, "paid")))
	},
	"Any gets nil":    func(ctx context.Context, found func(error)) { found(onlyError(pawl.Any(ctx, nil))) },
	"Count is called": func(ctx context.Context, found func(error)) { found(onlyError(pawl.Count[*Till](ctx, "total"))) },
	"SaveProgress is called outside of an action": func(ctx context.Context, found func(error)) { found(pawl.SaveProgress(ctx, 1)) },
	"Steps is called outside of an action": func(ctx context.Context, found func(error)) {
		found(onlyError(mistakenOrder.Steps(ctx, "2")))
	},
}
