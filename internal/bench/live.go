package bench

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/devtools/counter"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/system"
)

// LiveOptions are the options of Live. All numbers are positive.
type LiveOptions struct {
	Entries  int           // of the long log
	Streams  int           // actions that show tokens at once
	Readers  int           // of one log
	Rounds   int           // each figure is the median of these
	Duration time.Duration // of a round of one side
	Dir      string        // directory for the data; default a temporary directory
	Engine   string        // URL of an engine without data; default the embedded one
	// Progress is called with the current measurement and its progress, from 0 to 1.
	Progress func(what string, done float64, ops int64)
}

const (
	shortLog   = 100
	tokenPace  = 20 * time.Millisecond
	appendPace = 10 * time.Millisecond // beside readers
)

// Story is the actor of Live.
type Story struct{ lines pawl.Log[string] }

// Add appends n entries.
func (s *Story) Add(ctx context.Context, n int) (pawl.None, error) {
	for range n {
		s.lines.Append(ctx, "a line of about the length of a short message in a conversation")
	}
	return pawl.None{}, nil
}

// Tell shows tokens for a while, each the time at which it was made, and then appends an entry.
func (s *Story) Tell(ctx context.Context, d time.Duration) (pawl.None, error) {
	_, err := pawl.Act(ctx, "tell", func(ctx context.Context) (pawl.None, error) {
		tick := time.NewTicker(tokenPace)
		defer tick.Stop()
		for begun := time.Now(); time.Since(begun) < d; <-tick.C {
			s.lines.Preview(ctx, strconv.FormatInt(time.Now().UnixNano(), 36)+" ")
		}
		return pawl.None{}, nil
	})
	s.lines.Append(ctx, "")
	return pawl.None{}, err
}

// Live measures logs and their readers: an append to a long and to a short log; the time from a preview
// until its reader has it, with many streams of 50 tokens a second; and an append beside many readers,
// of which half never read, and beside none.
func Live(ctx context.Context, o LiveOptions) (*rounds.Report, error) {
	dir, err := os.MkdirTemp(o.Dir, "pawl-bench")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	app, err := pawl.Open(ctx, cmp.Or(o.Engine, counter.LocalURL(dir, url.Values{"durability": {measure.Process}})), counter.Config("bench"))
	if err != nil {
		return nil, err
	}
	defer app.Close()
	pawl.Register[Story](app)
	if err := app.Start(ctx); err != nil {
		return nil, err
	}
	b, long := &stories{LiveOptions: o}, pawl.Actor[*Story]("long")
	for left := o.Entries; left > 0; left -= 10_000 {
		if _, err := pawl.Call(app.Context(ctx), long, (*Story).Add, min(left, 10_000)); err != nil {
			return nil, err
		}
	}
	side := func(name string, do func(context.Context) (rounds.Figure, error)) rounds.Side {
		return rounds.Side{Name: name, Do: func(ctx context.Context) (rounds.Figure, error) { return do(app.Context(ctx)) }}
	}
	return rounds.Run(ctx, "logs, previews and their readers", []rounds.Job{
		{Name: "append", Sides: []rounds.Side{
			side(fmt.Sprint(o.Entries, " entries"), func(ctx context.Context) (rounds.Figure, error) { return b.appends(ctx, long) }),
			side(fmt.Sprint(shortLog, " entries"), func(ctx context.Context) (rounds.Figure, error) { return b.appends(ctx, pawl.Ref[*Story]{}) }),
		}},
		{Name: "token", Sides: []rounds.Side{side(fmt.Sprint(o.Streams, " streams"), b.tokens)}},
		{Name: "followed", Sides: []rounds.Side{
			side(fmt.Sprint(o.Readers, " readers"), func(ctx context.Context) (rounds.Figure, error) { return b.followed(ctx, o.Readers) }),
			side("no readers", func(ctx context.Context) (rounds.Figure, error) { return b.followed(ctx, 0) }),
		}},
	}, o.Rounds, o.Progress)
}

type stories struct {
	LiveOptions
	made int
}

// fresh returns a new story with n entries.
func (b *stories) fresh(ctx context.Context, n int) (pawl.Ref[*Story], error) {
	b.made++
	story := pawl.Actor[*Story](strconv.Itoa(b.made))
	_, err := pawl.Call(ctx, story, (*Story).Add, n)
	return story, err
}

