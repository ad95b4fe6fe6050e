package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/report"
)

const (
	wireIsReported = `the action "wire" took effect`
	chainIsStopped = "its step on purse/ann took effect, but its step on purse/bob failed"
)

func wireMoney(ctx context.Context, opts ...pawl.ActOption) error {
	_, err := pawl.ActOn(ctx, "wire", func(context.Context, int) (int, error) { return 0, nil }, 100, opts...)
	return err
}

// hangingAction is an action that lasts until it is interrupted.
func hangingAction(ctx context.Context, opts ...pawl.ActOption) error {
	_, err := pawl.ActOn(ctx, "mail", func(ctx context.Context, _ int) (int, error) { <-ctx.Done(); return 0, ctx.Err() }, 0, opts...)
	return err
}

func debitWireAnd(then func(context.Context, *purse) error, opts ...pawl.ActOption) func(context.Context, *purse) error {
	return func(ctx context.Context, p *purse) error {
		p.add(ctx, -100)
		if err := wireMoney(ctx, opts...); err != nil {
			return err
		}
		return then(ctx, p)
	}
}

func hangingMail(ctx context.Context, _ *purse) error { return hangingAction(ctx, pawl.ReadStep) }

func TestAnActionWhoseMethodDiscardsWritesIsReported(t *testing.T) {
	for name, x := range map[string]struct {
		script  func(context.Context, *purse) error
		reports []string
	}{
		"refusal":    {debitWireAnd(decline), []string{wireIsReported}},
		"KeepStep":   {debitWireAnd(decline, pawl.KeepStep), []string{wireIsReported}},
		"deadline":   {debitWireAnd(hangingMail), []string{wireIsReported}},
		"panic":      {debitWireAnd(func(context.Context, *purse) error { panic("a bug") }), []string{wireIsReported}},
		"retries":    {debitWireAnd(func(context.Context, *purse) error { return pawl.RetryAfter(errPurseDeclined, time.Hour) }), []string{wireIsReported}},
		"ReadStep":   {debitWireAnd(decline, pawl.ReadStep), nil},
		"RepeatStep": {debitWireAnd(decline, pawl.RepeatStep), nil},
		"undo":       {debitWireAnd(decline, pawl.Undo(bobsPurse, (*purse).Do, "")), nil},
		"no write":   {func(ctx context.Context, _ *purse) error { return errors.Join(wireMoney(ctx), errPurseDeclined) }, nil},
		"no write, and retries": {func(ctx context.Context, _ *purse) error {
			return errors.Join(wireMoney(ctx), pawl.RetryAfter(errPurseDeclined, time.Hour))
		}, nil},
		"cut off": {func(ctx context.Context, p *purse) error { p.add(ctx, -100); return hangingAction(ctx) }, []string{`the action "mail" may have taken effect`}},
		"call with Once": {func(ctx context.Context, p *purse) error {
			p.add(ctx, -100)
			_, err := pawl.Call(ctx, bobsPurse, (*purse).Do, "", pawl.Once("credit"))
			return errors.Join(err, errPurseDeclined)
		}, []string{"the call of Do succeeded"}},
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.fails(x.script, pawl.Within(time.Minute))
				w.Settle()
				w.wantBalance(0)
				w.wantReports(x.reports...)
				w.Crash()
				w.wantReports(x.reports...)
			})
		})
	}
}

func TestReportsOfOneMethodAndCauseAreOneProblem(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.scripts["pay"], w.scripts["late"] = debitWireAnd(decline), debitWireAnd(hangingMail)
		var ids []string
		for _, name := range []string{"ann", "bob", "cleo"} {
			call := pawl.Go(w.Context(), pawl.Actor[*purse](name), (*purse).Do, "pay")
			_, _ = call.Wait(w.Context())
			ids = append(ids, call.ID())
		}
		_, _ = w.call("late", pawl.Within(time.Second))
		for _, id := range ids {
			if text := fmt.Sprint(w.parked()); strings.Count(text, "Invocation "+id) == 0 {
				w.Errorf("no report names the invocation %s: %s", id, text)
			}
		}
		var got report.Problems
		askConsole(w.World, w.host, "/v1/problems", &got)
		if got.Reports != 4 || len(got.Items) != 2 || got.Items[0].Count != 3 || got.Items[0].Report.Code != "partly_done" {
			w.Errorf("the problems: %+v", got)
		}
	})
}

func TestAParkedTellIsReportedWhenItIsSkipped(t *testing.T) {
	for _, resumes := range []bool{false, true} {
		withPurses(t, func(w *purses) {
			w.scripts["pay"] = debitWireAnd(decline)
			_ = pawl.Tell(w.Context(), annsPurse, (*purse).Do, "pay")
			w.Settle()
			w.Crash()
			w.scripts["pay"] = debitWireAnd(func(context.Context, *purse) error { return nil })
			if id := w.parked()[0].ID; resumes {
				_ = w.Admin().Resume(w.Context(), id)
				w.wantBalance(-100)
				w.wantReports()
			} else {
				_ = w.Admin().Skip(w.Context(), id)
				w.wantReports(wireIsReported)
			}
		})
	}
}

