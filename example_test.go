// The examples of actors share one file, since pkg.go.dev runs only those whose helpers are in their file.

package pawl_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"time"

	"github.com/pawl-go/pawl"
)

// Deposit is the argument of Account.Deposit.
type Deposit struct {
	Amount int64 `json:"amount"`
}

// Account has a durable balance.
type Account struct{ balance pawl.Value[int64] }

// Deposit adds to the balance and returns the new one: exactly once.
func (a *Account) Deposit(ctx context.Context, d Deposit) (int64, error) {
	return a.balance.Update(ctx, func(b int64) int64 { return b + d.Amount }), nil
}

// Balance returns the balance. It is read-only, so it does not wait for other methods.
func (a *Account) Balance(ctx context.Context, _ pawl.None) (int64, error) {
	return a.balance.Get(ctx), nil
}

// example starts an app in a new directory and returns a context for calls.
func example(register func(app *pawl.App)) (ctx context.Context, app *pawl.App, stop func()) {
	dir, err := os.MkdirTemp("", "pawl-example-")
	if err != nil {
		log.Fatal(err)
	}
	app, err = pawl.Open(context.Background(), "local:"+dir+"?durability=process", pawl.Config{App: "bank"})
	if err != nil {
		log.Fatal(err)
	}
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
	register(app)
	if err := app.Start(context.Background()); err != nil {
		log.Fatal(err)
	}
	return app.Context(context.Background()), app, func() {
		app.Close()
		os.RemoveAll(dir)
	}
}

func accounts(app *pawl.App) {
	pawl.Register[Account](app, pawl.ReadOnly((*Account).Balance))
}

func Example() {
	dir, err := os.MkdirTemp("", "pawl-example-")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	ctx := context.Background()

	app, err := pawl.Open(ctx, "local:"+dir+"?durability=process", pawl.Config{App: "bank"})
	if err != nil {
		log.Fatal(err)
	}
	defer app.Close()
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
	pawl.Register[Account](app)
	if err := app.Start(ctx); err != nil {
		log.Fatal(err)
	}
	balance, err := pawl.Call(app.Context(ctx), pawl.Actor[*Account]("alice"), (*Account).Deposit, Deposit{Amount: 5})
	fmt.Println(balance, err)
	// Output: 5 <nil>
}

func ExampleCall() {
	ctx, _, stop := example(accounts)
	defer stop()
	alice := pawl.Actor[*Account]("alice")
	pawl.Call(ctx, alice, (*Account).Deposit, Deposit{Amount: 5})
	balance, err := pawl.Call(ctx, alice, (*Account).Balance, pawl.None{})
	fmt.Println(balance, err)
	// Output: 5 <nil>
}

func ExampleKey() {
	ctx, _, stop := example(accounts)
	defer stop()
	alice := pawl.Actor[*Account]("alice")
	for range 3 { // a client that tries again
		balance, err := pawl.Call(ctx, alice, (*Account).Deposit, Deposit{Amount: 5}, pawl.Key("order 17"))
		fmt.Println(balance, err)
	}
	// Output:
	// 5 <nil>
	// 5 <nil>
	// 5 <nil>
}

func ExampleGo() {
	ctx, _, stop := example(accounts)
	defer stop()
	a := pawl.Go(ctx, pawl.Actor[*Account]("alice"), (*Account).Deposit, Deposit{Amount: 5})
	b := pawl.Go(ctx, pawl.Actor[*Account]("bob"), (*Account).Deposit, Deposit{Amount: 7})
	fmt.Println(a.Wait(ctx))
	fmt.Println(b.Wait(ctx))
	// Output:
	// 5 <nil>
	// 7 <nil>
}

func ExampleTell() {
	ctx, _, stop := example(accounts)
	defer stop()
	alice := pawl.Actor[*Account]("alice")
	if err := pawl.Tell(ctx, alice, (*Account).Deposit, Deposit{Amount: 5}); err != nil {
		log.Fatal(err) // the request was not recorded
	}
	// An actor runs the requests of one sender in order.
	balance, _ := pawl.Call(ctx, alice, (*Account).Deposit, Deposit{})
	fmt.Println(balance)
	// Output: 5
}

