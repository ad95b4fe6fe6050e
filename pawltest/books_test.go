package pawltest_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// These tests are the cases in which features meet: see docs/internals/books.md.

// till is a bank that honours keys, and the code of the actors that use it.
type till struct {
	sync.Mutex
	asked    map[string]int    // by card
	charges  map[string]string // the card of each key
	refunded map[string]bool
	events   []string
	code     map[string]func(context.Context) (string, error) // by the argument of Payer.Do
}

var errDeclined = pawl.Final(errors.New("declined"))

// Payer runs the code that a test has given to the till.
type Payer struct{ till *till }

func payer(id string) pawl.Ref[*Payer] { return pawl.Actor[*Payer](id) }

func (p *Payer) Do(ctx context.Context, what string) (string, error) { return p.till.code[what](ctx) }

func (p *Payer) Limited(ctx context.Context, what string) (string, error) { return p.Do(ctx, what) }

func (p *Payer) Refund(ctx context.Context, slow time.Duration) (string, error) {
	return pawl.Act(ctx, "refund", func(context.Context) (string, error) {
		<-time.After(slow)
		p.till.Lock()
		defer p.till.Unlock()
		p.till.refunded[pawl.UndoneID(ctx)] = true
		return "", nil
	})
}

func (p *Payer) Ended(context.Context, pawl.Result[pawl.None]) (string, error) {
	return p.till.note("deferred")
}

func newTill(w *pawltest.World, opts ...pawl.TypeOption) (*till, *pawltest.Component) {
	b := &till{asked: map[string]int{}, charges: map[string]string{}, refunded: map[string]bool{}, code: map[string]func(context.Context) (string, error){}}
	opts = append(opts, pawl.Limited((*Payer).Limited, pawl.Limit{Name: "desk", AtOnce: 2}))
	return b, w.Host(func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *Payer { return &Payer{b} }, opts...)
		pawl.RegisterWorkflow(app, tillRun, (&Payer{b}).Do)
	})
}

// tillRun is Payer.Do as a workflow.
const tillRun pawl.Workflow[string, string] = "till"

func (b *till) note(event string) (string, error) {
	b.Lock()
	defer b.Unlock()
	b.events = append(b.events, event)
	return event, nil
}

// charge is an action on a card. Its first requests end with the given errors; all but errDeclined come after the charge.
func (b *till) charge(ctx context.Context, card string, errs []error, opts ...pawl.ActOption) (string, error) {
	return pawl.Act(ctx, card, func(ctx context.Context) (_ string, err error) {
		b.Lock()
		defer b.Unlock()
		if b.asked[card]++; b.asked[card] <= len(errs) {
			err = errs[b.asked[card]-1]
		}
		if !errors.Is(err, errDeclined) {
			b.charges[pawl.StepID(ctx)] = card
		}
		return card, err
	}, opts...)
}

// standing returns the cards of the charges that stand.
func (b *till) standing(w *pawltest.World) string {
	w.Advance(time.Second)
	w.Settle()
	b.Lock()
	defer b.Unlock()
	var cards []string
	for key, card := range b.charges {
		if !b.refunded[key] {
			cards = append(cards, card)
		}
	}
	slices.Sort(cards)
	return strings.Join(cards, " ")
}

func (b *till) twoCards(ctx context.Context, opts ...pawl.ActOption) {
	if _, err := b.charge(ctx, "first", []error{errDeclined}, opts...); err != nil {
		_, _ = b.charge(ctx, "second", nil, opts...)
	}
}

var (
	refund     = pawl.Undo(payer("a"), (*Payer).Refund, 0)
	timesOut   = []error{context.DeadlineExceeded}
	oneAttempt = pawl.Backoff{Attempts: 1}
)