func TestAnEndWithoutAHostIsReported(t *testing.T) {
	for text, script := range map[string]func(context.Context, *purse) error{
		wireIsReported: debitWireAnd(hangingMail),
		"its first action, if it has one, may have taken effect": func(ctx context.Context, p *purse) error { p.add(ctx, -100); return hangingAction(ctx) },
	} {
		withPurses(t, func(w *purses) {
			w.scripts["pay"] = script
			call := pawl.Go(w.Context(), annsPurse, (*purse).Do, "pay")
			w.Advance(time.Second)
			w.host.Kill()
			_ = w.Admin().Cancel(w.Context(), call.ID(), "no host")
			w.wantReports(text)
		})
	}
}

func transferByTailCall(ctx context.Context, p *purse) error {
	p.add(ctx, -100)
	_, err := pawl.TailCall(ctx, bobsPurse, (*purse).Do, "credit")
	return err
}

func TestAChainThatStopsBetweenTwoActorsIsReported(t *testing.T) {
	tailTo := func(to pawl.Ref[*purse], script string) func(context.Context, *purse) error {
		return func(ctx context.Context, _ *purse) error {
			_, err := pawl.TailCall(ctx, to, (*purse).Do, script)
			return err
		}
	}
	for name, x := range map[string]struct {
		first, credit func(context.Context, *purse) error
		reports       []string
	}{
		"cancel":          {transferByTailCall, hangingMail, []string{chainIsStopped}},
		"refusal":         {transferByTailCall, decline, []string{chainIsStopped}},
		"only routed":     {tailTo(bobsPurse, "credit"), decline, nil},
		"back at the top": {transferByTailCall, tailTo(annsPurse, "decline"), nil},
		"deferred method": {func(ctx context.Context, p *purse) error {
			pawl.Defer(ctx, (*purse).Ended)
			return transferByTailCall(ctx, p)
		}, decline, nil},
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.scripts["transfer"], w.scripts["credit"], w.scripts["decline"] = x.first, x.credit, decline
				transfer := pawl.Go(w.Context(), annsPurse, (*purse).Do, "transfer")
				w.Advance(time.Second)
				w.Crash()
				_ = transfer.Cancel(w.Context(), "withdrawn")
				if _, err := transfer.Wait(w.Context()); err == nil {
					w.Error("the transfer has succeeded")
				}
				w.wantReports(x.reports...)
			})
		})
	}
}

func (*purse) Ended(context.Context, pawl.Result[pawl.None]) (int, error) { return 0, nil }

func TestACanceledEndlessLoopLeavesNoReport(t *testing.T) {
	for _, ring := range [][]pawl.Ref[*purse]{{annsPurse}, {annsPurse, bobsPurse}} {
		withPurses(t, func(w *purses) {
			rounds := 0
			w.scripts["loop"] = func(ctx context.Context, p *purse) (err error) {
				if p.add(ctx, 1); rounds == 5 {
					return hangingAction(ctx)
				}
				rounds++
				_, err = pawl.TailCall(ctx, ring[rounds%len(ring)], (*purse).Do, "loop")
				return err
			}
			w.fails(w.scripts["loop"], pawl.Within(time.Minute))
			w.wantReports()
		})
	}
}

func TestWritesThatACallBackHasHadRecordedAreReported(t *testing.T) {
	const text = "the call back to Do saved the writes on purse/ann"
	for name, x := range map[string]struct {
		callBack func(*purse, context.Context, string) (int, error)
		ends     []error // of the shop, in each attempt
		balance  int
		reports  []string
	}{
		"refusal":   {(*purse).Do, []error{errPurseDeclined}, -100, []string{text}},
		"retry":     {(*purse).Do, []error{errors.New("busy"), nil}, -200, []string{"then ran again on top of those writes"}},
		"success":   {(*purse).Do, []error{nil}, -100, nil},
		"read-only": {(*purse).Peek, []error{errPurseDeclined}, 0, nil},
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.scripts["shop"] = func(ctx context.Context, _ *purse) error {
					_, err := pawl.Call(ctx, annsPurse, x.callBack, "")
					return err
				}
				w.scripts["buy"] = func(ctx context.Context, p *purse) error {
					p.add(ctx, -100)
					_, _ = pawl.Call(ctx, bobsPurse, (*purse).Do, "shop")
					if n := pawl.Attempt(ctx); n < len(x.ends) {
						return pawl.Retry(x.ends[n-1])
					}
					return x.ends[len(x.ends)-1]
				}
				_, _ = w.call("buy")
				w.wantBalance(x.balance)
				w.wantReports(x.reports...)
			})
		})
	}
}

func TestARepetitionThatSucceedsWithdrawsTheReport(t *testing.T) {
	for text, script := range map[string]func(mail func(context.Context, *purse) error) func(context.Context, *purse) error{
		wireIsReported: func(mail func(context.Context, *purse) error) func(context.Context, *purse) error {
			return debitWireAnd(mail)
		},
		chainIsStopped: func(func(context.Context, *purse) error) func(context.Context, *purse) error {
			return transferByTailCall
		},
	} {
		withPurses(t, func(w *purses) {
			refusal := errPurseDeclined
			mail := func(context.Context, *purse) error { return refusal }
			w.scripts["pay"], w.scripts["credit"] = script(mail), mail
			run := purseOrder.Start(w.Context(), "1", "pay")
			w.Advance(90 * time.Second)
			w.wantReports(text) // two repetitions have failed
			refusal = nil
			if _, err := run.Wait(w.Context()); err != nil {
				w.Fatal(err)
			}
			w.wantBalance(-100)
			w.wantReports()
			w.Crash()
			w.wantReports()
		})
	}
}
