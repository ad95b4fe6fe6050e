package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// listBatches returns a workflow that lists its batches, each with the minute at which it has come, until no event comes for a day.
func listBatches(b pawl.Batch) flowCode {
	return func(ctx context.Context, _ int) (string, error) {
		var got []string
		for began := pawl.Now(ctx); ; {
			notes, err := pawl.ReceiveBatch[int](ctx, "note", b, pawl.Within(day))
			if errors.Is(err, pawl.ErrExpired) {
				return strings.Join(got, " "), nil
			} else if err != nil {
				return "", err
			}
			got = append(got, fmt.Sprint(notes, "@", int(pawl.Now(ctx).Sub(began).Minutes())))
		}
	}
}

func TestBatchEndsAtItsFirstLimit(t *testing.T) {
	t.Parallel()
	for want, c := range map[string]struct {
		batch   pawl.Batch
		minutes []int // at which the events come
	}{
		"[0 4 8]@13 [20]@25":        {pawl.Batch{Most: 9, Quiet: 5 * time.Minute}, []int{0, 4, 8, 20}},
		"[0 4 8]@10 [12]@17":        {pawl.Batch{Most: 9, Quiet: 5 * time.Minute, Longest: 10 * time.Minute}, []int{0, 4, 8, 12}},
		"[0 1]@1 [2 3]@3 [4]@64":    {pawl.Batch{Most: 2, Longest: time.Hour}, []int{0, 1, 2, 3, 4}},
		"[0]@0 [7]@7":               {pawl.Batch{Most: 9}, []int{0, 7}},
		"[0 1400]@1440 [1500]@2880": {pawl.Batch{Most: 9, Quiet: 2 * day}, []int{0, 1400, 1500}},
	} {
		t.Run(want, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				run, now := startFlow(w, listBatches(c.batch)), 0
				for _, minute := range c.minutes {
					w.Advance(time.Duration(minute-now) * time.Minute)
					now = minute
					offer(w, "note", minute)
					offer(w, "note", minute)
					if w.Settle(); minute == 4 {
						w.Crash()
					}
				}
				wantResult(w, run, 4, want)
				wantEventReports(w)
			})
		})
	}
}

func TestBatchesLoseNoEvent(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, round int) (string, error) {
			b := pawl.Batch{Most: 3, Quiet: time.Minute}
			if round == 1 {
				first, _ := pawl.ReceiveBatch[int](ctx, "note", b)
				return fmt.Sprint(first, receiveAll(ctx, "note")), nil
			}
			_, _ = pawl.Any(ctx, pawl.AskBatch[int](ctx, "note", b), pawl.Timer(ctx, "soon", pawl.After(time.Minute)))
			_ = pawl.Sleep(ctx, "nap", day)
			return pawl.TailSelf(ctx, aFlow.Run, 1)
		})
		w.Advance(time.Hour)
		answerFlow(w, "note", 1) // a batch of one event, which the first round does not receive
		for _, note := range []any{2, "no number", 3, 4} {
			offer(w, "note", note)
		}
		wantResult(w, run, 2, "[1 2 3][4]")
		wantEventReports(w, `"no number"`)
	}, pawltest.Failures(1))
}

func TestBatchThatIsNotCompleteHoldsUpNoOtherEvent(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			stop := pawl.Ask[int](ctx, "stop", nil)
			first, err := pawl.Any(ctx, pawl.AskBatch[int](ctx, "note", pawl.Batch{Most: 9, Quiet: day}), stop)
			return fmt.Sprint(first == stop), err
		})
		offer(w, "note", 1)
		offer(w, "stop", 2)
		wantResult(w, run, 0, "true")
		wantEventReports(w, "1")
	})
}

func TestBatchIsOneStepWithOneReply(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			_, tooMany := pawl.ReceiveBatch[int](ctx, "add", pawl.Batch{Most: 1001})
			q := pawl.AskBatch[int](ctx, "add", pawl.Batch{Most: 1000, Quiet: time.Minute})
			all, err := q.Wait(ctx)
			return fmt.Sprint(errors.Is(tooMany, pawl.ErrBadMethod)), errors.Join(err, q.Reply(ctx, len(all)))
		})
		for n := range 300 {
			offer(w, "add", n)
		}
		wantReply(w, 300, 301, nil)
		wantReply(w, 7, 301, nil)
		wantResult(w, run, 0, "true")
	})
}

// A release receives in batches what the former one has received one by one, or the other way round. The open
// wait differs, so an operator accepts each release. No event is lost.
func TestReleaseTurnsToBatches(t *testing.T) {
	single := func(ctx context.Context, _ int) (string, error) {
		first, err := pawl.Receive[int](ctx, "note")
		if err != nil {
			return "", err
		}
		second, err := pawl.Receive[int](ctx, "note")
		return fmt.Sprint([]int{first, second}), err
	}
	batch := func(ctx context.Context, _ int) (string, error) {
		notes, err := pawl.ReceiveBatch[int](ctx, "note", pawl.Batch{Most: 2, Quiet: time.Hour})
		return fmt.Sprint(notes), err
	}
	for name, releases := range map[string][]flowCode{"to a batch": {single, batch}, "from a batch": {batch, single}, "and back": {single, batch, single}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pawltest.Explore(t, func(w *pawltest.World) {
				code := releases[0]
				host := hostFlow(w, &code)
				run := aFlow.Start(w.Context(), "a", 0)
				w.Advance(day)
				for note := 1; note <= 2; note++ {
					if note < len(releases) {
						host.Drain()
						code = releases[note]
						host.Restart()
					}
					offer(w, "note", note)
					if w.Advance(15 * time.Minute); len(parkedNow(w)) > 0 { // an open batch wakes its run only when it is complete
						acceptRelease(w, run)
					}
					w.Advance(15 * time.Minute)
				}
				wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "[1 2]")
				wantEventReports(w)
			}, pawltest.Failures(1))
		})
	}
}
