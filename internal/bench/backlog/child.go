package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/kafka"    // for --engine
	_ "github.com/pawl-go/pawl/engine/postgres" // likewise
	"github.com/pawl-go/pawl/internal/bench/internal/memory"
)

// Sink is the type for which the work waits.
type Sink struct{ taken pawl.Value[int] }

var taken atomic.Int64

// Take counts a tell.
func (s *Sink) Take(ctx context.Context, _ string) (pawl.None, error) {
	s.taken.Set(ctx, s.taken.Get(ctx)+1)
	taken.Add(1)
	return pawl.None{}, nil
}

// child makes a role of a job. The process stays until it is killed.
func child(job func(context.Context, load) (result, error)) func([]string) error {
	return func(args []string) error {
		var l load
		if err := json.Unmarshal([]byte(args[0]), &l); err != nil {
			return err
		}
		r, err := job(context.Background(), l)
		if err != nil {
			return err
		}
		r.PeakMiB = memory.PeakMiB()
		if err := json.NewEncoder(os.Stdout).Encode(r); err != nil {
			return err
		}
		_, _ = os.Stdin.Read(make([]byte, 1)) // it ends with its parent
		return nil
	}
}

func start(ctx context.Context, l load, hosts bool) (context.Context, error) {
	app, err := pawl.Open(ctx, l.Engine, pawl.Config{
		App: "backlog", Limits: pawl.Limits{Pending: math.MaxInt32, PendingBytes: math.MaxInt},
		Logger: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError})),
	})
	if err != nil {
		return nil, err
	}
	if hosts {
		pawl.Register[Sink](app, pawl.MaxLive(10_000))
		registerWaiters(app, l)
	}
	return app.Context(ctx), app.Start(ctx)
}

func fill(ctx context.Context, l load) (result, error) {
	ctx, err := start(ctx, l, false)
	if err != nil {
		return result{}, err
	}
	return result{}, sendAll(l.Count, func(n int, text string) error {
		to := pawl.Actor[*Sink](strconv.Itoa(n % l.Actors))
		if l.Work == timersWait {
			return pawl.Schedule(ctx, to, "renew", (*Sink).Take, text, pawl.After(24*time.Hour))
		}
		return pawl.Tell(ctx, to, (*Sink).Take, text)
	})
}

// sendAll calls send with the numbers from 1 to count, and a text of 100 bytes in JSON, from 256 goroutines.
func sendAll(count int, send func(n int, text string) error) error {
	var next atomic.Int64
	var senders sync.WaitGroup
	errs := make([]error, 256)
	text := strings.Repeat("x", 98)
	for i := range errs {
		senders.Go(func() {
			for n := int(next.Add(1)); n <= count && errs[i] == nil; n = int(next.Add(1)) {
				errs[i] = send(n, text)
			}
		})
	}
	senders.Wait()
	return cmp.Or(errs...)
}

func callUnrelated(ctx context.Context) error {
	_, err := pawl.Call(ctx, pawl.Actor[*Sink]("unrelated"), (*Sink).Take, "")
	return err
}

func drain(ctx context.Context, l load) (r result, err error) {
	ctx, err = start(ctx, l, true)
	if err != nil {
		return r, err
	}
	var calls []time.Duration
	began := time.Now()
	for len(calls) == 0 || int(taken.Load())-len(calls) < l.Drain {
		sent := time.Now()
		if err := callUnrelated(ctx); err != nil {
			return r, err
		}
		if calls = append(calls, time.Since(sent)); len(calls) == 1 {
			fmt.Println()
		}
		time.Sleep(5 * time.Millisecond)
	}
	if l.Work == tellsWait {
		slices.Sort(calls)
		r.PerS = float64(l.Drain) / time.Since(began).Seconds()
		r.Quiet, r.Longest = float64(calls[len(calls)*99/100].Microseconds()), float64(calls[len(calls)-1].Microseconds())
	}
	return r, nil
}
