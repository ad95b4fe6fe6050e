package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/pawltest"
)

// herald posts to a network without keys.
type herald struct{ o *outside }

var aHerald = pawl.Actor[*herald]("h")

// Post fails behind its post until the outside has seen some requests.
func (h *herald) Post(ctx context.Context, until int) (string, error) {
	id, err := pawl.Act(ctx, "post", h.o.slowly("post"), pawl.AtMostOnce)
	if err == nil && until > 0 && h.o.sees("check") < until {
		return "", errTokenExpired
	}
	return id, err
}

func (h *herald) Relay(ctx context.Context, _ int) (string, error) {
	return pawl.Call(ctx, pawl.Actor[*herald]("other"), (*herald).Post, 0)
}

func TestTheCodeLearnsThatAPostIsUnconfirmed(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
			_, err := (&herald{o}).Post(ctx, 0)
			return fmt.Sprint(pawl.OutcomeUnknown(err)), pawl.Sleep(ctx, "nap", time.Hour)
		})
		w.Crash()
		wantResult(w, run, 1, "true")
		o.want(w, "post")
		wantReports(w)
	})
}

func TestAnUnconfirmedPostWaitsForItsSettlement(t *testing.T) {
	for _, way := range []string{"plain", "call", "retry", "mail"} {
		for posts, finding := range map[string]*engine.Outcome{"post": {Value: []byte(`"receipt"`)}, "post post": nil} {
			pawltest.Run(t, func(w *pawltest.World) {
				o := &outside{}
				run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
					if way == "call" {
						return pawl.Call(ctx, aHerald, (*herald).Post, 0)
					}
					id, err := (&herald{o}).Post(ctx, 0)
					switch way {
					case "retry":
						err = pawl.Retry(err)
					case "mail":
						err = errors.Join(err, new(outside).act(ctx, "mail"))
					}
					if err == nil {
						err = pawl.Sleep(ctx, "nap", time.Hour)
					}
					return id, err
				})
				w.Crash()
				for range 3 {
					wantEnd(w, run, pawl.StatusParked)
					resumeRun(w, run)
				}
				wantEnd(w, run, pawl.StatusParked)
				settlePost(w, run, finding)
				wantResult(w, run, 1, "receipt")
				o.want(w, strings.Fields(posts)...)
				wantReports(w)
			})
		}
	}
}

func TestARepeatedCallFindsTheValueOfItsPost(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
			id, err := pawl.Call(ctx, aHerald, (*herald).Post, 4)
			return id, pawl.Retry(err)
		})
		wantResult(w, run, 1, "receipt")
		o.want(w, "post", "check", "check", "check")
		wantReports(w)
		if _, err := w.Admin().PlanRedo(w.Context(), run.ID(), "herald/h.Post"); err == nil || !strings.Contains(err.Error(), "at most once") {
			w.Errorf("a redo of the call gives %v", err)
		}
	})
}

func TestACallWithoutANameMayPostAtMostOnce(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		startAsTaught(w, o, func(context.Context, int) (string, error) { return "", nil })
		if receipt, err := pawl.Call(w.Context(), aHerald, (*herald).Relay, 0); receipt != "receipt" || err != nil {
			w.Errorf("the call gives %q, %v", receipt, err)
		}
		o.want(w, "post")
	})
}

// PostAndPanic has a bug behind its first post.
func (h *herald) PostAndPanic(ctx context.Context, _ int) (string, error) {
	id, err := pawl.Act(ctx, "post", h.o.slowly("post"), pawl.AtMostOnce, slowRefund.Undo())
	if h.o.sees("check") < 3 {
		panic("a bug")
	}
	return id, err
}

func TestAParkedCallIsNotRepeatedWhileItsPostStands(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
			id, err := pawl.Call(ctx, aHerald, (*herald).PostAndPanic, 0)
			return id, pawl.RetryAfter(err, time.Hour)
		})
		w.Advance(150 * time.Minute)
		o.want(w, "post", "check")
		resumeRun(w, run)
		wantResult(w, run, 1, "receipt")
		o.want(w, "post", "check", "check")
	})
}

func TestNoAcceptanceRepeatsAPost(t *testing.T) {
	for _, name := range []string{"post", "publish"} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			posting := func(name, text string) func(*pawl.App) {
				return withCode(func(ctx context.Context, _ int) (string, error) {
					_, _ = pawl.ActOn(ctx, name, o.pay, text, pawl.AtMostOnce, pawl.Backoff{Timeout: time.Minute})
					return "", pawl.Sleep(ctx, "nap", day)
				})
			}
			run, _ := replace(w, posting("post", "hi"), posting(name, "hello"))
			wantParked(w, run, "nondeterministic replay")
			if err := w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptNew); err == nil || !strings.Contains(err.Error(), "at most once") {
				w.Errorf("the resume gives %v", err)
			}
		})
	}
}

func TestARunGoesBackOverAPostInItsCleanUp(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
			defer func() {
				_ = pawl.CleanUp(ctx, func(ctx context.Context) error { return o.act(ctx, "post", pawl.AtMostOnce) })
			}()
			paid, err := pawl.Act(ctx, "pay", func(context.Context) (string, error) {
				return "paid", map[bool]error{true: errTokenExpired}[o.sees("pay") < 4]
			})
			return paid, pawl.RetryAfter(err, time.Hour)
		})
		w.Advance(day)
		wantEnd(w, run, pawl.StatusDone)
		o.want(w, "pay", "post", "pay", "pay")
	})
}

// settlePost follows the advice for a run with an unconfirmed post.
func settlePost(w *pawltest.World, run *pawl.Future[string], finding *engine.Outcome) {
	w.Helper()
	operator := probe.Worker(deploy(w, "", func(*pawl.App) {}).App()).Session().Operator()
	id, _ := engine.ParseID(run.ID())
	in, _ := operator.Invocation(context.Background(), id)
	if advice := report.AdviseOn(&in); advice.Act != report.Settle {
		w.Fatalf("the advice is %+v", advice)
	} else if advice.Callee != "" {
		id, _ = engine.ParseID(advice.Callee)
		in, _ = operator.Invocation(context.Background(), id)
	}
	wantNoError(w, operator.Settle(context.Background(), id, engine.Settlement{Step: "post", Seen: in.Doubts[len(in.Doubts)-1].Seen, Outcome: finding}))
}