func ExampleGo_outside() {
	ctx, _, stop := example(accounts)
	defer stop()
	f := pawl.Go(ctx, pawl.Actor[*Account]("alice"), (*Account).Deposit, Deposit{Amount: 5})
	if err := f.Err(); err != nil {
		log.Fatal(err)
	}
	id := f.ID() // any process can wait for this id

	fmt.Println(pawl.Attach[int64](ctx, id).Wait(ctx))
	// Output: 5 <nil>
}

func ExampleAttach() {
	ctx, _, stop := example(accounts)
	defer stop()
	_, err := pawl.Attach[int64](ctx, "77-1").Wait(ctx)
	fmt.Println(errors.Is(err, pawl.ErrNotFound))
	// Output: true
}

func ExampleCallRaw() {
	ctx, _, stop := example(accounts)
	defer stop()
	out, err := pawl.CallRaw(ctx, "Account", "alice", "Deposit", []byte(`{"amount": 5}`))
	fmt.Println(string(out), err)
	// Output: 5 <nil>
}

func ExampleApp_Run() {
	dir, err := os.MkdirTemp("", "pawl-example-")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	app, err := pawl.Open(context.Background(), "local:"+dir, pawl.Config{App: "bank"})
	if err != nil {
		log.Fatal(err)
	}
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
	pawl.Register[Account](app)

	// In a program: signal.NotifyContext(context.Background(), os.Interrupt).
	ctx, interrupt := context.WithCancel(context.Background())
	time.AfterFunc(10*time.Millisecond, interrupt)
	fmt.Println(app.Run(ctx))
	// Output: <nil>
}

func ExampleApp_Admin() {
	ctx, app, stop := example(accounts)
	defer stop()
	admin := app.Admin()
	admin.Pause(ctx, "Account", "alice")
	f := pawl.Go(ctx, pawl.Actor[*Account]("alice"), (*Account).Deposit, Deposit{Amount: 5})
	if err := f.Err(); err != nil {
		log.Fatal(err)
	}
	for inv, err := range admin.Invocations(ctx, pawl.Query{Type: "Account"}) {
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(inv.Actor, inv.Method, string(inv.Input), string(inv.Status)+":", inv.Why)
	}
	admin.Cancel(ctx, f.ID(), "closed")
	_, err := f.Wait(ctx)
	fmt.Println(errors.Is(err, pawl.ErrCanceled))
	// Output:
	// alice Deposit {"amount":5} queued: Account/alice is paused
	// true
}

// Transfer is the argument of Account.Send.
type Transfer struct {
	To     pawl.Ref[*Account]
	Amount int64
}

// Send moves money, and returns the balance of the other account. The withdrawal and the request
// for the deposit are one record, so no failure comes between them.
func (a *Account) Send(ctx context.Context, t Transfer) (int64, error) {
	a.balance.Update(ctx, func(b int64) int64 { return b - t.Amount })
	return pawl.TailCall(ctx, t.To, (*Account).Deposit, Deposit{Amount: t.Amount})
}

func ExampleTailCall() {
	ctx, _, stop := example(accounts)
	defer stop()
	alice, bob := pawl.Actor[*Account]("alice"), pawl.Actor[*Account]("bob")
	fmt.Println(pawl.Call(ctx, alice, (*Account).Send, Transfer{To: bob, Amount: 5}))
	// Output: 5 <nil>
}

// RoomAPI has the methods of a room, for callers that do not import its implementation.
type RoomAPI interface {
	Join(ctx context.Context, guest string) (int, error)
}

// Rooms is the actor type with these methods.
const Rooms pawl.Type[RoomAPI] = "Room"

// room implements it.
type room struct {
	guests pawl.Map[string, time.Time]
}

func (*room) ActorType() string { return "Room" }

func (r *room) Join(ctx context.Context, guest string) (int, error) {
	r.guests.Set(ctx, guest, time.Unix(0, 0))
	return r.guests.Len(ctx)
}

func (r *room) List(ctx context.Context, from string) ([]string, error) {
	var names []string
	for guest, err := range r.guests.From(ctx, from) {
		if err != nil {
			return nil, err
		}
		names = append(names, guest.Key)
	}
	return names, nil
}

