package gosdk

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const (
	aPurchase pawl.Workflow[int, string]          = "purchase"
	aPutBack  pawl.UndoFunc[pawl.None, pawl.None] = "put back"
	aPayBack  pawl.UndoFunc[pawl.None, pawl.None] = "pay back"
)

// warehouse hosts a purchase, which pays and then makes a request to its stock, the run of aFlow.
type warehouse struct {
	outside
	broken atomic.Bool
}

// reserver makes the request of a purchase.
type reserver func(context.Context) (int, error)

func reserveAsStep(ctx context.Context) (int, error) {
	return pawl.Request[int](ctx, aFlow.Ref("a"), "add", 1, aPutBack.Undo())
}

func reserveInAction(ctx context.Context) (int, error) {
	return pawl.Act(ctx, "ask", func(ctx context.Context) (int, error) {
		return pawl.Request[int](ctx, aFlow.Ref("a"), "add", 1, pawl.Key(pawl.StepID(ctx)))
	}, aPutBack.Undo())
}

// stock opens after some days, and then takes an hour for each request. It makes no reply to a 0.
func (h *warehouse) stock(ctx context.Context, days int) (string, error) {
	for err := pawl.Sleep(ctx, "closed", time.Duration(days)*day); ; {
		q := pawl.Ask[int](ctx, "add", nil)
		n, waitErr := q.Wait(ctx)
		if err = errors.Join(err, waitErr); n == 0 || err != nil {
			return "", err
		}
		if h.broken.Load() {
			panic("a bug")
		}
		err = errors.Join(pawl.Sleep(ctx, "fetch", time.Hour), h.act(ctx, "reserve"), q.Reply(ctx, n))
	}
}

// stockBuyer is a purchase as an actor.
type stockBuyer struct{}

func (*stockBuyer) Buy(ctx context.Context, _ pawl.None) (int, error) { return reserveInAction(ctx) }

// open starts a stock that opens after some days, and returns that run.
func (h *warehouse) open(w *pawltest.World, days int, reserve reserver) *pawl.Future[string] {
	w.Host(func(app *pawl.App) {
		pawl.Register[stockBuyer](app)
		pawl.RegisterWorkflow(app, aFlow, h.stock)
		pawl.RegisterWorkflow(app, aPurchase, func(ctx context.Context, _ int) (string, error) {
			if err := h.act(ctx, "pay", aPayBack.Undo()); err != nil {
				return "", err
			}
			n, err := reserve(ctx)
			if err != nil {
				return "", err
			}
			return fmt.Sprint(n), pawl.Sleep(ctx, "pack", time.Second)
		})
		for _, undo := range []pawl.UndoFunc[pawl.None, pawl.None]{aPutBack, aPayBack} {
			pawl.RegisterUndo(app, undo, func(ctx context.Context, _ pawl.None, _ string, _ *pawl.None) error {
				_, err := h.pay(ctx, string(undo))
				return err
			})
		}
	})
	return aFlow.Start(w.Context(), "a", days)
}

func inEachForm(t *testing.T, test func(w *pawltest.World, reserve reserver)) {
	t.Parallel()
	for form, reserve := range map[string]reserver{"step": reserveAsStep, "action": reserveInAction} {
		t.Run(form, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) { test(w, reserve) })
		})
	}
}

func wantFailure(w *pawltest.World, run *pawl.Future[string], want error) {
	w.Helper()
	if got, err := run.Wait(w.Context()); !errors.Is(err, want) {
		w.Errorf("the run gives %q, %v; want %v", got, err, want)
	}
}

func TestRunWaitsForTheReplyOfAParkedRun(t *testing.T) {
	inEachForm(t, func(w *pawltest.World, reserve reserver) {
		var h warehouse
		h.broken.Store(true)
		stock := h.open(w, 0, reserve)
		purchase := aPurchase.Start(w.Context(), "p", 0)
		w.Advance(2 * time.Hour)
		h.want(w, "pay")
		h.broken.Store(false)
		wantNoError(w, w.Admin().Resume(w.Context(), stock.ID()))
		wantResult(w, purchase, 1, "1")
		h.want(w, "pay", "reserve")
	})
}

