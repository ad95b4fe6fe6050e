package orders

import (
	"context"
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
			order, tea := pawl.Actor[*Order]("17"), pawl.Actor[*Stock]("tea")
			_, _ = pawl.Call(ctx, tea, (*Stock).Add, 5)
			_ = pawl.Tell(ctx, order, (*Order).Place, Purchase{"ann", map[string]int{"tea": 2}, 5000})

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
		_, _ = pawl.Go(ctx, pawl.Actor[*Order]("17"), (*Order).Place, Purchase{"ann", map[string]int{"tea": 2}, 5000}).Wait(ctx)
		w.Settle()
		if got := fmt.Sprintf("%s left; %v", pawltest.State(w, tea)["left"], out); !slices.Contains(ends, got) {
			w.Errorf("%s", got)
		}
	}, pawltest.Failures(1), pawltest.Cancels(1), pawltest.Schedules(300))
}

func TestWithdrawnInTheOutbox(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		out := &outside{withdrawn: true}
		w.Host((&Shop{Books: out, Partners: out}).Register)
		_ = pawl.Tell(w.Context(), pawl.Actor[*Order]("17"), (*Order).Place, Purchase{Customer: "ann", Amount: 5})
		if w.Settle(); out.String() != "canceled" {
			w.Errorf("%v", out)
		}
	})
}

// The bank is paused for a week, with a restart on each day.
func TestWeekWithoutBank(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		out, ctx := new(outside), w.Context()
		w.Host((&Shop{Books: out, Partners: out}).Register)
		_ = w.Admin().SetLimit(ctx, "bank", pawl.Override{Paused: true})
		_ = pawl.Tell(ctx, pawl.Actor[*Order]("17"), (*Order).Place, Purchase{Customer: "ann", Amount: 5})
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
