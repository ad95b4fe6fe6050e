package gosdk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func hostRequests(w *pawltest.World, code flowCode) {
	w.Host(func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aFlow, code)
	})
}

// wantRejection makes a request that must fail without any wait.
func wantRejection(w *pawltest.World, value any, key string, want error, reason string, opts ...pawl.TellOption) {
	w.Helper()
	ctx, cancel := context.WithTimeout(w.Context(), time.Second)
	defer cancel()
	if _, err := pawl.Request[int](ctx, aFlow.Ref("a"), "add", value, append(opts, pawl.Key(key))...); !errors.Is(err, want) || !strings.Contains(err.Error(), reason) {
		w.Errorf("the request %v gets %v; want %v with %q", value, err, want, reason)
	}
}

func TestRequestOfAnotherShapeFailsAtOnce(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		hostRequests(w, replySums)
		aFlow.Start(w.Context(), "a", 0)
		if _, err := pawl.Request[int](w.Context(), aFlow.Ref("a"), "add", "one", pawl.Key("1")); !errors.Is(err, pawl.ErrBadPayload) {
			w.Errorf("the request gets %v", err)
		}
		wantReply(w, 1, 1, nil) // the corrected request has the same key
		wantEventReports(w)
	}, pawltest.Failures(1))
}

// oddNumber has the shape of any number.
type oddNumber int

func (n *oddNumber) UnmarshalJSON(data []byte) error {
	if err := json.Unmarshal(data, (*int)(n)); err != nil || *n%2 == 1 {
		return err
	}
	return fmt.Errorf("%d is even", *n)
}

func TestSenderLearnsWhyAValidatorRejectsItsRequest(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		hostRequests(w, func(ctx context.Context, _ int) (string, error) {
			for {
				q := pawl.Ask[oddNumber](ctx, "add", nil)
				if n, err := q.Wait(ctx); err == nil {
					return "", q.Reply(ctx, n)
				} else if !errors.Is(err, pawl.ErrBadPayload) {
					return "", err
				}
			}
		})
		wantRejection(w, 2, "2", pawl.ErrBadPayload, "2 is even", aFlow.OrStart(0))
		w.Advance(day)
		wantRejection(w, 2, "2", pawl.ErrBadPayload, "2 is even")
		wantReply(w, 3, 3, nil)
	})
}

// sumsByTailCalls replies with the sum, except to a 0, and makes a tail call for each event.
func sumsByTailCalls(ctx context.Context, sum int) (string, error) {
	q := pawl.Ask[int](ctx, "add", nil)
	n, err := q.Wait(ctx)
	if n != 0 && err == nil {
		err = q.Reply(ctx, sum+n)
	}
	if err != nil {
		return "", err
	}
	return pawl.TailCall(ctx, aFlow.Ref("a"), aFlow.Run, sum+n)
}

func TestTailCallWithoutAReplyEndsTheRequest(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		startFlow(w, sumsByTailCalls)
		wantReply(w, 1, 1, nil)
		wantReply(w, 0, 0, pawl.ErrNoReply)
		wantReply(w, 2, 3, nil)
	}, pawltest.Failures(1))
}

func TestKeyLastsAsLongAsItsRun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		hostRequests(w, sumsByTailCalls)
		wantReply(w, 1, 1, nil, aFlow.OrStart(0))
		offer(w, "add", 10)
		for range 3 {
			w.Advance(8 * day)
			w.Crash()
			offer(w, "add", 10)
			wantReply(w, 1, 1, nil)
		}
		wantReply(w, 2, 13, nil)
		wantNoError(w, pawl.Cancel(w.Context(), aFlow.Ref("a"), "paid off"))
		w.Advance(15 * day)
		wantReply(w, 1, 101, nil, aFlow.OrStart(100))
	})
}

// signsOnce replies to one request, and then stays open for a year. With an input of 1 it refuses further requests, after a day.
func signsOnce(ctx context.Context, stage int) (string, error) {
	if stage == 2 {
		return "", pawl.Sleep(ctx, "term", 365*day)
	}
	q := pawl.Ask[int](ctx, "add", nil)
	n, err := q.Wait(ctx)
	if err = errors.Join(err, q.Reply(ctx, n), pawl.Sleep(ctx, "pay out", day)); stage == 1 && err == nil {
		err = pawl.RefuseRequests(ctx, "add")
	}
	if err != nil {
		return "", err
	}
	return pawl.TailCall(ctx, aFlow.Ref("a"), aFlow.Run, 2)
}

func TestRunRefusesRequests(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		code := signsOnce
		hostFlow(w, &code)
		wantReply(w, 1, 1, nil, aFlow.OrStart(1))
		wantReply(w, 2, 0, pawl.ErrOutcomeUnknown)
		w.Advance(day)
		w.Crash()
		wantRejection(w, 2, "2", pawl.ErrNotFound, "refuses")
		wantRejection(w, 3, "3", pawl.ErrNotFound, "refuses")
		wantReply(w, 1, 1, nil)
		wantEventReports(w)
	})
}

func TestOperatorsSeeARequestThatNothingTakes(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		hostRequests(w, signsOnce)
		run := aFlow.Start(w.Context(), "a", 0)
		wantReply(w, 1, 1, nil)
		wantReply(w, 2, 0, pawl.ErrOutcomeUnknown)
		wantWhy(w, run, pawl.StatusWaiting, `the request "add" of`)
		w.Advance(30 * day)
		var reported []string
		for _, in := range w.Pending() {
			if in.Status == pawl.StatusParked {
				reported = append(reported, string(in.Input))
			}
		}
		if fmt.Sprint(reported) != "[2]" {
			w.Errorf("the requests %q are reported", reported)
		}
	})
}

func TestRunThatHasNeverBegunGivesWay(t *testing.T) {
	t.Parallel()
	mistaken := pawl.Workflow[string, string](aFlow)
	pawltest.Run(t, func(w *pawltest.World) {
		hostRequests(w, replySums)
		for _, input := range []string{"seven", "seven", "eight"} {
			wantFailure(w, mistaken.Start(w.Context(), "a", input), pawl.ErrBadPayload)
		}
		w.Crash()
		wantReply(w, 1, 8, nil, aFlow.OrStart(7))
		wantNoError(w, aFlow.Start(w.Context(), "a", 9).Err()) // a run that has begun keeps its id
		w.Crash()
		wantReply(w, 2, 10, nil)
		if pending := w.Pending(); len(pending) != 1 {
			w.Errorf("%+v are pending", pending)
		}
	})
	pawltest.Explore(t, func(w *pawltest.World) {
		hostRequests(w, func(_ context.Context, n int) (string, error) { return fmt.Sprint(n), nil })
		first := mistaken.Start(w.Context(), "a", "seven")
		wantFailure(w, first, pawl.ErrBadPayload)
		in, err := first.Status(w.Context())
		wantNoError(w, err)
		if corrected := aFlow.Start(w.Context(), "a", 7); in.Attempts > 1 { // the lost attempt may have begun an action
			wantFailure(w, corrected, pawl.ErrKeyReused)
		} else {
			wantResult(w, corrected, 0, "7")
		}
	}, pawltest.Failures(1))
}