func rooms(app *pawl.App) { pawl.Register[room](app) }

func ExampleType() {
	ctx, _, stop := example(rooms)
	defer stop()
	n, err := pawl.Call(ctx, Rooms.Actor("lobby"), RoomAPI.Join, "Ada")
	fmt.Println(n, err)
	// Output: 1 <nil>
}

func ExampleMap() {
	ctx, _, stop := example(rooms)
	defer stop()
	for _, guest := range []string{"Grace", "Ada", "Barbara"} {
		pawl.Call(ctx, Rooms.Actor("lobby"), RoomAPI.Join, guest)
	}
	fmt.Println(pawl.Call(ctx, pawl.Actor[*room]("lobby"), (*room).List, "B"))
	// Output: [Barbara Grace] <nil>
}

// ErrNoStock travels by its code.
var ErrNoStock = errors.New("no stock")

// Store sells.
type Store struct {
	reminded chan string
	seen     pawl.Value[[]string]
}

// Sell fails.
func (s *Store) Sell(_ context.Context, item string) (pawl.None, error) {
	return pawl.None{}, fmt.Errorf("sell %s: %w", item, ErrNoStock)
}

// Order sells by way of another store.
func (s *Store) Order(ctx context.Context, item string) (pawl.None, error) {
	return pawl.Call(ctx, pawl.Actor[*Store]("central"), (*Store).Sell, item)
}

// Reopen is what a reminder calls.
func (s *Store) Reopen(_ context.Context, note string) (pawl.None, error) {
	s.reminded <- note
	return pawl.None{}, nil
}

// Seen edits its state in place.
func (s *Store) Seen(ctx context.Context, item string) ([]string, error) {
	s.seen.Edit(ctx, func(seen *[]string) { *seen = append(*seen, item) })
	return s.seen.Get(ctx), nil
}

// Charge acts on the outside world.
func (s *Store) Charge(ctx context.Context, amount int) (string, error) {
	return pawl.Act(ctx, "charge", func(ctx context.Context) (string, error) {
		key := pawl.StepID(ctx) // the same over all attempts
		return fmt.Sprintf("charge %d under a key of %t", amount, key != ""), nil
	})
}

// Raw looks at its state untyped.
func (s *Store) Raw(ctx context.Context, key string) (string, error) {
	value, ok, err := pawl.State(ctx).Get(ctx, key)
	return fmt.Sprintf("%s %t", value, ok), err
}

// Flaky is retried, as the infrastructure's errors are.
func (s *Store) Flaky(ctx context.Context, _ pawl.None) (int, error) {
	if pawl.Attempt(ctx) < 3 {
		return 0, pawl.RetryAfter(errors.New("the warehouse is busy"), time.Millisecond)
	}
	return pawl.Attempt(ctx), nil
}

func stores(reminded chan string) func(app *pawl.App) {
	return func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *Store { return &Store{reminded: reminded} })
	}
}

func ExampleRegisterError() {
	pawl.RegisterError("shop.no_stock", ErrNoStock) // once, usually in func init
	ctx, _, stop := example(stores(nil))
	defer stop()
	_, err := pawl.Call(ctx, pawl.Actor[*Store]("corner"), (*Store).Order, "tea")
	fmt.Println(err, errors.Is(err, ErrNoStock))
	// Output: sell tea: no stock true
}

func ExampleSchedule() {
	reminded := make(chan string, 1)
	ctx, _, stop := example(stores(reminded))
	defer stop()
	corner := pawl.Actor[*Store]("corner")
	err := pawl.Schedule(ctx, corner, "reopen", (*Store).Reopen, "good morning", pawl.After(time.Millisecond))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(<-reminded)
	// Output: good morning
}

func ExampleEvery() {
	ctx, _, stop := example(stores(nil))
	defer stop()
	corner := pawl.Actor[*Store]("corner")
	monday := time.Date(2100, 1, 4, 8, 0, 0, 0, time.UTC)
	when := pawl.Every(7 * 24 * time.Hour).From(monday).Misfire(pawl.FireOnce)
	if err := pawl.Schedule(ctx, corner, "week", (*Store).Reopen, "a new week", when); err != nil {
		log.Fatal(err)
	}
	reminders, _ := pawl.Schedules(ctx, corner)
	fmt.Println(reminders[0].Name, reminders[0].Next.UTC(), reminders[0].Every)
	fmt.Println(pawl.Unschedule(ctx, corner, "week"))
	// Output:
	// week 2100-01-04 08:00:00 +0000 UTC 168h0m0s
	// <nil>
}