func TestCancelWithdrawsARequest(t *testing.T) {
	inEachForm(t, func(w *pawltest.World, reserve reserver) {
		var h warehouse
		h.open(w, 1, reserve)
		purchase := aPurchase.Start(w.Context(), "p", 0)
		w.Advance(time.Hour)
		wantNoError(w, pawl.Cancel(w.Context(), aPurchase.Ref("p"), "enough"))
		wantFailure(w, purchase, pawl.ErrCanceled)
		w.Advance(2 * day)
		if slices.Contains(h.done, "reserve") || !slices.Contains(h.done, "pay back") {
			w.Errorf("the outside has seen %q", h.done)
		}
		wantEventReports(w)
	})
}

func cancelAfterReceipt(w *pawltest.World, reserve reserver) {
	var h warehouse
	h.open(w, 0, reserve)
	purchase := aPurchase.Start(w.Context(), "p", 0)
	w.Advance(30 * time.Minute)
	wantNoError(w, pawl.Cancel(w.Context(), aPurchase.Ref("p"), "enough"))
	w.Advance(day)
	wantFailure(w, purchase, pawl.ErrCanceled)
	h.want(w, "pay", "reserve", "put back", "pay back")
}

func TestUndoFollowsAReceivedRequest(t *testing.T) { inEachForm(t, cancelAfterReceipt) }

func TestUndoFollowsAReceivedRequestAfterEveryDeath(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) { cancelAfterReceipt(w, reserveAsStep) }, pawltest.Failures(1))
}

func TestCancelOfAMethodSettlesItsRequest(t *testing.T) {
	t.Parallel()
	for days, want := range [][]string{{"reserve", "put back"}, {"put back"}} {
		pawltest.Run(t, func(w *pawltest.World) {
			var h warehouse
			h.open(w, days, nil)
			buyer := pawl.Actor[*stockBuyer]("b")
			wantNoError(w, pawl.Tell(w.Context(), buyer, (*stockBuyer).Buy, pawl.None{}))
			w.Advance(30 * time.Minute)
			wantNoError(w, pawl.Cancel(w.Context(), buyer, "enough"))
			w.Advance(2 * day)
			h.want(w, want...)
		})
	}
}

func TestRequestStepWaitsOnDisk(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var h warehouse
		h.open(w, 20, reserveAsStep)
		purchase := aPurchase.Start(w.Context(), "p", 0)
		w.Advance(time.Hour)
		wantWhy(w, purchase, pawl.StatusWaiting, "waits for the reply of flow/a")
		w.Crash()
		w.Advance(20*day + time.Minute)
		if in, err := purchase.Status(w.Context()); err != nil || in.Status != pawl.StatusDone {
			w.Errorf("a minute after the reply the run is %s, %v", in.Status, err)
		}
		h.want(w, "pay", "reserve")
	})
}

func TestEndsOfARequestStep(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		days  int
		value any
		opt   pawl.TellOption
		err   error
		world []string
	}{
		"not received in time": {1, 1, pawl.Within(time.Minute), pawl.ErrExpired, []string{"pay", "pay back"}},
		"received in time":     {0, 1, pawl.Within(time.Minute), nil, []string{"pay", "reserve"}},
		"no reply":             {0, 0, pawl.Within(day), pawl.ErrNoReply, []string{"pay", "put back", "pay back"}},
		"wrong shape":          {0, "one", pawl.Within(day), pawl.ErrBadPayload, []string{"pay", "pay back"}},
		"with a key":           {0, 1, pawl.Key("k"), pawl.ErrBadMethod, []string{"pay", "pay back"}},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				var h warehouse
				h.open(w, c.days, func(ctx context.Context) (int, error) {
					n, err := pawl.Request[int](ctx, aFlow.Ref("a"), "add", c.value, c.opt, aPutBack.Undo())
					if !errors.Is(err, c.err) || pawl.OutcomeUnknown(err) != errors.Is(err, pawl.ErrNoReply) {
						w.Errorf("the request gets %v, want %v", err, c.err)
					}
					if err != nil {
						err = pawl.Final(errors.New("no stock"))
					}
					return n, err
				})
				aPurchase.Start(w.Context(), "p", 0)
				w.Advance(2 * day)
				h.want(w, c.world...)
			})
		})
	}
}
