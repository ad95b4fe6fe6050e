// Package events measures replies and batches on the embedded engine, with a flush for each commit:
//
//	go test ./internal/bench/internal/events -run - -bench .
package events

import (
	"context"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
)

const (
	echo   pawl.Workflow[pawl.None, pawl.None] = "echo"
	digest pawl.Workflow[int, int]             = "digest"
)

const (
	notes      = 10_000 // of one digest
	senders    = 64
	roundsEach = 1000 // after which echo makes a tail call
)

// replyToAll replies to each event with its value.
func replyToAll(ctx context.Context, _ pawl.None) (pawl.None, error) {
	for range roundsEach {
		q := pawl.Ask[int](ctx, "n", nil)
		n, err := q.Wait(ctx)
		if err == nil {
			err = q.Reply(ctx, n)
		}
		if err != nil {
			return pawl.None{}, err
		}
	}
	return pawl.TailSelf(ctx, echo.Run, pawl.None{})
}

// mailAll has an action for each batch, until it has mailed so many notes.
func mailAll(ctx context.Context, total int) (mailed int, _ error) {
	for mailed < total {
		batch, err := pawl.ReceiveBatch[string](ctx, "note", pawl.Batch{Most: 1000})
		if err != nil {
			return 0, err
		}
		n, err := pawl.Act(ctx, "mail", func(context.Context) (int, error) { return len(batch), nil })
		if mailed += n; err != nil {
			return 0, err
		}
	}
	return mailed, nil
}

func start(b *testing.B) context.Context {
	app, err := pawl.Open(b.Context(), "local:"+b.TempDir()+"?durability=disk", pawl.Config{App: "events", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = app.Close() })
	pawl.RegisterWorkflow(app, echo, replyToAll)
	pawl.RegisterWorkflow(app, digest, mailAll)
	if err := app.Start(b.Context()); err != nil {
		b.Fatal(err)
	}
	return app.Context(b.Context())
}

// BenchmarkOffer is the time of one commit, with which BenchmarkReply is compared.
func BenchmarkOffer(b *testing.B) {
	ctx := start(b)
	for n := 0; b.Loop(); n++ {
		if err := pawl.Offer(ctx, echo.Ref("a"), "n", n, pawl.Key(strconv.Itoa(n)), echo.OrStart(pawl.None{})); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkReply is the time from a request to its reply.
func BenchmarkReply(b *testing.B) {
	ctx := start(b)
	for n := 0; b.Loop(); n++ {
		if got, err := pawl.Request[int](ctx, echo.Ref("a"), "n", n, pawl.Key(strconv.Itoa(n)), echo.OrStart(pawl.None{})); got != n || err != nil {
			b.Fatal(got, err)
		}
	}
}

// sendNotes makes the offers for one digest, each with a key.
func sendNotes(ctx context.Context, b *testing.B, id string) {
	var sent atomic.Int64
	var all sync.WaitGroup
	for range senders {
		all.Go(func() {
			for n := sent.Add(1); n <= notes; n = sent.Add(1) {
				if err := pawl.Offer(ctx, digest.Ref(id), "note", "Bo has replied to your comment", pawl.Key(strconv.FormatInt(n, 10))); err != nil {
					b.Error(err)
				}
			}
		})
	}
	all.Wait()
}

// BenchmarkDigest is the rate at which one run works off 10,000 events: when they wait already, and while they are sent.
func BenchmarkDigest(b *testing.B) {
	for _, when := range []string{"waiting", "arriving"} {
		b.Run(when, func(b *testing.B) {
			ctx := start(b)
			for n := 0; b.Loop(); n++ {
				id := strconv.Itoa(n)
				if when == "waiting" {
					b.StopTimer()
					sendNotes(ctx, b, id)
					b.StartTimer()
				}
				run := digest.Start(ctx, id, notes)
				if when == "arriving" {
					sendNotes(ctx, b, id)
				}
				if mailed, err := run.Wait(ctx); mailed != notes || err != nil {
					b.Fatal(mailed, err)
				}
			}
			b.ReportMetric(float64(b.N*notes)/b.Elapsed().Seconds(), "events/s")
		})
	}
}