func ExampleValue_Edit() {
	ctx, _, stop := example(stores(nil))
	defer stop()
	corner := pawl.Actor[*Store]("corner")
	pawl.Call(ctx, corner, (*Store).Seen, "tea")
	fmt.Println(pawl.Call(ctx, corner, (*Store).Seen, "milk"))
	// Output: [tea milk] <nil>
}

func ExampleState() {
	ctx, _, stop := example(stores(nil))
	defer stop()
	corner := pawl.Actor[*Store]("corner")
	pawl.Call(ctx, corner, (*Store).Seen, "tea")
	fmt.Println(pawl.Call(ctx, corner, (*Store).Raw, "seen"))
	// Output: ["tea"] true <nil>
}

func ExampleAct() {
	ctx, _, stop := example(stores(nil))
	defer stop()
	fmt.Println(pawl.Call(ctx, pawl.Actor[*Store]("corner"), (*Store).Charge, 5))
	// Output: charge 5 under a key of true <nil>
}

func ExampleRetryAfter() {
	ctx, _, stop := example(stores(nil))
	defer stop()
	fmt.Println(pawl.Call(ctx, pawl.Actor[*Store]("corner"), (*Store).Flaky, pawl.None{}))
	// Output: 3 <nil>
}

// QuotaError is an error with data, which errors.As finds in every process.
type QuotaError struct{ Left int }

func (e *QuotaError) Error() string { return fmt.Sprintf("%d left", e.Left) }

// Clerk is the actor of the examples below.
type Clerk struct {
	greeting string // memory only: from newClerk
	visits   pawl.Value[int]
}

func newClerk(id string) *Clerk { return &Clerk{greeting: "I am " + id} }

// Greet returns a greeting with the actor's own name.
func (c *Clerk) Greet(ctx context.Context, guest string) (string, error) {
	self := pawl.Self(ctx, c)
	return fmt.Sprintf("%s (%v), hello %s", c.greeting, self, guest), nil
}

// Visit counts a visit.
func (c *Clerk) Visit(ctx context.Context, _ pawl.None) (int, error) {
	return c.visits.Update(ctx, func(n int) int { return n + 1 }), nil
}

// Visits returns the number of visits.
func (c *Clerk) Visits(ctx context.Context, _ pawl.None) (int, error) {
	n, _ := c.visits.Lookup(ctx)
	return n, nil
}

// Twice visits another clerk once, even if it is retried.
func (c *Clerk) Twice(ctx context.Context, other pawl.Ref[*Clerk]) (int, error) {
	pawl.Call(ctx, other, (*Clerk).Visit, pawl.None{}, pawl.Once("visit"))
	return pawl.Call(ctx, other, (*Clerk).Visit, pawl.None{}, pawl.Once("visit"))
}

// Later begins a call that continues after the method has ended.
func (c *Clerk) Later(ctx context.Context, other pawl.Ref[*Clerk]) (string, error) {
	f := pawl.Go(pawl.Detach(ctx), other, (*Clerk).Visit, pawl.None{})
	return f.ID(), nil
}

// Countdown runs n steps, each of which is recorded.
func (c *Clerk) Countdown(ctx context.Context, n int) (string, error) {
	if n == 0 {
		return "lift-off", nil
	}
	return pawl.TailSelf(ctx, (*Clerk).Countdown, n-1)
}

// Buy fails with a QuotaError.
func (c *Clerk) Buy(context.Context, pawl.None) (pawl.None, error) {
	return pawl.None{}, fmt.Errorf("buy: %w", &QuotaError{Left: 2})
}

// Ask returns an error that rules out a retry.
func (c *Clerk) Ask(context.Context, pawl.None) (pawl.None, error) {
	return pawl.None{}, pawl.Final(&pawl.Error{Code: pawl.ErrOverloaded})
}