// The second card has paid, so no later attempt tries the first again.
func TestSecondCardAfterARetry(t *testing.T) {
	for name, endFirstAttempt := range map[string]func(context.Context) error{
		"a retry":    func(context.Context) error { return pawl.Retry(errors.New("no mail")) },
		"a time-out": func(ctx context.Context) error { <-ctx.Done(); return nil },
		"a resume":   func(context.Context) error { panic("a bug") },
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			b, _ := newTill(w, pawl.Backoff{Timeout: time.Minute})
			b.code["buy"] = func(ctx context.Context) (string, error) {
				if b.twoCards(ctx, refund); pawl.Attempt(ctx) == 1 {
					return "", endFirstAttempt(ctx)
				}
				return "", nil
			}
			f := pawl.Go(w.Context(), payer("a"), (*Payer).Do, "buy")
			if _, err := f.Wait(w.Context()); errors.Is(err, pawl.ErrParked) {
				_ = w.Admin().Resume(w.Context(), f.ID())
			}
			if got := b.standing(w); got != "second" || len(w.Pending()) > 0 {
				w.Errorf("after %s these stand: %q; pending: %v", name, got, w.Pending())
			}
		})
	}
}

// A resume of a failed tell asks again for its last refusal, and not for one that an effect has followed.
func TestResumeOfAFailedTell(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		b, _ := newTill(w)
		b.code["buy"] = func(ctx context.Context) (string, error) {
			b.twoCards(ctx)
			_, _ = b.charge(ctx, "tip", nil)
			return b.charge(ctx, "fee", []error{errDeclined})
		}
		_ = pawl.Tell(w.Context(), payer("a"), (*Payer).Do, "buy")
		w.Settle()
		_ = w.Admin().Resume(w.Context(), w.Pending()[0].ID)
		if got := b.standing(w); got != "fee second tip" {
			w.Errorf("these stand: %q", got)
		}
	})
}

func TestUnreachedEffectIsUndoneOrReported(t *testing.T) {
	for _, undo := range [][]pawl.ActOption{nil, {refund}} {
		pawltest.Run(t, func(w *pawltest.World) {
			b, _ := newTill(w)
			b.code["buy"] = func(ctx context.Context) (string, error) {
				if pawl.Attempt(ctx) > 1 {
					return "", nil
				}
				_, _ = b.charge(ctx, "card", nil, undo...)
				return "", pawl.Retry(errors.New("no mail"))
			}
			_, _ = pawl.Call(w.Context(), payer("a"), (*Payer).Do, "buy")
			w.Crash()
			got, reports := b.standing(w), w.Pending()
			isUndone := got == "" && len(reports) == 0
			isReported := got == "card" && len(reports) == 1 && strings.Contains(reports[0].Why, `the action "card" took effect`)
			if isUndone != (undo != nil) || isReported != (undo == nil) {
				w.Errorf("these stand: %q; reports: %+v", got, reports)
			}
		})
	}
}

func TestKeysOutlastRepetitionsAtAnyDepth(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		b, _ := newTill(w)
		for level := range 3 {
			b.code[strconv.Itoa(level)] = func(ctx context.Context) (string, error) {
				next := strconv.Itoa(level + 1)
				_, err := pawl.Call(ctx, payer(next), (*Payer).Do, next, pawl.Once("next"))
				if level == 0 {
					err = pawl.Retry(err)
				}
				return "", err
			}
		}
		b.code["3"] = func(ctx context.Context) (string, error) {
			return b.charge(ctx, "card", []error{context.DeadlineExceeded, errDeclined}, oneAttempt)
		}
		if _, err := pawl.Call(w.Context(), payer("0"), (*Payer).Do, "0"); err != nil || b.standing(w) != "card" {
			w.Errorf("%v; these stand: %q", err, b.standing(w))
		}
	}, pawltest.Failures(1))
}

func TestDoubtOutlastsTheWaitForAnAttempt(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		b, _ := newTill(w)
		b.code["buy"] = func(ctx context.Context) (string, error) {
			_, err := b.charge(ctx, "card", timesOut, oneAttempt)
			if err != nil {
				return "", pawl.RetryAfter(errors.New("later"), time.Hour)
			}
			return "", nil
		}
		var first error
		b.code["order"] = func(ctx context.Context) (string, error) {
			_, err := pawl.Call(ctx, payer("b"), (*Payer).Do, "buy", pawl.Once("buy"), pawl.Within(time.Minute))
			if first == nil {
				first = err
			}
			return "", pawl.Retry(err)
		}
		_, err := pawl.Call(w.Context(), payer("a"), (*Payer).Do, "order")
		if err != nil || !errors.Is(first, pawl.ErrCanceled) || !pawl.OutcomeUnknown(first) || b.standing(w) != "card" {
			w.Errorf("%v, after %v; these stand: %q", err, first, b.standing(w))
		}
	})
}

