package dispatch_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
)

func TestReplyCostsAtMostOneCommitMoreThanAnOffer(t *testing.T) {
	const echo pawl.Workflow[pawl.None, pawl.None] = "echo"
	const commitTime = 10 * time.Millisecond // nothing else takes time
	synctest.Test(t, func(t *testing.T) {
		d := memdisk.NewLarge(1)
		d.DelayFlushes(commitTime)
		app, err := pawl.Open(context.WithValue(t.Context(), diskKey{}, d), "early:", pawl.Config{App: "early", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		defer app.Close()
		pawl.RegisterWorkflow(app, echo, func(ctx context.Context, _ pawl.None) (_ pawl.None, err error) {
			for err == nil {
				q := pawl.Ask[int](ctx, "n", nil)
				n, _ := q.Wait(ctx)
				err = q.Reply(ctx, n)
			}
			return pawl.None{}, err
		})
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		ctx := app.Context(t.Context())
		echo.Start(ctx, "a", pawl.None{})
		commits := func(send func() error) int {
			time.Sleep(10 * commitTime) //nolint:forbidigo // virtual time
			began := time.Now()         //nolint:forbidigo // virtual time
			if err := send(); err != nil {
				t.Fatal(err)
			}
			return int(time.Since(began) / commitTime) //nolint:forbidigo // virtual time
		}
		for n := range 20 {
			offer := commits(func() error { return pawl.Offer(ctx, echo.Ref("a"), "n", n) })
			var got int
			request := commits(func() (err error) {
				got, err = pawl.Request[int](ctx, echo.Ref("a"), "n", n)
				return err
			})
			if got != n || request < 1 || request > offer+1 {
				t.Errorf("the reply %d to %d has taken %d commits, and an offer %d", got, n, request, offer)
			}
			t.Log(offer, request)
		}
	})
}