// appends measures appends to a story. Without one, it takes a new short one whenever the last has doubled.
func (b *stories) appends(ctx context.Context, long pawl.Ref[*Story]) (_ rounds.Figure, err error) {
	r := &measure.Result{Latencies: measure.NewHistogram()}
	for story := long; r.Took < b.Duration; {
		if long.IsZero() {
			if story, err = b.fresh(ctx, shortLog); err != nil {
				return rounds.Figure{}, err
			}
		}
		for range shortLog {
			if err := timeAppend(ctx, story, r); err != nil {
				return rounds.Figure{}, err
			}
		}
	}
	return rounds.Of(r), nil
}

func timeAppend(ctx context.Context, story pawl.Ref[*Story], r *measure.Result) error {
	begun := time.Now()
	_, err := pawl.Call(ctx, story, (*Story).Add, 1)
	took := time.Since(begun)
	r.Ops, r.Took = r.Ops+1, r.Took+took
	_ = r.Latencies.RecordValue(int64(took)) // values over a minute are not recorded
	return err
}

// tokens measures the time from a preview until its reader has it.
func (b *stories) tokens(ctx context.Context) (rounds.Figure, error) {
	latencies, errs := make([][]int64, b.Streams), make([]error, b.Streams)
	var readers sync.WaitGroup
	cpu, begun := system.CPU(), time.Now()
	for i := range b.Streams {
		story, err := b.fresh(ctx, 1)
		readers.Go(func() {
			if errs[i] = err; err == nil {
				latencies[i], errs[i] = b.listen(ctx, story)
			}
		})
	}
	readers.Wait()
	r := &measure.Result{Latencies: measure.NewHistogram(), Took: time.Since(begun), CPU: system.CPU() - cpu}
	for _, latency := range slices.Concat(latencies...) {
		r.Ops++
		_ = r.Latencies.RecordValue(latency) // values over a minute are not recorded
	}
	return rounds.Of(r), cmp.Or(errs...)
}

// listen lets a story of one entry tell, and returns the latencies of its tokens.
func (b *stories) listen(ctx context.Context, story pawl.Ref[*Story]) (latencies []int64, _ error) {
	for u, err := range pawl.Follow[string](ctx, story, "lines", "") {
		if err == nil && u.Position == 1 {
			err = pawl.Tell(ctx, story, (*Story).Tell, b.Duration)
		}
		if err != nil || u.Position == 2 {
			return latencies, err
		}
		for token := range strings.FieldsSeq(u.Text) {
			made, _ := strconv.ParseInt(token, 36, 64) // Tell has written it
			latencies = append(latencies, time.Now().UnixNano()-made)
		}
	}
	return latencies, nil
}

// followed measures appends to a log with readers. Half of them stop at their first update, and the others must get all.
func (b *stories) followed(ctx context.Context, readers int) (rounds.Figure, error) {
	story, err := b.fresh(ctx, 1)
	if err != nil {
		return rounds.Figure{}, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	var all, joined, reading sync.WaitGroup
	defer func() { cancel(nil); all.Wait() }()
	last := 1 + max(int64(b.Duration/appendPace), 1)
	for i := range readers {
		joined.Add(1)
		reading.Add(1)
		all.Go(func() {
			join, done := sync.OnceFunc(joined.Done), sync.OnceFunc(reading.Done)
			defer func() { join(); done() }()
			for u, err := range pawl.Follow[string](ctx, story, "lines", "") {
				if join(); err != nil {
					cancel(err)
				} else if i%2 == 1 {
					done()
					<-ctx.Done()
				}
				if ctx.Err() != nil || u.Position == last {
					return
				}
			}
		})
	}
	joined.Wait()
	r, cpu, begun := &measure.Result{Latencies: measure.NewHistogram()}, system.CPU(), time.Now()
	tick := time.NewTicker(appendPace)
	defer tick.Stop()
	for ; r.Ops+1 < last && err == nil; <-tick.C {
		err = timeAppend(ctx, story, r)
	}
	if err != nil {
		cancel(err)
	}
	reading.Wait()
	r.Took, r.CPU = time.Since(begun), system.CPU()-cpu
	return rounds.Of(r), context.Cause(ctx)
}