// delegating gives the till the code "run", which delegates n slow charges under a limit.
func (b *till) delegating(n int) {
	b.code["pay"] = func(ctx context.Context) (string, error) {
		return pawl.Act(ctx, "pay", func(context.Context) (string, error) {
			_, _ = b.note("pays")
			<-time.After(time.Second)
			return "", nil
		})
	}
	b.code["run"] = func(ctx context.Context) (string, error) {
		var all []*pawl.Question[string]
		for i := range n {
			all = append(all, pawl.Delegate(ctx, strconv.Itoa(i), payer(strconv.Itoa(i)), (*Payer).Limited, "pay"))
		}
		_, err := pawl.All(ctx, all...)
		return "", err
	}
}

func TestCancelOfManyDelegates(t *testing.T) {
	for _, crash := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			b, _ := newTill(w)
			b.delegating(60)
			f := tillRun.Start(w.Context(), "1", "run")
			w.Advance(1500 * time.Millisecond)
			if crash { // the cancel finds the two delegates that were cut off, or two others, at work
				w.Crash()
			}
			began := len(b.events)
			_ = f.Cancel(w.Context(), "stop")
			if _, err := f.Wait(w.Context()); !errors.Is(err, pawl.ErrCanceled) || len(b.events) > began {
				w.Errorf("%v; %d charges began after the cancel", err, len(b.events)-began)
			}
		})
	}
}

func TestLosersOfAnyAreUndoneOrReported(t *testing.T) {
	for _, undo := range []bool{true, false} {
		pawltest.Run(t, func(w *pawltest.World) {
			b, _ := newTill(w)
			b.code["book"] = func(ctx context.Context) (string, error) {
				b.Lock()
				b.charges[pawl.InvocationID(ctx)] = "room"
				b.Unlock()
				<-time.After(time.Second) // all three have begun before one ends
				return "", nil
			}
			b.code["trip"] = func(ctx context.Context) (string, error) {
				var rooms []pawl.Awaitable
				for _, hotel := range []string{"x", "y", "z"} {
					var opts []pawl.TellOption
					if undo {
						opts = append(opts, refund)
					}
					rooms = append(rooms, pawl.Delegate(ctx, hotel, payer(hotel), (*Payer).Do, "book", opts...))
				}
				_, err := pawl.Any(ctx, rooms...)
				return "", err
			}
			_, err := tillRun.Start(w.Context(), "1", "trip").Wait(w.Context())
			got := fmt.Sprint(b.standing(w), ", ", len(w.Pending()), " reports")
			if want := map[bool]string{true: "room, 0 reports", false: "room room room, 2 reports"}[undo]; err != nil || got != want {
				w.Errorf("%v; %s, want %s", err, got, want)
			}
		})
	}
}

func TestSecondCancelSparesTheNextInLine(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		b, _ := newTill(w)
		b.code["buy"] = func(ctx context.Context) (string, error) {
			return b.charge(ctx, "card", timesOut, pawl.Backoff{First: time.Hour}, pawl.Undo(payer("a"), (*Payer).Refund, time.Minute))
		}
		b.code["later"] = func(context.Context) (string, error) { return b.note("later") }
		_ = pawl.Tell(w.Context(), payer("a"), (*Payer).Do, "buy")
		_ = pawl.Tell(w.Context(), payer("a"), (*Payer).Do, "later")
		for range 2 {
			w.Advance(time.Second)
			_ = pawl.Cancel(w.Context(), payer("a"), "stop")
		}
		if got := b.standing(w); got != "" || len(b.events) != 1 {
			w.Errorf("these stand: %q; events: %q", got, b.events)
		}
	})
}

