package orders

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// outside plays the books and the partners, and notes each request once for each key.
type outside struct {
	requests  sync.Map
	withdrawn bool
	panics    bool // at the mail to the manager
}

func (o *outside) Mark(_ context.Context, _, status string) (string, error) {
	if o.withdrawn && status == "accepted" {
		return "", fmt.Errorf("withdrawn: %w", pawl.ErrCanceled)
	}
	return "ann", nil
}

func (o *outside) Post(_ context.Context, path, key string, body any) (string, error) {
	if m, ok := body.(Mail); ok && m.To == "ann" {
		path = m.Text
	} else if ok && o.panics {
		panic("a bug")
	}
	o.requests.Store(path+key, path)
	return "", nil
}

func (o *outside) String() string {
	var all []string
	for _, path := range o.requests.Range {
		all = append(all, path.(string))
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

// The manager approves after some days, and the process dies at every step.
func TestApproval(t *testing.T) {
	const day = 24 * time.Hour
	for after, want := range map[time.Duration]string{
		2 * day: "3 left; /charges /mails shipped",
		4 * day: "5 left; /charges /mails /refunds refused",
	} {
		pawltest.Explore(t, func(w *pawltest.World) {
			out, ctx := new(outside), w.Context()
			w.Host((&Shop{Patience: 3 * day, Books: out, Partners: out}).Register)
			order, tea := Order.Ref("17"), pawl.Actor[*Stock]("tea")
			_, _ = pawl.Call(ctx, tea, (*Stock).Add, 5)
			_ = pawl.Tell(ctx, order, Order.Run, Purchase{"ann", map[string]int{"tea": 2}, 5000})

			w.Advance(day)
			for query, want := range map[string]string{"?status=waiting": "17\n", "": "1 waiting, 0 shipped, 0 refused, 0 canceled\n"} {
				page := httptest.NewRecorder()
				if list(page, httptest.NewRequestWithContext(ctx, "GET", "/orders"+query, nil)); page.Body.String() != want {
					w.Errorf("/orders%s: %s", query, page.Body)
				}
			}

			w.Advance(after - day)
			err := pawl.Answer(ctx, order, "approval", Decision{OK: true})
			w.Settle()

			if got := fmt.Sprintf("%s left; %v", pawltest.State(w, tea)["left"], out); got != want {
				w.Errorf("%s, want %s (the answer: %v)", got, want, err)
			}
		}, pawltest.Failures(1))
	}
}

// The customer cancels at every step, and the process dies at every step.
func TestCancelAtAnyMoment(t *testing.T) {
	ends := []string{
		"5 left; ", // it has not begun; the shop leaves this case to the flag in the row
		"5 left; canceled", "5 left; /refunds canceled", "5 left; /charges /refunds canceled",
		"5 left; /charges /mails /refunds canceled",
		"5 left; /charges /mails /refunds refused", // no cancel, and no answer
	}
	pawltest.Explore(t, func(w *pawltest.World) {
		out, ctx, tea := new(outside), w.Context(), pawl.Actor[*Stock]("tea")
		w.Host((&Shop{Patience: time.Hour, Books: out, Partners: out}).Register)
		_, _ = pawl.Call(ctx, tea, (*Stock).Add, 5)
		_, _ = Order.Start(ctx, "17", Purchase{"ann", map[string]int{"tea": 2}, 5000}).Wait(ctx)
		w.Settle()
		if got := fmt.Sprintf("%s left; %v", pawltest.State(w, tea)["left"], out); !slices.Contains(ends, got) {
			w.Errorf("%s", got)
		}
	}, pawltest.Failures(1), pawltest.Cancels(1), pawltest.Schedules(450))
}

func TestWithdrawnInTheOutbox(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		out := &outside{withdrawn: true}
		w.Host((&Shop{Books: out, Partners: out}).Register)
		_ = pawl.Tell(w.Context(), Order.Ref("17"), Order.Run, Purchase{Customer: "ann", Amount: 5})
		if w.Settle(); out.String() != "canceled" {
			w.Errorf("%v", out)
		}
	})
}

// A mail that fails for the life of its key parks the run after its charge, and refunds nothing.
// An operator's cancel then takes all back.
func TestCancelWhileParked(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		out, ctx := &outside{panics: true}, w.Context()
		w.Host((&Shop{Patience: time.Hour, Books: out, Partners: out}).Register)
		run := Order.Start(ctx, "17", Purchase{Customer: "ann", Amount: 5000})
		w.Advance(24 * time.Hour)
		if _, err := run.Wait(ctx); !errors.Is(err, pawl.ErrParked) {
			w.Errorf("after a day: %v, want a parked run", err)
		}
		parked := out.String()
		err := w.Admin().Cancel(ctx, run.ID(), "by an operator")
		if w.Settle(); parked != "/charges" || out.String() != "/charges /refunds canceled" {
			w.Errorf("while parked: %s; then: %v (the cancel: %v)", parked, out, err)
		}
	})
}

// Orders begin, wait and end while both releases run.
func TestTwoReleases(t *testing.T) {
	const orders = 16
	pawltest.Run(t, func(w *pawltest.World) {
		out, ctx := new(outside), w.Context()
		for release := 1; release <= 2; release++ {
			shop := &Shop{URL: fmt.Sprint("http://replica", release), Release: release, Patience: 72 * time.Hour, Books: out, Partners: out}
			w.Component(func(ctx context.Context, engine string) (*pawl.App, error) {
				app, err := pawl.Open(ctx, engine, shop.config())
				if err != nil {
					return nil, err
				}
				shop.Register(app)
				return app, app.Start(ctx)
			})
			for n := range release * orders / 2 {
				Order.Start(ctx, fmt.Sprint(n), Purchase{Customer: "ann", Amount: 5000})
			}
			w.Advance(24 * time.Hour)
		}
		screened := strings.Count(out.String(), "/screenings")
		for n := range orders {
			_ = pawl.Answer(ctx, Order.Ref(fmt.Sprint(n)), "approval", Decision{OK: true})
		}
		w.Settle()
		for request, want := range map[string]int{"/charges": orders, "shipped": orders, "/screenings": screened} {
			if got := strings.Count(out.String(), request); got != want || got == 0 {
				w.Errorf("%s %d times, want %d and not 0", request, got, want)
			}
		}
	})
}

// The bank is paused for a week, with a restart on each day.
func TestWeekWithoutBank(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		out, ctx := new(outside), w.Context()
		w.Host((&Shop{Books: out, Partners: out}).Register)
		_ = w.Admin().SetLimit(ctx, "bank", pawl.Override{Paused: true})
		_ = pawl.Tell(ctx, Order.Ref("17"), Order.Run, Purchase{Customer: "ann", Amount: 5})
		for range 7 {
			w.Crash()
			_ = scheduleReport(ctx)
			w.Advance(24 * time.Hour)
		}
		reports := out.String()
		_ = w.Admin().SetLimit(ctx, "bank", pawl.Override{})
		w.Settle()
		if reports != "/mails /mails /mails /mails /mails" || out.String() != "/charges "+reports+" shipped" {
			w.Errorf("in the week: %s; then: %v", reports, out)
		}
	})
}