func clerks(app *pawl.App) {
	pawl.RegisterFunc(app, newClerk,
		pawl.ReadOnly((*Clerk).Visits),
		pawl.Formerly("Hello", (*Clerk).Greet))
}

func ExampleRegister() {
	ctx, _, stop := example(func(app *pawl.App) {
		pawl.Register[Account](app, pawl.ReadOnly((*Account).Balance), pawl.MaxLive(10_000))
	})
	defer stop()
	fmt.Println(pawl.Call(ctx, pawl.Actor[*Account]("alice"), (*Account).Balance, pawl.None{}))
	// Output: 0 <nil>
}

func ExampleRegisterFunc() {
	ctx, _, stop := example(func(app *pawl.App) { pawl.RegisterFunc(app, newClerk) })
	defer stop()
	fmt.Println(pawl.Call(ctx, pawl.Actor[*Clerk]("Bob"), (*Clerk).Greet, "Ada"))
	// Output: I am Bob (Clerk/Bob), hello Ada <nil>
}

func ExampleFormerly() {
	ctx, _, stop := example(clerks)
	defer stop()
	out, err := pawl.CallRaw(ctx, "Clerk", "Bob", "Hello", []byte(`"Ada"`)) // a caller not yet deployed
	fmt.Println(string(out), err)
	// Output: "I am Bob (Clerk/Bob), hello Ada" <nil>
}

func ExampleReadOnly() {
	ctx, _, stop := example(clerks)
	defer stop()
	bob := pawl.Actor[*Clerk]("Bob")
	pawl.Call(ctx, bob, (*Clerk).Visit, pawl.None{})
	fmt.Println(pawl.Call(ctx, bob, (*Clerk).Visits, pawl.None{}))
	// Output: 1 <nil>
}

func ExampleOnce() {
	ctx, _, stop := example(clerks)
	defer stop()
	fmt.Println(pawl.Call(ctx, pawl.Actor[*Clerk]("Bob"), (*Clerk).Twice, pawl.Actor[*Clerk]("Eve")))
	// Output: 1 <nil>
}

func ExampleDetach() {
	ctx, _, stop := example(clerks)
	defer stop()
	id, err := pawl.Call(ctx, pawl.Actor[*Clerk]("Bob"), (*Clerk).Later, pawl.Actor[*Clerk]("Eve"))
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(pawl.Attach[int](ctx, id).Wait(ctx))
	// Output: 1 <nil>
}

func ExampleTailSelf() {
	ctx, _, stop := example(clerks)
	defer stop()
	fmt.Println(pawl.Call(ctx, pawl.Actor[*Clerk]("Bob"), (*Clerk).Countdown, 3))
	// Output: lift-off <nil>
}

func ExampleRegisterErrorType() {
	pawl.RegisterErrorType[*QuotaError]("shop.quota") // once, usually in func init
	ctx, _, stop := example(clerks)
	defer stop()
	_, err := pawl.Call(ctx, pawl.Actor[*Clerk]("Bob"), (*Clerk).Buy, pawl.None{})
	quota, ok := errors.AsType[*QuotaError](err)
	fmt.Println(err, ok, quota.Left)
	// Output: buy: 2 left true 2
}

func ExampleFinal() {
	ctx, _, stop := example(clerks)
	defer stop()
	_, err := pawl.Call(ctx, pawl.Actor[*Clerk]("Bob"), (*Clerk).Ask, pawl.None{})
	fmt.Println(errors.Is(err, pawl.ErrOverloaded), pawl.Temporary(err))
	// Output: true false
}

func ExampleTemporary() {
	err := fmt.Errorf("reserve: %w", &pawl.Error{Code: pawl.ErrUnavailable})
	fmt.Println(pawl.Temporary(err), pawl.Temporary(pawl.Final(err)))
	// Output: true false
}

func ExampleApp_Middleware() {
	_, app, stop := example(clerks)
	defer stop()
	handler := app.Middleware(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n, err := pawl.Call(r.Context(), pawl.Actor[*Clerk]("Bob"), (*Clerk).Visit, pawl.None{})
		fmt.Fprintln(w, n, err)
	}))

	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequestWithContext(context.Background(), http.MethodGet, "/", nil))
	fmt.Print(w.Body)
	// Output: 1 <nil>
}
