package manual

import (
	"cmp"
	"context"
	"log/slog"
	"net/url"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// snippet: account

type Account struct{ balance pawl.Value[int] }

func (a *Account) Deposit(ctx context.Context, cents int) (int, error) {
	return a.balance.Update(ctx, func(n int) int { return n + cents }), nil
}

// snippet: chat

type Chat struct{ messages pawl.Log[string] }

func (c *Chat) Send(ctx context.Context, prompt string) (pawl.None, error) {
	reply, err := pawl.Act(ctx, "reply", func(ctx context.Context) (string, error) {
		return streamModel(prompt, func(word string) { c.messages.Preview(ctx, word) })
	}, pawl.Backoff{Timeout: 2 * time.Minute})
	c.messages.Append(ctx, reply) // discarded if the method returns an error
	return pawl.None{}, err
}

func (c *Chat) Count(ctx context.Context, _ pawl.None) (int, error) { // registered as ReadOnly
	return c.messages.Len(ctx), nil
}

// snippet: index

type Ticket struct {
	status pawl.Value[string] `pawl:"status,index"`
}

func (t *Ticket) Move(ctx context.Context, status string) (pawl.None, error) {
	t.status.Set(ctx, status)
	return pawl.None{}, nil
}

// snippet: compound-index

type Listing struct {
	seller, status, title pawl.Value[string]
	ends                  pawl.Value[time.Time]
	price                 pawl.Value[int]
}

func registerListing(app *pawl.App) {
	pawl.Register[Listing](app, pawl.Index("seller", "ends").Where("status", "open"))
}

// end of snippet

func (a *Listing) Open(ctx context.Context, days int) (pawl.None, error) {
	a.seller.Set(ctx, "ann")
	a.status.Set(ctx, "open")
	a.title.Set(ctx, pawl.Self(ctx, a).ID)
	a.ends.Set(ctx, time.Date(2030, 1, days, 0, 0, 0, 0, time.UTC))
	a.price.Set(ctx, 10*days)
	return pawl.None{}, nil
}

// snippet: label

const Delivery pawl.Workflow[string, string] = "delivery"

func delivery(ctx context.Context, customer string) (string, error) {
	if err := pawl.SetLabel(ctx, "customer", customer); err != nil {
		return "", err
	}
	return pawl.ActOn(ctx, "ship", complete, customer)
}

// snippet: renamed-field

type Money struct {
	Amount int `pawl:",was=Cents"`
}

type Wallet struct{ money pawl.Value[Money] }

func (w *Wallet) Add(ctx context.Context, n int) (int, error) {
	w.money.Edit(ctx, func(m *Money) { m.Amount += n })
	return w.money.Get(ctx).Amount, nil
}

// end of snippet

type Meter struct{ total pawl.Value[int] }

func (m *Meter) Add(ctx context.Context, n int) (int, error) {
	return m.total.Update(ctx, func(total int) int { return total + n }), nil
}

func registerActors(app *pawl.App) {
	register(app)
	pawl.RegisterWorkflow(app, Delivery, delivery)
	pawl.RegisterWorkflow(app, Summary, summary)
	pawl.Register[Account](app)
	pawl.Register[Chat](app, pawl.ReadOnly((*Chat).Count))
	pawl.Register[Ticket](app)
	registerListing(app)
	pawl.RegisterWorkflow(app, ChatExport, chatExport)
	pawl.Register[Wallet](app)
	// snippet: one-commit
	pawl.Register[Meter](app, pawl.ActionsOnly())
	// snippet: hook
	app.Around(func(ctx context.Context, op pawl.Op, next func(context.Context) error) {
		if err := next(ctx); err != nil {
			slog.Warn("failed", "actor", op.Actor, "name", op.Name, "error", err)
		}
	})
	// end of snippet
}

func (s stage) actors() {
	s.play("actors", registerActors, func(ctx context.Context, w *pawltest.World) {
		// snippet: account
		// In a handler, a workflow or another actor:
		balance, err := pawl.Call(ctx, pawl.Actor[*Account]("ann"), (*Account).Deposit, 500)
		// end of snippet
		say(must(balance, err))
		say(must(pawl.Call(ctx, pawl.Actor[*Meter]("gas"), (*Meter).Add, 3)))
		say(must(pawl.Call(ctx, pawl.Actor[*Wallet]("ann"), (*Wallet).Add, 10)))
		followChat(ctx)
		followSummary(ctx)
		findTickets(ctx)
		findListings(ctx)
		say(must(ChatExport.Start(ctx, "1", "ann").Wait(ctx)))
		findRuns(ctx)
		check(eraseCustomer(ctx, w.Admin(), "ann"))
		must(showDeliveries(ctx, "ann", ""))
		say(must(pawl.Call(ctx, pawl.Actor[*Account]("ann"), (*Account).Deposit, 1)))
		// snippet: foreign
		const Shipping pawl.Workflow[string, string] = "delivery" // another worker runs this workflow
		label, err := Shipping.Start(ctx, "18", "bo").Wait(ctx)
		// end of snippet
		say(must(label, err))
	})
	say("# check")
	app := must(pawl.Open(s.Context(), "local:"+s.TempDir(), pawl.Config{App: "manual"}))
	check(checkBuild(s.Context(), app))
	say("0 findings")
}

// snippet: check

func checkBuild(ctx context.Context, app *pawl.App) error {
	defer app.Close()
	register(app)
	return app.Check(ctx) // in place of app.Start
}

// end of snippet

func followChat(ctx context.Context) {
	chat, cursor := pawl.Actor[*Chat]("ann"), ""
	must(pawl.Call(ctx, chat, (*Chat).Send, "hello"))
	show := func(update pawl.Update[string]) bool {
		say(update.Value)
		return false
	}
	// snippet: follow
	for update, err := range pawl.Follow[string](ctx, chat, "messages", cursor) {
		if err != nil || !show(update) {
			break
		}
	}
	// end of snippet
	showCount := func(count int) bool {
		say(count)
		return false
	}
	// snippet: watch
	for count, err := range pawl.Watch(ctx, chat, (*Chat).Count, pawl.None{}) {
		if err != nil || !showCount(count) {
			break
		}
	}
	// end of snippet
}

func findTickets(ctx context.Context) error {
	must(pawl.Call(ctx, pawl.Actor[*Ticket]("t1"), (*Ticket).Move, "waiting"))
	// snippet: find
	for found, err := range pawl.Find[*Ticket](ctx, "status", "waiting") {
		if err != nil {
			return err
		}
		say(found.Ref.ID)
	}
	counts, err := pawl.Count[*Ticket](ctx, "status") // map[waiting:1]
	// end of snippet
	say(counts["waiting"])
	return err
}

func findListings(ctx context.Context) error {
	must(pawl.Call(ctx, pawl.Actor[*Listing]("vase"), (*Listing).Open, 1))
	must(pawl.Call(ctx, pawl.Actor[*Listing]("lamp"), (*Listing).Open, 3))
	// snippet: compound-find
	for found, err := range pawl.Find[*Listing](ctx, "ends", pawl.Range{},
		pawl.Where("seller", "ann"), pawl.Where("status", "open"), pawl.Descending(), pawl.Fields("title", "price")) {
		var title string
		var price int
		if err := cmp.Or(err, found.Scan(&title, &price)); err != nil {
			return err
		}
		say(title, price)
	}
	// end of snippet
	return nil
}

// snippet: my-runs
func showDeliveries(ctx context.Context, customer, cursor string) (next string, err error) {
	q := pawl.Query{Label: "customer=" + url.PathEscape(customer), Limit: 20, Cursor: cursor, Values: true}
	page, err := Delivery.Page(ctx, q)
	for _, run := range page.Runs {
		say(run.ID, run.Status, run.Input, run.Result)
	}
	return page.Next, err // "" on the last page
}

// end of snippet

// snippet: erase

// eraseCustomer takes app.Admin().
func eraseCustomer(ctx context.Context, admin *pawl.Admin, id string) error {
	erased, err := admin.EraseMany(ctx, pawl.Erasure{
		Labels: map[string]string{"customer": id},
		Actors: []pawl.ActorName{{Type: "Account", ID: id}},
	})
	if err == nil {
		say("erased runs:", len(erased.Runs))
	}
	return err
}

// end of snippet

func findRuns(ctx context.Context) error {
	must(Delivery.Start(ctx, "17", "ann").Wait(ctx))
	must(showDeliveries(ctx, "ann", ""))
	// snippet: runs
	steps, err := Delivery.Steps(ctx, "17")
	// end of snippet
	say(steps[0].Name)
	return err
}