func TestCancelAfterARestartEndsAWait(t *testing.T) {
	for _, deadline := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			b, c := newTill(w)
			b.code["limited"] = func(context.Context) (string, error) { return b.note("runs") }
			b.code["retries"] = func(ctx context.Context) (string, error) {
				if pawl.Attempt(ctx) == 1 {
					return "", pawl.RetryAfter(errors.New("later"), time.Hour)
				}
				return b.note("runs again")
			}
			_ = w.Admin().SetLimit(w.Context(), "desk", pawl.Override{Paused: true})
			within := pawl.Within(map[bool]time.Duration{true: time.Minute, false: 24 * time.Hour}[deadline])
			waiting := []*pawl.Future[string]{
				pawl.Go(w.Context(), payer("a"), (*Payer).Limited, "limited", within),
				pawl.Go(w.Context(), payer("b"), (*Payer).Do, "retries", within),
			}
			w.Advance(time.Second)
			c.Drain()
			c.Restart()
			for _, f := range waiting {
				if !deadline {
					_ = f.Cancel(w.Context(), "stop")
				}
				w.Advance(2 * time.Minute)
			}
			_ = w.Admin().SetLimit(w.Context(), "desk", pawl.Override{})
			for _, f := range waiting {
				if _, err := f.Wait(w.Context()); !errors.Is(err, pawl.ErrCanceled) || pawl.OutcomeUnknown(err) || b.events != nil {
					w.Errorf("%v; events: %q", err, b.events)
				}
			}
		})
	}
}

func TestWaitsOfAPolicy(t *testing.T) {
	named := pawl.RetryAfter(errors.New("busy"), time.Second)
	pawltest.Run(t, func(w *pawltest.World) {
		b, _ := newTill(w)
		b.code["buy"] = func(ctx context.Context) (string, error) {
			return b.charge(ctx, "card", []error{named, named, context.DeadlineExceeded}, pawl.Backoff{First: 20 * time.Hour, Max: 100 * time.Hour})
		}
		b.code["slow"] = func(ctx context.Context) (string, error) {
			return b.charge(ctx, "other", timesOut, pawl.Backoff{First: 20 * time.Hour})
		}
		for _, what := range []string{"buy", "slow"} {
			began := time.Now() //nolint:forbidigo // the time of a world is virtual
			_, err := pawl.Call(w.Context(), payer("a"), (*Payer).Do, what)
			if took := time.Since(began); err != nil || took < 18*time.Hour || took > 21*time.Hour { //nolint:forbidigo // as above
				w.Errorf("%s: %v after %v", what, err, took)
			}
		}
	})
}

func TestAPolicyCountsFailures(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		b, _ := newTill(w, pawl.Backoff{Attempts: 3})
		b.code["fail"] = func(context.Context) (string, error) {
			_, _ = b.note("fails")
			return "", pawl.Retry(errors.New("again"))
		}
		w.FailNext(pawltest.BeforeBegin, (*Payer).Do)
		w.FailNext(pawltest.BeforeBegin, (*Payer).Do)
		if _, err := pawl.Call(w.Context(), payer("a"), (*Payer).Do, "fail"); err == nil || len(b.events) != 3 {
			w.Errorf("%v after %d failures", err, len(b.events))
		}
	})
}

func TestAnEarlyOfferOutlastsTheExpiry(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		b, _ := newTill(w)
		b.code["ask"] = func(ctx context.Context) (string, error) {
			q := pawl.Ask[string](ctx, "paid", nil, pawl.Within(3*time.Second))
			_, _ = pawl.Act(ctx, "slow", func(context.Context) (int, error) { <-time.After(5 * time.Second); return 0, nil })
			return q.Wait(ctx)
		}
		_ = pawl.Offer(w.Context(), payer("a"), "paid", "early")
		if got, err := pawl.Call(w.Context(), payer("a"), (*Payer).Do, "ask"); got != "early" {
			w.Errorf("%q, %v", got, err)
		}
	})
}
