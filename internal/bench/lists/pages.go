package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
)

const pageSize = 50

// job is a way to read pages.
type job struct {
	name    string
	labels  string // a ? stands for a random customer
	readers int
	traffic bool
}

// jobs has the job with traffic last, since that job adds runs.
var jobs = []job{
	{name: "customer", labels: "customer=?", readers: 1},
	{name: "two labels", labels: "channel=web,customer=?", readers: 1},
	{name: "large customer", labels: "customer=" + largeCustomer, readers: 1},
	{name: "no filter", readers: 1},
	{name: "four readers", labels: "customer=?", readers: 4},
	{name: "traffic", labels: "customer=?", readers: 1, traffic: true},
}

// task asks a shop for one round of a job.
type task struct {
	Job      int
	Duration time.Duration
}

func (s *shop) measure(ctx context.Context, j job, d time.Duration) (_ rounds.Figure, err error) {
	if j.traffic {
		stop, stopped := make(chan struct{}), make(chan error)
		go func() { stopped <- s.placeUntil(ctx, stop) }()
		defer func() {
			close(stop)
			err = errors.Join(err, <-stopped)
		}()
	}
	readers := make([]reader, j.readers)
	result, err := measure.Load{Clients: j.readers, Duration: d}.Run(ctx, func(i, _ int) error {
		if readers[i].left < pageSize {
			readers[i] = s.newReader(j.labels)
		}
		return readers[i].readPage(ctx, s.operator)
	})
	if err != nil {
		return rounds.Figure{}, err
	}
	return rounds.Of(result), nil
}

// placeUntil places 1,000 orders a second.
func (s *shop) placeUntil(ctx context.Context, stop <-chan struct{}) (err error) {
	for next := time.Now(); err == nil; next = next.Add(time.Millisecond) {
		select {
		case <-stop:
			return nil
		case <-time.After(time.Until(next)):
			err = s.place(ctx)
		}
	}
	return err
}

// reader reads the full pages of one list.
type reader struct {
	query engine.Query
	left  int // the list has at least so many further runs
}

func (s *shop) newReader(labels string) reader {
	r := reader{engine.Query{Type: string(order), Method: engine.WorkflowMethod, OnlyRuns: true, Limit: pageSize, WithoutValues: true}, (s.ended + s.open) / 10}
	if strings.Contains(labels, "?") {
		r.left = runsPerCustomer
	}
	r.query.Labels = engine.Labels(strings.Replace(labels, "?", strconv.Itoa(rand.IntN(s.customers)), 1))
	return r
}

func (r *reader) readPage(ctx context.Context, op engine.Operator) error {
	rows := 0
	for in, err := range op.Invocations(ctx, r.query) {
		if err != nil {
			return err
		}
		r.query.Behind, rows = in.Cursor, rows+1
	}
	if r.left -= rows; rows != pageSize {
		return fmt.Errorf("a page of %q has %d runs instead of %d", r.query.Labels, rows, pageSize)
	}
	return nil
}
